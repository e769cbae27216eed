import { expect, it } from 'vitest';
import { appUnit, avoiding, file, fs, mounted, site, unitFile, verdictOn, type Row } from '../support/resource-site.ts';
import type { Setup } from '../support/running-node.ts';

const fails = 'would-not-start';
const requirement = '[Unit]\nRequires=srv.mount';
const generated = '/run/systemd/generator/srv.mount';
const madeBy = (generator: string): Setup => ({
  ...file(generated, generator),
  units: { 'srv.mount': { fragmentPath: generated } },
});

it.each<Row>([
  ['that is only mounted', fails, mounted('/srv')],
  ['of a resource', fails, site(fs)],
  ['in fstab', 'starts', file('/etc/fstab', 'nas:/a /srv nfs _netdev')],
  [
    'in fstab behind a link',
    'starts',
    file('/etc/fstab', 'nas:/a /data nfs _netdev'),
    { symlinks: { '/data': 'srv' } },
  ],
  ['that has left fstab', fails, madeBy('systemd-fstab-generator'), file('/etc/fstab', 'nas:/a /b nfs _netdev')],
  ['of another generator', 'starts', madeBy('zfs-mount-generator')],
  ['with a unit file', 'starts', unitFile('', 'srv.mount')],
  ['with only a drop-in', fails, unitFile('', 'srv.mount.d/a.conf')],
  ['of every boot', 'starts', unitFile('[Unit]\nRequires=-.mount', 'corosync.service')],
])('corosync requires a mount %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(unitFile(requirement, 'corosync.service'), ...setups)).toBe(verdict);
});

it.each<Row>([
  ['that the cluster makes here', 'starts', site(fs + appUnit), mounted('/srv')],
  ['that the cluster makes elsewhere', 'starts', site(fs + appUnit)],
  ['that somebody has made', 'unknown', site(appUnit), mounted('/srv')],
  ['that nobody makes', fails, site(appUnit)],
  ['but avoids this node', 'starts', site(appUnit, avoiding('app', 'n1'))],
])('a resource requires a mount %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(unitFile(requirement), ...setups)).toBe(verdict);
});
