/** What an administrator sets up on a node, with and without muster, and what the scenarios expect of its boot. */
import { expect } from 'vitest';
import { corosyncConf, hosts } from '../../../harnesses/lab/cluster-files.ts';
import { portals, type Lun } from '../../../harnesses/vm/iscsi-array.ts';
import type { VmNode } from '../../../harnesses/vm/vm-node.ts';

export const configPath = '/etc/muster/muster.yaml';

/** The LUNs of the manual. */
export const dataLun: Lun = { number: 1, wwid: '3600a098038304437415d4b6a59684a52' };
export const sbdLun: Lun = { number: 2, wwid: '3624a93704ee7cbd6b1d94f0500011012' };

export const mapOf = ({ wwid }: Lun): string => `/dev/disk/by-id/dm-uuid-mpath-${wwid}`;

type Pairs = Readonly<Record<string, string>>;

function pairs(set: string, id: string, values: Pairs): string {
  const nvpairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${set} id="${id}">${nvpairs.join('')}</${set}>`;
}

/** `agent` is `ocf:heartbeat:Filesystem` or `stonith:fence_sbd`. */
export function primitive(id: string, agent: string, parameters: Pairs = {}): string {
  const [standard, ...rest] = agent.split(':');
  const provider = rest.length > 1 ? ` provider="${rest[0]}"` : '';
  const head = `<primitive id="${id}" class="${standard}"${provider} type="${rest.at(-1)}">`;
  return `${head}${pairs('instance_attributes', `${id}-parameters`, parameters)}</primitive>`;
}

export const group = (id: string, ...members: readonly string[]): string =>
  `<group id="${id}">${members.join('')}</group>`;

export function clone(id: string, member: string, meta: Pairs = {}): string {
  return `<clone id="${id}">${pairs('meta_attributes', `${id}-meta`, { interleave: 'true', ...meta })}${member}</clone>`;
}

export interface Cluster {
  /** Default 1. */
  readonly nodes?: number;
  readonly resources?: readonly string[];
  readonly properties?: Pairs;
}

/** Boots a new node, and enables a cluster on it that has not run yet. */
export async function setUpCluster(
  node: VmNode,
  { nodes = 1, resources = [], properties }: Cluster = {},
): Promise<void> {
  const options = { 'dc-deadtime': '2s', 'stonith-enabled': 'false', ...properties };
  const cib = `<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="1"><configuration>
    <crm_config>${pairs('cluster_property_set', 'cib-bootstrap-options', options)}</crm_config>
    <nodes/><resources>${resources.join('')}</resources><constraints/>
    <op_defaults>${pairs('meta_attributes', 'operations', { timeout: '120s' })}</op_defaults>
  </configuration><status/></cib>`;
  await node.boot();
  await node.sh('systemctl is-system-running --wait || true');
  // The clocks of two guests drift apart while one of them computes.
  await node.write('/etc/corosync/corosync.conf', corosyncConf(nodes).replace('totem {', '$&\n  token: 30000'));
  await node.write('/etc/hosts', hosts(nodes));
  await node.write('/var/lib/pacemaker/cib/cib.xml', cib, 0o600);
  await node.sh('chown hacluster:haclient /var/lib/pacemaker/cib/cib.xml; systemctl enable corosync pacemaker pcsd');
}

/** Logs in to the array on both networks, now and at each boot, and waits for the maps of these LUNs. */
export async function setUpIscsi(
  node: VmNode,
  luns: readonly Lun[],
  through: readonly string[] = portals,
): Promise<void> {
  await node.write(
    '/etc/multipath.conf',
    'defaults {\n  user_friendly_names yes\n  find_multipaths greedy\n  no_path_retry queue\n}\nblacklist {\n  devnode "^(vd|drbd)"\n}\n',
  );
  await node.sh(`
    sed -i 's/^node.startup = manual/node.startup = automatic/' /etc/iscsi/iscsid.conf
    systemctl enable open-iscsi multipathd
    systemctl start multipathd
    ${through.map(portal => `iscsiadm -m discovery -t sendtargets -p ${portal}`).join('\n')}
    systemctl restart open-iscsi
    until ls ${luns.map(mapOf).join(' ')}; do sleep 2; done
    udevadm settle`);
}

/** The steps of README. Without a file, `muster init` writes one. */
export async function installMuster(node: VmNode, file?: string): Promise<void> {
  if (file === undefined) await node.sh('muster init --force');
  else await node.write(configPath, file);
  await node.sh('muster install');
}

/** Powers the node off, and keeps its disk under that name. */
export async function keepAs(node: VmNode, name: string): Promise<void> {
  await node.poweroff();
  await node.save(name);
}

export async function untilMusterWaitsFor(node: VmNode, name: string): Promise<void> {
  await node.until(`systemctl show --value -p StatusText muster | grep -q 'waiting.*${name}'`);
}

export async function untilMounted(node: VmNode, path: string): Promise<void> {
  await node.until(`grep -q ' ${path} ' /proc/mounts`);
}

/** Waits until the boot unit has ended for good, and returns its state. */
export async function untilBootRunHasEnded(node: VmNode): Promise<string> {
  await node.until(`systemctl show --value -p ActiveState muster | grep -qxE 'active|failed'`);
  return (await node.unit('muster.service')).activeState;
}

/** The cluster has not started until `mend` makes the storage work, and starts within 30 s of that, by the node's clock. */
export async function expectStartSoonAfter(node: VmNode, mend: () => Promise<unknown>): Promise<void> {
  expect(await node.unit('corosync.service')).toMatchObject({ inactiveExit: 0 });
  await mend();
  const mendedAt = await node.now();
  const { activeEnter } = await node.waitForUnit('pacemaker.service');
  console.info(`pacemaker was active ${((activeEnter - mendedAt) / 1000).toFixed(1)} s after the storage`);
  expect(activeEnter - mendedAt).toBeLessThan(30_000);
  expect(await untilBootRunHasEnded(node)).toBe('active');
}

/** The lines of the boot before this one that match, each as the first pattern that it matches. Repeats are left out. */
export async function storyOfLastBoot(node: VmNode, patterns: Readonly<Record<string, RegExp>>): Promise<string[]> {
  const lines = (await node.sh('journalctl --boot=-1 --output=cat')).split('\n');
  const named = lines.flatMap(line => Object.keys(patterns).find(name => patterns[name]?.test(line)) ?? []);
  return [...new Set(named)];
}

/** A service that needs 10 s after SIGTERM, and then writes its state into a folder. */
export async function addBatchAgent(node: VmNode, folder: string): Promise<void> {
  const script = `#!/bin/bash
trap 'trap "" TERM; sleep 10; echo kept >${folder}/state; echo "state written"; exit' TERM
while true; do sleep 1000 & wait; done
`;
  await node.write('/usr/local/bin/batch-agent', script, 0o755);
  const unit = '[Service]\nExecStart=/usr/local/bin/batch-agent\n[Install]\nWantedBy=multi-user.target\n';
  await node.write('/etc/systemd/system/batch-agent.service', unit);
  await node.sh(`mkdir -p ${folder}; systemctl daemon-reload`);
}

/** The disk must have been made with `sbd create`. */
export async function setUpSbd(node: VmNode, disk: string): Promise<void> {
  await node.sh(`echo 'SBD_DEVICE=${disk}' >>/etc/default/sbd; systemctl enable sbd`);
}
