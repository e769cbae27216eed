/** Checks that the programs, files, users and other units are there that the needed units name. */
import { shellQuote } from '../../lib/shell.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import { askOwner } from '../../outlook/owners.ts';
import { pathOutlook } from '../../outlook/paths.ts';
import { isUp } from '../../systemd/systemd.ts';
import { settingsIn, valuesOf } from '../../systemd/unit-text.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { cannotKnow, combine, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { alarm } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { judgeMissingPath } from './missing-paths.ts';
import { isExecutable, isPlainPath, neededUnits, startCommandsOf, type NeededUnit } from './needed-units.ts';
import { isNeededHere, softenUnlessReliedOn } from './placement.ts';
import { resolvePath } from './resolve-path.ts';
import { providerOf } from './shared-storage.ts';
import { vitalServices } from './starter.ts';

interface Fault {
  readonly problem: string;
  /** The path at fault, if a resource could still bring it. */
  readonly path?: string;
}

export async function checkUnitSettings(node: BootNode): Promise<Outcome> {
  return combine(await Promise.all((await neededUnits(node)).map(unit => judgeUnit(unit, node))));
}

async function judgeUnit(unit: NeededUnit, node: BootNode): Promise<Outcome> {
  if ((await findFaults(unit, node)).length === 0) return passed;
  if (!(await isNeededHere(unit, node))) return notApplicable;

  // The storage may have arrived while muster asked the cluster, so muster checks the files again.
  const outcomes = await Promise.all((await findFaults(unit, node)).map(fault => judgeFault(fault, unit, node)));
  return outcomes.find(({ status }) => status === 'failed') ?? combine(outcomes);
}

async function judgeFault({ problem, path }: Fault, unit: NeededUnit, node: BootNode): Promise<Outcome> {
  const { name, requiredBy, resource, effect } = unit;
  const message = `${name}${requiredBy ? `, which ${requiredBy} requires,` : ''} would not start: ${problem}`;
  const remedy = `repair that, or correct the unit: systemctl cat ${shellQuote(name)}`;
  const finding = alarm('would-not-start', message, remedy, effect);
  if (resource !== undefined) {
    const outcome = path === undefined ? failed(finding) : await judgeMissingPath(path, resource, finding, node);
    return softenUnlessReliedOn(outcome, resource, node);
  }

  if (path !== undefined && (await providerOf(path, node))) return passed;
  // While the cluster is down, the file may lie on storage that is not there yet.
  return node.isClusterUp ? failed(finding) : cannotKnow(message);
}

async function findFaults(unit: NeededUnit, node: BootNode): Promise<Fault[]> {
  const setting = (key: string) => valuesOf(unit.sections, 'Service', key);
  if (['RootDirectory', 'RootImage'].flatMap(setting).length > 0) return [];
  const conditions = await findFailingConditions(unit, node);
  // systemd skips such a unit, and still starts one that requires it.
  const isSkipped = conditions.some(({ problem }) => problem.startsWith('Condition'));
  if (isSkipped && unit.requiredBy !== undefined && !node.services.includes(unit.name)) return [];

  const faults = [...conditions, ...(await findMissingFiles(unit, node))];
  if (setting('DynamicUser').length > 0) return faults;
  const account = await missingAccount(setting('User').at(-1), setting('Group').at(-1), node);
  return account === undefined ? faults : [...faults, { problem: account }];
}

function findMissingFiles(unit: NeededUnit, node: BootNode): Promise<Fault[]> {
  const setting = (key: string) => valuesOf(unit.sections, 'Service', key);
  const programs = startCommandsOf(unit).map(([program = '']) => program);
  const makesFolders = ['StateDirectory', 'RuntimeDirectory'].flatMap(setting).length > 0;
  const folders = makesFolders ? [] : setting('WorkingDirectory').slice(-1);
  const paths = new Set([...programs, ...setting('EnvironmentFile'), ...folders].filter(isPlainPath));
  return collect([...paths], async (path): Promise<Fault[]> => {
    if (await isVolatile(path, node))
      return (await isMadeByHand(path, unit, node)) ? [{ problem: `a reboot removes ${path}` }] : [];
    if ((await node.files.type(path)) === undefined) return [{ problem: `${path} does not exist`, path }];
    if (programs.includes(path) && !(await isExecutable(path, node)))
      return [{ problem: `${path} is not executable`, path }];
    return [];
  });
}

/** True for a path that each boot makes anew, so that its present state says nothing. */
async function isVolatile(path: string, node: BootNode): Promise<boolean> {
  return /^(\/var)?\/(run|tmp)\//.test(await resolvePath(path, node));
}

/** True for a file in /run or /tmp that the unit has named only since the boot, and that nothing would make again. */
async function isMadeByHand(path: string, { name, paths }: NeededUnit, node: BootNode): Promise<boolean> {
  const multiUserReachedAt = wallTimeOf((await node.unit('multi-user.target')).activeEnterAt, node.ports.clock);
  const isNew = async (file: string) => ((await node.files.entry(file))?.changedAt ?? 0) > multiUserReachedAt;
  const edits = await Promise.all(paths.filter(file => file.startsWith('/etc/')).map(isNew));
  return edits.includes(true) && (await isNew(path)) && (await pathOutlook(path, node, name)).is === 'lost';
}

export async function missingAccount(
  user: string | undefined,
  group: string | undefined,
  node: BootNode,
): Promise<string | undefined> {
  for (const [kind, table, name = ''] of [
    ['user', 'passwd', user],
    ['group', 'group', group],
  ] as const) {
    if (!/^[a-z_][\w.-]*$/i.test(name)) continue;
    if ((await askOwner(['getent', table, name], node)).exitCode === 2) return `the ${kind} ${name} does not exist`;
  }
  return undefined;
}

function findFailingConditions({ sections }: NeededUnit, node: BootNode): Promise<Fault[]> {
  const all = settingsIn(sections, 'Unit').filter(([key]) => /^(Condition|Assert)/.test(key));
  // An empty value clears all earlier conditions.
  return collect(
    all.slice(all.findLastIndex(([, text]) => text === '') + 1),
    async ([key, value]): Promise<Fault[]> => {
      const path = value.replace(/^!/, '');
      if (!/Path|File|Directory/.test(key) || !isPlainPath(path) || (await isVolatile(path, node))) return [];
      const exists = (await node.files.type(path)) !== undefined;
      const problem = `${key}=${value} is not met`;
      if (path === value) return exists ? [] : [{ problem, path }];
      if (!exists || !key.endsWith('PathExists')) return [];
      return (await providerOf(path, node)) ? [] : [{ problem }];
    },
  );
}

/** Finds a unit that a running service requires, and that has failed or lacks its device. */
export async function checkRequirements(node: BootNode): Promise<Outcome> {
  if (!node.isClusterUp) return notApplicable;
  const open = new Set(vitalServices(node.config));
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
      return failed(alarm('would-not-start', message, `see why: systemctl status ${shellQuote(other.name)}`));
    }
  }
  return passed;
}
