/** examples/iscsi-multipath.yaml, on a node whose cluster mounts a GFS2 for a service after pacemaker. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readReport } from '../lab/support/site.ts';
import { IscsiArray } from '../../harnesses/vm/iscsi-array.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { example } from './support/manual.ts';
import {
  addBatchAgent,
  clone,
  dataLun,
  expectStartSoonAfter,
  group,
  installMuster,
  keepAs,
  mapOf,
  primitive,
  setUpCluster,
  setUpIscsi,
  storyOfLastBoot,
  untilBootRunHasEnded,
  untilMusterWaitsFor,
} from './support/site.ts';

const map = mapOf(dataLun);
const otherDisk = '/dev/disk/by-id/virtio-other';

let lab: VmLab;
let node: VmNode;
let array: IscsiArray;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  array = new IscsiArray(lab.outside);
  await array.start([dataLun]);
  await lab.addDisk('other', '64M');
  const dlm = primitive('dlm', 'ocf:pacemaker:controld', { allow_stonith_disabled: 'true', args: '-f 0 -q 0 -s 0' });
  const spool = primitive('spool', 'ocf:heartbeat:Filesystem', {
    device: map,
    directory: '/srv/spool',
    fstype: 'gfs2',
  });
  await setUpCluster(node, { resources: [clone('locked', group('storage', dlm, spool))] });
  await setUpIscsi(node, [dataLun]);
  await addBatchAgent(node, '/srv/spool');
  await node.sh(`
    mkfs.gfs2 -qO -p lock_dlm -t lab:spool -j 1 -J 8 ${map}
    mkfs.gfs2 -qO -p lock_dlm -t lab:other -j 1 -J 8 ${otherDisk}`);
  await installMuster(node, example('iscsi-multipath'));
  await keepAs(node, 'muster');
  await array.save(dataLun);
});
afterAll(() => lab.down());

async function begin(): Promise<void> {
  await node.restore('muster');
  await array.stop();
  await array.restore(dataLun);
}

async function bootToReady(): Promise<void> {
  await array.start([dataLun]);
  await node.boot();
  expect(await untilBootRunHasEnded(node)).toBe('active');
}

it('a late array with one dead path starts the cluster, which mounts the file system for the service', async () => {
  await begin();
  await node.cut('san1');
  await node.boot();
  await untilMusterWaitsFor(node, 'sessions');
  await expectStartSoonAfter(node, () => array.start([dataLun]));
  expect(await readReport(node)).toMatchObject({
    outcome: 'degraded',
    reason: expect.stringContaining('both-portals') as string,
  });
  expect(await node.journal('muster.service')).not.toContain('/etc/fstab');
});

it('at an orderly reboot the service writes to the file system, and the storage stops last', async () => {
  await begin();
  await bootToReady();
  await node.poweroff();
  await bootToReady();
  const steps = {
    'state written': /^state written/,
    unmounted: /unmounted \/srv\/spool successfully|srv-spool\.mount: Deactivated/,
    'pacemaker stopped': /^Stopped pacemaker\.service/,
    'storage stops': /^Stopping (blk-availability|open-iscsi|iscsid|multipathd)\.service/,
  };
  expect(await storyOfLastBoot(node, steps)).toEqual(Object.keys(steps));
  expect(await node.read('/srv/spool/state')).toBe('kept');
});

it('muster down refuses only while a GFS2 is mounted by hand, and never names --force', async () => {
  await begin();
  await bootToReady();
  await node.sh(`mount -t gfs2 ${otherDisk} /mnt`);
  const refusal = await node.muster(['down']);
  expect(refusal).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('the mount /mnt') as string });
  expect(refusal.stderr).not.toContain('--force');
  await node.sh('umount /mnt');
  expect(await node.muster(['down'])).toMatchObject({ exitCode: 0 });
  expect(await node.sh('ls /sys/kernel/dlm')).toBe('');
});

it('with an abandoned lockspace, muster starts nothing and says to reboot, which helps', async () => {
  await begin();
  await bootToReady();
  await node.sh(`
    systemctl kill --signal=KILL corosync
    while pgrep -x dlm_controld; do sleep 1; done
    systemctl kill --signal=KILL pacemaker
    systemctl stop pacemaker corosync
    sync -f /`);
  const reboot = 'systemctl reboot --force --force';
  for (const verb of ['status', 'up', 'release']) {
    const { stdout, stderr } = await node.muster([verb]);
    expect((stdout + stderr).replaceAll(/\s+/g, ' '), verb).toContain(reboot);
    expect(stdout + stderr, verb).not.toContain('muster up');
  }
  const status = JSON.parse((await node.muster(['status', '--format', 'json'])).stdout) as unknown;
  expect(status).toMatchObject({ obstacles: [{ code: 'lockspace-abandoned' }] });
  expect(await node.muster(['status', '--check'])).toMatchObject({ exitCode: 2 });
  expect(await node.unit('corosync.service')).not.toMatchObject({ activeState: 'active' });
  await node.resetBy(reboot);
  await bootToReady();
});
