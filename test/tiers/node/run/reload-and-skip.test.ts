import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { withDefects } from '../../../start/support/defects.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import {
  blockStart,
  cluster,
  clusterWasNeverStarted,
  deploy,
  readReport,
  stopStack,
  unblockStart,
} from '../../lab/support/site.ts';

const held = 'version: 1\nprerequisites:\n  go: { path: /run/go }\n  san: { tcp: "127.0.0.1:3260" }\n';
const hangUp = ['systemctl', 'kill', '--kill-who=main', '-s', 'HUP', 'muster'];

describe('requests to a waiting run', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config: held });
    await node.boot();
    await poll('the boot waits', 20_000, async () =>
      (await node.muster(['status'])).stdout.includes('san  ') ? true : undefined,
    );
  });
  afterEach(() => ManualRun.endAll(node));
  afterAll(() => lab.down());

  it('a reload is refused at once, and does no harm', async () => {
    const { exitCode, stderr } = await node.exec(['systemctl', 'reload', 'muster']);
    expect([exitCode, stderr]).toEqual([expect.any(Number), expect.stringContaining('reload is not applicable')]);
    expect(exitCode).not.toBe(0);
    expect(await node.unit('muster.service')).toMatchObject({ activeState: 'activating' });
  });

  it('SIGHUP at boot with an invalid file logs the whole error, and the wait goes on', async () => {
    await node.write('/etc/muster/muster.yaml', held.replace('tcp:', 'tpc:'));
    await node.execChecked(hangUp);
    await poll('it is told', 10_000, async () =>
      (await node.journal('muster.service')).includes('does not apply to this run') ? true : undefined,
    );
    expect(await node.journal('muster.service')).toContain('/etc/muster/muster.yaml:4:');
    expect(await node.unit('muster.service')).toMatchObject({ activeState: 'activating' });
    expect(await clusterWasNeverStarted(node)).toBe(true);
  });

  it('a mended file ends the wait for what is no longer in it, without any signal', async () => {
    await node.write('/etc/muster/muster.yaml', held.replace(/^ {2}san: .*\n/m, ''));
    await poll('it is read', 60_000, async () =>
      (await node.journal('muster.service')).includes('removed: san') ? true : undefined,
    );
    await node.write('/run/go', '');
    await node.waitForUnit('muster.service', 'active', 60_000);
    const report = await readReport(node);
    expect(withDefects(report)).toMatchObject({ outcome: 'ready', trigger: 'boot', defects: [] });
    expect(report.prerequisites.find(({ name }) => name === 'san')).toMatchObject({ state: 'skipped' });
    for (const unit of await node.units(...cluster)) expect(unit.activeState).toBe('active');
  });

  it('SIGHUP once all is up is refused by systemd, and does no harm', async () => {
    expect((await node.exec(hangUp)).exitCode).not.toBe(0);
    expect(await node.unit('muster.service')).toMatchObject({ activeState: 'active' });
  });

  it('muster skip ends a held wait: the cluster starts, degraded', async () => {
    await stopStack(node);
    await node.write('/etc/muster/muster.yaml', held);
    await blockStart(node, 'corosync.service');
    const run = await ManualRun.start(node);
    await run.until('prerequisite-met', { name: 'go' });
    await run.until('prerequisite-observed', { name: 'san' });
    const wrong = await node.muster(['skip', 'sann']);
    expect([wrong.exitCode, wrong.stderr]).toEqual([2, expect.stringContaining('did you mean san?')]);
    const begun = performance.now();
    const skipped = await node.muster(['skip', 'san']);
    expect(skipped).toMatchObject({ exitCode: 0 });
    expect(skipped.stdout).toMatch(
      /^skipped san, although it is required; .*\nthe run continues, and the node will count as partly ready; now: /,
    );
    expect(performance.now() - begun).toBeLessThan(10_000);
    const late = await node.muster(['skip', 'go']);
    expect(late.stderr).toContain('go is already met');
    await unblockStart(node, 'corosync.service');
    expect((await run.ended).exitCode).toBe(0);
    const report = await readReport(node);
    expect(withDefects(report)).toMatchObject({ outcome: 'degraded', defects: [] });
    expect(report.prerequisites.find(({ name }) => name === 'san')?.detail).toContain('muster skip was run by root');
    for (const unit of await node.units(...cluster)) expect(unit.activeState).toBe('active');
  });

  it('up --without does not wait for it, and a request to the run before is gone', async () => {
    await stopStack(node);
    const { exitCode, stdout } = await node.muster(['up', '--without', 'san']);
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^DEGRADED /)]);
    expect((await node.exec(['test', '-e', '/run/muster/skip.json'])).exitCode).toBe(1);
    expect((await node.muster(['skip', 'san'])).stderr).toContain(
      'no run is in progress (the last one ended partly ready)',
    );
  });
});
