/**
 * Keeps a late request for the cluster from running again the oneshots that the boot has finished. A second
 * `ip route add` would fail, and corosync with it. The job mode `ignore-requirements` does not help, because it leaves
 * out sbd too, and other people's requests do not use it.
 *
 * Each such oneshot gets a condition that fails while a flag file exists. muster-once.service creates the flags when
 * the cluster is requested, and muster-catch-up.service removes them. So anybody can still run the oneshot by itself.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors, withTimeout } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { catchUpUnit, isMusterUnit, musterRunFolder, skipOneshotsUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type UnitCondition, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { resolvePerBootPath } from './parked-list.ts';
import { reloadUnlessHarmful } from './safe-reload.ts';

type OneshotPorts = Pick<Ports, 'files' | 'systemd'>;
type TimedPorts = OneshotPorts & Pick<Ports, 'clock'>;

/** The names of the oneshots, one in each line. muster-once.service runs only while this file exists. */
const listPath = `${musterRunFolder}/once`;

/** muster-catch-up.service usually ends within seconds. It takes longer only to keep the flags for a queued job. */
const catchUpTimeoutMs: Milliseconds = 30_000;
/** The search ends at these targets. They want all enabled units, but are active before any late request. */
const finalBootTargets: readonly string[] = ['multi-user.target', 'graphical.target'];

/**
 * Adds the condition to the oneshots that a request for the `waiting` units would pull in. Returns true if a drop-in
 * awaits a reload.
 */
export async function preventOneshotRerun(waiting: readonly string[], ports: OneshotPorts): Promise<boolean> {
  const oneshots = await findOneshotsPulledIn(waiting, ports);
  return oneshots.length > 0 && listAndAddConditions(oneshots, ports);
}

/**
 * Creates the flags around muster's own `request`, because only a request for a daemon that is down creates them by
 * itself.
 */
export async function runWithFinishedOneshotsSkipped<Result>(
  units: readonly string[],
  request: () => Promise<Result>,
  ports: TimedPorts,
  signal: AbortSignal,
): Promise<Result> {
  const oneshots = await findOneshotsPulledIn(units, ports);
  if (oneshots.length === 0) return request();

  const setFlags = async (): Promise<void> => {
    if (await listAndAddConditions(oneshots, ports)) await reloadUnlessHarmful(ports).catch(logError);
    await ports.systemd.startAlone(skipOneshotsUnit);
  };
  return runWithFlags(setFlags, request, ports, signal);
}

/** Makes systemd skip these oneshots in this one `request`. They do not join the list, because the next start has to run them. */
export async function runWithOneshotsFlagged<Result>(
  oneshots: readonly UnitFacts[],
  request: () => Promise<Result>,
  ports: TimedPorts,
  signal: AbortSignal,
): Promise<Result> {
  const { systemd, files } = ports;
  const listed = await readList(ports);
  const unlisted = oneshots.filter(({ id }) => !listed.includes(id));
  if (unlisted.length === 0) return request();
  // After a kill, nothing would remove the flags if muster's units are missing, or are those of an older version.
  if (!(await systemd.unit(catchUpUnit)).conditions.some(concernsFlags)) return request();

  const flagFolder = await resolvePerBootPath('finished', ports);
  const setFlags = async (): Promise<void> => {
    if (await addSkipConditions(unlisted, ports)) await reloadUnlessHarmful(ports).catch(logError);
    await settleAllLoggingErrors(unlisted.map(({ id }) => files.write(`${flagFolder}/${id}`, '')));
  };
  // muster-catch-up.service takes seconds after a failed start, and the next start may follow at once.
  const removeFlagAfterJob = async ({ id }: UnitFacts): Promise<void> => {
    const job = await systemd.follow(id);
    await job.ended;
    await files.remove(`${flagFolder}/${id}`);
  };
  try {
    return await runWithFlags(setFlags, request, ports, signal);
  } finally {
    void settleAllLoggingErrors(unlisted.map(removeFlagAfterJob));
  }
}

async function runWithFlags<Result>(
  setFlags: () => Promise<void>,
  request: () => Promise<Result>,
  { systemd, clock }: TimedPorts,
  signal: AbortSignal,
): Promise<Result> {
  // A running job of muster-catch-up.service would remove the new flags.
  const catchUpJob = await systemd.follow(catchUpUnit);
  await withTimeout(catchUpJob.ended, catchUpTimeoutMs, clock, signal);
  await setFlags();
  try {
    return await request();
  } finally {
    await systemd.startAlone(catchUpUnit);
  }
}

/**
 * Lets the next request for the cluster run the oneshots, as on any node, except the `kept` ones. The script still skips
 * them all in its own requests.
 */
export async function setOneshotsAside(kept: readonly string[], ports: OneshotPorts): Promise<void> {
  const { files } = ports;
  const listed = await readList(ports);
  if (listed.length === 0) return;
  const asidePath = await resolvePerBootPath('once', ports);
  await writeList(asidePath, [...(await readList(ports, asidePath)), ...listed], ports);
  const stillListed = listed.filter(unit => kept.includes(unit));
  await writeList(listPath, stillListed, ports);
  // muster-catch-up.service removes the flags of the failed start only after some seconds.
  const flagFolder = await resolvePerBootPath('finished', ports);
  await settleAllLoggingErrors(listed.map(unit => files.remove(`${flagFolder}/${unit}`)));
}

/** True if systemd has skipped the last start of the unit for its flag. */
export function wasSkippedAsFinished({ conditions }: UnitFacts): boolean {
  return conditions.some(condition => condition.result === 'unmet' && concernsFlags(condition));
}

function concernsFlags({ parameter }: UnitCondition): boolean {
  return parameter.startsWith(`${musterRunFolder}/finished.`);
}

async function readList({ files }: OneshotPorts, path = listPath): Promise<string[]> {
  return (await files.read(path).catch(logError))?.match(/.+/g) ?? [];
}

async function writeList(path: string, units: readonly string[], { files }: OneshotPorts): Promise<void> {
  if (units.length === 0) await files.remove(path).catch(logError);
  else await files.write(path, `${[...new Set(units)].join('\n')}\n`).catch(logError);
}

async function listAndAddConditions(oneshots: readonly UnitFacts[], ports: OneshotPorts): Promise<boolean> {
  await writeList(listPath, [...(await readList(ports)), ...oneshots.map(({ id }) => id)], ports);
  return addSkipConditions(oneshots, ports);
}

async function addSkipConditions(oneshots: readonly UnitFacts[], ports: OneshotPorts): Promise<boolean> {
  const { files } = ports;
  const flagFolder = await resolvePerBootPath('finished', ports);
  const text = `# Written by muster for this boot.\n[Unit]\nAfter=${skipOneshotsUnit}\nConditionPathExists=!${flagFolder}/%n\n`;
  const hasCondition = ({ conditions }: UnitFacts) =>
    conditions.some(({ parameter }) => parameter.startsWith(flagFolder));
  const unprepared = oneshots.filter(oneshot => !hasCondition(oneshot));
  await settleAllLoggingErrors(
    unprepared.map(({ id }) => files.write(`/run/systemd/system/${id}.d/60-muster-once.conf`, text, 0o644)),
  );
  return unprepared.length > 0;
}

export async function findOneshotsPulledIn(waiting: readonly string[], ports: OneshotPorts): Promise<UnitFacts[]> {
  const { systemd } = ports;
  const readUnit = createCachedUnitReader(systemd);
  const reachable = await findReachableUnits(waiting, readUnit, listPulledIn);
  const pulling = await Promise.all([...reachable].map(readUnit));
  const reached = [...new Set(pulling.flatMap(listPulledIn))];

  const oneshots: UnitFacts[] = [];
  for (const facts of await Promise.all(reached.map(readUnit))) {
    const belongsToBoot = facts.inactiveExitAt > 0 || facts.job !== undefined || waiting.includes(facts.id);
    if (isUp(facts) || !belongsToBoot) continue;
    const { service } = await systemd.details(facts.name);
    if (service?.type === 'oneshot' && !service.remainAfterExit) oneshots.push(facts);
  }
  return oneshots;
}

function listPulledIn(facts: UnitFacts): string[] {
  // systemd starts nothing for a unit that is active already. But muster's stop of a lone corosync takes its parts down.
  const staysUp = isUp(facts) && (isMusterUnit(facts.name) || !facts.partOf.includes(corosync));
  if (staysUp || finalBootTargets.includes(facts.name)) return [];
  return listPulledInUnits(facts).filter(unit => !isMusterUnit(unit));
}
