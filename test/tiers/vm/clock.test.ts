/** A time daemon sets the clock during the boot. Containers share the clock of their host, so this needs a kernel. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { breaks } from '../lab/support/findings/breaks.ts';
import { readReport } from '../lab/support/site.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import {
  expectStartSoonAfter,
  installMuster,
  keepAs,
  setUpCluster,
  untilBootRunHasEnded,
  untilMusterWaitsFor,
} from './support/site.ts';

let lab: VmLab;
let node: VmNode;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  await setUpCluster(node);
  await installMuster(node, 'version: 1\nprerequisites: { san: { path: /run/san } }\n');
  await keepAs(node, 'muster');
});
afterAll(() => lab.down());

async function bootAndSetClock(step: string): Promise<void> {
  await node.boot();
  await untilMusterWaitsFor(node, 'san');
  await node.sh(`date --set '${step}'`);
}

async function expectStartTimeOfThisBoot(): Promise<void> {
  const { startedAt } = await readReport(node);
  const [bootedAt, now] = (await node.sh('date +%s --date "$(uptime --since)"; date +%s')).split('\n').map(Number);
  expect(Date.parse(startedAt) / 1000).toSatisfy((time: number) => time > Number(bootedAt) && time < Number(now));
}

it('the cluster starts after a step forward and after a step back, and the boots keep their order', async () => {
  await node.restore('muster');
  for (const step of ['+2 days', '-4 days']) {
    await bootAndSetClock(step);
    await expectStartSoonAfter(node, () => node.sh('touch /run/san'));
    await expectStartTimeOfThisBoot();
    await node.poweroff();
  }

  await node.boot();
  await untilMusterWaitsFor(node, 'san');
  const startOf = async (offset: number): Promise<number> => {
    const { stdout } = await node.muster(['report', `--boot=${offset}`, '--format', 'json']);
    return Date.parse((JSON.parse(stdout) as { startedAt: string }).startedAt);
  };
  expect(await startOf(-1)).toBeLessThan(await startOf(-2));
});

it('muster finds the cause of a failure in the journal after a step back', async () => {
  await node.restore('muster');
  await bootAndSetClock('-2 days');
  await node.sh(`${breaks['shared-memory-full']}; touch /run/san`);
  expect(await untilBootRunHasEnded(node)).toBe('failed');
  expect((await readReport(node)).diagnosis?.cause?.code).toBe('shared-memory-full');
});
