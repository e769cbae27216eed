import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { deploy, dropIn, upByHand, type ByHand } from '../../lab/support/site.ts';

const daemons = 'services: [corosync, pacemaker]\n';

/** What only a run finds; the rest is in finding-sites.test.ts. In this order on one node: each begins where the one before ended. */
describe('muster up finds', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config: 'version: 1\n', atBoot: false });
    await node.write(
      '/etc/systemd/system/resource-agents-deps.target.d/refuse.conf',
      '[Unit]\nRefuseManualStart=yes\n',
    );
    await node.boot();
    await node.waitForBoot();
  });
  afterAll(() => lab.down());

  const found = ({ report }: ByHand, code: string): Finding | undefined =>
    report.findings.find(finding => finding.code === code) as Finding | undefined;

  it('that corosync was up without pacemaker, and starts pacemaker although a prerequisite is not met', async () => {
    await node.systemctl('start', 'corosync.service');
    const run = await upByHand(node, `version: 1\nprerequisites: { never: { path: /never } }\n${daemons}`);
    expect(run.exitCode, run.progress).toBe(0);
    expect(found(run, 'corosync-alone')).toMatchObject({ severity: 'warning' });
    expect(found(run, 'corosync-alone')?.message).toContain('corosync.service was already running without pacemaker');
    expect(found(run, 'unmet-while-up')?.message).toContain('prerequisite never is not met');
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
  });

  it('that a prerequisite does not hold while the cluster is up, and changes nothing', async () => {
    const before = await node.units('corosync.service', 'pacemaker.service');
    const run = await upByHand(node, `version: 1\nprerequisites: { never: { path: /never } }\n${daemons}`);
    expect(run.exitCode, run.progress).toBe(0);
    expect(found(run, 'unmet-while-up')).toMatchObject({ severity: 'warning' });
    expect(found(run, 'unmet-while-up')?.message).toMatch(/^prerequisite never is not met, .*\/never/);
    expect(found(run, 'corosync-alone')).toBeUndefined();
    expect(await node.units('corosync.service', 'pacemaker.service')).toEqual(before);
  });

  it('that systemd refuses to start a target ahead, and goes on', async () => {
    await node.systemctl('stop', 'pacemaker.service', 'corosync.service', 'resource-agents-deps.target');
    const run = await upByHand(node, `version: 1\n${daemons}`);
    expect(run.exitCode, run.progress).toBe(0);
    expect(found(run, 'target-refused'), run.progress).toMatchObject({ severity: 'warning' });
    expect(found(run, 'target-refused')?.message).toMatch(/^resource-agents-deps\.target, .* could not be started: /);
  });

  it('that corosync.conf could not be tested, and starts corosync all the same', async () => {
    await node.systemctl('stop', 'pacemaker.service', 'corosync.service');
    await dropIn(node, 'corosync.service', '[Service]\nTimeoutStartSec=5s\n');
    await node.execChecked(['install', '-D', '/usr/sbin/corosync', '/opt/site/corosync']);
    // It hangs where it is asked to test.
    const script = '#!/bin/sh\n[ "$1" = -t ] && exec sleep infinity\nexec /opt/site/corosync "$@"\n';
    await node.write('/usr/sbin/corosync', script, 0o755);
    await node.systemctl('daemon-reload');
    const run = await upByHand(node, `version: 1\n${daemons}`);
    expect(run.exitCode, run.progress).toBe(0);
    expect(found(run, 'unproved')).toMatchObject({ severity: 'warning' });
    const message = found(run, 'unproved')?.message;
    expect(message).toMatch(/corosync -t.* within 5s/);
    expect(run.progress).toContain(message);
  });

  it('that the site has ordered the cluster after an optional unit that hangs, and goes on at the deadline', async () => {
    await node.systemctl('stop', 'pacemaker.service', 'corosync.service');
    await node.write('/etc/systemd/system/hangs.service', '[Service]\nType=oneshot\nExecStart=/bin/sleep infinity\n');
    const order = '[Unit]\nWants=hangs.service\nAfter=hangs.service\n';
    await node.write('/etc/systemd/system/resource-agents-deps.target.d/refuse.conf', order);
    await node.systemctl('daemon-reload');
    await node.systemctl('stop', 'resource-agents-deps.target');
    const optional = 'prerequisites: { hangs: { unit: hangs, required: false, timeout: 1s } }\n';
    const run = await upByHand(node, `version: 1\ndeadline: 3s\nimplicit: false\n${optional}${daemons}`);
    expect(run.exitCode, run.progress).toBe(0);
    expect(found(run, 'job-given-up')?.message).toContain('hangs.service');
  });
});
