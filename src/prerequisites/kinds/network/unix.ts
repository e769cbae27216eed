/** `unix: PATH` is met when a connection to a unix socket opens. muster polls it. */
import * as z from 'zod/mini';
import { simplifyPath } from '../../../system/systemd/unit-name.ts';
import { met, unknown, unmet } from '../../condition.ts';
import { defineAbsolutePathField, defineTryTimeoutField } from '../../shared/fields.ts';
import { defaultConnectTimeoutMs } from '../../shared/hosts.ts';
import { definePolledKind } from '../../shared/polling.ts';
import { hangingPathHint } from '../storage/path.ts';

/** The kernel has room for this many bytes of a socket path, without the NUL at the end. */
const maxPathBytes = 107;
const isTooLong = (text: string) => new TextEncoder().encode(simplifyPath(text)).length > maxPathBytes;

const socketPath = defineAbsolutePathField('/run/postgresql/.s.PGSQL.5432', {
  error: 'must be the path of a socket, such as `/run/postgresql/.s.PGSQL.5432`',
  read: text => (isTooLong(text) ? undefined : simplifyPath(text)),
  explain(text, shown) {
    if (text.startsWith('@')) return `\`${shown}\` is an abstract socket: only sockets with a path can be asked`;
    if (isTooLong(text)) return `\`${shown}…\` is longer than the path of a socket can be (${maxPathBytes} bytes)`;
    return undefined;
  },
});

export const unixKind = definePolledKind({
  key: 'unix',
  metWhen: 'a connection to the unix socket opens',
  schema: z.strictObject({ unix: socketPath, tryTimeout: defineTryTimeoutField(defaultConnectTimeoutMs) }),
  describe: ({ unix }) => `unix ${unix}`,
  simulateResults: ({ unix }) => [`${unix} is open`, unmet(`${unix}: connection refused`)],
  poll: ({ unix: path, tryTimeout = defaultConnectTimeoutMs }, { network }) => ({
    tryTimeout,
    async check(signal) {
      const connection = await network.connect({ path }, tryTimeout, signal);
      if (connection.open) return met(`${path} is open`);
      if (connection.reasonCode === 'silent') return unknown(`${path}: ${connection.reason}`, hangingPathHint);
      const hint = 'the socket exists, but its daemon is down or not ready yet';
      return unmet(`${path}: ${connection.reason}`, connection.reasonCode === 'refused' ? hint : undefined);
    },
  }),
});
