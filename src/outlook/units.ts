/** Predicts whether a boot starts a unit. */
import { clusterSoftware, sbds } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { walk } from '../lib/graph.ts';
import { shellQuote } from '../lib/shell.ts';
import { isUp, socketsOf, type UnitFacts } from '../systemd/systemd.ts';
import { unitType } from '../systemd/unit-name.ts';
import { toPullIn, unmetConditions, whyNotLoaded } from '../systemd/failures.ts';
import {
  byLastBoot,
  lost,
  lostUnlessUnchanged,
  notKnown,
  returns,
  unitFolder,
  unlessLost,
  type Lost,
  type Outlook,
  type RunningNode,
} from './outlook.ts';
import { outputOf } from './owners.ts';

const bootTarget = 'multi-user.target';
/**
 * The `.wants` and `.requires` symlinks in these folders still enable a unit after a reboot. That includes the
 * generator folders under /run, because generators fill them again at each boot.
 */
const persistentFolders = [
  unitFolder,
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
  '/run/systemd/generator',
  '/run/systemd/generator.late',
];

/** Predicts whether a unit that must be active, or must have finished, reaches that state at the next boot. */
export async function unitOutlook(name: string, node: RunningNode): Promise<Outlook> {
  const unit = await node.unit(name);
  const unusable = await whyUnusable(unit, node);
  if (unusable) return unusable;

  if (sbds.includes(unit.id)) return byLastBoot(node, `${name} starts only together with the cluster`, [unitFolder]);
  if (unit.refuseManualStart && !isUp(unit) && listDependents(unit).length === 0)
    return lost('unit-not-at-boot', `no unit pulls ${name} in, and systemd refuses any other start`, toPullIn(name));
  if (node.startedByMuster.has(name) || (await startsAtBoot(unit.id, node))) {
    // The next boot will start this unit. So muster does not warn if it is merely stopped now, as long as it has not
    // failed or been skipped by a `Condition…=` line.
    const isJustDown = unit.activeState !== 'failed' && unmetConditions(unit) === '';
    if (isUp(unit) || !isJustDown) return returns;
    return unlessLost(
      unit.activeExitAt > 0 ? returns : notKnown(`${name} has not been active in this boot`),
      'harmless',
    );
  }

  return forecastUnwantedUnit(unit, node);
}

/** Like `unitOutlook`, for a unit that muster starts by itself if a socket listens for it. */
export async function onDemandOutlook(name: string, node: RunningNode): Promise<Outlook> {
  const sockets = await Promise.all(socketsOf(await node.unit(name)).map(socket => runsAtBoot(socket, node)));
  const startedByMuster = sockets.includes(true) ? new Set([...node.startedByMuster, name]) : node.startedByMuster;
  return unitOutlook(name, { ...node, startedByMuster });
}

/** Predicts the fate of a unit that no unit of the boot pulls in. */
async function forecastUnwantedUnit(unit: UnitFacts, node: RunningNode): Promise<Outlook> {
  const { name } = unit;
  const starter = unit.triggeredBy[0];
  if (starter !== undefined && (await startsAtBoot(starter, node)) && unit.unitFileState !== 'enabled-runtime')
    return byLastBoot(node, `only ${starter} starts ${name}`, [unitFolder]);
  if (!/^(disabled|enabled|linked)/.test(unit.unitFileState))
    return byLastBoot(node, `no unit of the boot starts ${name}, but D-Bus or udev may`, [unitFolder]);

  const state = unit.unitFileState === 'enabled-runtime' ? 'is enabled only until the next boot' : 'is not enabled';
  const remedy = `start it at boot: systemctl enable ${shellQuote(name)}`;
  return lostUnlessUnchanged(
    node,
    lost('unit-not-at-boot', `${name} ${state}, and no unit of the boot starts it`, remedy),
    [unitFolder],
  );
}

/**
 * Predicts whether a unit with `state: inactive` stays stopped at the next boot. That it runs now is no reason to warn,
 * because the cluster itself may have started it.
 */
export async function idleUnitOutlook(name: string, node: RunningNode): Promise<Outlook> {
  const unit = await node.unit(name);
  if (unit.loadState !== 'loaded' || !(await startsAtBoot(unit.id, node))) return unlessLost(returns, 'harmless');

  const { service } = await node.ports.systemd.details(name);
  if (service?.type === 'oneshot' && !service.remainAfterExit) return unlessLost(returns, 'harmless');

  const reason = `${name} must not run, but systemd starts it at boot`;
  // The prerequisite needs this unit to be inactive. It starts at boot but is not running now, so it may exit by
  // itself. muster then expects the same result as at the last boot.
  if (!isUp(unit)) return unlessLost(await byLastBoot(node, reason, [unitFolder]), 'harmless');

  const loss = lost('unit-at-boot', reason, `leave its start to the cluster: systemctl disable ${shellQuote(name)}`);
  return unlessLost(await lostUnlessUnchanged(node, loss, [unitFolder]), 'harmless');
}

/**
 * Says why the next boot could not start this unit at all, for example because it is masked. Returns undefined if
 * nothing prevents a start.
 */
export async function whyUnusable(unit: UnitFacts, node: RunningNode): Promise<Outlook | undefined> {
  const { name, unitFileState, fragmentPath } = unit;
  if (unitFileState === 'masked-runtime')
    return unlessLost(notKnown(`${name} is masked until the next boot`), 'harmless');

  const problem = whyNotLoaded(name, unit);
  if (problem) return lost(problem.code, `${name} ${problem.fact}`, problem.remedy);

  const toKeep = `write a unit file for it in ${unitFolder}, and enable it`;
  if (/^\/run\/systemd\/(transient|system)\//.test(fragmentPath))
    return lost('unit-not-at-boot', `${name} exists only until the next boot (${fragmentPath})`, toKeep);

  // muster checks that the unit file is still on disk, because systemd notices a deleted file only at its next reload.
  if (fragmentPath !== '' && (await node.ports.files.entry(fragmentPath)) === undefined)
    return lost(
      'unit-missing',
      `the file of ${name} is gone (${fragmentPath})`,
      'put it back, or reinstall its package',
    );
  return findUnloadableRequirement(unit, node);
}

async function findUnloadableRequirement({ name, requires }: UnitFacts, node: RunningNode): Promise<Lost | undefined> {
  const others = requires.filter(other => /\.(service|socket)$/.test(other));
  if (others.length === 0) return undefined;

  for (const other of await node.ports.systemd.list(others)) {
    const problem = whyNotLoaded(other.name, other);
    if (problem) return lost(problem.code, `${name} requires ${other.name}, which ${problem.fact}`, problem.remedy);
  }
  return undefined;
}

/** True if the default target, a device or muster starts the unit, directly or through other units. */
export async function startsAtBoot(name: string, node: RunningNode, ignored: readonly string[] = []): Promise<boolean> {
  const root = await readDefaultTarget(node);
  const isRoot = (unit: string) => unit === root || node.startedByMuster.has(unit) || unitType(unit) === 'device';
  const above = async (unit: string) => {
    const dependents = await listPersistentDependents(unit, node);
    return unit === name ? dependents.filter(other => !ignored.includes(other)) : dependents;
  };
  const hasRoot = (ways: ReadonlyMap<string, unknown>) => [...ways.keys()].some(isRoot);
  return hasRoot(await walk([name], level => Promise.all(level.map(above)), hasRoot));
}

async function readDefaultTarget(node: RunningNode): Promise<string> {
  const { id, loadState } = await node.unit('default.target');
  return loadState === 'loaded' ? id : bootTarget;
}

function listDependents({ wantedBy, requiredBy, boundBy, upheldBy }: UnitFacts): string[] {
  return [...new Set([...wantedBy, ...requiredBy, ...boundBy, ...upheldBy])];
}

/**
 * Returns the units that want or require this unit, and will still do so after a reboot. The symlinks on disk decide,
 * because systemd's own list dates from its last reload and includes `enable --runtime`.
 */
function listPersistentDependents(name: string, node: RunningNode): Promise<string[]> {
  return node.once(`pullers of ${name}`, async () => {
    const isLinked = async (dependent: string, folders: readonly string[]) => {
      const links = folders.flatMap(folder =>
        ['wants', 'requires'].map(kind => `${folder}/${dependent}.${kind}/${name}`),
      );
      return (await Promise.all(links.map(link => node.ports.files.entry(link)))).some(Boolean);
    };

    if (await isLinked(bootTarget, [unitFolder])) return [bootTarget];

    const unit = await node.unit(name);
    const dependents = listDependents(unit);
    if (unitType(name) === 'target' || !unit.unitFileState.startsWith('enabled')) return dependents;

    const links = await Promise.all(dependents.map(dependent => isLinked(dependent, persistentFolders)));
    return links.includes(true) ? dependents : dependents.filter(dependent => unitType(dependent) !== 'target');
  });
}

/** A file or mount that appears up to this long after a service became active still counts as made by that service. */
export const afterStart: Milliseconds = 2000;

/**
 * Guesses which service created a file or mount that appeared at `time` on the monotonic clock. Returns a service that
 * starts at boot and was starting at that moment, if any.
 */
export async function serviceStartingAt(time: Milliseconds, node: RunningNode): Promise<string | undefined> {
  for (const { name, from, until } of await node.once('starts', () => readStarts(node))) {
    if (time >= from && time <= until + afterStart && (await startsAtBoot(name, node))) return name;
  }
  return undefined;
}

interface Start {
  readonly name: string;
  readonly from: Milliseconds;
  readonly until: Milliseconds;
}

/**
 * Reads when each service began and finished starting. It uses one `systemctl show '*.service'`, which is cheaper than
 * a request to systemd for each service.
 */
async function readStarts(node: RunningNode): Promise<Start[]> {
  const times = ['InactiveExit', 'ActiveEnter', 'InactiveEnter'].map(name => `${name}TimestampMonotonic`);
  const argv = ['systemctl', 'show', '--all', `--property=Id,${times.join(',')}`, '*.service'];
  const stdout = await outputOf(argv, node);

  return stdout.split('\n\n').flatMap(block => {
    const value = (key: string) => new RegExp(`^${key}=(.*)$`, 'm').exec(block)?.[1] ?? '';
    const [from = 0, active = 0, ended = 0] = times.map(key => Number(value(key)) / 1000);
    const name = value('Id');
    // muster skips services that never started, its own, and corosync, pacemaker and pcsd. None of them can have made
    // something that the cluster waits for.
    if (from === 0 || /^muster\b/.test(name) || clusterSoftware.includes(name)) return [];
    // A oneshot service may never become active, so its start then lasts until it has ended.
    return [{ name, from, until: active >= from ? active : Math.max(from, ended) }];
  });
}

/** True if the boot starts the unit, and it is neither masked nor missing. */
export async function runsAtBoot(name: string, node: RunningNode): Promise<boolean> {
  const { id, loadState } = await node.unit(name);
  return loadState === 'loaded' && (await startsAtBoot(id, node));
}
