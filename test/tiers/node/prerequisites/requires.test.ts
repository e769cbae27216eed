import { describe, expect, it } from 'vitest';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { placeCib } from '../../../harnesses/lab/lab.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';
import { findService, readFindings, readReport } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
prerequisites:
  ring: { link: host0 }
  www: { mount: /srv/www }
services:
  - corosync
  - pacemaker
  - { unit: web-monitor, requires: [www] }
  - pcsd
`;
/** The resource of the cluster that mounts it. */
const storage = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/mkdir -p /srv/www
ExecStart=/bin/mount -t tmpfs tmpfs /srv/www
ExecStop=/bin/umount /srv/www
`;

describe('a service that requires a mount which the cluster brings up', () => {
  let node: LabNode;
  const prepare = async (off: LabNode) => {
    await off.write('/etc/systemd/system/storage.service', storage);
    await off.write('/etc/systemd/system/web-monitor.service', '[Service]\nExecStart=/bin/sleep infinity\n');
    await placeCib(off, cib(primitive('storage', 'systemd:storage')));
  };
  useNode(opened => (node = opened), { config, prepare });

  it('waits when the cluster is up, and is started as soon as it is mounted', async () => {
    const run = await ManualRun.start(node);
    await run.until('service-waiting', { unit: 'web-monitor.service' });
    await run.until('service-ready', { unit: 'pacemaker.service' });
    expect((await node.unit('web-monitor.service')).activeState).toBe('inactive');
    // The state file follows the events with a delay.
    const readStatus = async (): Promise<string> => (await node.muster(['status'])).stdout;
    await expect.poll(readStatus, { timeout: 30_000 }).toMatch(/web-monitor\.service: waiting for www/);
    await node.systemctl('start', 'storage.service');
    expect((await run.ended).exitCode).toBe(0);

    const [mount, monitor] = await node.units('storage.service', 'web-monitor.service');
    const gap = monitor!.inactiveExit - mount!.inactiveExit;
    expect(gap).toBeGreaterThan(0);
    expect(gap).toBeLessThan(2_000);
    const report = await readReport(node);
    expect(report.prerequisites.find(({ name }) => name === 'www')).toMatchObject({
      state: 'met',
      requiredBy: ['web-monitor.service'],
    });
    expect(report.gateMs!).toBeLessThan(findService(report, 'pacemaker.service').readyMs!);
  });

  it('gets a note, and is not reported as a cycle', async () => {
    const found = (await readFindings(node)).map(({ code, severity, message }) => `${code} ${severity}: ${message}`);
    expect(found.filter(text => text.startsWith('circular') || text.startsWith('deadlock'))).toEqual([]);
    expect(found).toContainEqual(expect.stringContaining('requires note: web-monitor.service requires www'));
  });

  it('is waited for once more by a run that finds the cluster up', async () => {
    await node.systemctl('stop', 'web-monitor.service', 'storage.service');
    const run = await ManualRun.start(node);
    await run.until('service-waiting', { unit: 'web-monitor.service' });
    await node.systemctl('start', 'storage.service');
    expect((await run.ended).exitCode).toBe(0);
    expect((await node.unit('web-monitor.service')).activeState).toBe('active');
  });
});
