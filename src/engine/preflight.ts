import { corosync, managerOf } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { unmetKernelCondition } from '../systemd/kernel-command-line.ts';
import { isUp, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import { whyKeptByKernel, whyNotLoaded } from '../systemd/why.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';

/**
 * The state of the cluster's units. `down`: muster starts them. `starting`: pacemaker has a start job, which also starts corosync. `corosync-alone`:
 * corosync votes without pacemaker, so the run does not wait. `running`: pacemaker (or pacemaker_remote) is active, so muster starts only what is
 * down.
 */
export type Stack = 'down' | 'starting' | 'corosync-alone' | 'running';

export interface Preflight {
  readonly details: ReadonlyMap<string, UnitFacts>;
  /** A reason to start nothing at all, known before anything is waited for. */
  readonly hopeless: Ending | undefined;
}

/** Reads the services once, in parallel, and finds problems that waiting cannot solve. */
export async function preflight(context: RunContext): Promise<Preflight> {
  const { config, ports, board, dryRun } = context;
  const services = config.services.map(({ unit }) => unit);
  // Do this first. Otherwise systemd loads and drops an inactive unit with each question about it, which takes 10 ms and signals from all ordered
  // units. It would also forget that pacemaker ended with exit status 100.
  if (!dryRun) ports.systemd.expectStarts(services);
  const [details] = await Promise.all([
    Promise.all(services.map(unit => ports.systemd.unit(unit))),
    board.follow(services),
  ]);
  const byUnit = new Map(services.map((unit, index) => [unit, details[index] as UnitFacts]));
  for (const [unit, facts] of byUnit) context.facts.set(unit, facts);
  if (stackOf(context) === 'running') return { details: byUnit, hopeless: undefined };
  const hopeless = unusableService(config.services, unit => byUnit.get(unit)) ?? (await heldByKernel(details, context));
  return { details: byUnit, hopeless };
}

export function stackOf({ config, board }: RunContext): Stack {
  const stateOf = (unit: string) =>
    config.services.some(service => service.unit === unit) ? board.get(unit) : undefined;
  const manager = stateOf(managerOf(config));
  if (isUp(manager)) return 'running';
  if (isOnItsWay(manager)) return 'starting';
  return isUp(stateOf(corosync)) ? 'corosync-alone' : 'down';
}

/** A signal reports a job without its type, and the job may be a stop. So it counts only when the unit changes. */
function isOnItsWay(state: UnitState | undefined): boolean {
  return state?.job !== undefined && (state.job.type === 'start' || state.activeState === 'activating');
}

/** A required service that systemd would refuse to start, now or later. */
export function unusableService(
  services: readonly Service[],
  stateOf: (unit: string) => UnitState | undefined,
): Ending | undefined {
  for (const { unit } of services.filter(({ required }) => required)) {
    const state = stateOf(unit);
    const why = state && whyNotLoaded(unit, state);
    if (why) {
      const reason = `${unit} ${why.fact}`;
      return { outcome: 'broken', reason, advice: why.remedy, again: 'muster up', culprit: unit };
    }
  }
  return undefined;
}

async function heldByKernel(details: readonly UnitFacts[], context: RunContext): Promise<Ending | undefined> {
  for (const { name, conditions } of details) {
    // Should the command line be unreadable, systemd's own word at the start has to do.
    const condition = await unmetKernelCondition({ conditions }, context.ports.files).catch(() => undefined);
    if (condition === undefined) continue;
    const { fact, remedy } = whyKeptByKernel(condition);
    return { outcome: 'held', reason: `${name} ${fact}`, advice: remedy, culprit: name };
  }
  return undefined;
}
