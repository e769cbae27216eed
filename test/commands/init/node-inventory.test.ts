import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { isPacemakerRemoteNode } from '../../../src/commands/init/node-inventory.ts';
import { cib } from '../../advice/support/cib.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands, type ScriptedAnswer } from '../../harnesses/simulation/commands.ts';
import { look } from './support/look.ts';
import { lun, ocf, onDevice } from './support/resources.ts';
import { type Site } from './support/sites.ts';

const bare: Site = { hostname: 'n1', enabled: [], links: {}, files: {} };
const conf = { '/etc/corosync/corosync.conf': 'totem {\n}\n' };

it.each<[string, Partial<Site>, boolean]>([
  ['has enabled pacemaker_remote', { enabled: ['pacemaker_remote.service'], disabled: ['corosync.service'] }, true],
  ['has pacemaker_remote and no corosync', { disabled: ['pacemaker_remote.service'] }, true],
  ['has a corosync.conf too', { enabled: ['pacemaker_remote.service'], files: conf }, false],
  ['has no daemon yet', {}, false],
])('a node that %s is a remote node: %s', async (_, site, expected) => {
  expect(isPacemakerRemoteNode(await look({ ...bare, ...site }))).toBe(expected);
});

it('names a file that its program misreads', async () => {
  const files = { '/etc/corosync/corosync.conf': '\ufefftotem {\n}\n' };
  expect((await look({ ...bare, files })).misread).toEqual([expect.stringContaining('/etc/corosync/corosync.conf')]);
});

describe('the disks of volume groups', () => {
  const withResources = (resources: string): Site => ({ ...bare, files: { [cibPath]: cib(resources) } });
  const unseenWith = async (resources: string, answer: ScriptedAnswer): Promise<readonly string[]> => {
    const commands = createVirtualCommands(createVirtualClock(), ([program]) =>
      program === 'pvs' ? answer : { stdout: '[]' },
    );
    return (await look(withResources(resources), { commands })).unseen;
  };

  it.each<[string, ScriptedAnswer, string]>([
    ['LVM-activate', { exitCode: 5, stderr: '  Locking failed.\n  Giving up.\n' }, 'Locking failed.'],
    ['LVM', { exitCode: 5 }, 'no answer'],
  ])('stay unseen if pvs fails for %s', async (agent, answer, reason) => {
    expect(await unseenWith(ocf('vg', agent, { vgname: 'db' }) + onDevice(lun), answer)).toEqual([
      `the disks of the volume groups: cannot be read (pvs: ${reason})`,
    ]);
  });

  it('are not asked for if no resource uses LVM', async () => {
    expect(await unseenWith(onDevice(lun), { exitCode: 5 })).toEqual([]);
  });

  it('count only if udev has a link for each one of the group', async () => {
    const site = withResources(ocf('vg', 'LVM-activate', { vgname: 'db' }));
    const files = { ...site.files, '/dev/disk/by-id/lvm-pv-uuid-A1': '' };
    expect((await look({ ...site, files, pvs: '  db A1\n  db A2\n' })).physicalVolumes.size).toBe(0);
  });
});

it('a path in a comment of the wwids file is no sign of multipath', async () => {
  const files = { '/etc/multipath/wwids': '# See /etc/multipath.conf\n' };
  expect((await look({ ...bare, files })).usesMultipath).toBe(false);
});
