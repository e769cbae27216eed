/** Predicts whether a boot starts a unit. */
import { clusterSoftwareUnits, sbdUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { walkBreadthFirst } from '../../../lib/graph.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import {
  explainUnitNotLoaded,
  formatUnmetConditions,
  suggestFixForRefuseManualStart,
} from '../../../system/systemd/down-reasons.ts';
import { isUp, listActivatingSockets, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { parseUnitType } from '../../../system/systemd/unit-name.ts';
import { readToolOutput } from '../run-tool.ts';
import {
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessConfigProved,
  lostAfterReboot,
  metAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type LostAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';

const bootTarget = 'multi-user.target';
/**
 * The `.wants` and `.requires` symlinks in these folders still enable a unit after a reboot. That includes the
 * generator folders under /run, because generators fill them again at each boot.
 */
const persistentFolders = [
  etcSystemdUnitFolder,
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
  '/run/systemd/generator',
  '/run/systemd/generator.late',
];

/** Predicts whether a unit that must be active, or must have finished, reaches that state at the next boot. */
export async function forecastUnit(name: string, node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const unit = await node.unit(name);
  const unusable = await forecastUnitLoadFailure(unit, node);
  if (unusable) return unusable;

  if (sbdUnits.includes(unit.id))
    return forecastFromLastBoot(node, `${name} starts only together with the cluster`, [etcSystemdUnitFolder]);
  if (unit.refuseManualStart && !isUp(unit) && listDependents(unit).length === 0)
    return lostAfterReboot(
      'unit-not-at-boot',
      `no unit pulls ${name} in, and systemd refuses any other start`,
      suggestFixForRefuseManualStart(name),
    );
  if (node.startedByMuster.has(name) || (await isUnitPulledInAtBoot(unit.id, node))) {
    // The next boot will start this unit. So muster does not warn if it is merely stopped now, as long as it has not
    // failed or been skipped by a `Condition…=` line.
    const isJustDown = unit.activeState !== 'failed' && formatUnmetConditions(unit) === '';
    if (isUp(unit) || !isJustDown) return metAfterReboot;
    return setEffectIfUnmetNow(
      unit.activeExitAt > 0 ? metAfterReboot : unknownAfterReboot(`${name} has not been active in this boot`),
      'harmless',
    );
  }

  return forecastUnwantedUnit(unit, node);
}

/** Like `forecastUnit`, for a unit that muster starts by itself if a socket listens for it. */
export async function forecastSocketActivatedUnit(
  name: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const sockets = await Promise.all(
    listActivatingSockets(await node.unit(name)).map(socket => willUnitRunAtBoot(socket, node)),
  );
  const startedByMuster = sockets.includes(true) ? new Set([...node.startedByMuster, name]) : node.startedByMuster;
  return forecastUnit(name, { ...node, startedByMuster });
}

/** Predicts the fate of a unit that no unit of the boot pulls in. */
async function forecastUnwantedUnit(unit: UnitFacts, node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const { name } = unit;
  const starter = unit.triggeredBy[0];
  if (starter !== undefined && (await isUnitPulledInAtBoot(starter, node)) && unit.unitFileState !== 'enabled-runtime')
    return forecastFromLastBoot(node, `only ${starter} starts ${name}`, [etcSystemdUnitFolder]);
  if (!/^(disabled|enabled|linked)/.test(unit.unitFileState))
    return forecastFromLastBoot(node, `no unit of the boot starts ${name}, but D-Bus or udev may`, [
      etcSystemdUnitFolder,
    ]);

  const state = unit.unitFileState === 'enabled-runtime' ? 'is enabled only until the next boot' : 'is not enabled';
  const remedy = `start it at boot: systemctl enable ${shellQuote(name)}`;
  return forecastLossUnlessConfigProved(
    node,
    lostAfterReboot('unit-not-at-boot', `${name} ${state}, and no unit of the boot starts it`, remedy),
    [etcSystemdUnitFolder],
  );
}

/**
 * Predicts whether a unit with `state: inactive` stays stopped at the next boot. That it runs now is no reason to warn,
 * because the cluster itself may have started it.
 */
export async function forecastUnitStaysInactive(
  name: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const unit = await node.unit(name);
  if (unit.loadState !== 'loaded' || !(await isUnitPulledInAtBoot(unit.id, node)))
    return setEffectIfUnmetNow(metAfterReboot, 'harmless');

  const { service } = await node.ports.systemd.details(name);
  if (service?.type === 'oneshot' && !service.remainAfterExit) return setEffectIfUnmetNow(metAfterReboot, 'harmless');

  const reason = `${name} must not run, but systemd starts it at boot`;
  // The prerequisite needs this unit to be inactive. It starts at boot but is not running now, so it may exit by
  // itself. muster then expects the same result as at the last boot.
  if (!isUp(unit))
    return setEffectIfUnmetNow(await forecastFromLastBoot(node, reason, [etcSystemdUnitFolder]), 'harmless');

  const loss = lostAfterReboot(
    'unit-at-boot',
    reason,
    `leave its start to the cluster: systemctl disable ${shellQuote(name)}`,
  );
  return setEffectIfUnmetNow(await forecastLossUnlessConfigProved(node, loss, [etcSystemdUnitFolder]), 'harmless');
}

/**
 * Says why the next boot could not start this unit at all, for example because it is masked. Returns undefined if
 * nothing prevents a start.
 */
export async function forecastUnitLoadFailure(
  unit: UnitFacts,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast | undefined> {
  const { name, unitFileState, fragmentPath } = unit;
  if (unitFileState === 'masked-runtime')
    return setEffectIfUnmetNow(unknownAfterReboot(`${name} is masked until the next boot`), 'harmless');

  const problem = explainUnitNotLoaded(name, unit);
  if (problem) return lostAfterReboot(problem.code, `${name} ${problem.fact}`, problem.remedy);

  const toKeep = `write a unit file for it in ${etcSystemdUnitFolder}, and enable it`;
  if (/^\/run\/systemd\/(transient|system)\//.test(fragmentPath))
    return lostAfterReboot('unit-not-at-boot', `${name} exists only until the next boot (${fragmentPath})`, toKeep);

  // muster checks that the unit file is still on disk, because systemd notices a deleted file only at its next reload.
  if (fragmentPath !== '' && (await node.ports.files.entry(fragmentPath)) === undefined)
    return lostAfterReboot(
      'unit-missing',
      `the file of ${name} is gone (${fragmentPath})`,
      'put it back, or reinstall its package',
    );
  return findUnloadableRequirement(unit, node);
}

async function findUnloadableRequirement(
  { name, requires }: UnitFacts,
  node: PrerequisiteForecastContext,
): Promise<LostAfterReboot | undefined> {
  const others = requires.filter(other => /\.(service|socket)$/.test(other));
  if (others.length === 0) return undefined;

  for (const other of await node.ports.systemd.list(others)) {
    const problem = explainUnitNotLoaded(other.name, other);
    if (problem)
      return lostAfterReboot(problem.code, `${name} requires ${other.name}, which ${problem.fact}`, problem.remedy);
  }
  return undefined;
}

/** True if the default target, a device or muster starts the unit, directly or through other units. */
export async function isUnitPulledInAtBoot(
  name: string,
  node: PrerequisiteForecastContext,
  ignored: readonly string[] = [],
): Promise<boolean> {
  const root = await readDefaultTarget(node);
  const isRoot = (unit: string) => unit === root || node.startedByMuster.has(unit) || parseUnitType(unit) === 'device';
  const above = async (unit: string) => {
    const dependents = await listPersistentDependents(unit, node);
    return unit === name ? dependents.filter(other => !ignored.includes(other)) : dependents;
  };
  const hasRoot = (ways: ReadonlyMap<string, unknown>) => [...ways.keys()].some(isRoot);
  return hasRoot(await walkBreadthFirst([name], level => Promise.all(level.map(above)), hasRoot));
}

async function readDefaultTarget(node: PrerequisiteForecastContext): Promise<string> {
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
function listPersistentDependents(name: string, node: PrerequisiteForecastContext): Promise<string[]> {
  return node.cached(`pullers of ${name}`, async () => {
    const isLinked = async (dependent: string, folders: readonly string[]) => {
      const links = folders.flatMap(folder =>
        ['wants', 'requires'].map(kind => `${folder}/${dependent}.${kind}/${name}`),
      );
      return (await Promise.all(links.map(link => node.ports.files.entry(link)))).some(Boolean);
    };

    if (await isLinked(bootTarget, [etcSystemdUnitFolder])) return [bootTarget];

    const unit = await node.unit(name);
    const dependents = listDependents(unit);
    if (parseUnitType(name) === 'target' || !unit.unitFileState.startsWith('enabled')) return dependents;

    const links = await Promise.all(dependents.map(dependent => isLinked(dependent, persistentFolders)));
    return links.includes(true) ? dependents : dependents.filter(dependent => parseUnitType(dependent) !== 'target');
  });
}

/** A file or mount that appears up to this long after a service became active still counts as made by that service. */
export const serviceStartGraceMs: Milliseconds = 2000;

/**
 * Guesses which service created a file or mount that appeared at `time` on the monotonic clock. Returns a service that
 * starts at boot and was starting at that moment, if any.
 */
export async function findServiceStartingAt(
  time: Milliseconds,
  node: PrerequisiteForecastContext,
): Promise<string | undefined> {
  for (const { name, from, until } of await node.cached('starts', () => readStarts(node))) {
    if (time >= from && time <= until + serviceStartGraceMs && (await isUnitPulledInAtBoot(name, node))) return name;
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
async function readStarts(node: PrerequisiteForecastContext): Promise<Start[]> {
  const times = ['InactiveExit', 'ActiveEnter', 'InactiveEnter'].map(name => `${name}TimestampMonotonic`);
  const argv = ['systemctl', 'show', '--all', `--property=Id,${times.join(',')}`, '*.service'];
  const stdout = await readToolOutput(argv, node);

  return stdout.split('\n\n').flatMap(block => {
    const value = (key: string) => new RegExp(`^${key}=(.*)$`, 'm').exec(block)?.[1] ?? '';
    const [from = 0, active = 0, ended = 0] = times.map(key => Number(value(key)) / 1000);
    const name = value('Id');
    // muster skips services that never started, its own, and corosync, pacemaker and pcsd. None of them can have made
    // something that the cluster waits for.
    if (from === 0 || /^muster\b/.test(name) || clusterSoftwareUnits.includes(name)) return [];
    // A oneshot service may never become active, so its start then lasts until it has ended.
    return [{ name, from, until: active >= from ? active : Math.max(from, ended) }];
  });
}

/** True if the boot starts the unit, and it is neither masked nor missing. */
export async function willUnitRunAtBoot(name: string, node: PrerequisiteForecastContext): Promise<boolean> {
  const { id, loadState } = await node.unit(name);
  return loadState === 'loaded' && (await isUnitPulledInAtBoot(id, node));
}
