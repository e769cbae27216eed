/** deploy/ansible, over ssh, on a cluster that runs and is started at boot by `systemctl enable`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { openControlNode, packageFile, rollOut, type Inventory } from '../../lab/support/packages/control-node.ts';
import { dpkg } from '../../lab/support/packages/package-manager.ts';
import { awaitBootRun, cluster, killPcsdSoon } from '../../lab/support/site.ts';

const file = '/etc/muster/muster.yaml';
const limit = 300_000;
/** A limit for what hangs: each task is a command over ssh. */
const slow = { timeout: limit };

describe('the Ansible role', () => {
  let lab: Lab;
  let running: unknown;

  const onEach = <Value>(read: (node: LabNode) => Promise<Value>) => Promise.all(lab.nodes.map(read));
  const processes = () =>
    onEach(async node => (await node.units(...cluster)).map(({ mainPid, invocationId }) => [mainPid, invocationId]));
  const atBoot = () =>
    onEach(async node => (await node.units('muster.service', ...cluster)).map(({ unitFileState }) => unitFileState));
  const files = () => onEach(node => node.read(file));

  /** The nodes n1 and n2 with what they wait for, and what else is set for all of them. */
  const site = (prerequisites: object = {}, more: object = {}): Inventory =>
    Object.fromEntries(
      lab.nodes.map(({ name, address }) => [
        name,
        {
          muster_package: packageFile(dpkg),
          muster_config: { version: 1, prerequisites: { ring0: { address }, ...prerequisites } },
          ...more,
        },
      ]),
    );

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2 });
    await onEach(async node => {
      await killPcsdSoon(node);
      await node.boot();
      await node.waitForBoot();
      await node.systemctl('enable', '--now', ...cluster);
    });
    await openControlNode(lab);
    running = await processes();
  }, limit);

  afterAll(() => lab.down());

  it('changes nothing in check mode where muster has never been', slow, async () => {
    const { exitCode, stdout } = await rollOut(lab, site(), '--check', '--diff');
    expect(exitCode, stdout).toBe(0);
    expect(await atBoot()).toEqual([
      ['', 'enabled', 'enabled', 'enabled'],
      ['', 'enabled', 'enabled', 'enabled'],
    ]);
    expect(await onEach(async node => (await node.exec(['ls', '/usr/sbin/muster', file])).exitCode)).toEqual([2, 2]);
  });

  it('has every node start by muster at the next boot, and touches nothing that runs', slow, async () => {
    const { exitCode, stdout } = await rollOut(lab, site());
    expect(exitCode, stdout).toBe(0);
    expect(await atBoot()).toEqual([
      ['enabled', 'enabled', 'enabled', 'enabled'],
      ['enabled', 'enabled', 'enabled', 'enabled'],
    ]);
    expect(await files()).toEqual([expect.stringContaining('10.77.0.11'), expect.stringContaining('10.77.0.12')]);
    expect(await onEach(async node => (await node.exec(['stat', '--format=%a %U', file])).stdout)).toEqual([
      '644 root',
      '644 root',
    ]);
    expect(await processes()).toEqual(running);
  });

  it('has nothing to do the second time', slow, async () => {
    // Given like this it is text, and any text is true. muster has not run at this boot: the nodes would be rebooted.
    const again = await rollOut(lab, site(), '--extra-vars', 'muster_reboot=false');
    expect(again).toMatchObject({ exitCode: 0, changed: { n1: 0, n2: 0 } });
  });

  it('shows in check mode what a new file would change, and writes nothing', slow, async () => {
    const before = await files();
    const { stdout, changed } = await rollOut(lab, site({ more: { path: '/etc' } }), '--check', '--diff');
    expect(changed, stdout).toEqual({ n1: 1, n2: 1 });
    expect(stdout).toMatch(/^\+ +"path": "\/etc"$/m);
    expect(await files()).toEqual(before);
  });

  it('writes a file that only root can read if asked to, and shows nothing of its text', slow, async () => {
    const secret = { login: { command: ['/bin/true', 'hunter2'] } };
    const { n1 = {} } = site(secret, { muster_config_mode: '0600' });
    const { exitCode, stdout } = await rollOut(lab, { n1 }, '--diff', '--verbose');
    expect(exitCode, stdout).toBe(0);
    expect(stdout).not.toContain('hunter2');
    expect(await lab.node('n1').read(file)).toContain('hunter2');
    expect(await lab.node('n1').execChecked(['stat', '--format=%a %U', file])).toBe('600 root');
  });

  it('refuses a mode without quotes, which YAML reads as another number', slow, async () => {
    const { exitCode, stdout, changed } = await rollOut(lab, site({}, { muster_config_mode: 0o644 }));
    expect(exitCode).not.toBe(0);
    expect(stdout).toContain('muster_config_mode');
    expect(changed).toEqual({ n1: 0 });
  });

  it.each([
    ['is not valid', { more: { pth: '/etc' } }, 'file-invalid'],
    ['does not fit the node', { more: { unit: 'nowhere.service' } }, 'nowhere.service'],
    ['has something that is not met', { more: { path: '/nowhere' } }, '/nowhere'],
  ])(
    'stops at the first node whose file %s: its old file stays, and the next node is not touched',
    slow,
    async (_, wrong, expected) => {
      const before = await files();
      const { n1, n2 } = { n1: site({ more: { path: '/etc' } })['n1']!, n2: site(wrong)['n2']! };
      const { exitCode, stdout, changed } = await rollOut(lab, { n2, n1 });
      expect(exitCode).not.toBe(0);
      expect(stdout).toContain(expected);
      expect(changed).toEqual({ n2: 0 });
      expect(await files()).toEqual(before);
      expect(await onEach(async node => (await node.exec(['ls', '/run/muster-candidate.yaml'])).exitCode)).toEqual([
        2, 2,
      ]);
    },
  );

  it('neither stops nor reboots a node that would not come back', slow, async () => {
    const lenient = { muster_reboot: true, muster_check: false };
    const { n1 = {} } = site({ more: { path: '/nowhere' } }, lenient);
    const { exitCode, stdout } = await rollOut(lab, { n1 });
    expect(exitCode).not.toBe(0);
    expect(stdout).toContain('after a reboot this node would wait for more');
    expect(await processes()).toEqual(running);
  });

  it(
    'has each node come up by muster at once with muster_reboot, one after the other',
    { timeout: 4 * limit },
    async () => {
      const boots = () => onEach(node => node.read('/proc/sys/kernel/random/boot_id'));
      const before = await boots();
      const order: string[] = [];
      let isOver = false;
      const powerOnAgain = async (node: LabNode) => {
        // The second node goes down only once the first one is back.
        await node.waitForOff(3 * limit);
        if (isOver) return;
        order.push(`${node.name} goes down`);
        await node.boot();
        await awaitBootRun(node);
        order.push(`${node.name} is up`);
      };
      // One that fails is told at once: the nodes would be waited for in vain.
      const rollOutAll = async () => {
        const wanted = site({}, { muster_reboot: 'true', muster_ready_timeout: '300' });
        const { exitCode, stdout } = await rollOut(lab, wanted).finally(() => (isOver = true));
        expect(exitCode, stdout).toBe(0);
      };
      await Promise.all([rollOutAll(), onEach(powerOnAgain)]);
      expect(order).toEqual(['n1 goes down', 'n1 is up', 'n2 goes down', 'n2 is up']);
      const after = await boots();
      expect(after.map((boot, index) => boot === before[index])).toEqual([false, false]);
      const states = await onEach(node => node.units('muster.service', ...cluster));
      expect(states.flat().map(({ activeState }) => activeState)).toEqual(Array(8).fill('active'));
      running = await processes();
      const again = await rollOut(lab, site({}, { muster_reboot: true }));
      expect(again).toMatchObject({ exitCode: 0, changed: { n1: 0, n2: 0 } });
      expect(await processes()).toEqual(running);
    },
  );

  it(
    'stops at a node on which muster cannot run after the reboot, and reboots it once it is repaired',
    slow,
    async () => {
      const node = lab.node('n1');
      const broken = '/etc/systemd/system/muster.service.d/broken.conf';
      const rollOutWithReboot = async () => {
        const { n1 = {} } = site({ more: { path: '/etc' } }, { muster_reboot: true });
        const powerOnAgain = node.waitForOff(limit).then(() => node.boot());
        return (await Promise.all([rollOut(lab, { n1 }), powerOnAgain]))[0];
      };
      await node.write(broken, '[Service]\nExecStart=\nExecStart=/nowhere\n');
      const failed = await rollOutWithReboot();
      expect(failed.exitCode).not.toBe(0);
      expect(failed.stdout).toContain('muster could not run at this boot');
      await node.waitForUnit('pacemaker.service');

      await node.execChecked(['sh', '-ec', `rm ${broken}; systemctl daemon-reload`]);
      const { exitCode, stdout } = await rollOutWithReboot();
      expect(exitCode, stdout).toBe(0);
      expect((await node.unit('muster.service')).activeState).toBe('active');
      running = await processes();
    },
  );

  it('puts back what started the cluster before, and takes the package away', slow, async () => {
    const { exitCode, stdout } = await rollOut(lab, site({}, { muster_state: 'absent' }));
    expect(exitCode, stdout).toBe(0);
    expect(await atBoot()).toEqual([
      ['', 'enabled', 'enabled', 'enabled'],
      ['', 'enabled', 'enabled', 'enabled'],
    ]);
    expect(await processes()).toEqual(running);
    expect(await rollOut(lab, site({}, { muster_state: 'absent' }))).toMatchObject({ changed: { n1: 0, n2: 0 } });
  });
});
