import { expect, test } from 'vitest';
import { node } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';

const helper: VirtualUnit = {
  name: 'helper.service',
  type: 'oneshot',
  starts: [{ takes: 10, ends: { exitStatus: 1 } }],
};
const file = 'version: 1\nservices: [corosync, pacemaker, { unit: import, attempts: 1, startTimeout: 5s }]\n';

test.for([
  { takes: 4000, code: 0 },
  { takes: 6000, code: 1 },
])('a wait of 5 s for a unit that takes $takes ms gives the exit status $code', async ({ takes, code }) => {
  const importer: VirtualUnit = {
    name: 'import.service',
    type: 'oneshot',
    requires: [helper.name],
    starts: [{ takes }],
  };
  expect((await node({ file, units: [helper, importer] }).run('up')).code).toBe(code);
});
