/** Stop requests, as `happens` of a schedule. */
import type { RunStopCause } from '../../../src/start/events/run-event.ts';
import type { World } from './world.ts';

export const signal =
  (...causes: RunStopCause[]) =>
  (world: World) =>
    causes.forEach(cause => world.signal(cause));
/** As at a power-off: systemd takes no starts any more, and says so to muster by SIGTERM, which finds that out. */
export const powerOff = (world: World) => {
  world.systemd.shutDown();
  world.signal('shutdown');
};
