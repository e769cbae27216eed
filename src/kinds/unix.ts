/** `unix: PATH` is met when a connection to a unix socket opens. muster polls it. */
import * as z from 'zod/mini';
import { simplifyPath } from '../systemd/unit-name.ts';
import { met, unknown, unmet } from './condition.ts';
import { absolutePath, tryTimeoutField } from './fields.ts';
import { defaultConnectTimeoutMs } from './network.ts';
import { hangingPathHint } from './path.ts';
import { polledKind } from './polling.ts';

/** The kernel has room for this many bytes of a socket path, without the NUL at the end. */
const maxPathBytes = 107;
const isTooLong = (text: string) => new TextEncoder().encode(simplifyPath(text)).length > maxPathBytes;

const socketPath = absolutePath('/run/postgresql/.s.PGSQL.5432', {
  error: 'must be the path of a socket, such as `/run/postgresql/.s.PGSQL.5432`',
  read: text => (isTooLong(text) ? undefined : simplifyPath(text)),
  explain(text, shown) {
    if (text.startsWith('@')) return `\`${shown}\` is an abstract socket: only sockets with a path can be asked`;
    if (isTooLong(text)) return `\`${shown}…\` is longer than the path of a socket can be (${maxPathBytes} bytes)`;
    return undefined;
  },
});

export const unixKind = polledKind({
  key: 'unix',
  metWhen: 'a connection to the unix socket opens',
  schema: z.strictObject({ unix: socketPath, tryTimeout: tryTimeoutField(defaultConnectTimeoutMs) }),
  describe: ({ unix }) => `unix ${unix}`,
  rehearsed: ({ unix }) => [`${unix} is open`, unmet(`${unix}: connection refused`)],
  poll: ({ unix: path, tryTimeout = defaultConnectTimeoutMs }, { network }) => ({
    tryTimeout,
    async look(signal) {
      const connection = await network.connect({ path }, tryTimeout, signal);
      if (connection.open) return met(`${path} is open`);
      if (connection.reasonCode === 'silent') return unknown(`${path}: ${connection.reason}`, hangingPathHint);
      const hint = 'the socket exists, but its daemon is down or not ready yet';
      return unmet(`${path}: ${connection.reason}`, connection.reasonCode === 'refused' ? hint : undefined);
    },
  }),
});
