/** Holds the remedies that several messages share, and fits their commands to the tools and logs of a node. */
import { logErrorAndUse } from '../lib/debug-log.ts';
import { shellQuote } from '../lib/text/shell-quote.ts';
import type { FileSystemPort } from '../system/ports.ts';
import { findLastClusterDaemon, pacemaker, type ServiceUnitList } from './unit-names.ts';

const enableMember = 'systemctl enable pacemaker corosync';

/** Returns the command that enables the cluster. A remote node, or one with corosync alone, must not get pacemaker. */
export function buildEnableClusterCommand(services: ServiceUnitList): string {
  const last = findLastClusterDaemon(services.map(({ unit }) => unit)) ?? pacemaker;
  return last === pacemaker ? enableMember : `systemctl enable ${shellQuote(last)}`;
}

export const unknownCauseMessage = 'muster does not recognise the cause';

export const previousBootLogCommand = 'journalctl -b -1 -e';

export const addQuorumDeviceRemedy = 'add a quorum device: pcs quorum device add model net host=HOST algorithm=ffsplit';

/**
 * The remedy for bad certificates of the quorum device. It removes and adds the device, because pcs then makes new
 * certificates for all nodes.
 */
export const renewQuorumDeviceRemedy =
  'remove the quorum device and add it again: pcs quorum device remove; pcs quorum device add model net host=HOST algorithm=ffsplit';

export const addQuorumProviderRemedy =
  'add `provider: corosync_votequorum` on a line of its own to the quorum section of /etc/corosync/corosync.conf on all nodes';

export const addFenceDeviceRemedy =
  'add a fence device: pcs stonith create NAME AGENT OPTIONS; only for a trial without shared data, switch fencing off: crm_attribute --name stonith-enabled --update false';

export const clearStopAllResourcesCommand = 'crm_attribute --name stop-all-resources --delete';

export const missingCorosyncConfRemedy =
  'copy /etc/corosync/corosync.conf from a working node; for a new cluster: pcs cluster setup NAME NODE NODE';

/**
 * The remedy for a node name that resolves to a loopback address. Debian's installer writes `127.0.1.1 NAME` to
 * /etc/hosts, and that line wins over a correct one.
 */
export const loopbackHostsEntryRemedy =
  'remove the name from the lines of /etc/hosts that begin with 127 or ::1, and keep or add a line with its ring address';

export const chooseIpVersionRemedy =
  'see which ring name has an IPv6 address in /etc/hosts or in DNS: getent ahosts NAME; remove that address, or add `ip_version: ipv4` to the totem section of /etc/corosync/corosync.conf on all nodes';

export const readUnitLogRemedyTemplate = 'find the error and fix it: journalctl -b -u {unit} | tail -30';

/** Returns the remedy for a unit whose log names the error. */
export function suggestReadingUnitLog(unit: string): string {
  return readUnitLogRemedyTemplate.replace('{unit}', () => shellQuote(unit));
}

export const missingListenAddressRemedy =
  'configure the address or correct the setting; if the address appears late at boot, add an `address` prerequisite for it';

/** Returns the remedy for a daemon that runs but does not answer. `ps` shows the state T for a stopped process. */
export function suggestRemedyForHungDaemon(processes: '-C corosync' | '$(pgrep ^pacemaker)'): string {
  return `check its state: ps -o pid,stat,wchan:20,args ${processes}; if it is stopped (T), resume it: kill -CONT PID; otherwise check load and I/O: uptime; dmesg | tail`;
}

/** Remedies for programs that are missing. */
export const packageInstallHints = {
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
const crmshEquivalents: Readonly<Record<string, string>> = {
  [enableMember]: 'crm cluster enable',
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

const commands = Object.keys(crmshEquivalents).join('|');

type NodeFiles = Pick<FileSystemPort, 'type' | 'read'>;

/** Replaces the commands of a text that would not work on this node. It never rejects. */
export async function adaptCommandsToNode(text: string, files: NodeFiles): Promise<string> {
  return adaptLogCommand(await adaptToCrmsh(text, files), files).catch(logErrorAndUse(text));
}

const logFiles = [
  '/var/log/messages',
  '/var/log/syslog',
  '/var/log/cluster/corosync.log',
  '/var/log/corosync/corosync.log',
  '/var/log/pacemaker/pacemaker.log',
];

/** Names log files in the place of the journal of an earlier boot, if this node keeps its journal only in memory. */
async function adaptLogCommand(text: string, files: NodeFiles): Promise<string> {
  if (!text.includes(previousBootLogCommand)) return text;
  // journald removes this file once it has moved the journal to a disk.
  const machine = (await files.read('/etc/machine-id'))?.trim() ?? '';
  if ((await files.type(`/run/log/journal/${machine}/system.journal`)) === undefined) return text;

  const types = await Promise.all(logFiles.map(path => files.type(path).catch(logErrorAndUse('file'))));
  const present = logFiles.filter((_, index) => types[index] === 'file');
  const command = present.length > 0 ? ['less', '+G', ...present].join(' ') : 'ls -lt /var/log';
  return text.replace('journalctl --list-boots; ', '').replaceAll(previousBootLogCommand, command);
}

async function adaptToCrmsh(text: string, files: NodeFiles): Promise<string> {
  const known = new RegExp(commands, 'g');
  if (text.search(known) < 0 || !(await hasOnlyCrmsh(files))) return text;
  return text.replaceAll(known, command => crmshEquivalents[command] ?? command);
}

/** True if crmsh is installed and pcs is not. Returns false if muster cannot check that. */
export async function hasOnlyCrmsh(files: Pick<FileSystemPort, 'type'>): Promise<boolean> {
  const [pcs, crm] = await Promise.all([files.type('/usr/sbin/pcs'), files.type('/usr/sbin/crm')]).catch(
    logErrorAndUse([]),
  );
  return pcs === undefined && crm !== undefined;
}

/** Adds the command of crmsh to each command of pcs in an explanation, so that it suits any node. */
export function addCrmshAlternatives(text: string): string {
  const known = new RegExp(`\`(${commands})([^\`]*)\`|(?:${commands})(?:; (?:${commands}))*`, 'g');
  return text.replaceAll(known, (found, quoted: string | undefined, rest: string) => {
    if (quoted !== undefined) return `${found} or \`${crmshEquivalents[quoted] ?? ''}${rest}\``;
    const others = found.split('; ').map(command => crmshEquivalents[command] ?? '');
    return `${found}; or with crmsh: ${others.join('; ')}`;
  });
}
