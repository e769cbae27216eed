import { printDiagnostics } from '../config/print-diagnostic.ts';
import { exitCodeOf } from '../engine/ending.ts';
import { isDown, leftOf, stopInOrder, type StoppedService, type StopStep } from '../engine/stop-in-order.ts';
import { Stop, Stopped } from '../engine/stop.ts';
import { formatDuration } from '../lib/duration.ts';
import { labelled, ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { objectionsToStop, type Objection } from '../services/stop-objections.ts';
import type { UnitState } from '../systemd/systemd.ts';
import {
  complain,
  expectSystemd,
  noticeTo,
  tellOf,
  withPorts,
  type CliContext,
  type CommonOptions,
} from './context.ts';
import { holdingSuspend } from './hold-suspend.ts';
import { load } from './load.ts';
import { endBootRun, takeLock } from './take-lock.ts';

/** The services of a usual cluster node. Services that do not exist count as down. */
const usualServices = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service', 'pcsd.service'];

export interface DownOptions extends CommonOptions {
  readonly force?: boolean;
  readonly dryRun?: boolean;
}

interface Result {
  readonly objections: readonly Objection[];
  /** Undefined if the stop was refused, or in a dry run. */
  readonly services: readonly StoppedService[] | undefined;
}

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops nothing more if one does not
 * stop.
 */
export async function down(options: DownOptions, context: CliContext): Promise<number> {
  const { system, console } = context;
  const dryRun = options.dryRun === true;
  if (options.user !== true && system.userId !== 0 && !dryRun) {
    throw new ToldError('needs-root', { what: 'muster down stops system services', look: 'muster down --dry-run' });
  }
  const units = await unitsToStop(options, context);
  const lock = dryRun ? undefined : await takeLock(context, options, 'down');
  const stop = new Stop();
  try {
    const result = await withPorts(context, options, async ports => {
      await expectSystemd(ports, context);
      // Ignore a closed terminal, or corosync could stay without pacemaker.
      system.stopOnSignals(stop, () => undefined);
      return await proceed(units, ports, { options, context, stop });
    });
    if (options.format === 'json') console.out(`${JSON.stringify(documentOf(result, dryRun), null, 2)}\n`);
    return isDone(result, options) ? 0 : 1;
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    tellOf(context, 'stop-interrupted', { command: 'muster down' });
    return exitCodeOf('interrupted', stop.cause);
  } finally {
    lock?.release();
  }
}

/** An invalid file must not prevent a stop, so the usual services are stopped then. */
async function unitsToStop(options: DownOptions, context: CliContext): Promise<readonly string[]> {
  const { config, diagnostics, sources } = await load(context, options);
  if (config) return config.services.map(({ unit }) => unit);
  complain(context, printDiagnostics(diagnostics, sources));
  noticeTo(context)('usual-services', { units: usualServices.toReversed().join(', ') });
  return usualServices;
}

interface Scene {
  readonly options: DownOptions;
  readonly context: CliContext;
  readonly stop: Stop;
}

async function proceed(units: readonly string[], ports: Ports, { options, context, stop }: Scene): Promise<Result> {
  const tell = (text: string) => {
    if (options.quiet !== true) context.console.err(`${text}\n`);
  };
  const states = await ports.systemd.list(units);
  const stuck = (await Promise.all(states.map(state => whyStuck(state, ports)))).find(each => each !== undefined);
  if (states.every(isDown) && stuck === undefined) {
    if (options.dryRun !== true) await endWaitOfBoot(ports, context);
    tell(`nothing to stop, because ${units.join(', ')} ${units.length === 1 ? 'is' : 'are'} down`);
    return { objections: [], services: states.toReversed().map(wasDown) };
  }
  const objections = options.user === true ? [] : await objectionsToStop(ports, stop.signal);
  const refused = objections.length > 0 && options.force !== true;
  if (objections.length > 0) complain(context, tellObjections(objections, refused ? refusal : overridden));
  if (refused) return { objections, services: undefined };
  if (options.dryRun === true && stuck !== undefined) {
    tellOf(context, 'stop-failed', { unit: stuck.unit, detail: stuck.detail });
    return { objections, services: [stuck] };
  }
  if (options.dryRun === true) {
    const up = states.filter(state => !isDown(state)).map(({ name }) => name);
    tell(`muster down would stop ${up.toReversed().join(', then ')}`);
    return { objections, services: undefined };
  }
  await endWaitOfBoot(ports, context);
  const services = await holdingSuspend(context, () =>
    stopInOrder(units, ports, step => describeStop(step, tell), stop.signal),
  );
  const failed = services.find(({ result }) => result === 'failed');
  if (failed) {
    const { unit, detail } = failed;
    tellOf(context, 'stop-failed', { unit, detail });
  }
  return { objections, services };
}

/** Also ends a run that systemd is about to start again, because it would start what is stopped here. */
async function endWaitOfBoot(ports: Ports, context: CliContext): Promise<void> {
  if (await endBootRun(ports)) noticeTo(context)('boot-run-ended');
}

/** Returns a service that may still have processes. Nothing under it may be stopped then. */
async function whyStuck(state: UnitState, ports: Ports): Promise<StoppedService | undefined> {
  const detail = isDown(state) ? await leftOf(state, ports) : undefined;
  return detail === undefined ? undefined : { unit: state.name, result: 'failed', tookMs: null, detail };
}

function isDone({ objections, services }: Result, { force, dryRun }: DownOptions): boolean {
  if (services === undefined) return dryRun === true && (objections.length === 0 || force === true);
  return !services.some(({ result }) => result === 'failed');
}

function documentOf({ objections, services }: Result, dryRun: boolean) {
  const down = services?.every(({ result }) => result === 'stopped' || result === 'was down') ?? false;
  return { schema: 'muster.down/1', dryRun, down, objections, services: services ?? [] };
}

function wasDown({ name, activeState }: { readonly name: string; readonly activeState: string }): StoppedService {
  return { unit: name, result: 'was down', tookMs: null, detail: activeState };
}

type Frame = readonly [first: string, last: readonly string[]];
const refusal: Frame = [
  `muster: ${labelled('would-harm', { done: 'stopped' })}`,
  ['to stop anyway: muster down --force'],
];
const overridden: Frame = [`muster: ${labelled('harm-overridden')}`, []];

export function tellObjections(objections: readonly Objection[], [first, last]: Frame): string {
  const lines = objections.flatMap(({ code, message, remedy }) => [`  ${code}: ${message}`, `    -> ${remedy}`]);
  return [first, ...lines, ...last].join('\n');
}

export function describeStop(step: StopStep, tell: (text: string) => void): void {
  if (step.is === 'stopping') {
    const time = Number.isFinite(step.limit) ? `at most ${formatDuration(step.limit)}` : 'without a time limit';
    tell(`stopping ${step.unit}, ${time}`);
  } else if (step.is === 'waiting') tell(`${step.unit} is waiting for resources: ${step.reason}`);
  else if (step.result === 'was down') tell(`${step.unit} is ${step.detail}`);
  else if (step.result === 'stopped') {
    const oddity = step.detail === '' ? '' : `; ${step.detail}`;
    tell(`${step.unit} stopped after ${formatDuration(step.tookMs ?? 0)}${oddity}`);
  }
}
