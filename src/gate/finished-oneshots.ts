/**
 * Keeps a late request for the cluster from running again the oneshots that the boot has finished. A second
 * `ip route add` would fail, and corosync with it. The job mode `ignore-requirements` is no cure, because it leaves out
 * sbd too, and other people's requests do not use it.
 *
 * Each such oneshot gets a condition that fails while a mark exists. muster-once.service makes the marks when the
 * cluster is requested, and muster-catch-up.service removes them. So anybody can still run the oneshot by itself.
 */
import { settleAll, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isUp, type UnitFacts } from '../systemd/systemd.ts';
import { askOnce, reach } from '../systemd/unit-graph.ts';
import { pathInThisBoot, readParked } from './parked-list.ts';
import { catchUpUnit, isOfMuster, onceUnit, runFolder } from './units.ts';

type OneshotPorts = Pick<Ports, 'files' | 'systemd'>;

/** The names of the oneshots, one in each line. muster-once.service runs only while this file exists. */
const listPath = `${runFolder}/once`;

/** muster-catch-up.service usually ends within seconds. If not, it keeps the marks for a job. */
const catchUpTimeout: Milliseconds = 30_000;
/** These want everything of the boot, but they are active before any late request. */
const endOfBoot: readonly string[] = ['multi-user.target', 'graphical.target'];

/** Prepares the oneshots that a request for the `waiting` units would pull in. A full /run only lets them run again. */
export async function spareFinishedOneshots(waiting: readonly string[], ports: OneshotPorts): Promise<void> {
  const oneshots = await oneshotsPulledIn(waiting, ports);
  if (oneshots.length > 0) await addConditions(oneshots, ports);
}

/** Makes the marks for a request of muster. Only a request for a daemon that is down would do that by itself. */
export async function whileOneshotsAreSkipped(
  units: readonly string[],
  request: () => Promise<void>,
  ports: OneshotPorts & Pick<Ports, 'clock'>,
  signal: AbortSignal,
): Promise<void> {
  const { systemd, clock } = ports;
  const oneshots = await oneshotsPulledIn(units, ports);
  if (oneshots.length === 0) return request();

  // A running job of that unit would remove the new marks.
  await within((await systemd.follow(catchUpUnit)).ended, catchUpTimeout, clock, signal);
  await addConditions(oneshots, ports);
  await systemd.startAlone(onceUnit);
  try {
    await request();
  } finally {
    await systemd.startAlone(catchUpUnit);
  }
}

async function addConditions(oneshots: readonly UnitFacts[], ports: OneshotPorts): Promise<void> {
  const { files, systemd } = ports;
  const marks = await pathInThisBoot('finished', ports);
  const text = `# Written by muster for this boot.\n[Unit]\nAfter=${onceUnit}\nConditionPathExists=!${marks}/%n\n`;
  const unprepared = oneshots.filter(({ conditions }) => !conditions.some(one => one.parameter.startsWith(marks)));
  const earlier = (await files.read(listPath).catch(logError))?.match(/.+/g) ?? [];
  const names = new Set([...earlier, ...oneshots.map(({ id }) => id)]);

  await settleAll([
    files.write(listPath, `${[...names].join('\n')}\n`),
    ...unprepared.map(({ id }) => files.write(`/run/systemd/system/${id}.d/60-muster-once.conf`, text, 0o644)),
  ]);
  // systemd refuses a reload if /run is nearly full. That must keep neither the boot nor the cluster waiting.
  if (unprepared.length > 0) await systemd.reload().catch(logError);
}

async function oneshotsPulledIn(waiting: readonly string[], ports: OneshotPorts): Promise<UnitFacts[]> {
  const { systemd } = ports;
  const factsOf = askOnce(systemd);
  // systemd starts nothing for a unit that is active already.
  const pulledIn = (facts: UnitFacts) =>
    isUp(facts) || endOfBoot.includes(facts.name)
      ? []
      : [...facts.wants, ...facts.requires, ...facts.bindsTo].filter(unit => !isOfMuster(unit));
  const pulling = await Promise.all([...(await reach(waiting, factsOf, pulledIn))].map(factsOf));
  // muster would take a skipped start of one of its own services for a failure.
  const own = (await readParked(ports)).filter(({ role }) => role === 'own').map(({ unit }) => unit);
  const reached = [...new Set(pulling.flatMap(pulledIn))].filter(unit => !own.includes(unit));

  const oneshots: UnitFacts[] = [];
  for (const facts of await Promise.all(reached.map(factsOf))) {
    const isOfThisBoot = facts.inactiveExitAt > 0 || facts.job !== undefined;
    if (isUp(facts) || !isOfThisBoot) continue;
    const { service } = await systemd.details(facts.name);
    if (service?.type === 'oneshot' && !service.remainAfterExit) oneshots.push(facts);
  }
  return oneshots;
}
