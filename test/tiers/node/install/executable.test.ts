import { expect, it } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import { executable } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { awaitBootRun } from '../../lab/support/site.ts';

it('installed by itself on a node without Node.js, the executable brings the cluster up at boot', async () => {
  await using lab = await Lab.create({ daemons: 'dummy' });
  const node = lab.node('n1');
  await node.write('/etc/muster/muster.yaml', 'version: 1\nservices: [corosync, pacemaker]\n');
  await node.boot();
  await node.waitForBoot();
  expect((await node.exec(['sh', '-c', 'command -v node || command -v npm'])).exitCode).not.toBe(0);

  const { exitCode, stdout, stderr } = await node.exec([executable, 'install'], { timeout: 60_000 });
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toMatch(/^wrote \d+ files under \/usr\/local/m);
  expect((await node.exec(['cmp', executable, '/usr/local/sbin/muster'])).exitCode).toBe(0);
  expect((await node.exec(['ls', '/usr/local/lib/muster'])).stdout.split('\n')).toEqual(['schema.json']);
  const pages = ['man8/muster.8', 'man5/muster.yaml.5'].map(page => `/usr/local/share/man/${page}`);
  expect((await node.exec(['grep', '--files-with-matches', '^.TH MUSTER', ...pages])).stdout.split('\n')).toEqual(
    pages,
  );

  // As in a chroot: what systemd puts below /run is not there.
  const apart = (verb: string) =>
    node.exec(['unshare', '--mount', 'sh', '-c', `mount -t tmpfs none /run && muster ${verb}`]);
  const alone = await apart('status');
  expect([alone.exitCode, alone.stdout.split('\n')[0]], alone.stderr).toEqual([1, 'NO RUN in this boot on n1']);
  expect(alone.stderr).toMatch(
    /^muster: daemons-unseen: the state of the daemons is unknown: systemd is not running here /,
  );
  expect((await apart('plan')).stdout).toMatch(/systemd\s+is\s+not\s+running\s+here/);
  expect((await apart('down')).stderr).toMatch(/^muster: not-booted: systemd is not running here /);

  await node.poweroff();
  await node.boot();
  expect(await awaitBootRun(node)).toBe('active');
  const daemons = await node.units('corosync.service', 'pacemaker.service');
  expect(daemons.map(({ activeState }) => activeState)).toEqual(['active', 'active']);
});

it.runIf(isFull)(
  'muster.mjs brings the cluster up at boot with the Node.js of the distribution, as on ppc64le',
  async () => {
    await using lab = await Lab.create({ daemons: 'dummy' });
    const node = lab.node('n1');
    await node.write('/etc/muster/muster.yaml', 'version: 1\nservices: [corosync, pacemaker]\n');
    await node.boot();
    await node.waitForBoot();
    // A link to a program with its version in its name, as on SLES.
    await node.execChecked(['cp', '/opt/muster-src/bin/node', '/usr/bin/node24']);
    await node.execChecked(['ln', '-s', 'node24', '/usr/bin/node']);
    await node.execChecked(['node', '/opt/muster-src/dist/muster.mjs', 'install'], { timeout: 60_000 });
    expect(await node.read('/usr/local/sbin/muster')).toContain('exec /usr/bin/node ');
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
  },
);
