/** LVM-activate, and the recipes for disks of a SAN. qemu has no Fibre Channel, so iSCSI paths bear the names of one. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readFindings, readReport } from '../lab/support/site.ts';
import { IscsiArray, type Lun } from '../../harnesses/vm/iscsi-array.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { example, recipes } from './support/manual.ts';
import {
  configPath,
  expectStartSoonAfter,
  group,
  installMuster,
  keepAs,
  mapOf,
  primitive,
  sbdLun,
  setUpCluster,
  setUpIscsi,
  storyOfLastBoot,
  untilBootRunHasEnded,
  untilMounted,
  untilMusterWaitsFor,
} from './support/site.ts';

const dataLun: Lun = { number: 1, wwid: '3624a93704ee7cbd6b1d94f0500011010' };
const logLun: Lun = { number: 3, wwid: '3624a93704ee7cbd6b1d94f0500011011' };
const fabricNames = `
KERNEL=="sd*", ENV{ID_PATH}=="ip-10.9.0.1:*-lun-1", SYMLINK+="disk/by-path/pci-0000:3b:00.0-fc-0x524a937a5f3c1e00-lun-1"
KERNEL=="sd*", ENV{ID_PATH}=="ip-10.9.1.1:*-lun-1", SYMLINK+="disk/by-path/pci-0000:3b:00.1-fc-0x524a937a5f3c1e01-lun-1"
`;

let lab: VmLab;
let node: VmNode;
let array: IscsiArray;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  array = new IscsiArray(lab.outside);
  await array.start([dataLun]);
  const volumes = primitive('volumes', 'ocf:heartbeat:LVM-activate', { vgname: 'shared', vg_access_mode: 'system_id' });
  const data = primitive('data', 'ocf:heartbeat:Filesystem', {
    device: '/dev/shared/data',
    directory: '/srv/data',
    fstype: 'ext4',
  });
  await setUpCluster(node, { resources: [group('storage', volumes, data)] });
  await setUpIscsi(node, [dataLun]);
  await node.write('/etc/lvm/lvmlocal.conf', 'global {\n  system_id_source = "uname"\n}\n');
  await node.write('/etc/udev/rules.d/70-fabric.rules', fabricNames);
  await node.sh(`
    vgcreate --setautoactivation n shared ${mapOf(dataLun)}
    lvcreate --yes --name data --size 32M shared
    mkfs.ext4 -q /dev/shared/data
    vgchange --activate n shared`);
  await installMuster(node);
  await keepAs(node, 'muster');
});
afterAll(() => lab.down());

async function begin(prepare?: () => Promise<unknown>): Promise<void> {
  await node.restore('muster');
  await array.stop();
  if (prepare) await node.change(prepare);
}

/** A fabric tells the node of new LUNs by itself, and iSCSI does not. */
async function connectFabric(luns: readonly Lun[]): Promise<void> {
  await array.start(luns);
  await node.sh('iscsiadm -m node --loginall=automatic');
}

const asOnFabric = (file: string) => async (): Promise<void> => {
  await node.sh('systemctl disable open-iscsi');
  await node.write(configPath, file);
};

it('a volume group on a late array is activated with the file of init, and deactivated before the logout', async () => {
  await begin();
  await array.openPortals();
  await node.boot();
  await node.waitForUnit('open-iscsi.service', 'failed');
  await untilMusterWaitsFor(node, 'pv-shared');
  await array.map([dataLun]);
  await expectStartSoonAfter(node, () => array.exportTarget());
  await untilMounted(node, '/srv/data');

  await node.poweroff();
  await node.boot();
  await untilMounted(node, '/srv/data');
  const steps = {
    deactivated: /Result of stop operation for volumes on n1: ok/i,
    'pacemaker stopped': /^Stopped pacemaker\.service/,
    'storage stops': /^Stopping (blk-availability|open-iscsi|iscsid|multipathd)\.service/,
  };
  expect(await storyOfLastBoot(node, steps)).toEqual(Object.keys(steps));
});

it('a required disk comes back with an automatic login, and not with a manual one', async () => {
  await begin();
  await array.start([dataLun]);
  await node.boot();
  await untilBootRunHasEnded(node);
  await node.sh('muster init --force --require-storage');
  expect(await node.read(configPath)).toMatch(/pv-shared: \{ device: \S+ \}/);
  const nextBoot = async (): Promise<unknown> =>
    (JSON.parse((await node.muster(['plan', '--format', 'json'])).stdout) as { nextBoot: unknown }).nextBoot;
  expect(await nextBoot()).toMatchObject({ outcome: 'starts' });

  await node.sh('iscsiadm -m node -o update -n node.startup -v manual');
  const reasons = [{ code: 'login-not-at-boot', prerequisite: 'pv-shared' }];
  expect(await nextBoot()).toMatchObject({ outcome: 'waits', reasons });
});

it('the recipes for Fibre Channel, databases and an NFS server wait for their disks', async () => {
  await begin(async () => {
    await asOnFabric(recipes('Fibre Channel', 'Databases', 'NFS server in this cluster'))();
    await node.write(
      '/etc/multipath/conf.d/names.conf',
      `multipaths {\n  multipath {\n    wwid ${logLun.wwid}\n    alias exports\n  }\n}\n`,
    );
    await node.write(
      '/etc/systemd/system/mysqld.socket',
      '[Socket]\nListenStream=/run/mysqld/mysqld.sock\n[Install]\nWantedBy=sockets.target\n',
    );
    await node.write('/etc/systemd/system/mysqld.service', '[Service]\nExecStart=sleep infinity\n');
    await node.sh('systemctl enable mysqld.socket rpcbind.socket');
  });
  await node.boot({ cmdline: ['hugepages=1'] });
  await untilMusterWaitsFor(node, 'fc-paths');
  await expectStartSoonAfter(node, () => connectFabric([dataLun, logLun]));
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
});

it('the example for a SAN waits for its disks', async () => {
  // The lab has no quorum device, and the other optional entries would only cost their time.
  const file = example('fc-san-qdevice').replace(/^ +- corosync-qdevice.*\n/m, '');
  await begin(asOnFabric(file));
  await node.boot();
  await untilMusterWaitsFor(node, 'fabric');
  for (const name of ['ring1', 'qnetd', 'peer', 'fencing', 'clock']) await node.muster(['skip', name]);
  await expectStartSoonAfter(node, () => connectFabric([dataLun, sbdLun, logLun]));
});

it('the recipe for many LUNs waits for the last of 60 maps', async () => {
  const others = Array.from({ length: 59 }, (_, index) => ({
    number: index + 2,
    wwid: `3624a93704ee7cbd6b1d94f05000120${String(index).padStart(2, '0')}`,
  }));
  await begin(async () => {
    await node.write(configPath, `${recipes('Many LUNs')}  login: { iscsi: any }\n`);
    await node.sh('iscsiadm -m node -p 10.9.1.1 -o delete');
  });
  await array.start([dataLun, ...others.slice(1)]);
  await node.boot();
  await node.until(`grep -q '59 found, 60 needed' /run/muster/state.json`);
  await node.sh(`
    modprobe scsi_transport_fc
    mount -t tmpfs tmpfs /sys/class/fc_host
    for host in host8 host9; do mkdir /sys/class/fc_host/$host; echo Online >/sys/class/fc_host/$host/port_state; done`);
  await expectStartSoonAfter(node, () => array.map(others.slice(0, 1)));
});

it('plan warns once the boot would activate the volume group of the cluster', async () => {
  await begin();
  await array.start([dataLun]);
  await node.boot();
  await untilMounted(node, '/srv/data');
  const codes = async (): Promise<string[]> => (await readFindings(node)).map(({ code }) => code);
  expect(await codes()).not.toContain('boot-takes-storage');
  await node.sh('vgchange --setautoactivation y shared');
  expect(await codes()).toContain('boot-takes-storage');
});
