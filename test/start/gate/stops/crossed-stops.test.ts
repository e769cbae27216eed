import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { startAndRepeatCrossedStops } from '../../../../src/start/gate/stops/crossed-stops.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { systemdOf, type Facts, type Units } from '../../../units/muster-fallback/support/both-sides.ts';

const up: Facts = { activeState: 'active' };
const queued: Facts = { job: { id: 20, type: 'start' } };

test.for<[string, Facts, Facts, string[]]>([
  ['a stop of pacemaker is repeated', up, {}, [pacemaker]],
  ['a stop of both daemons is repeated', {}, {}, [corosync, pacemaker]],
  ['a restart is no stop', up, queued, []],
  ['a crash of pacemaker is no stop', up, { activeState: 'failed' }, []],
  ['a crash of corosync is no stop of pacemaker', { activeState: 'failed' }, {}, []],
])('right before a request, %s', async ([, ofCorosync, ofPacemaker, expected]) => {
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
  expect(repeats).toEqual(expected);
});
