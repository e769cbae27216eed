/** Random nodes for `muster init`, each with the things that its cluster could start without. */
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { mountUnitName } from '../../../../src/system/systemd/unit-name.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';

/** One thing of a node or around it. `isSpare`: the peers must not fence the node because it waits for this. */
export type Thing = { readonly name: string; readonly isSpare?: true } & (
  | { readonly is: 'device' | 'server' | 'host' | 'unit' | 'mount' | 'clock' }
  | { readonly is: 'link'; readonly address: string }
);

export interface GeneratedNode {
  readonly files: Readonly<Record<string, string>>;
  /** With `systemctl enable`, the cluster starts without any one of these. */
  readonly things: readonly Thing[];
  /** These are never taken away, most because the cluster needs them. */
  readonly fixed: readonly Thing[];
  /** These are there only while the cluster runs. */
  readonly ofCluster: readonly Thing[];
  /** In seconds. */
  readonly deadTime: number;
}

class Draft {
  readonly files: Record<string, string> = {};
  readonly things: Thing[] = [];
  readonly fixed: Thing[] = [];
  readonly ofCluster: Thing[] = [];
  readonly resources: string[] = [];
  readonly fstab: string[] = [];
}

const ocf = (id: string, type: string, parameters = {}): string => primitive(id, `ocf:heartbeat:${type}`, parameters);
const mountOf = (path: string): Thing => ({ is: 'mount', name: mountUnitName(path) ?? '' });

/** Each adds one feature of real sites. `n` makes its names unique. */
const features: readonly ((draft: Draft, n: number) => void)[] = [
  ({ resources, things }, n) => {
    const name = `/dev/mapper/lun${n}`;
    resources.push(ocf(`fs${n}`, 'Filesystem', { device: name, directory: `/srv/fs${n}` }));
    things.push({ is: 'device', name });
  },
  ({ resources, things, fixed }, n) => {
    // To take away one of them stands for all.
    for (let lun = 0; lun < 14; lun += 1) {
      const name = `/dev/disk/by-id/wwn-${n}-${lun}`;
      resources.push(ocf(`fs${n}-${lun}`, 'Filesystem', { device: name, directory: `/srv/fs${n}/${lun}` }));
      (lun === 0 ? things : fixed).push({ is: 'device', name });
    }
  },
  ({ resources, things }, n) => {
    resources.push(ocf(`nfs${n}`, 'Filesystem', { device: `nas${n}:/x`, directory: `/srv/nfs${n}`, fstype: 'nfs' }));
    things.push({ is: 'server', name: `nas${n}:2049` });
  },
  ({ resources, ofCluster }, n) => {
    const name = `/dev/disk/by-id/cloud-${n}`;
    const attach = primitive(`attach${n}`, n % 2 ? 'ocf:site:attach' : 'ocf:heartbeat:openstack-cinder-volume');
    resources.push(
      `<group id="g${n}">${attach}${ocf(`fs${n}`, 'Filesystem', { device: name, directory: `/c${n}` })}</group>`,
    );
    ofCluster.push({ is: 'device', name });
  },
  ({ resources, fstab, files, ofCluster }, n) => {
    resources.push(ocf(`vip${n}`, 'IPaddr2', { ip: `10.77.0.${100 + n}` }));
    files['/etc/hosts'] = `${files['/etc/hosts'] ?? ''}10.77.0.${100 + n} vip${n}\n`;
    fstab.push(`vip${n}:/export /sapmnt${n} nfs _netdev,nofail`);
    ofCluster.push({ is: 'server', name: `vip${n}:2049` }, mountOf(`/sapmnt${n}`));
  },
  ({ resources, things }, n) => {
    resources.push(ocf(`ip${n}`, 'IPaddr2', { ip: `10.${n}.0.100`, ...(n % 2 && { nic: `svc${n}` }) }));
    things.push({ is: 'link', name: `svc${n}`, address: `10.${n}.0.11`, isSpare: true });
  },
  ({ resources, things }, n) => {
    resources.push(primitive(`bmc${n}`, 'stonith:fence_ipmilan', { ip: `10.99.0.${n}` }));
    things.push({ is: 'host', name: `10.99.0.${n}`, isSpare: true });
  },
  ({ resources, things }, n) => {
    const name = `/dev/disk/by-id/fence-${n}`;
    resources.push(primitive(`scsi${n}`, 'stonith:fence_scsi', { devices: name }));
    things.push({ is: 'device', name, isSpare: true });
  },
  ({ fstab, things }, n) => {
    fstab.push(`filer${n}:/x /mnt/share${n} nfs _netdev,nofail`, `/dev/sdz${n} /backup${n} xfs nofail`);
    things.push({ is: 'server', name: `filer${n}:2049` }, mountOf(`/mnt/share${n}`), mountOf(`/backup${n}`));
  },
  ({ files, things }, n) => {
    files[`/etc/systemd/system/pacemaker.service.d/${n}.conf`] = `[Unit]\nAfter=store${n}.service\n`;
    things.push({ is: 'unit', name: `store${n}.service`, isSpare: true });
  },
  ({ resources, things }, n) => {
    resources.push(ocf(`web${n}`, 'docker'));
    things.push({ is: 'unit', name: 'docker.service', isSpare: true });
  },
  ({ things }) => {
    things.push({ is: 'unit', name: 'chrony.service', isSpare: true }, { is: 'clock', name: 'time', isSpare: true });
  },
];

export function generateNode(random: () => number): GeneratedNode {
  const draft = new Draft();
  const below = (limit: number): number => Math.floor(random() * limit);
  for (let n = 1 + below(8); n > 0; n -= 1) features[below(features.length)]?.(draft, n);
  addRings(draft, 1 + below(2), random() < 0.3);
  addSbd(draft, [0, 0, 1, 2, 3][below(5)] ?? 0);

  const deadTime = [20, 20, 10, 60][below(4)] ?? 20;
  const { files, fixed, ofCluster, resources, fstab } = draft;
  files[cibPath] = cib(resources.join('\n'), deadTime === 20 ? {} : { 'dc-deadtime': `${deadTime}s` });
  files['/etc/fstab'] = fstab.join('\n');
  const things = [...new Map(draft.things.map(thing => [thing.name, thing])).values()];
  return { files, things, fixed, ofCluster, deadTime };
}

function addRings({ files, things, fixed }: Draft, count: number, hasDevice: boolean): void {
  const rings = Array.from({ length: count }, (_, ring) => ring);
  const member = (id: number): string =>
    `node {\nname: n${id}\nnodeid: ${id}\n${rings.map(ring => `ring${ring}_addr: 10.${77 + ring}.0.1${id}\n`).join('')}}\n`;
  const device = hasDevice ? 'device {\nnet {\nhost: qnetd\n}\n}\n' : '';
  files[defaultCorosyncConfPath] =
    `nodelist {\n${[1, 2, 3].map(member).join('')}}\nquorum {\nprovider: corosync_votequorum\n${device}}\n`;
  const links = rings.map((ring): Thing => ({
    is: 'link',
    name: `eth${ring}`,
    address: `10.${77 + ring}.0.11`,
    isSpare: true,
  }));
  (count > 1 ? things : fixed).push(...links);
  if (hasDevice) things.push({ is: 'server', name: 'qnetd:5403', isSpare: true });
}

function addSbd({ files, things, fixed }: Draft, count: number): void {
  if (count === 0) return;
  const disks = Array.from({ length: count }, (_, n): Thing => ({
    is: 'device',
    name: `/dev/disk/by-id/sbd${n}`,
    isSpare: true,
  }));
  files['/etc/default/sbd'] = `SBD_DEVICE="${disks.map(({ name }) => name).join(';')}"\n`;
  fixed.push({ is: 'unit', name: 'sbd.service' });
  (count > 1 ? things : fixed).push(...disks);
}
