/** A list of services without a daemon delays the enabled daemons for the prerequisites only. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { bootWaits, phases, type Phase } from '../../lab/support/boot-phases.ts';
import { awaitBootRun, mask, readReport } from '../../lab/support/site.ts';
import { daemons, everStarted, it, oneshot, provideData } from '../support/gated-node.ts';
import { deployFor, expectLeftDown, expectWhole, needsData } from '../support/waiting-node.ts';

const path = '/etc/systemd/system/store.service';

interface Store {
  readonly is: string;
  readonly outcome: string;
  readonly arrange: (node: LabNode) => Promise<unknown>;
}

const missing: Store = { is: 'is missing', outcome: 'broken', arrange: () => Promise.resolve() };
const stores: readonly Store[] = [
  missing,
  { is: 'is masked', outcome: 'broken', arrange: node => mask(node, 'store.service') },
  { is: 'fails', outcome: 'failed', arrange: node => node.write(path, oneshot('', '/bin/false')) },
  { is: 'hangs', outcome: 'failed', arrange: node => node.write(path, oneshot('', '/bin/sleep infinity')) },
  { is: 'works', outcome: 'ready', arrange: node => node.write(path, oneshot('')) },
];

async function bootWith(node: LabNode, phase: Phase, { arrange }: Store): Promise<void> {
  await deployFor(node, phase);
  await arrange(node);
  const services = 'services: [{ unit: store, attempts: 1, startTimeout: 5s }]\n';
  await node.write('/etc/muster/muster.yaml', `version: 1\n${phase.fields}${services}${needsData}`);
  await node.boot();
  await phase.reach(node);
}

describe.each(phases)('$when', phase => {
  for (const store of stores)
    it.runIf(isFull || (store === missing && phase === bootWaits)).concurrent(
      `the daemons start after the prerequisites if the only service ${store.is}`,
      async ({ node }) => {
        await bootWith(node, phase, store);
        expect(await everStarted(node, ...daemons)).toEqual([]);
        await provideData(node);
        await expectWhole(node);
        await awaitBootRun(node);
        expect((await readReport(node)).outcome).toBe(store.outcome);
      },
    );

  it.runIf(isFull).concurrent('a stop of the cluster holds', async ({ node }) => {
    await bootWith(node, phase, missing);
    await node.systemctl('stop', ...daemons.toReversed());
    await provideData(node);
    await expectLeftDown(node);
  });
});
