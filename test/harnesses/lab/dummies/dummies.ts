import { copyFile, mkdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import type { LabNode } from '../lab-node.ts';

const folder = '/opt/dummies';
const pcsd = ['/usr/sbin/pcsd', '/usr/share/pcsd/pcsd'];
const programs = [
  ...['corosync', 'corosync-cfgtool', 'corosync-quorumtool', 'crm_mon', 'crm_node', 'pacemakerd'].map(
    name => `/usr/sbin/${name}`,
  ),
  ...pcsd,
];
/** By tool: whose recordings it repeats, and which while its daemon is up. */
const tools = {
  'corosync-quorumtool': { version: 'corosync-3.1.9', whenUp: 'single' },
  crm_mon: { version: 'pacemaker-3.0.0', whenUp: 'single-online' },
} as const;
type Tool = keyof typeof tools;
/** What costs time at boot or at each daemon-reload, and serves nobody there: files below /etc/systemd that hide those of /usr/lib. */
const needless = [
  ...['console-getty', 'ldconfig', 'systemd-logind', 'systemd-random-seed', 'systemd-remount-fs', 'systemd-sysctl'].map(
    name => `system/${name}.service`,
  ),
  ...['systemd-tmpfiles-setup-dev', 'systemd-tmpfiles-setup-dev-early', 'systemd-user-sessions'].map(
    name => `system/${name}.service`,
  ),
  ...['dev-hugepages', 'sys-fs-fuse-connections'].map(name => `system/${name}.mount`),
  ...['apt-daily', 'apt-daily-upgrade', 'dpkg-db-backup', 'systemd-tmpfiles-clean'].map(name => `system/${name}.timer`),
  ...['debug', 'getty', 'gpt-auto', 'hibernate-resume', 'rc-local', 'run', 'ssh', 'system-update', 'sysv', 'tpm2'].map(
    name => `system-generators/systemd-${name}-generator`,
  ),
];

/**
 * Puts stand-ins for corosync, pacemaker, pcsd and their tools onto the disk of a node that is off, beneath the unit files of Debian. They start in no
 * time and say that the node is online. A drop-in makes one of them slow or has it fail; `corosync -t` is the real one.
 */
export async function installDummies(node: LabNode): Promise<void> {
  await mkdir(join(node.root, folder));
  await copyFile(join(node.root, 'usr/sbin/corosync'), join(node.root, folder, 'corosync'));
  for (const tool of Object.keys(tools) as Tool[]) {
    await replayToolOutput(node, tool, tools[tool].whenUp);
    await node.write(`${folder}/${tool}-down`, await recording(node, tool, 'down'));
  }
  await putInPlaceOf(node, programs);
  await mkdir(join(node.root, 'etc/systemd/system-generators'), { recursive: true });
  for (const file of needless) await symlink('/dev/null', join(node.root, 'etc/systemd', file));
}

/** As `installDummies`, for pcsd alone: the cluster is a real one. */
export const installDummyPcsd = (node: LabNode): Promise<void> => putInPlaceOf(node, pcsd);

async function putInPlaceOf(node: LabNode, replaced: readonly string[]): Promise<void> {
  const read = (name: string) => readFile(join(import.meta.dirname, name), 'utf8');
  await node.write(`${folder}/pcsd.pl`, await read('pcsd.pl'));
  const dummy = await read('dummy.sh');
  for (const program of replaced) await node.write(program, dummy, 0o755);
}

/** From now on a tool tells what is recorded in test/start/daemons/fixtures under that name, as long as its daemon is up. */
export async function replayToolOutput(
  node: LabNode,
  tool: Tool,
  name: string,
  change = (text: string) => text,
): Promise<void> {
  await node.write(`${folder}/${tool}`, change(await recording(node, tool, name)));
}

async function recording(node: LabNode, tool: Tool, name: string): Promise<string> {
  const path = `../../../start/daemons/fixtures/${tools[tool].version}/${name}.txt`;
  return (await readFile(join(import.meta.dirname, path), 'utf8')).replaceAll('alpha', node.name);
}
