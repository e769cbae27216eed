/** Checks that the programs, files, users and other units are there that the needed units name. */
import { shellQuote } from '../../lib/shell.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import { askOwner } from '../../outlook/owners.ts';
import { pathOutlook } from '../../outlook/paths.ts';
import { isUp } from '../../systemd/systemd.ts';
import { settingsIn, valuesOf } from '../../systemd/unit-text.ts';
import { collect } from '../node-facts.ts';
import { alarm, type Result } from '../result.ts';
import { doubtOfMount, unitsForThisNode } from './agents.ts';
import type { BootNode } from './boot-node.ts';
import { isExecutable, isPlainPath, startCommandsOf, type NeededUnit } from './needed-units.ts';
import { providerOf } from './shared-storage.ts';
import { vitalServices } from './starter.ts';

export async function checkUnitSettings(node: BootNode): Promise<Result[]> {
  return collect(await unitsForThisNode(node), async (unit): Promise<Result[]> => {
    const fault = await faultOf(unit, node);
    if (fault === undefined) return [];
    const message = `${unit.name}${unit.requiredBy ? `, which ${unit.requiredBy} requires,` : ''} would not start: ${fault}`;
    // While the cluster is down, the file may lie on storage that is not there yet.
    if (!node.isClusterUp) return [{ doubt: message }];
    const doubt = unit.resource === undefined ? undefined : await doubtOfMount(unit.resource, node);
    if (doubt) return [doubt];
    return [
      alarm(
        'would-not-start',
        message,
        `repair that, or correct the unit: systemctl cat ${shellQuote(unit.name)}`,
        unit.effect,
      ),
    ];
  });
}

async function faultOf(unit: NeededUnit, node: BootNode): Promise<string | undefined> {
  const setting = (key: string) => valuesOf(unit.sections, 'Service', key);
  if (['RootDirectory', 'RootImage'].flatMap(setting).length > 0) return undefined;
  const condition = await unmetCondition(unit, node);
  // systemd skips such a unit, and still starts one that requires it.
  if (condition?.startsWith('Condition') && unit.requiredBy !== undefined && !node.services.includes(unit.name))
    return undefined;
  if (condition !== undefined) return `${condition} is not met`;

  const file = await missingFile(unit, node);
  if (file !== undefined || setting('DynamicUser').length > 0) return file;
  return missingAccount(setting('User').at(-1), setting('Group').at(-1), node);
}

async function missingFile(unit: NeededUnit, node: BootNode): Promise<string | undefined> {
  const setting = (key: string) => valuesOf(unit.sections, 'Service', key);
  const programs = startCommandsOf(unit).map(([program = '']) => program);
  const folders =
    [...setting('StateDirectory'), ...setting('RuntimeDirectory')].length > 0
      ? []
      : setting('WorkingDirectory').slice(-1);
  for (const path of [...programs, ...setting('EnvironmentFile'), ...folders]) {
    if (await isMadeByHand(path, unit, node)) return `a reboot removes ${path}`;
    if (!(await isLasting(path, node))) continue;
    if ((await node.files.type(path)) === undefined) return `${path} does not exist`;
    if (programs.includes(path) && !(await isExecutable(path, node))) return `${path} is not executable`;
  }
  return undefined;
}

const volatile = /^(\/var)?\/(run|tmp)\//;

/** False for a path that a boot or a resource provides, so that its present state says nothing. */
async function isLasting(path: string, node: BootNode): Promise<boolean> {
  return isPlainPath(path) && !volatile.test(path) && !(await providerOf(path, node));
}

/** True for a file in /run or /tmp that the unit has named only since the boot, and that nothing would make again. */
async function isMadeByHand(path: string, { name, paths }: NeededUnit, node: BootNode): Promise<boolean> {
  if (!isPlainPath(path) || !volatile.test(path)) return false;
  const bootEnd = wallTimeOf((await node.unit('multi-user.target')).activeEnterAt, node.ports.clock);
  const isNew = async (file: string) => ((await node.files.entry(file))?.changedAt ?? 0) > bootEnd;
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

async function unmetCondition({ sections }: NeededUnit, node: BootNode): Promise<string | undefined> {
  const all = settingsIn(sections, 'Unit').filter(([key]) => /^(Condition|Assert)/.test(key));
  // An empty value clears all earlier conditions.
  for (const [key, value] of all.slice(all.findLastIndex(([, text]) => text === '') + 1)) {
    const path = value.replace(/^!/, '');
    if (!/Path|File|Directory/.test(key) || !(await isLasting(path, node))) continue;
    const exists = (await node.files.type(path)) !== undefined;
    const isUnmet = path === value ? !exists : exists && key.endsWith('PathExists');
    if (isUnmet) return `${key}=${value}`;
  }
  return undefined;
}

/** Finds a unit that a running service requires, and that has failed or lacks its device. */
export async function checkRequirements(node: BootNode): Promise<Result[]> {
  if (!node.isClusterUp) return [];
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
      return [alarm('would-not-start', message, `see why: systemctl status ${shellQuote(other.name)}`)];
    }
  }
  return [];
}
