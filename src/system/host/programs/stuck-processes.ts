/**
 * Keeps track of programs that outlive SIGKILL, as some do on a dead file system. muster does not repeat such a program
 * until it has ended, so they do not pile up. Their units carry the program's key, so a later muster finds them too.
 */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { musterServiceUnit } from '../../muster-units.ts';
import { getErrorCode, isPathMissingError } from '../error-code.ts';

/** The folder of system.slice with cgroups of version 2, and of version 1. */
const slices = ['/sys/fs/cgroup/system.slice', '/sys/fs/cgroup/systemd/system.slice'];
/** A killed program gets these pauses to end. */
const pauses: readonly Milliseconds[] = [2, 8, 40, 150];
const sigkillBit = 0x100;
const survivors = new Map<string, readonly string[]>();

export function hashProgramKey(parts: readonly string[]): string {
  return hash('sha256', parts.join('\0')).slice(0, 8);
}

export function transientUnitPrefix(key: string): string {
  return `muster-look-${key}-`;
}

/** A key is a digest of a command's arguments, so it would let a reader test guesses of a password. */
export function redactProgramKeys(text: string): string {
  return text.replaceAll(new RegExp(transientUnitPrefix('[0-9a-f]{8}'), 'g'), transientUnitPrefix('*'));
}

export function hasStuckProcess(key: string): boolean {
  if (survivors.get(key)?.some(isStuck)) return true;
  survivors.delete(key);
  return slices.some(slice => {
    const units = list(slice).filter(name => name.startsWith(transientUnitPrefix(key)));
    return units.flatMap(unit => listCgroupProcesses(`${slice}/${unit}`)).some(isStuck);
  });
}

/** Call this after killing a process group. It records and returns the processes that do not end. */
export async function recordUnkillableProcesses(key: string, group: number): Promise<string[]> {
  for (const pause of pauses) {
    if (!signalGroup(group, 0)) return [];
    await sleep(pause);
  }

  const pids = list('/proc').filter(name => /^\d+$/.test(name) && readProcessGroup(name) === group && isStuck(name));
  if (pids.length > 0) survivors.set(key, [...(survivors.get(key) ?? []), ...pids]);
  return pids;
}

/** A file tool has its key in this environment variable. */
export const programKeyEnvVariable = 'MUSTER_TOOL_KEY';

/**
 * Kills the file tools that a killed child of muster has left in muster.service, and returns the key of each process
 * group. It reads the environment of no other program, because that read waits for a program that hangs in execve.
 */
export function killOrphanedFileTools(): Map<number, string> {
  const keys = new Map<number, string>();
  const pids = slices.flatMap(slice => listCgroupProcesses(`${slice}/${musterServiceUnit}`));
  if (!pids.includes(String(process.pid))) return keys;

  for (const pid of pids) {
    if (!/^Name:\s+(timeout|stat|readlink|find|dd)$/m.test(read(`/proc/${pid}/status`))) continue;
    const [, key] = new RegExp(`${programKeyEnvVariable}=(\\w+)`).exec(read(`/proc/${pid}/environ`)) ?? [];
    const group = readProcessGroup(pid);
    if (key !== undefined && group > 1) {
      const wasKilled = signalGroup(group, 'SIGKILL');
      if (wasKilled) keys.set(group, key);
    }
  }
  return keys;
}

export function canCreateSystemdScope(): boolean {
  return process.getuid?.() === 0 && existsSync('/run/systemd/system');
}

/**
 * Returns the command that moves processes to a scope of their own. In muster.service they would delay its restart by
 * minutes, because systemd waits for them. Without default dependencies, a shutdown does not wait for the scope.
 */
export function buildMoveToScopeCommand(key: string, pids: readonly string[]): string[] {
  const manager = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager'];
  const properties = [
    ['PIDs', 'au', String(pids.length), ...pids],
    ['Description', 's', 'Check that hangs in the kernel (muster)'],
    ['DefaultDependencies', 'b', 'false'],
    ['CollectMode', 's', 'inactive-or-failed'],
  ];
  return [
    ...['busctl', 'call', ...manager, 'StartTransientUnit', 'ssa(sv)a(sa(sv))'],
    ...[`${transientUnitPrefix(key)}${pids[0]}.scope`, 'fail', String(properties.length), ...properties.flat(), '0'],
  ];
}

function isStuck(pid: string): boolean {
  const status = read(`/proc/${pid}/status`);
  const [, pendingSignals = '0'] = /^ShdPnd:\s+\w*(\w{3})$/m.exec(status) ?? [];
  const hasEnded = /^State:\s+Z/m.test(status) && /^Threads:\s+1$/m.test(status);
  return (parseInt(pendingSignals, 16) & sigkillBit) !== 0 && !hasEnded;
}

/** Reads `status` and not `stat`, which waits for a process that hangs in execve. */
function readProcessGroup(pid: string): number {
  return Number(/^NSpgid:\s+(\d+)/m.exec(read(`/proc/${pid}/status`))?.[1]);
}

function listCgroupProcesses(cgroup: string): string[] {
  return read(`${cgroup}/cgroup.procs`).match(/\d+/g) ?? [];
}

/** Returns false if the group has no process left. */
function signalGroup(group: number, signal: 'SIGKILL' | 0): boolean {
  try {
    return process.kill(-group, signal);
  } catch (error) {
    if (getErrorCode(error) !== 'ESRCH') logError(error);
    return false;
  }
}

function read(path: string): string {
  return unlessGone(() => readFileSync(path, 'utf8')) ?? '';
}

function list(folder: string): string[] {
  return unlessGone(() => readdirSync(folder)) ?? [];
}

function unlessGone<Value>(operation: () => Value): Value | undefined {
  try {
    return operation();
  } catch (error) {
    if (!isPathMissingError(error)) logError(error);
    return undefined;
  }
}
