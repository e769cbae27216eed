/** Reports the units that the wait at boot has delayed or parked. */
import { timedOut, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import { emitWarning, type RunContext } from '../context/run-context.ts';
import type { ParkedUnit } from './parking/parked-list.ts';

export interface BootDelaySummary {
  /** The units of the site after multi-user.target or remote-fs.target, which have waited with the boot. */
  readonly delayed: readonly string[];
  /** The time at which muster parked the jobs, if it did. */
  readonly parkedAt: Milliseconds | undefined;
}

/** A prerequisite that is met this soon after parking has probably waited for a delayed unit. */
const soonAfterParkingMs: Milliseconds = 15_000;
const checkTimeoutMs: Milliseconds = 2000;

/** muster's own units are on the list if their daemon has lost its job, but they tell a reader nothing. */
export function reportParkedUnits({ emit }: Pick<RunContext, 'emit'>, listed: readonly ParkedUnit[]): void {
  const parked = listed.filter(({ unit }) => !isMusterUnit(unit));
  if (parked.length === 0) return;
  const units = formatShortList(parked.map(({ unit }) => unit));
  const message = `${units} must start after the cluster, so the boot went on without ${parked.length === 1 ? 'it' : 'them'}`;
  const remedy = 'nothing to do, because these units start with the cluster';
  emit({ type: 'finding', finding: { code: 'parked', severity: 'note', message, remedy } });
}

/** Call this when all prerequisites are met. It warns if that happened right after parking. */
export function warnIfMetRightAfterParking(context: RunContext, delay: BootDelaySummary | undefined): void {
  if (delay?.parkedAt === undefined || delay.delayed.length === 0) return;
  if (context.ports.clock.now() <= delay.parkedAt + soonAfterParkingMs)
    warnOfDelayed(context, 'the last prerequisite', delay);
}

/** Call this after the start. It warns if an optional prerequisite that muster had given up is met by now. */
export async function warnIfOptionalGivenUpTooSoon(
  context: RunContext,
  delay: BootDelaySummary | undefined,
  missing: ReadonlySet<string>,
): Promise<void> {
  if (delay === undefined || delay.parkedAt !== undefined || delay.delayed.length === 0) return;
  const { config, probes, ports, progress, stop, finished } = context;
  const givenUp = config.prerequisites.filter(
    ({ name, required }) => !required && missing.has(name) && !progress.skippedPrerequisites.has(name),
  );
  const checks = givenUp.map(async ({ name, spec, polling }) => {
    const observation = await withTimeout(
      probes.condition(spec, polling).check(finished),
      checkTimeoutMs,
      ports.clock,
      stop.signal,
    );
    if (observation !== timedOut && observation.status === 'met') warnOfDelayed(context, `prerequisite ${name}`, delay);
  });
  await Promise.all(checks);
}

function warnOfDelayed(context: RunContext, subject: string, { delayed }: BootDelaySummary): void {
  const message = `${subject} was met only after the boot had ended. It may come from a unit that waited with the boot: ${formatShortList(delayed)}`;
  const remedy = 'if so, name that unit as a prerequisite, or lower bootWait in the prerequisites file';
  emitWarning(context, 'met-after-boot', message, remedy);
}
