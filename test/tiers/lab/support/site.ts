import { mkdir, symlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import type { SystemdNode } from '../../../harnesses/lab/systemd-node.ts';
import { installAtBoot, unpack } from './deploy.ts';

export interface Deployment {
  /** The prerequisites file. */
  readonly config: string;
  /** False for a node that has the program but has not run `muster install`, and so starts no cluster at boot. */
  readonly atBoot?: boolean;
}

/** Puts muster in place as `muster install` would, while the node may be off: for tests that are not about install. */
export async function deploy(node: LabNode, { config, atBoot = true }: Deployment): Promise<void> {
  await unpack(node);
  await node.write('/etc/muster/muster.yaml', config);
  await killPcsdSoon(node);
  if (atBoot) await installAtBoot(node);
}

/** A pcsd that is stopped right after its start may not hear of it, and systemd would wait 90 s before it kills it and its Ruby part. */
export async function killPcsdSoon(node: LabNode): Promise<void> {
  for (const unit of ['pcsd', 'pcsd-ruby'])
    await node.write(`/etc/systemd/system/${unit}.service.d/40-stop.conf`, '[Service]\nTimeoutStopSec=5s\n');
}

/** Enables a unit in multi-user.target by hand, on a node that may be off. */
export async function enable(node: LabNode, unit: string, folder = '/etc/systemd/system'): Promise<void> {
  const link = await node.path(`/etc/systemd/system/multi-user.target.wants/${unit}`);
  await mkdir(dirname(link), { recursive: true });
  await symlink(`${folder}/${unit}`, link).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  });
}

/** Writes a unit and enables it. */
export async function addUnit(node: LabNode, unit: string, text: string): Promise<void> {
  await node.write(`/etc/systemd/system/${unit}`, text);
  await enable(node, unit);
}

/** A storage service that takes its time at boot. */
export async function addSlowOneshot(node: LabNode, unit: string, seconds: number): Promise<void> {
  await addUnit(
    node,
    unit,
    `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep ${seconds}\n[Install]\nWantedBy=multi-user.target\n`,
  );
}

/** Something that is mounted by a script, late, and not by systemd. */
export async function addLateMount(node: LabNode, path: string, seconds: number): Promise<void> {
  const script = `mkdir -p ${path} && sleep ${seconds} && mount -t tmpfs tmpfs ${path}`;
  await addUnit(node, 'late-mount.service', `[Service]\nType=simple\nExecStart=/bin/sh -c '${script}'\n`);
}

/** A server whose port opens late. */
export async function addLatePort(node: LabNode, port: number, seconds: number): Promise<void> {
  const script = `sleep ${seconds}; cat /proc/uptime >/run/port-opened; exec nc -l -k 127.0.0.1 ${port}`;
  await addUnit(node, 'late-port.service', `[Service]\nType=simple\nExecStart=/bin/sh -c '${script}'\n`);
}

/** Waits until muster's boot unit has done its first job (or runs no more), and returns its ActiveState. */
export async function awaitBootRun(node: LabNode, timeout = 90_000): Promise<string> {
  const finished = poll(`muster.service has finished on ${node.name}`, timeout, async () => {
    const { activeState, inactiveExit, subState, restarts } = await node.unit('muster.service');
    const settled = activeState !== 'activating' || subState === 'auto-restart' || restarts > 0;
    return inactiveExit > 0 && settled && activeState;
  });
  return finished.catch(async (error: unknown) => {
    const status = await node.exec(['systemctl', 'status', '--no-pager', '--full', 'muster', 'corosync', 'pacemaker']);
    throw new Error(`${String(error)}\n${status.stdout}\n${await node.journal()}`, { cause: error });
  });
}

export async function readReport(node: SystemdNode): Promise<Report> {
  const { stdout, stderr } = await node.muster(['report', '--format', 'json']);
  if (stdout === '')
    throw new Error(`muster report printed nothing: ${stderr}\n${await node.journal('muster.service')}`);
  return JSON.parse(stdout) as Report;
}

/** What `muster plan` finds. */
export async function readFindings(node: SystemdNode): Promise<readonly Finding[]> {
  const { stdout, stderr } = await node.muster(['plan', '--format', 'json']);
  if (stdout === '') throw new Error(`muster plan printed nothing: ${stderr}`);
  return (JSON.parse(stdout) as { readonly findings: readonly Finding[] }).findings;
}

export function findService(report: Report, unit: string): Report['services'][number] {
  const found = report.services.find(service => service.unit === unit);
  if (found === undefined) throw new Error(`the report has no service ${unit}`);
  return found;
}

/** The order of a report's services by the time of a step, those without that time left out. */
export function orderBy(report: Report, step: 'requestedMs' | 'activeMs' | 'readyMs'): string[] {
  return report.services
    .filter(service => service[step] !== null)
    .toSorted((a, b) => (a[step] ?? 0) - (b[step] ?? 0))
    .map(({ unit }) => unit);
}

export const cluster = ['corosync.service', 'pacemaker.service', 'pcsd.service'] as const;

/** No corosync and no pacemaker was ever started in this boot. */
export async function clusterWasNeverStarted(node: SystemdNode): Promise<boolean> {
  const [corosync, pacemaker] = await node.units('corosync.service', 'pacemaker.service');
  return corosync?.inactiveExit === 0 && pacemaker?.inactiveExit === 0;
}

/** Makes a unit take `seconds` to start, from its next start on; 0 takes that back. The node must run. */
export async function slowDown(node: LabNode, unit: string, seconds: number): Promise<void> {
  const text = seconds > 0 ? `[Service]\nExecStartPre=/bin/sleep ${seconds}\n` : '';
  await node.write(`/etc/systemd/system/${unit}.d/slow.conf`, text);
  await node.systemctl('daemon-reload');
}

/** Has the next start of a unit take until `unblockStart`. The node must run. */
export async function blockStart(node: LabNode, unit: string): Promise<void> {
  const pipe = `/run/${unit}.go-on`;
  await node.execChecked(['sh', '-c', `[ -p ${pipe} ] || mkfifo ${pipe}`]);
  await node.write(`/run/systemd/system/${unit}.d/held.conf`, `[Service]\nExecStartPre=/bin/sh -c 'read _ <${pipe}'\n`);
  await node.systemctl('daemon-reload');
}

/** Lets the start that is held back go on, and holds back none after it. */
export async function unblockStart(node: LabNode, unit: string): Promise<void> {
  await node.execChecked(['sh', '-c', `echo >/run/${unit}.go-on; rm -r /run/systemd/system/${unit}.d`]);
  await node.systemctl('daemon-reload');
}

/**
 * Ends corosync and pacemaker whatever state they are in. On a busy machine systemd may have restarted a killed pacemaker by the
 * time of the stop, and one that has only just started does not stop: then once more.
 */
export const killCluster =
  'until systemctl kill --signal=KILL pacemaker corosync; timeout 10 systemctl stop pacemaker corosync; do :; done';

/** Stops what a run may have started, in order, and forgets failures, so that the next test begins from nothing. */
export async function stopStack(node: LabNode): Promise<void> {
  await node.systemctl('stop', ...cluster);
  await node.systemctl('reset-failed');
}

/** Changes a unit by a drop-in. On a running node it counts after a daemon-reload. */
export async function dropIn(node: LabNode, unit: string, text: string): Promise<void> {
  await node.write(`/etc/systemd/system/${unit}.d/50-test.conf`, text);
}

/** As `systemctl mask`, on a node that may be off. */
export async function mask(node: LabNode, unit: string): Promise<void> {
  await symlink('/dev/null', await node.path(`/etc/systemd/system/${unit}`));
}

export interface ByHand {
  readonly exitCode: number | undefined;
  readonly report: Report;
  /** What the administrator saw while it ran. */
  readonly progress: string;
}

/** `muster up` by hand with this prerequisites file. */
export async function upByHand(node: LabNode, config: string): Promise<ByHand> {
  await node.write('/etc/muster/muster.yaml', config);
  const { exitCode, stdout, stderr } = await node.muster(['up', '--format', 'json'], { timeout: 60_000 });
  if (stdout === '') throw new Error(`muster up ended with ${exitCode ?? 'a signal'} and without a report:\n${stderr}`);
  return { exitCode, report: JSON.parse(stdout) as Report, progress: stderr };
}
