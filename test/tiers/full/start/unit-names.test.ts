import { expect } from 'vitest';
import { bootWaits } from '../../lab/support/boot-phases.ts';
import { addUnit, awaitBootRun, deploy, readReport } from '../../lab/support/site.ts';
import { it, oneshot, untilMusterWaits } from '../../node/support/gated-node.ts';

const config = `version: 1
${bootWaits.fields}prerequisites:
  - mystore.service
  - steady: { unit: mystore, stable: 1s }
`;

it('muster skip with the name of a unit ends the wait of a boot for all its entries', async ({ node }) => {
  await deploy(node, { config });
  await addUnit(node, 'mystore.service', oneshot('', '/bin/sleep infinity'));
  await node.boot();
  await untilMusterWaits(node, 'mystore');
  await bootWaits.reach(node);

  const { stdout } = await node.muster(['skip', 'mystore.service', '--format', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ skipped: ['mystore', 'steady'] });
  expect(await awaitBootRun(node)).toBe('active');
  expect(await readReport(node)).toMatchObject({ outcome: 'degraded' });
});
