/** Finds out which daemons muster stops after a request that has started both. */
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { startAndRepeatCrossedStops } from '../../../../src/start/gate/stops/crossed-stops.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { systemdOf, type Facts, type Units } from '../../../units/muster-fallback/support/both-sides.ts';

const up: Facts = { activeState: 'active' };
const queued: Facts = { job: { id: 20, type: 'start' } };

/** The facts describe the daemons right before that request. */
export async function findRepeatedDaemonStops(ofCorosync: Facts, ofPacemaker: Facts): Promise<string[]> {
  let units: Units = { [corosync]: ofCorosync, [pacemaker]: ofPacemaker };
  const repeats: string[] = [];
  const systemd = {
    list: (names: readonly string[]) => (systemdOf(units) as Systemd).list(names),
    stopReplacingJobs: (unit: string) => repeats.push(unit),
  } as unknown as Systemd;
  const start = (): Promise<void> => {
    units = { [corosync]: up, [pacemaker]: queued };
    return Promise.resolve();
  };
  await startAndRepeatCrossedStops(start, { unstopped: [], daemons: [corosync, pacemaker] }, systemd);
  return repeats;
}
