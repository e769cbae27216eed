import type { ScriptedConnection } from '../../harnesses/simulation/host.ts';
import { specOf, type Explanation } from '../support/explain.ts';
import type { World } from '../support/world.ts';

const path = '/run/postgresql/.s.PGSQL.5432';
const spec = specOf('unix', { unix: path });
const answers = (connection: ScriptedConnection) => (world: World) => world.network.set(path, connection);
const failure = (reason: string) => answers({ open: false, reason });

export const unix: readonly Explanation[] = [
  { title: 'open', spec, world: answers('open'), status: 'met', reason: `${path} is open` },
  { title: 'not there', spec, world: failure('no such socket'), status: 'unmet', reason: `${path}: no such socket` },
  {
    title: 'nobody listens',
    spec,
    world: answers('refused'),
    status: 'unmet',
    reason: `${path}: connection refused`,
    hint: 'the socket exists, but its daemon is down or not ready yet',
  },
  {
    title: 'a datagram socket',
    spec,
    world: failure('is a socket of another type'),
    status: 'unmet',
    reason: `${path}: is a socket of another type`,
  },
  {
    title: 'its file system hangs',
    spec,
    world: answers('silent'),
    status: 'unknown',
    reason: `${path}: no answer`,
    hint: 'its disk or network file system hangs; see: findmnt; journalctl -k',
  },
];
