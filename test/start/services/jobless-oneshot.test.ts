import { expect, test } from 'vitest';
import { node } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';

const helper: VirtualUnit = {
  name: 'helper.service',
  type: 'oneshot',
  starts: [{ takes: 10, ends: { exitStatus: 1 } }],
};
const importer: VirtualUnit = {
  name: 'import.service',
  type: 'oneshot',
  requires: [helper.name],
  starts: [{ takes: 50 }],
};
const file = 'version: 1\nservices: [corosync, pacemaker, import]\n';

test.for<[string, { code: number; runs: number }, Partial<VirtualUnit>]>([
  ['succeeds', { code: 0, runs: 1 }, {}],
  ['succeeds and stays active', { code: 0, runs: 1 }, { remainAfterExit: true }],
  ['fails too', { code: 1, runs: 3 }, { starts: [{ takes: 50, ends: { exitStatus: 1 } }] }],
  ['is ordered after it', { code: 1, runs: 0 }, { after: [helper.name] }],
])('a oneshot whose requirement fails, and that %s, gives %o', async ([, expected, changes]) => {
  const machine = node({ file, units: [helper, { ...importer, ...changes }] });
  const states: string[] = [];
  machine.world.systemd.watch(
    importer.name,
    ({ activeState }) => states.push(activeState),
    new AbortController().signal,
  );
  const { code } = await machine.run('up');
  const runs = states.filter((state, index) => state === 'activating' && states[index - 1] !== state).length;
  expect({ code, runs }).toEqual(expected);
});
