import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import type { FileEntry } from '../../../src/system/ports.ts';
import { look, portsOf } from '../../commands/init/support/look.ts';
import { disabled, ocf, onDevice } from '../../commands/init/support/resources.ts';
import type { Site } from '../../commands/init/support/sites.ts';
import { plainService } from '../../support/unit-details.ts';
import { cib, primitive } from '../support/cib.ts';
import type { FakeUnit } from '../support/fake-systemd.ts';

const [mount, helper] = ['srv-vms.mount', 'helper.service'];
const app = primitive('app', 'systemd:app');
const guest = (config = '/srv/vms/vm.xml'): string => ocf('vm', 'VirtualDomain', { config });

function siteWith(resources: string, { files, units = {} }: Partial<Site> = {}): Site {
  return {
    hostname: 'n1',
    links: {},
    enabled: [mount, helper, 'ceph-mon@n1.service'],
    files: { [cibPath]: cib(resources), '/etc/fstab': 'n1:/vms /srv/vms glusterfs _netdev', ...files },
    units,
  };
}

async function needed(resources: string, changes?: Partial<Site>): Promise<string[]> {
  const { needs, unseen } = await look(siteWith(resources, changes));
  expect(unseen).toEqual([]);
  return needs.map(({ unit, requiredBy }) => (requiredBy.length > 0 ? unit.id : `perhaps ${unit.id}`));
}

describe('a mount', () => {
  it.each([
    ['a parameter', guest(), [mount]],
    ['an option', guest('-v /srv/vms/data:/data'), [mount]],
    [
      'a bundle',
      '<bundle id="b"><podman/><storage><storage-mapping id="m" source-dir="/srv/vms"/></storage></bundle>',
      [mount],
    ],
    ['a similar path', guest('/srv/vms2/vm.xml'), []],
    ['a path on a server', guest('nas:/srv/vms'), []],
    ['a disabled resource', disabled(guest()), []],
  ])('under %s', async (_, resource, expected) => {
    expect(await needed(resource)).toEqual(expected);
  });

  it.each([
    ['ExecStart=/bin/app --data=/srv/vms/db', [mount]],
    ['ExecStart=/bin/sh -c "/bin/app --data=/srv/vms"', [mount]],
    ['ExecStart=/bin/sh -c "/bin/app /srv/vms; true"', [mount]],
    ['EnvironmentFile=/srv/vms/env\r', [mount]],
    ['EnvironmentFile=-/srv/vms/env', []],
    ['ExecStart=/usr/bin/rbd map a', ['perhaps ceph-mon@n1.service']],
  ])('of a unit with %j', async (line, expected) => {
    expect(await needed(app, { files: { '/etc/systemd/system/app.service': `[Service]\n${line}\n` } })).toEqual(
      expected,
    );
  });

  it('may have a unit file of its own', async () => {
    const files = { '/etc/fstab': '', [`/etc/systemd/system/${mount}`]: '[Mount]\nWhat=/dev/sdb\n' };
    expect(await needed(guest(), { files })).toEqual([mount]);
  });

  it.each([
    ['/dev/sdb /srv/vms xfs noauto', ''],
    ['/dev/sdb /srv/vms xfs x-systemd.automount', ''],
    ['/dev/sdb /srv/vms gfs2 _netdev', ''],
    ['/dev/sdb /srv/vms xfs nofail', onDevice('/dev/sdc', 'vms')],
    ['LABEL=a /srv/vms xfs nofail', onDevice('/dev/disk/by-label/a')],
    ['/srv/fs/a /srv/vms none bind', onDevice('/dev/sdb')],
    ['/dev/vg/a /srv/vms xfs nofail', ocf('vg', 'LVM-activate', { vgname: 'vg' })],
    ['n1:/vms /srv/vms glusterfs _netdev', primitive('server', 'systemd:glusterd')],
  ])('is left out: %s', async (line, other) => {
    expect(await needed(guest() + other, { files: { '/etc/fstab': line } })).toEqual([]);
  });

  it('is found behind a link, and is never touched', async () => {
    const site = siteWith(guest('/etc/guests/vm.xml'));
    const touched: string[] = [];
    const entry = (path: string) => {
      touched.push(path);
      return Promise.resolve(path === '/etc/guests' ? ({ target: '../srv/vms' } as FileEntry) : undefined);
    };
    const { needs } = await look(site, { files: { ...portsOf(site).files, entry } });
    expect(needs).toMatchObject([{ unit: { id: mount } }]);
    expect(touched.join()).not.toContain('/srv/vms');
  });
});

describe('a service', () => {
  const requires = { requires: [helper] };

  it.each<[FakeUnit, string[]]>([
    [requires, [helper]],
    [{ bindsTo: ['static.service'] }, [helper]],
    [{ after: [helper] }, [`perhaps ${helper}`]],
    [{ wants: [helper], after: ['multi-user.target'] }, []],
  ])('of a unit with %j', async (unit, expected) => {
    expect(await needed(app, { units: { 'app.service': unit, 'static.service': requires } })).toEqual(expected);
  });

  it.each<[string, FakeUnit]>([
    ['is disabled', { unitFileState: 'disabled' }],
    ['comes after pacemaker', { after: ['pacemaker.service'] }],
    ['comes after the boot', { after: ['multi-user.target'] }],
    ['pulls corosync in', { wants: ['static.service'] }],
    ['is part of a resource', { partOf: ['app.service'] }],
    ['was skipped', { service: plainService({ result: 'exec-condition' }) }],
    ['is a script that has ended', { service: plainService({ mainExitCode: 1 }) }],
  ])('is left out if it %s', async (_, unit) => {
    const units = {
      'app.service': requires,
      'static.service': { requires: ['corosync.service'] },
      [helper]: { unitFileState: 'enabled', ...unit },
    };
    expect(await needed(app, { units })).toEqual([]);
  });

  it.each([
    ['lsb:helper', helper],
    ['ocf:heartbeat:mysql', 'mariadb.service'],
    ['ocf:heartbeat:nginx', 'nginx.service'],
    ['ocf:linbit:drbd', 'drbd.service'],
  ])('is left out if the agent %s runs it', async (agent, unit) => {
    const units = { 'app.service': { requires: [unit] } };
    const needsOf = async (resources: string) =>
      (await look({ ...siteWith(resources, { units }), enabled: [unit] })).needs;
    expect(await needsOf(app)).toHaveLength(1);
    expect(await needsOf(app + primitive('server', agent))).toEqual([]);
  });

  it('is left out if it is a resource, or only a resource pulls it in', async () => {
    expect(await needed(app + primitive('h', 'systemd:helper'), { units: { 'app.service': requires } })).toEqual([]);
    expect(await needed(app, { units: { 'app.service': requires, 'multi-user.target': {} } })).toEqual([]);
  });
});
