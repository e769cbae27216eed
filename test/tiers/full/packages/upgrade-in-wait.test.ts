/** An upgrade of a real released package in the middle of a wait or a hold starts nothing and loses nothing. */
import { describe, expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { bootHasEnded, bootWaits, type Phase } from '../../lab/support/boot-phases.ts';
import { countStarts } from '../../lab/support/journal.ts';
import { currentPackageOnHost, dpkg } from '../../lab/support/packages/package-manager.ts';
import {
  releasedPackage,
  releasedVersions,
  versionsWithoutGate,
  type ReleasedVersion,
} from '../../lab/support/packages/released-packages.ts';
import { bringUncompressed } from '../../lab/support/packages/uncompressed-deb.ts';
import { awaitBootRun } from '../../lab/support/site.ts';
import {
  addSiteUnits,
  daemons,
  dependants,
  everStarted,
  expectStartsAfter,
  follower,
  it,
  pcsCluster,
  provideData,
  untilFallbackHasEnded,
} from '../../node/support/gated-node.ts';
import {
  addApplications,
  expectLeftDown,
  expectOrderKept,
  expectWaitGoesOn,
  needsData,
  signalMain,
  untilNextInvocation,
} from '../../node/support/waiting-node.ts';

interface Wait extends Phase {
  readonly version: ReleasedVersion;
}

const versionsWithGate = releasedVersions.filter(version => !versionsWithoutGate.includes(version));
const waits = versionsWithGate.flatMap((version): Wait[] => {
  // 0.3.0 has no `bootWait`, and always parks at once.
  if (version === '0.3.0') return [{ ...bootHasEnded, version, fields: '' }];
  return [bootWaits, bootHasEnded].map(phase => ({ ...phase, version }));
});

async function installReleased(node: LabNode, version: ReleasedVersion, config: string): Promise<void> {
  await bringUncompressed(releasedPackage(version), node, '/root/released.deb');
  await bringUncompressed(currentPackageOnHost(dpkg), node, '/root/muster.deb');
  await node.boot();
  await node.waitForBoot();
  await node.execChecked(dpkg.install('/root/released.deb'));
  await node.write('/etc/muster/muster.yaml', `version: 1\n${config}`);
  await node.execChecked(['muster', 'install']);
  await node.poweroff();
  await addSiteUnits(node);
}

async function upgrade(node: LabNode): Promise<void> {
  const { invocationId } = await node.unit('muster.service');
  await node.execChecked(dpkg.install('/root/muster.deb'));
  expect(await node.unit('muster.service')).toMatchObject({ invocationId });
  expect(await everStarted(node, ...daemons, ...dependants)).toEqual([]);
}

async function upgradeInWait(node: LabNode, { version, fields, reach }: Wait): Promise<void> {
  await installReleased(node, version, fields + needsData);
  await addApplications(node);
  await node.boot();
  await reach(node);
  await upgrade(node);
}

describe.each(waits)('an upgrade of $version $when', wait => {
  it.concurrent('lets the old program start all in order, and the next boot keeps its jobs', async ({ node }) => {
    await upgradeInWait(node, wait);
    await expectWaitGoesOn(node);
    await expectOrderKept(node);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });

    await node.execChecked(['rm', '/srv/data']);
    await node.write('/etc/muster/muster.yaml', `version: 1\n${needsData}`);
    await node.poweroff();
    await node.boot();
    await bootWaits.reach(node);
    await pcsCluster(node, 'start');
    await expectOrderKept(node);
    await expectStartsAfter(node, 'multi-user.target', 'app.service');
  });

  it.concurrent('lets the new program start all in order at the next invocation', async ({ node }) => {
    await upgradeInWait(node, wait);
    await signalMain(node, 'muster.service', 'KILL');
    await untilNextInvocation(node);
    await expectWaitGoesOn(node);
    await expectOrderKept(node);
    expect(await untilFallbackHasEnded(node)).toMatchObject({ result: 'success' });
  });

  it.concurrent('lets a person start all in order', async ({ node }) => {
    await upgradeInWait(node, wait);
    await pcsCluster(node, 'start');
    await expectOrderKept(node);
  });

  it.concurrent('lets pcs cluster stop end the wait', async ({ node }) => {
    await upgradeInWait(node, wait);
    await pcsCluster(node, 'stop');
    await provideData(node);
    await expectLeftDown(node);
    await pcsCluster(node, 'start');
    for (const unit of dependants) await expectStartsAfter(node, unit, 'pacemaker.service');
  });
});

describe.each(versionsWithGate)('an upgrade while %s holds the node', version => {
  for (const command of ['muster release', 'systemctl start pacemaker'])
    it.concurrent(`keeps the hold, and ${command} brings the parked units`, async ({ node }) => {
      await installReleased(node, version, 'rejoin: { afterUncleanShutdown: hold }\n');
      await node.boot();
      expect(await awaitBootRun(node)).toBe('active');
      await node.crash();
      await node.boot();
      expect(await awaitBootRun(node)).toBe('failed');
      await expectLeftDown(node);
      await upgrade(node);
      expect(await node.exec(['muster', 'up'])).toMatchObject({ exitCode: 3 });
      await expectLeftDown(node);
      await node.execChecked(command.split(' '));
      for (const unit of dependants) await expectStartsAfter(node, unit, 'pacemaker.service');
      expect(await countStarts(node, follower)).toBe(1);
    });
});
