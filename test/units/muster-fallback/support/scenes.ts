/** The situations in which the fallback finds a node, and the things that muster does there. */
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { formatHeartbeatLine, heartbeatPath, type HeartbeatStatus } from '../../../../src/system/heartbeat-file.ts';
import {
  gateUnit,
  musterBootTarget,
  musterServiceUnit,
  musterWaitingTarget,
} from '../../../../src/system/muster-units.ts';
import { Machine, type Properties, type Run } from './machine.ts';

export const bootId = 'kernel-1';
export const sysinitId = 'sysinit-1';
export const gateJob = 7;
export const listPath = `/run/muster/parked.${sysinitId}`;
export const unparkMark = '/run/muster/unpark';
export const loginMessage = '/run/motd.d/muster';
export const wantedTarget = 'muster-wanted.target';
export const daemons: readonly string[] = [corosync, pacemaker];
export const daemonLines: readonly string[] = daemons.map(unit => `${unit} own enabled`);
export const escapedMount = 'srv-my\\x2ddata.mount';

export const active: Properties = { ActiveState: 'active', Job: '' };
export const inactive: Properties = { ActiveState: 'inactive', Job: '' };
export const queued: Properties = { Job: '20' };
export const ended: Properties = {
  Type: 'oneshot',
  InactiveEnterTimestampMonotonic: 5,
  StateChangeTimestampMonotonic: 5,
};
export const opening = `stop --no-block --job-mode=ignore-dependencies ${musterBootTarget} ${gateUnit}`;

export const stopAlone = (...units: string[]): string =>
  `stop --no-block --job-mode=ignore-dependencies -- ${units.join(' ')}`;

export const startMarkers = (...units: string[]): string =>
  `start --job-mode=ignore-dependencies ${units.map(stopMarkerName).join(' ')}`;

export function list(node: Machine, lines: readonly string[]): void {
  node.write(listPath, lines.map(line => `${line}\n`).join(''));
}

/** A node without jobs and without a list, on which muster.service has failed. */
export function idleNode(): Machine {
  const node = new Machine();
  node.write('/proc/sys/kernel/random/boot_id', `${bootId}\n`);
  node.set('sysinit.target', { ...active, InvocationID: sysinitId });
  node.set(musterWaitingTarget, active);
  node.set(wantedTarget, active);
  node.set(musterServiceUnit, { ActiveState: 'failed' });
  return node;
}

/** The boot has ended, and the daemons and the units of these lines are parked. */
export function parkedNode(...lines: string[]): Machine {
  const node = idleNode();
  list(node, [...daemonLines, ...lines]);
  if (lines.length > 0) node.write(unparkMark, '');
  return node;
}

/** The boot waits behind the gate. With `lines`, muster has listed these units too, and has left them their jobs. */
export function waitingNode(...lines: string[]): Machine {
  const node = idleNode();
  const Before = `${corosync} ${pacemaker} multi-user.target`;
  node.set(gateUnit, { ActiveState: 'activating', Job: `${gateJob}`, JobState: 'running', Before });
  node.set(musterBootTarget, active);
  node.set('multi-user.target', queued);
  node.set(corosync, { ...queued, RequiredBy: pacemaker, ConsistsOf: musterWaitingTarget });
  node.set(pacemaker, queued);
  for (const line of lines) node.set(line.replace(/ .*/, ''), queued);
  if (lines.length > 0)
    list(
      node,
      [...daemonLines, ...lines].map(line => `${line} queued`),
    );
  return node;
}

export function clusterRuns(node: Machine): void {
  for (const unit of daemons) node.set(unit, { ...active, ActiveEnterTimestampMonotonic: 50_000 });
}

export function musterRuns(node: Machine, attempt = 1): void {
  if (attempt > 1) node.remove(`/proc/${99 + attempt}`);
  node.write(`/proc/${100 + attempt}/stat`, '');
  node.set(musterServiceUnit, {
    ActiveState: 'activating',
    MainPID: 100 + attempt,
    InvocationID: `attempt-${attempt}`,
  });
}

/** Ends the process of the first attempt, and leaves muster.service in this state. */
export function musterExits(node: Machine, ActiveState: string): void {
  node.remove('/proc/101');
  node.set(musterServiceUnit, { ActiveState, MainPID: 0, InvocationID: 'attempt-1' });
}

export function writeHeartbeat(node: Machine, sign: HeartbeatStatus, number = 1, attempt = 1): void {
  node.write(heartbeatPath, formatHeartbeatLine(sign, number, `attempt-${attempt}`));
}

/** Lets muster run, and give its signs up to this second. */
export function musterLives(node: Machine, until: number, sign: HeartbeatStatus = 'alive'): void {
  musterRuns(node);
  for (let second = 3; second <= until; second += 5) node.at(second, () => writeHeartbeat(node, sign, second));
}

export function musterEnds(node: Machine): void {
  musterExits(node, 'active');
  writeHeartbeat(node, 'ended');
}

/** Runs the watcher with few looks, for a test of what it does at a time limit. */
export function fallBack(node: Machine): Run {
  return node.run('watch', { slowness: 5 });
}

export function openedAt({ calls }: Run): number | undefined {
  return calls.find(({ command }) => command.endsWith(opening))?.at;
}

export function stopCluster(node: Machine): void {
  node.set(musterWaitingTarget, { ...inactive, ActiveExitTimestampMonotonic: 120_000_000 });
}
