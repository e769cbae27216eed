import { describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { monotonic } from '../../lab/support/journal.ts';
import { addUnit, awaitBootRun } from '../../lab/support/site.ts';
import { addConsole, consoleText } from '../support/console.ts';
import { useNode } from '../support/use-node.ts';

const config = `version: 1
prerequisites:
  data: { path: /srv/data }
  told: { command: [sh, -c, "env >/run/environment"] }
`;

describe('a waiting boot is reported', () => {
  let node: LabNode;

  useNode(opened => (node = opened), {
    config,
    atBoot: true,
    cmdline: ['systemd.show_status=1'],
    prepare: async off => {
      await addConsole(off);
      // The console shows only jobs, and muster keeps its own as long as a unit waits for it.
      await addUnit(off, 'later.service', '[Unit]\nAfter=muster.service\n[Service]\nExecStart=/bin/true\n');
      // Far shorter than the wait below: without a heartbeat systemd would kill it.
      await off.write('/etc/systemd/system/muster.service.d/short.conf', '[Service]\nTimeoutStartSec=15s\n');
    },
  });

  const statusText = async () => (await node.systemctl('show', '--value', '-p', 'StatusText', 'muster.service')).trim();

  it('by systemctl status: what is waited for', async () => {
    const text = await poll('muster tells what it waits for', 20_000, async () => {
      const status = await statusText();
      return status.startsWith('waiting for data, ') && status;
    });
    expect(text).toMatch(/^waiting for data, \d.*, no limit at boot: \/srv\/data does not exist/);
    const { stdout } = await node.exec(['systemctl', 'status', '--no-pager', '-n0', 'muster']);
    expect(stdout).toContain(`Status: "waiting for data, `);
  });

  it.each(['corosync', 'pacemaker'])('by systemctl status %s, which points to muster status', async daemon => {
    const narrow = ['env', 'COLUMNS=80', 'systemctl', 'status', '--no-pager', daemon];
    const shown = async () => (await node.exec(narrow)).stdout;
    await poll('it names muster', 20_000, async () => (await shown()).includes('muster status'));
    expect((await shown()).match(/: see: muster status \(muster waits/g)).toHaveLength(1);
  });

  it('by the login message', async () => {
    const login = `
      mkdir -p /root/.ssh
      ssh-keygen -q -N '' -t ed25519 -f /root/.ssh/id_ed25519
      cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
      systemctl start ssh
      echo exit | ssh -o StrictHostKeyChecking=no -T localhost`;
    expect(await node.execChecked(['sh', '-ec', login])).toContain('To see why: muster status');
  });

  it('on the console, by systemd itself', async () => {
    // systemd begins after 5 s, with what muster had told by then, and in 80 columns leaves out the middle.
    const shown = await poll('the console tells of the wait', 40_000, async () => {
      const text = await consoleText(node);
      return /Job muster\.service\/start r.*: \/srv\/data does not exist/.test(text) && text;
    });
    expect(shown).toMatch(/Starting muster\.service/);
  });

  it('again and again, so that systemd lets the run go on beyond TimeoutStartSec=', async () => {
    const before = await statusText();
    await poll('the elapsed time goes on', 20_000, async () => (await statusText()) !== before);
    const { inactiveExit } = await node.unit('muster.service');
    await poll('its time is over', 20_000, () => monotonic() - inactiveExit > 16_000);
    expect(await node.unit('muster.service')).toMatchObject({
      activeState: 'activating',
      subState: 'start',
      restarts: 0,
    });
  });

  it('with its outcome, for as long as the unit is active', async () => {
    await node.execChecked(['mkdir', '-p', '/srv/data']);
    expect(await awaitBootRun(node)).toBe('active');
    expect(await statusText()).toMatch(
      /^ready after \d.*: corosync.service, pacemaker.service, pcsd.service are up and work$/,
    );
    expect(await consoleText(node)).toMatch(/Finished muster\.service/);
  });

  it('and the login message is gone then', async () => {
    expect((await node.exec(['ls', '/run/motd.d/muster'])).exitCode).not.toBe(0);
  });

  it('and after muster down, systemctl start muster starts the cluster again', async () => {
    // The daemons of this node are dummies, which cannot answer what a stop would do.
    await node.muster(['down', '--force']);
    expect(await node.unit('muster.service')).toMatchObject({ activeState: 'inactive' });
    await node.systemctl('start', 'muster.service');
    expect(await node.unit('pacemaker.service')).toMatchObject({ activeState: 'active' });
  });

  it('but child processes do not inherit the notification socket', async () => {
    expect(await node.read('/run/environment')).not.toContain('NOTIFY_SOCKET');
  });
});
