import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { countStarts } from '../../lab/support/journal.ts';
import { addSlowOneshot, addUnit, clusterWasNeverStarted, deploy, mask, readReport } from '../../lab/support/site.ts';

const config = 'version: 1\nbootWait: 3s\nprerequisites:\n  login: { unit: login.service }\n';
/** As open-iscsi.service: it gives up when the SAN is away, and nothing starts it again. */
const login = '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c "test -e /srv/san"\n';

async function repair(node: LabNode): Promise<void> {
  await node.write('/srv/san', '');
  await node.systemctl('start', 'login.service');
}

/** A later attempt of muster.service waits for the login. */
async function untilItWaits(node: LabNode): Promise<void> {
  await poll(`muster.service waits on ${node.name}`, 40_000, async () => {
    // A first attempt shows the same status, but ends in the next moment.
    if ((await node.unit('muster.service')).restarts === 0) return false;
    const { stdout } = await node.muster(['status']);
    return /^in progress .*by systemd/.test(stdout) && stdout.includes('login.service exited');
  });
}

describe('a login that failed at boot', () => {
  let lab: Lab;
  let repaired: LabNode;
  let taken: LabNode;
  let skipped: LabNode;
  let masked: LabNode;
  let stopped: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy', nodes: 5 });
    [repaired, taken, skipped, masked, stopped] = lab.nodes as [LabNode, LabNode, LabNode, LabNode, LabNode];
    await Promise.all(
      lab.nodes.map(async node => {
        await deploy(node, { config });
        await addUnit(node, 'login.service', login);
        // The boot goes on when the second attempt has begun.
        await addSlowOneshot(node, 'slow.service', 10);
        if (node === masked) await mask(node, 'pacemaker.service');
        await node.boot();
      }),
    );
  });
  afterAll(() => lab.down());

  it('does not hold up the boot while muster.service waits', async () => {
    await repaired.waitForBoot(100_000);
    await untilItWaits(repaired);
    expect(await repaired.unit('muster.service')).toMatchObject({
      activeState: 'activating',
      restarts: 1,
    });
    expect((await repaired.unit('multi-user.target')).activeState).toBe('active');
    expect(await clusterWasNeverStarted(repaired)).toBe(true);
  });

  it('leaves muster up its exit status, and the boot goes on waiting after it', async () => {
    const { exitCode, stdout, stderr } = await repaired.muster(['up']);
    expect([exitCode, stdout]).toEqual([4, expect.stringMatching(/then:\n +muster up$/m)]);
    expect(stderr).toContain('boot-run-put-off');
    await untilItWaits(repaired);
  });

  it('is repaired, and the cluster is up within a minute, with nobody touching muster', async () => {
    await repair(repaired);
    await repaired.waitForUnit('pacemaker.service', 'active', 60_000);
    await repaired.waitForUnit('muster.service', 'active', 60_000);
    expect(await readReport(repaired)).toMatchObject({ outcome: 'ready', trigger: 'boot' });
    expect(await countStarts(repaired, 'corosync.service')).toBe(1);
  });

  it('is not waited for any more after muster down, but after muster release', async () => {
    await untilItWaits(taken);
    expect(await taken.muster(['release'])).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('nothing to release') as string,
    });
    await untilItWaits(taken);
    expect(await taken.muster(['down'])).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('boot-run-ended') as string,
    });
    expect(await taken.unit('muster.service')).toMatchObject({ activeState: 'inactive' });
    await repair(taken);
    expect((await taken.muster(['status'])).stdout).toMatch(/^INTERRUPTED /);
    expect(await clusterWasNeverStarted(taken)).toBe(true);
  });

  it('is not waited for any more when somebody stops the cluster, though that is down', async () => {
    await untilItWaits(stopped);
    await stopped.systemctl('stop', 'corosync.service');
    await stopped.waitForUnit('muster.service', 'failed', 60_000);
    await repair(stopped);
    expect(await readReport(stopped)).toMatchObject({ outcome: 'held', trigger: 'boot' });
    expect(await clusterWasNeverStarted(stopped)).toBe(true);
  });

  it('is left out by muster skip, and the cluster starts', async () => {
    await untilItWaits(skipped);
    expect(await skipped.muster(['skip', 'login'])).toMatchObject({ exitCode: 0 });
    await skipped.waitForUnit('muster.service', 'active', 60_000);
    expect(await readReport(skipped)).toMatchObject({ outcome: 'degraded', trigger: 'boot' });
  });

  it('does not make muster.service restart if pacemaker is masked', async () => {
    await masked.waitForBoot();
    expect(await masked.unit('muster.service')).toMatchObject({
      activeState: 'failed',
      execMainStatus: 4,
      restarts: 0,
    });
  });
});
