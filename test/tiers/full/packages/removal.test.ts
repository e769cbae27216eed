/** The package is removed where `muster uninstall` cannot run: deploy/packages/scripts/leaving. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { runChecked } from '../../../harnesses/lab/run.ts';
import { story } from '../../lab/support/journal.ts';
import {
  bringNewerPackage,
  currentPackageOnHost,
  dpkg,
  inChroot,
  rpm,
} from '../../lab/support/packages/package-manager.ts';
import { releasedPackage, versionsWithoutGate } from '../../lab/support/packages/released-packages.ts';
import { bringUncompressed } from '../../lab/support/packages/uncompressed-deb.ts';
import { cluster } from '../../lab/support/site.ts';

const program = '/usr/sbin/muster';
const deb = '/root/muster.deb';
const damages = {
  'cut short': `truncate --size=1M ${program}`,
  empty: `truncate --size=0 ${program}`,
  missing: `rm ${program}`,
};
/** With it, muster would hold the node at every boot, and has a drop-in for the stop order. */
const config = 'version: 1\nfallback: hold\nprerequisites:\n  never: { path: /never }\n  bus: { unit: dbus }\n';
const timer = '[Timer]\nOnBootSec=1h\n[Install]\nWantedBy=timers.target\n';

let lab: Lab;
let node: LabNode;

const run = (...argv: readonly string[]) => node.execChecked(argv);
const shell = (script: string) => run('sh', '-ec', script);
const settings = async (root = '') =>
  (await run('find', `${root}/etc/systemd`, '-printf', '%P %l\\n')).split('\n').sort();

async function createNode(): Promise<void> {
  lab = await Lab.create({ daemons: 'dummy' });
  node = lab.node('n1');
  await node.write('/etc/systemd/system/pacemaker.timer', timer);
  await bringUncompressed(currentPackageOnHost(dpkg), node, deb);
  await node.boot();
  await node.waitForBoot();
  await node.systemctl('enable', 'pacemaker.timer', ...cluster);
}

async function expectClusterAfterBoot(): Promise<void> {
  if (await node.isRunning()) await node.poweroff();
  await node.boot();
  expect(await node.waitForBoot(), await story(node)).toBe('running');
  expect(await node.units(...cluster), await story(node)).toMatchObject(cluster.map(() => ({ activeState: 'active' })));
}

describe.each([dpkg, rpm])('the .$format is removed, and the node then boots its cluster', manager => {
  let before: string[];
  let uncompressed: string;

  beforeAll(async () => {
    await createNode();
    uncompressed = await bringNewerPackage(manager, node);
    before = await settings();
  });
  afterAll(() => lab.down());

  async function bringMuster(): Promise<void> {
    await run(...manager.install(uncompressed));
    await node.write('/etc/muster/muster.yaml', config);
    expect(await run(program, 'install')).toContain('disabled pacemaker.timer');
  }

  async function expectNodeAsBefore(): Promise<void> {
    await expectClusterAfterBoot();
    expect(await settings()).toEqual(before);
    const rest = ['/usr/lib/muster', '/usr/share/muster', '/var/lib/muster/install.json', '/etc/needrestart'];
    expect((await node.exec(['ls', '-d', ...rest])).stdout).toBe('');
  }

  it.each(Object.entries(damages))('while its program is %s', async (_, damage) => {
    await bringMuster();
    await shell(damage);
    const running = await node.units(...cluster);
    await run(...manager.remove);
    expect(await node.units(...cluster)).toEqual(running);
    await expectNodeAsBefore();
  });

  it('in a chroot, with a damaged program', async () => {
    await bringMuster();
    await shell(damages['cut short']);
    await node.poweroff();
    await runChecked(inChroot(node, manager.remove));
    await expectNodeAsBefore();
  });
});

describe('the .deb', () => {
  beforeAll(createNode);
  afterAll(() => lab.down());

  it('goes with a damaged program from a node that has only the stop order', async () => {
    const before = await settings();
    await run(...dpkg.install(deb));
    await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites:\n  ssh: { unit: ssh }\n');
    await node.exec([program, 'plan', '--fix']);
    expect((await node.unit('muster-stop-order.service')).unitFileState).toBe('enabled');
    await shell(damages.empty);
    await run(...dpkg.remove);
    expect(await settings()).toEqual(before);
  });

  it('goes with all its links while its units are masked', async () => {
    const before = await settings();
    const masked = ['muster.service', 'muster-gate.service', 'muster-guard.service'];
    await run(...dpkg.install(deb));
    await run(program, 'install');
    await node.systemctl('mask', ...masked);
    await run(...dpkg.remove);
    await node.systemctl('unmask', ...masked);
    expect(await settings()).toEqual(before);
  });

  it('changes only the chroot, also if that has the /run of the system around it', async () => {
    const before = await settings();
    await run(...dpkg.install(deb));
    await run(program, 'install');
    const around = await settings();
    const root = '/tmp/rescue/root';
    await shell(`
      mkdir /tmp/rescue && mount -t tmpfs tmpfs /tmp/rescue && cd /tmp/rescue && mkdir root upper work
      mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
      for folder in dev proc run; do mount --rbind /$folder root/$folder; done`);
    await run('chroot', root, ...dpkg.remove);
    expect(await settings(root)).toEqual(before);
    expect(await settings()).toEqual(around);
  });
});

describe.each(versionsWithoutGate)('the .deb on a node of %s that has not moved over', version => {
  beforeAll(async () => {
    await createNode();
    await bringUncompressed(releasedPackage(version), node, '/root/released.deb');
    await run(...dpkg.install('/root/released.deb'));
    await run(program, 'install');
    await run('dpkg', '--unpack', deb);
    await shell(damages.empty);
    await run('dpkg', '--force-confold', '--configure', 'muster');
  });
  afterAll(() => lab.down());

  it('stays while its program is damaged, because nothing else would start the cluster', async () => {
    const { exitCode, stderr } = await node.exec(dpkg.remove);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('install the package again')]);
  });

  it('goes once it was installed again, and the node boots its cluster', async () => {
    await run(...dpkg.install(deb));
    await run(...dpkg.remove);
    await expectClusterAfterBoot();
  });
});

describe('the removal names the way back for a cluster that was disabled before muster', () => {
  beforeAll(createNode);
  afterAll(() => lab.down());

  it.each(Object.entries({ intact: 'true', empty: damages.empty }))('with a program that is %s', async (_, damage) => {
    await node.systemctl('disable', ...cluster);
    await shell(`dpkg --install ${deb}; ${program} install; ${damage}`);
    expect(await shell('dpkg --remove muster')).toContain('old boot: systemctl disable pacemaker.service pcsd.service');
  });
});
