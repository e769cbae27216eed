/** Tells the administrator what the wait of the boot has done to other units. */
import type { ParkedUnit } from '../gate/parked-list.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { shortList } from '../lib/text.ts';
import { warn, type RunContext } from './context.ts';

export interface KeptBoot {
  /** The units of the site after multi-user.target or remote-fs.target, which have waited with the boot. */
  readonly delayed: readonly string[];
  /** The time at which the boot ended without the cluster, if it did. */
  readonly parkedAt: Milliseconds | undefined;
}

/** Prerequisites that are met this soon after the end of the boot have probably waited for it. */
const soonAfter: Milliseconds = 15_000;
const checkLimit: Milliseconds = 2000;

export function noteParked({ emit }: RunContext, parked: readonly ParkedUnit[]): void {
  if (parked.length === 0) return;
  const units = shortList(parked.map(({ unit }) => unit));
  const message = `${units} must start after the cluster, so the boot went on without ${parked.length === 1 ? 'it' : 'them'}`;
  const remedy = 'nothing to do, because these units start with the cluster';
  emit({ type: 'finding', finding: { code: 'parked', severity: 'note', message, remedy } });
}

/** Call this when all prerequisites are met. It warns if they have come right after the end of the boot. */
export function warnIfMetAfterBoot(context: RunContext, boot: KeptBoot | undefined): void {
  if (boot?.parkedAt === undefined || boot.delayed.length === 0) return;
  if (context.ports.clock.now() <= boot.parkedAt + soonAfter) warnOfDelayed(context, 'the last prerequisite', boot);
}

/** Call this after the start. It warns if an optional prerequisite that muster had given up has come since. */
export async function warnIfGivenUpTooSoon(
  context: RunContext,
  boot: KeptBoot | undefined,
  missing: ReadonlySet<string>,
): Promise<void> {
  if (boot === undefined || boot.parkedAt !== undefined || boot.delayed.length === 0) return;
  const { config, probes, ports, progress, stop, finished } = context;
  const givenUp = config.prerequisites.filter(({ name }) => missing.has(name) && !progress.leftOut.has(name));
  const checks = givenUp.map(async ({ name, spec, polling }) => {
    const seen = await within(probes.condition(spec, polling).look(finished), checkLimit, ports.clock, stop.signal);
    if (seen !== timedOut && seen.status === 'met') warnOfDelayed(context, `prerequisite ${name}`, boot);
  });
  await Promise.all(checks);
}

function warnOfDelayed(context: RunContext, what: string, { delayed }: KeptBoot): void {
  const message = `${what} was met only after the boot had ended. It may come from a unit that waited with the boot: ${shortList(delayed)}`;
  const remedy = 'if so, name that unit as a prerequisite, or lower bootWait in the prerequisites file';
  warn(context, 'met-after-boot', message, remedy);
}
