/** A boot in which corosync could not start without muster either. */
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { bootHasEnded, bootWaits, expectBootWaits, untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { countStarts, countStartsOfAll } from '../../lab/support/journal.ts';
import { awaitBootRun, readReport } from '../../lab/support/site.ts';
import { daemons, dependants, everStarted, follower, it } from '../support/gated-node.ts';
import { bootInto, deployFor, expectLeftDown, expectOrderKept, expectWhole } from '../support/waiting-node.ts';

const conf = '/etc/corosync/corosync.conf';
const guard = 'muster-guard.service';
const hold = 'rejoin: { afterUncleanShutdown: hold }\n';

/** corosync accepts only version 2. */
async function setVersion(node: LabNode, version: number): Promise<void> {
  await node.write(conf, (await node.read(conf)).replace(/version: \d/, `version: ${version}`));
}

async function crashAndBootWithMistake(node: LabNode, rejoin: string): Promise<void> {
  await deployFor(node, bootWaits, rejoin);
  await node.boot();
  expect(await awaitBootRun(node)).toBe('active');
  await node.crash();
  await setVersion(node, 9);
  await node.boot();
  await bootHasEnded.reach(node);
}

describe.runIf(isFull)('a mistake in corosync.conf', () => {
  it.concurrent('fails corosync.service once, which the guard takes for no crash', async ({ node }) => {
    await deployFor(node, bootWaits, hold);
    await setVersion(node, 9);
    await node.boot();
    await node.waitForUnit('corosync.service', 'failed');
    await node.waitForUnit('multi-user.target');
    await untilTwoMoreHeartbeats(node);
    expect(await countStartsOfAll(node, [...daemons, guard])).toEqual([1, 0, 0]);
    await node.poweroff();
    await setVersion(node, 2);
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
  });

  it.concurrent('starts no corosync in a hold', async ({ node }) => {
    await crashAndBootWithMistake(node, hold);
    await expectLeftDown(node);
    expect(await readReport(node)).toMatchObject({ outcome: 'held' });
  });

  it.concurrent('starts no corosync in a pause', async ({ node }) => {
    await crashAndBootWithMistake(node, 'rejoin: { pause: 30min }\n');
    await untilTwoMoreHeartbeats(node);
    expect(await everStarted(node, ...daemons, guard)).toEqual([]);
  });
});

describe.runIf(isFull)('a late ring address', () => {
  it.concurrent('keeps the start order if it comes while the boot waits', async () => {
    await using lab = await Lab.create({ daemons: 'dummy', ring: 'late' });
    const node = lab.node('n1');
    await bootInto(node, bootWaits, '');
    await untilTwoMoreHeartbeats(node);
    await expectBootWaits(node);
    await node.addAddress();
    await expectOrderKept(node);
  });

  it.concurrent('lets units that are only ordered after the daemons start when the jobs are parked', async () => {
    await using lab = await Lab.create({ daemons: 'dummy', ring: 'late' });
    const node = lab.node('n1');
    await bootInto(node, bootHasEnded, '');
    await node.waitForUnit(follower);
    await untilTwoMoreHeartbeats(node);
    expect(await everStarted(node, ...daemons, ...dependants, guard)).toEqual([]);
    await node.addAddress();
    await expectWhole(node);
    expect(await countStarts(node, follower)).toBe(1);
  });
});
