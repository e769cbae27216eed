/** Lets systemd build the jobs of a boot from the units on the disk. */
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { createNextBootWarning, type FindingWithBootEffect } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { readLatestChangeTimeInTree } from '../file-changes.ts';
import { etcSystemdUnitFolder } from '../prerequisites/prerequisite-forecast.ts';
import { downgradeAlarmUnlessNodeIsNeeded, isUnitNeededOnThisNode } from '../resources/placement.ts';
import { buildCommandWithEmptyRunDir, extractFirstOutputLine, runForecastTool } from '../run-tool.ts';
import { findUndefinedRequiredMounts, judgeUndefinedMount } from '../storage/required-mounts.ts';
import { listUnitsNeededAtBoot, type UnitNeededAtBoot } from './needed-units.ts';

const script = [
  // systemd-analyze leaves its folders in /tmp if it is killed.
  'mount -n -t tmpfs tmpfs /tmp || exit 125',
  // Version 239 moves all processes of its caller's service into a new cgroup, unless it cannot write there.
  'for tree in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do',
  '  mountpoint -q $tree && mount -n -o remount,bind,ro $tree || true',
  'done',
  // It reports only the first missing unit, so the mounts that muster judges itself get a stub.
  'mkdir /run/stubs',
  String.raw`for name in $1; do printf '[Unit]\nDefaultDependencies=no\n[Mount]\nWhat=none\n' >"/run/stubs/$name"; done`,
  'shift',
  // It would prefer a file of the working directory to the installed unit.
  'cd /run',
  'export SYSTEMD_UNIT_PATH=/run/stubs: SYSTEMD_COLORS=0',
  'systemd-analyze verify --man=no --generators=yes "$@"',
].join('\n');

export async function checkSystemdBootTransaction(node: NextBootContext): Promise<CheckOutcome> {
  // The cache tracks every path that a check reads, so monitoring repeats this one when a unit file changes.
  const [units] = await Promise.all([
    listUnitsNeededAtBoot(node),
    readLatestChangeTimeInTree(etcSystemdUnitFolder, node.files),
  ]);
  const mounts = await findUndefinedRequiredMounts(units, node);
  const stubs = mounts.map(({ mount }) => mount).join(' ');
  const result = await runForecastTool(
    buildCommandWithEmptyRunDir(script, stubs, 'default.target', ...units.map(({ name }) => name)),
    node,
  );
  if (/^Failed to (initialize|start( up)?) manager/m.test(result.stderr))
    return inconclusiveOutcome(`systemd cannot build the jobs of the boot: ${extractFirstOutputLine(result)}`);

  const lines = result.stderr.split('\n');
  const states = await node.states(units.map(({ name }) => name));
  // Other checks report a service or prerequisite that systemd cannot load even now.
  const unreported = units.filter(
    ({ name, resource }) => resource !== undefined || states.get(name)?.loadState === 'loaded',
  );
  const outcomes = await Promise.all([
    ...result.stderr.split(/(?=Found ordering cycle)/).map(text => judgeCycle(text.split('\n'), units, node)),
    ...mounts.map(mount => judgeUndefinedMount(mount, node)),
    ...unreported.map(unit => judgeRefusal(unit, lines, node)),
  ]);
  // One fault shows in every unit that depends on it, so the first of the worst is enough.
  const worst = combineCheckOutcomes(outcomes).status;
  return outcomes.find(({ status }) => status === worst) ?? checkPassed;
}

/** The exit status says nothing, because it also counts a missing ExecStop= program and other harmless faults. */
async function judgeRefusal(
  unit: UnitNeededAtBoot,
  lines: readonly string[],
  node: NextBootContext,
): Promise<CheckOutcome> {
  const { name, effect } = unit;
  const job = `Failed to create ${name}/start: `;
  const refusal = lines.find(line => line.startsWith(`Unit ${name} `) || line.includes(job));
  if (refusal === undefined) return checkPassed;
  const message = `systemd would refuse to start ${name}: ${refusal.split(job).at(-1)?.replace(/\.$/, '') ?? ''}`;
  const remedy = `correct or restore that unit, and check it: systemd-analyze verify ${shellQuote(name)}`;
  return raiseUnitAlarm(unit, createNextBootWarning('would-not-start', message, remedy, effect), node);
}

async function raiseUnitAlarm(
  unit: UnitNeededAtBoot,
  finding: FindingWithBootEffect,
  node: NextBootContext,
): Promise<CheckOutcome> {
  if (unit.resource === undefined) return failedWithAlarms(finding);
  return (await isUnitNeededOnThisNode(unit, node))
    ? downgradeAlarmUnlessNodeIsNeeded(failedWithAlarms(finding), unit.resource, node)
    : checkNotApplicable;
}

/** Matches the units that the cluster may need without naming them. */
const implicitDependency = /^muster|^(basic|sysinit|sockets|(local|remote)-fs.*|network.*)\.target$|\.mount$/;

/** systemd breaks a cycle by dropping any one of its jobs, and its choice differs from boot to boot. */
async function judgeCycle(
  lines: readonly string[],
  units: readonly UnitNeededAtBoot[],
  node: NextBootContext,
): Promise<CheckOutcome> {
  const jobs = lines
    .filter(line => /Found (ordering cycle|dependency on)/.test(line))
    .flatMap(line => line.match(/\S+(?=\/(start|verify-active))/g) ?? []);
  const members = [...new Set(jobs)].sort();
  const hit = units.find(({ name }) => members.includes(name));
  if (hit === undefined && !members.some(name => implicitDependency.test(name))) return checkPassed;

  const message = `the start order has a cycle, so systemd would drop one of these jobs: ${members.join(', ')}`;
  if (hit === undefined) return inconclusiveOutcome(message);
  return raiseUnitAlarm(
    hit,
    createNextBootWarning('would-not-start', message, 'remove one After= or Before= between these units', hit.effect),
    node,
  );
}
