/** Two nodes with DRBD on LVM, which fence each other through sbd on a shared disk. n1 has the example, and n2 the recipe. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readReport } from '../lab/support/site.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { example, recipes } from './support/manual.ts';
import {
  clone,
  installMuster,
  keepAs,
  primitive,
  setUpCluster,
  setUpSbd,
  untilBootRunHasEnded,
} from './support/site.ts';

const sbdDisk = '/dev/disk/by-id/virtio-sbd';
const resource = `resource r0 {
  device /dev/drbd0; disk /dev/vg_drbd/r0; meta-disk internal;
  on n1 { address 192.168.77.11:7788; }
  on n2 { address 192.168.77.12:7788; }
}
`;
const network = (host: number): string => `address flush dev ring
link set ring down
link add bond0 type bond mode active-backup
link set ring master bond0
link set bond0 up
address add 10.77.0.${host}/24 dev bond0
address add fd00:77::${host}/64 dev bond0
address add 192.168.77.${host}/24 dev ens2f1
`;

let lab: VmLab;
let n1: VmNode;
let n2: VmNode;

async function setUp(node: VmNode, host: number, file: string): Promise<void> {
  const fence = primitive('fence', 'stonith:fence_sbd', {
    devices: sbdDisk,
    pcmk_host_list: 'n1,n2',
    power_timeout: '120',
  });
  const drbd = primitive('r0', 'ocf:linbit:drbd', { drbd_resource: 'r0' });
  const resources = [fence, clone('r0-clone', drbd, { promotable: 'true', notify: 'true' })];
  await lab.addDisk('local', '64M', [node]);
  await setUpCluster(node, {
    nodes: 2,
    resources,
    properties: { 'stonith-enabled': 'true', 'stonith-timeout': '300s' },
  });
  await node.write('/etc/lab-network', network(host));
  await node.write('/etc/drbd.d/r0.res', resource);
  await node.sh(`
    sed -i 's/usage-count.*/usage-count no;/' /etc/drbd.d/global_common.conf
    vgcreate vg_drbd /dev/disk/by-id/virtio-local
    lvcreate --yes --name r0 --size 16M vg_drbd
    drbdmeta --force 0 v08 /dev/vg_drbd/r0 internal create-md
    drbdmeta --force 0 v08 /dev/vg_drbd/r0 internal set-gi 0000000000000006:0:0:0:1:1`);
  await setUpSbd(node, sbdDisk);
  await installMuster(node, file);
}

beforeAll(async () => {
  lab = await VmLab.create({ nodes: 2 });
  [n1, n2] = [lab.node('n1'), lab.node('n2')];
  await lab.addDisk('sbd', '8M');
  const ofN2 = `${recipes('DRBD').replace('192.168.77.11', '192.168.77.12')}rejoin: { pause: 60s }\n`;
  await Promise.all([setUp(n1, 11, example('drbd-two-node')), setUp(n2, 12, ofN2)]);
  await n1.sh(`sbd -d ${sbdDisk} -1 30 -4 40 create`);
  await Promise.all(lab.nodes.map(node => keepAs(node, 'muster')));
});
afterAll(() => lab.down());

const untilConnected = (node: VmNode): Promise<void> =>
  node.until(`grep -q 'cs:Connected.*UpToDate/UpToDate' /proc/drbd`);

it('both nodes start and connect, and a fenced node pauses and comes back', async () => {
  await Promise.all(lab.nodes.map(node => node.boot()));
  for (const node of lab.nodes) {
    expect(await untilBootRunHasEnded(node)).toBe('active');
    expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
  }
  await untilConnected(n1);

  const fencing = n1.sh('stonith_admin --reboot n2 --timeout 300');
  await n2.waitForOff();
  await fencing;
  await n2.boot();
  expect(await untilBootRunHasEnded(n2)).toBe('active');
  expect((await readReport(n2)).events.map(({ type }) => type)).toContain('stack-paused');
  await untilConnected(n2);
});
