/** A request for a daemon returns during a wait, whatever has become of muster, and the units of the boot follow. */
import { rm } from 'node:fs/promises';
import { describe, expect } from 'vitest';
import { manualInstallPaths } from '../../../../src/commands/install/layout.ts';
import { fallbackReasonPath } from '../../../../src/system/muster-units.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { bootWaits, phases } from '../../lab/support/boot-phases.ts';
import { countStartsOfAll } from '../../lab/support/journal.ts';
import { awaitBootRun, dropIn } from '../../lab/support/site.ts';
import {
  daemons,
  expectStartsAfter,
  it,
  pcsCluster,
  provideData,
  untilFallbackHasEnded,
} from '../support/gated-node.ts';
import { bootInto, expectOrderKept, expectWhole, signalMain } from '../support/waiting-node.ts';

/** The fallback would also let a request through, but only after its time limit. */
async function expectNoFallback(node: LabNode): Promise<void> {
  expect(await node.read(fallbackReasonPath).catch(() => '')).toBe('');
}

describe('a request while the boot waits', () => {
  it.concurrent('pcs cluster start returns, and all start in order', async ({ node }) => {
    await bootInto(node, bootWaits);
    await pcsCluster(node, 'start');
    await expectOrderKept(node);
    await expectStartsAfter(node, 'multi-user.target', 'app.service');
    await expectNoFallback(node);
  });

  for (const request of ['restart corosync', 'start --job-mode=fail pacemaker'])
    it.runIf(isFull).concurrent(`systemctl ${request} returns, and all start in order`, async ({ node }) => {
      await bootInto(node, bootWaits);
      await node.systemctl(...request.split(' '));
      await expectOrderKept(node);
      await expectNoFallback(node);
    });
});

describe.runIf(isFull).each(phases)('$when', phase => {
  const faults: Readonly<Record<string, (node: LabNode) => Promise<void>>> = {
    async 'is killed'(node) {
      // The next invocation must not be the one that hears the request.
      await dropIn(node, 'muster.service', '[Service]\nRestartSec=1h\n');
      await node.systemctl('daemon-reload');
      await signalMain(node, 'muster.service', 'KILL');
    },
    async 'is missing'(node) {
      await rm(await node.path(manualInstallPaths.command));
      await signalMain(node, 'muster.service', 'KILL');
      await node.waitForUnit('muster.service', 'failed');
    },
    hangs: node => signalMain(node, 'muster.service', 'STOP'),
  };

  for (const [fault, cause] of Object.entries(faults))
    it.concurrent(`pcs cluster start returns although muster ${fault}`, async ({ node }) => {
      await bootInto(node, phase);
      await cause(node);
      await pcsCluster(node, 'start');
      await expectNoFallback(node);
      await expectOrderKept(node);
    });

  it.concurrent('a stop of pacemaker and a start right after it leave the node whole', async ({ node }) => {
    await bootInto(node, phase);
    await node.execChecked(['sh', '-ec', 'systemctl stop pacemaker; systemctl start pacemaker']);
    await expectWhole(node);
    await provideData(node);
    await untilFallbackHasEnded(node);
    await awaitBootRun(node);
    await expectWhole(node);
    expect(await countStartsOfAll(node, daemons)).toEqual([1, 1]);
  });

  for (const name of ['corosync', 'pacemaker'])
    it.concurrent(`an upgrade of the real package ${name} returns and leaves the node whole`, async () => {
      await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
      const node = lab.node('n1');
      await bootInto(node, phase);
      await node.execChecked(['sh', '-c', `dpkg --install /opt/packages/${name}_*.deb`]);
      await provideData(node);
      await untilFallbackHasEnded(node);
      await awaitBootRun(node);
      await expectWhole(node);
      await expectNoFallback(node);
    });
});
