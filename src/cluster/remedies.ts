/** Holds the remedies that several messages share, and translates their commands for a node that has only crmsh. */
import type { Files } from '../ports.ts';

export const addQuorumDevice = 'add a quorum device: pcs quorum device add model net host=HOST algorithm=ffsplit';

/**
 * The remedy for bad certificates of the quorum device. It removes and adds the device, because pcs then makes new
 * certificates for all nodes.
 */
export const renewQuorumDevice =
  'remove the quorum device and add it again: pcs quorum device remove; pcs quorum device add model net host=HOST algorithm=ffsplit';

export const addQuorumProvider =
  'add `provider: corosync_votequorum` on a line of its own to the quorum section of /etc/corosync/corosync.conf on all nodes';

export const addFenceDevice =
  'add a fence device: pcs stonith create NAME AGENT OPTIONS; only for a trial without shared data, switch fencing off: crm_attribute --name stonith-enabled --update false';

export const allowAllResources = 'crm_attribute --name stop-all-resources --delete';

export const getCorosyncConf =
  'copy /etc/corosync/corosync.conf from a working node; for a new cluster: pcs cluster setup NAME NODE NODE';

/**
 * The remedy for a node name that resolves to a loopback address. Debian's installer writes `127.0.1.1 NAME` to
 * /etc/hosts, and that line wins over a correct one.
 */
export const correctHosts =
  'remove the name from the lines of /etc/hosts that begin with 127 or ::1, and keep or add a line with its ring address';

export const chooseIpVersion =
  'see which ring name has an IPv6 address in /etc/hosts or in DNS: getent ahosts NAME; remove that address, or add `ip_version: ipv4` to the totem section of /etc/corosync/corosync.conf on all nodes';

/** Returns the remedy for a unit whose log names the error. */
export function fixErrorIn(unit: string): string {
  return `find the error and fix it: journalctl -b -u ${unit} | tail -30`;
}

export const addListenAddress =
  'configure the address or correct the setting; if the address appears late at boot, add an `address` prerequisite for it';

/** Returns the remedy for a daemon that runs but does not answer. `ps` shows the state T for a stopped process. */
export function resumeOrFindLoad(processes: string): string {
  return `check its state: ps -o pid,stat,wchan:20,args ${processes}; if it is stopped (T), resume it: kill -CONT PID; otherwise check load and I/O: uptime; dmesg | tail`;
}

/** Remedies for programs that are missing. */
export const installHints = {
  chrony: 'install the package chrony',
  corosync: 'install the package corosync',
  crmTools: 'install the package pacemaker-cli-utils (Debian, Ubuntu) or pacemaker-cli',
  ip: 'install the package iproute2 (Debian, Ubuntu) or iproute',
  iscsi: 'install the package open-iscsi (Debian, Ubuntu, SLES) or iscsi-initiator-utils',
  ping: 'install the package iputils-ping (Debian, Ubuntu) or iputils',
  timedatectl: 'install the package of systemd that contains it, or set `daemon: chrony`',
  qdevice: 'install the package corosync-qdevice',
} as const;

// muster's remedies suggest pcs commands. Where only crmsh is installed, as on SLES, the code below replaces them with
// crmsh commands.

/**
 * Maps each pcs command in muster's remedies to its crmsh equivalent. If two commands begin alike, the longer one must
 * come first, because the first match wins.
 */
const inCrmsh: Readonly<Record<string, string>> = {
  'pcs cluster node remove NODE --skip-offline --force': 'crm cluster remove NODE --force',
  'pcs cluster setup NAME NODE NODE': 'crm cluster init',
  'pcs cluster setup': 'crm cluster init',
  'pcs cluster stop --all': "crm cluster run 'crm cluster stop'",
  'pcs constraint delete': 'crm configure delete',
  'pcs node standby': 'crm node standby',
  'pcs node unstandby': 'crm node online',
  'pcs node unmaintenance': 'crm node ready',
  'pcs property set maintenance-mode=false': 'crm configure property maintenance-mode=false',
  'pcs quorum device add model net host=HOST algorithm=ffsplit': 'crm cluster init qdevice --qnetd-hostname HOST',
  'pcs quorum device remove': 'crm cluster remove --qdevice',
  'pcs quorum unblock': 'corosync-cmapctl -s quorum.cancel_wait_for_all u8 1',
  'pcs resource cleanup': 'crm resource cleanup',
  'pcs resource clear': 'crm resource clear',
  'pcs resource enable': 'crm resource start',
  'pcs resource manage': 'crm resource manage',
  'pcs stonith create NAME AGENT OPTIONS': 'crm configure primitive NAME stonith:AGENT params OPTIONS',
};

const commands = Object.keys(inCrmsh).join('|');

/** Replaces the commands of pcs in a text if this node has only crmsh. It never rejects. */
export async function inOwnTool(text: string, files: Pick<Files, 'type'>): Promise<string> {
  const known = new RegExp(commands, 'g');
  if (text.search(known) < 0 || !(await hasOnlyCrmsh(files))) return text;
  return text.replaceAll(known, command => inCrmsh[command] ?? command);
}

/** True if crmsh is installed and pcs is not. Returns false if muster cannot check that. */
export async function hasOnlyCrmsh(files: Pick<Files, 'type'>): Promise<boolean> {
  const [pcs, crm] = await Promise.all([files.type('/usr/sbin/pcs'), files.type('/usr/sbin/crm')]).catch(() => []);
  return pcs === undefined && crm !== undefined;
}

/** Adds the command of crmsh to each command of pcs in an explanation, so that it suits any node. */
export function inBothTools(text: string): string {
  const known = new RegExp(`\`(${commands})([^\`]*)\`|(?:${commands})(?:; (?:${commands}))*`, 'g');
  return text.replaceAll(known, (found, quoted: string | undefined, rest: string) => {
    if (quoted !== undefined) return `${found} or \`${inCrmsh[quoted] ?? ''}${rest}\``;
    const others = found.split('; ').map(command => inCrmsh[command] ?? '');
    return `${found}; or with crmsh: ${others.join('; ')}`;
  });
}
