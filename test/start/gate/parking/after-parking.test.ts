import { expect, test } from 'vitest';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { boot, follows, reportOf, wants } from '../support/boot.ts';

test.each([follows, wants])('$name starts without the cluster if it is a prerequisite', async unit => {
  const node = await boot({ file: `version: 1\nprerequisites: { it: { unit: ${unit.name} } }\n`, enabled: [unit] });
  const { code } = await node.run('up');
  expect([code, node.startsOf(unit.name), node.startsOf(corosync)]).toEqual([0, [3000], [3300]]);
  expect(await reportOf(node)).not.toContain('the boot went on without');
});
