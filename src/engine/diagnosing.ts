import type { Remedy } from '../diagnose/evidence.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { timedOut, within } from '../lib/race.ts';
import type { RunContext } from './context.ts';
import { stopFirst, type Ending } from './ending.ts';
import { pacemaker } from '../cluster/units.ts';
import { isUp } from '../systemd/unit-state.ts';

/** Beyond every limit of a single look, so that one that hangs costs no other. */
const limit: Milliseconds = 5000;

/**
 * Looks at what an administrator would look at, when the stack is why the run ends, and tells it. Resolves with what to do
 * where the cause is known; never rejects, and changes nothing of how the run ends.
 */
export async function adviceByCause(
  context: RunContext,
  ending: Ending,
): Promise<Pick<Ending, 'advice' | 'again'> | undefined> {
  const { ports, stop, emit, config, beganAt } = context;
  const culprit = stackCulprit(context, ending);
  if (culprit === undefined) return undefined;
  const services = config.services.map(({ unit }) => unit);
  const over = new AbortController();
  const signal = AbortSignal.any([stop.signal, context.over, over.signal]);
  const { reason, why } = ending;
  const question = { reason, why, culprit, services, since: beganAt };
  const looking = context.examiner.diagnose(ports, question, signal);
  const found = await within(looking, limit, ports.clock, signal).catch((): typeof timedOut => timedOut);
  over.abort(new Error('the time for the diagnosis is over'));
  if (found === timedOut) return undefined;
  emit({ type: 'diagnosis', diagnosis: found.diagnosis });
  return found.remedy && { advice: found.remedy.todo, again: commandAfter(found.remedy, ending, context) };
}

/**
 * The part of the stack that decided; empty when systemd itself failed. Undefined when the run ends for something that has
 * nothing to do with the stack: what is to be said of a disk that did not come is said by its own prerequisite. Nor is there anything
 * to find out where a run is held: its reason is the cause.
 */
function stackCulprit({ config, dryRun }: RunContext, { outcome, culprit = '' }: Ending): string | undefined {
  if (dryRun || !['failed', 'broken', 'late'].includes(outcome)) return undefined;
  if (config.services.some(({ unit }) => unit === culprit)) return culprit;
  const prerequisite = config.prerequisites.find(({ name }) => name === culprit);
  if (prerequisite?.spec.kind === 'corosync-config') return prerequisite.spec.kind;
  return outcome === 'failed' || culprit === 'systemd' ? '' : undefined;
}

function commandAfter(
  { rerun }: Remedy,
  { again = 'muster up' }: Ending,
  { board, config }: RunContext,
): string | undefined {
  // Quorum returns by itself, but nothing starts a service that the run gave up.
  const isLeftDown = config.services.some(
    ({ unit, required, evenIfHeld }) => required && !evenIfHeld && !isUp(board.get(unit)),
  );
  if (rerun === 'none') return isLeftDown ? 'muster up' : undefined;
  return rerun === 'restart' && isUp(board.get(pacemaker)) ? stopFirst : again;
}
