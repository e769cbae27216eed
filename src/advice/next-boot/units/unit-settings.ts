/** Checks that the programs, files, users and other units are there that the needed units name. */
import { listEssentialServices } from '../../../config/essential-services.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { listSectionSettings, listSettingValues } from '../../../system/systemd/unit-file.ts';
import { monotonicToWallTime } from '../../../system/wall-time.ts';
import { createNextBootWarning } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { forecastPath } from '../prerequisites/paths.ts';
import { judgeMissingResourcePath } from '../resources/missing-paths.ts';
import { downgradeAlarmUnlessNodeIsNeeded, isUnitNeededOnThisNode } from '../resources/placement.ts';
import { runForecastTool } from '../run-tool.ts';
import { resolveSymlinks } from '../storage/resolve-path.ts';
import { findResourceProvidingPath } from '../storage/shared-storage.ts';
import {
  isExecutableFile,
  isLiteralAbsolutePath,
  listUnitsNeededAtBoot,
  parseUnitStartCommands,
  type UnitNeededAtBoot,
} from './needed-units.ts';

interface Fault {
  readonly problem: string;
  /** The path at fault, if a resource could still bring it. */
  readonly path?: string;
}

export async function checkUnitSettings(node: NextBootContext): Promise<CheckOutcome> {
  return combineCheckOutcomes(
    await Promise.all((await listUnitsNeededAtBoot(node)).map(unit => judgeUnit(unit, node))),
  );
}

async function judgeUnit(unit: UnitNeededAtBoot, node: NextBootContext): Promise<CheckOutcome> {
  if ((await findFaults(unit, node)).length === 0) return checkPassed;
  if (!(await isUnitNeededOnThisNode(unit, node))) return checkNotApplicable;

  // The storage may have arrived while muster asked the cluster, so muster checks the files again.
  const outcomes = await Promise.all((await findFaults(unit, node)).map(fault => judgeFault(fault, unit, node)));
  return outcomes.find(({ status }) => status === 'failed') ?? combineCheckOutcomes(outcomes);
}

async function judgeFault(
  { problem, path }: Fault,
  unit: UnitNeededAtBoot,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const { name, requiredBy, resource, effect } = unit;
  const message = `${name}${requiredBy ? `, which ${requiredBy} requires,` : ''} would not start: ${problem}`;
  const remedy = `repair that, or correct the unit: systemctl cat ${shellQuote(name)}`;
  const finding = createNextBootWarning('would-not-start', message, remedy, effect);
  if (resource !== undefined) {
    const outcome =
      path === undefined ? failedWithAlarms(finding) : await judgeMissingResourcePath(path, resource, finding, node);
    return downgradeAlarmUnlessNodeIsNeeded(outcome, resource, node);
  }

  if (path !== undefined && (await findResourceProvidingPath(path, node))) return checkPassed;
  // While the cluster is down, the file may lie on storage that is not there yet.
  return node.isClusterUp ? failedWithAlarms(finding) : inconclusiveOutcome(message);
}

async function findFaults(unit: UnitNeededAtBoot, node: NextBootContext): Promise<Fault[]> {
  const setting = (key: string) => listSettingValues(unit.sections, 'Service', key);
  if (['RootDirectory', 'RootImage'].flatMap(setting).length > 0) return [];
  const conditions = await findFailingConditions(unit, node);
  // systemd skips such a unit, and still starts one that requires it.
  const isSkipped = conditions.some(({ problem }) => problem.startsWith('Condition'));
  if (isSkipped && unit.requiredBy !== undefined && !node.services.includes(unit.name)) return [];

  const faults = [...conditions, ...(await findMissingFiles(unit, node))];
  if (setting('DynamicUser').length > 0) return faults;
  const account = await describeMissingUserOrGroup(setting('User').at(-1), setting('Group').at(-1), node);
  return account === undefined ? faults : [...faults, { problem: account }];
}

function findMissingFiles(unit: UnitNeededAtBoot, node: NextBootContext): Promise<Fault[]> {
  const setting = (key: string) => listSettingValues(unit.sections, 'Service', key);
  const programs = parseUnitStartCommands(unit).map(([program = '']) => program);
  const makesFolders = ['StateDirectory', 'RuntimeDirectory'].flatMap(setting).length > 0;
  const folders = makesFolders ? [] : setting('WorkingDirectory').slice(-1);
  const paths = new Set([...programs, ...setting('EnvironmentFile'), ...folders].filter(isLiteralAbsolutePath));
  return flatMapAsync([...paths], async (path): Promise<Fault[]> => {
    if (await isVolatile(path, node))
      return (await isMadeByHand(path, unit, node)) ? [{ problem: `a reboot removes ${path}` }] : [];
    if ((await node.files.type(path)) === undefined) return [{ problem: `${path} does not exist`, path }];
    if (programs.includes(path) && !(await isExecutableFile(path, node)))
      return [{ problem: `${path} is not executable`, path }];
    return [];
  });
}

/** True for a path that each boot makes anew, so that its present state says nothing. */
async function isVolatile(path: string, node: NextBootContext): Promise<boolean> {
  return /^(\/var)?\/(run|tmp)\//.test(await resolveSymlinks(path, node));
}

/** True for a file in /run or /tmp that the unit has named only since the boot, and that nothing would make again. */
async function isMadeByHand(path: string, { name, paths }: UnitNeededAtBoot, node: NextBootContext): Promise<boolean> {
  const multiUserReachedAt = monotonicToWallTime(
    (await node.unit('multi-user.target')).activeEnterAt,
    node.ports.clock,
  );
  const isNew = async (file: string) => ((await node.files.entry(file))?.changedAt ?? 0) > multiUserReachedAt;
  const edits = await Promise.all(paths.filter(file => file.startsWith('/etc/')).map(isNew));
  return edits.includes(true) && (await isNew(path)) && (await forecastPath(path, node, name)).is === 'lost';
}

export async function describeMissingUserOrGroup(
  user: string | undefined,
  group: string | undefined,
  node: NextBootContext,
): Promise<string | undefined> {
  for (const [kind, table, name = ''] of [
    ['user', 'passwd', user],
    ['group', 'group', group],
  ] as const) {
    if (!/^[a-z_][\w.-]*$/i.test(name)) continue;
    if ((await runForecastTool(['getent', table, name], node)).exitCode === 2)
      return `the ${kind} ${name} does not exist`;
  }
  return undefined;
}

function findFailingConditions({ sections }: UnitNeededAtBoot, node: NextBootContext): Promise<Fault[]> {
  const all = listSectionSettings(sections, 'Unit').filter(([key]) => /^(Condition|Assert)/.test(key));
  // An empty value clears all earlier conditions.
  return flatMapAsync(
    all.slice(all.findLastIndex(([, text]) => text === '') + 1),
    async ([key, value]): Promise<Fault[]> => {
      const path = value.replace(/^!/, '');
      if (!/Path|File|Directory/.test(key) || !isLiteralAbsolutePath(path) || (await isVolatile(path, node))) return [];
      const exists = (await node.files.type(path)) !== undefined;
      const problem = `${key}=${value} is not met`;
      if (path === value) return exists ? [] : [{ problem, path }];
      if (!exists || !key.endsWith('PathExists')) return [];
      return (await findResourceProvidingPath(path, node)) ? [] : [{ problem }];
    },
  );
}

/** Finds a unit that a running service requires, and that has failed or lacks its device. */
export async function checkRequiredUnits(node: NextBootContext): Promise<CheckOutcome> {
  if (!node.isClusterUp) return checkNotApplicable;
  const open = new Set(listEssentialServices(node.config));
  for (const name of open) {
    const { requires, bindsTo, after } = await node.unit(name);
    const states = await node.states(
      [...requires, ...bindsTo].filter(other => after.includes(other) && !open.has(other)),
    );
    for (const other of [...states.values()].filter(state => !isUp(state))) {
      const isDevice = other.name.endsWith('.device');
      open.add(other.name);
      if (!isDevice && other.activeState !== 'failed') continue;
      const message = `${name} requires ${other.name}, which ${isDevice ? 'is missing' : 'has failed'}`;
      return failedWithAlarms(
        createNextBootWarning('would-not-start', message, `see why: systemctl status ${shellQuote(other.name)}`),
      );
    }
  }
  return checkPassed;
}
