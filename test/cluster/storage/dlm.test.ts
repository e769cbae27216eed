import { describe, expect, it } from 'vitest';
import type { CibResource } from '../../../src/cluster/pacemaker/cib.ts';
import { findAbandonedDlmLockspace, findDlmLockUsersOutsideResources } from '../../../src/cluster/storage/dlm.ts';
import type { FileSystemPort } from '../../../src/system/ports.ts';
import { createVirtualFiles } from '../../harnesses/simulation/host.ts';

function nodeWith(texts: Readonly<Record<string, string>>): FileSystemPort {
  const files = createVirtualFiles();
  for (const folder of ['/sys/kernel/dlm', '/sys/fs/gfs2', '/proc', '/run/dlm_controld', '/dev/shared', '/dev/global'])
    void files.remove(folder);
  for (const [path, text] of Object.entries(texts)) files.put(path, { text });
  return { ...files, realPath: path => Promise.resolve(path) };
}

const spool = { '/sys/kernel/dlm/spool/id': '', '/sys/fs/gfs2/lab:spool/id': '254:0\n' };
const systemd = { '/proc/1/comm': 'systemd\n' };
const controldOf = (ids: string): Record<string, string> => ({
  '/proc/7/comm': 'dlm_controld\n',
  '/proc/7/status': `Name:\tdlm_controld\nUid:\t${ids}\nGid:\t100\t100\t100\t100\n`,
});

describe('an abandoned lockspace', () => {
  it('is one without dlm_controld, whose pid another process may have by now', async () => {
    const stale = { '/run/dlm_controld/dlm_controld.pid': '7\n', '/proc/7/comm': 'sleep\n' };
    const found = await findAbandonedDlmLockspace(nodeWith({ ...spool, ...systemd, ...stale }));
    expect(found).toMatchObject({ code: 'lockspace-abandoned', blocks: true });
    expect([found?.message, found?.remedy]).toEqual([
      expect.stringContaining('(spool)'),
      expect.stringContaining('reboot'),
    ]);
  });

  it.each([
    ['a process', '1000\t1000\t1000\t1000'],
    ['a setuid program', '1000\t0\t0\t0'],
  ])('is not hidden by %s of another user with the name dlm_controld', async (_, ids) => {
    const files = nodeWith({ ...spool, ...systemd, ...controldOf(ids), '/run/dlm_controld/dlm_controld.pid': '7\n' });
    expect(await findAbandonedDlmLockspace(files)).toMatchObject({ code: 'lockspace-abandoned' });
  });

  it('is not reported if the user of dlm_controld cannot be read', async () => {
    const files = nodeWith({ ...spool, ...systemd, ...controldOf('0\t0\t0\t0') });
    const read: FileSystemPort['read'] = path =>
      path.endsWith('/status') ? Promise.reject(new Error('EACCES')) : files.read(path);
    expect(await findAbandonedDlmLockspace({ ...files, read })).toBeUndefined();
  });

  it.each([
    ['there is no lockspace', systemd],
    ['dlm_controld runs', { ...spool, '/run/dlm_controld/dlm_controld.pid': '7\n', '/proc/7/comm': 'dlm_controld\n' }],
    ['dlm_controld runs without its pid file', { ...spool, ...systemd, ...controldOf('0\t0\t0\t0') }],
    ['the processes of root are hidden', { ...spool, '/proc/900/comm': 'bash\n' }],
  ])('is not reported if %s', async (_, texts) => {
    expect(await findAbandonedDlmLockspace(nodeWith(texts))).toBeUndefined();
  });
});

describe('the users of locks beside the resources', () => {
  const resource = (type: string, parameters: Readonly<Record<string, string>> = {}): CibResource => ({
    id: type,
    agent: `ocf:heartbeat:${type}`,
    parameters: new Map(Object.entries(parameters)),
    isCloned: true,
    isDisabled: false,
  });
  const mounted = {
    ...spool,
    '/proc/self/mountinfo': '61 1 254:0 / /srv/my\\040spool rw shared:9 - gfs2 /dev/dm-0 rw\n',
  };
  const lvm = {
    '/sys/kernel/dlm/lvm_global/id': '',
    '/sys/kernel/dlm/lvm_shared/id': '',
    '/proc/self/mountinfo': '',
    '/dev/shared/a': '',
    '/dev/shared/b': '',
  };
  const lvmlockd = resource('lvmlockd');
  const ocfs2 = {
    [`/sys/kernel/dlm/${'0F'.repeat(16)}/id`]: '',
    '/proc/self/mountinfo': '61 1 8:16 / /srv/o rw - ocfs2 /dev/sdb rw\n',
  };

  it.each<[string, Record<string, string>, CibResource[], string[]]>([
    ['dlm is idle', {}, [], []],
    ['a resource mounts the GFS2', mounted, [resource('Filesystem', { directory: '/srv/my spool' })], []],
    [
      'it is mounted by hand',
      mounted,
      [resource('Filesystem', { directory: '/srv/other' })],
      ['the mount /srv/my spool'],
    ],
    ['it was unmounted lazily', { ...spool, '/proc/self/mountinfo': '' }, [], ['the lockspace spool']],
    [
      'a resource assembles a clustered array',
      { '/sys/kernel/dlm/0b3f7c52-9d1e-4a6b-8c2d-5e7f90a1b2c3/id': '', '/proc/self/mountinfo': '' },
      [resource('Raid1')],
      [],
    ],
    ['a resource mounts the OCFS2', ocfs2, [resource('Filesystem', { directory: '/srv/o' })], []],
    ['a resource activates the whole group', lvm, [lvmlockd, resource('LVM-activate', { vgname: 'shared' })], []],
    [
      'a volume is active by hand',
      lvm,
      [lvmlockd, resource('LVM-activate', { vgname: 'shared', lvname: 'a' })],
      ['the volume shared/b'],
    ],
    ['lvmlockd is no resource', lvm, [], ['the lockspace lvm_global', 'the lockspace lvm_shared']],
    [
      'another program has a lockspace',
      { '/sys/kernel/dlm/mine/id': '', '/proc/self/mountinfo': '' },
      [],
      ['the lockspace mine'],
    ],
  ])('%s', async (_, texts, resources, users) => {
    expect(await findDlmLockUsersOutsideResources(resources, nodeWith(texts))).toEqual(users);
  });
});
