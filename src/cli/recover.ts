import { corosync, pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { exitCodeOf } from '../engine/ending.ts';
import type { Finding } from '../engine/event.ts';
import {
  describeTrouble,
  findTroubles,
  goOn,
  objectionsToRestart,
  pacemakerIsUp,
  patience,
  recovered,
  ringTime,
  toRestart,
  unmetNow,
  type Diagnosed,
} from '../engine/recover.ts';
import { stopInOrder } from '../engine/stop-in-order.ts';
import { Stop, Stopped } from '../engine/stop.ts';
import { formatDuration } from '../lib/duration.ts';
import { labelled, ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { complain, tellOf, withPorts, type CliContext, type CommonOptions } from './context.ts';
import { describeStop, tellObjections } from './down.ts';
import { holdingSuspend } from './hold-suspend.ts';

export interface RecoverOptions extends CommonOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly without?: readonly string[];
}

const ofTheRing = [corosync, pacemaker];

export type Recovery =
  /** The run may begin; `finding` is for its report. */
  | { readonly is: 'done'; readonly finding: Finding | undefined }
  | { readonly is: 'refused'; readonly exitCode: number };

/**
 * Resumes or stops active services that do not work, after it has asked. Throws ToldError if it must not, or if there is no terminal to ask
 * on.
 */
export async function recover(config: Config, options: RecoverOptions, context: CliContext): Promise<Recovery> {
  const { system, console } = context;
  if (system.identity().trigger === 'boot') {
    throw new ToldError('by-hand-only');
  }
  if (options.user === true) {
    throw new ToldError('option-misplaced', {
      what: '--recover is about the daemons of the system',
      options: '--user',
    });
  }
  if (options.dryRun !== true && options.yes !== true && console.confirm === undefined) {
    throw new ToldError('no-terminal');
  }
  const stop = new Stop();
  // Ignore a closed terminal, or the cluster would stay half stopped. The run that follows starts it again.
  system.stopOnSignals(stop, () => undefined);
  try {
    return await withPorts(context, options, ports => proceed(config, ports, { options, context, stop }));
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    tellOf(context, 'stop-interrupted', { command: 'muster up' });
    return { is: 'refused', exitCode: exitCodeOf('interrupted', stop.cause) };
  }
}

interface Scene {
  readonly options: RecoverOptions;
  readonly context: CliContext;
  readonly stop: Stop;
}

async function proceed(config: Config, ports: Ports, scene: Scene): Promise<Recovery> {
  const { options, context, stop } = scene;
  const tell = (text: string) => {
    if (options.quiet !== true) context.console.err(`${text}\n`);
  };
  tell(`checking for up to ${formatDuration(patience)} whether the active services work`);
  const seen = await findTroubles(config, ports, stop.signal);
  const plan = planOf(config, seen);
  if (plan.length === 0) {
    tell('no active service needs a restart');
    return { is: 'done', finding: undefined };
  }
  const stalled = seen.troubles.filter(trouble => trouble.stalled);
  // Resuming a service cannot harm the cluster.
  const first = stalled.length > 0 ? [] : await objections(config, seen, ports, scene);
  if (first.length > 0) return refuse(first, context);
  complain(context, plan.join('\n'));
  if (options.dryRun === true) return { is: 'done', finding: undefined };
  if (options.yes !== true && (await context.console.confirm?.('Continue? [y/N] ')) !== true) {
    tellOf(context, 'restart-declined');
    return { is: 'refused', exitCode: 1 };
  }
  const left = stalled.length > 0 ? await resume(config, stalled, ports, { stop, tell }) : seen;
  const done = [
    ...(seen.corosyncIsMissing ? ['had corosync.service started under pacemaker.service'] : []),
    ...stalled.map(({ unit }) => `resumed ${unit} (SIGCONT)`),
  ];
  const units = toRestart(config, left.troubles);
  if (units.length > 0) {
    const second = stalled.length > 0 ? await objections(config, left, ports, scene) : [];
    if (second.length > 0) return refuse(second, context);
    const stopped = await holdingSuspend(context, () =>
      stopInOrder(units, ports, step => describeStop(step, tell), stop.signal),
    );
    const stuck = stopped.find(({ result }) => result === 'failed');
    if (stuck) throw new ToldError('stop-failed', { unit: stuck.unit, detail: stuck.detail });
    done.push(`stopped ${units.toReversed().join(', ')}, because ${left.troubles.map(describeTrouble).join('; ')}`);
  }
  return { is: 'done', finding: recovered(done) };
}

/** Resumes suspended services, and checks again when corosync has had time to rebuild its membership. */
async function resume(
  config: Config,
  stalled: Diagnosed['troubles'],
  ports: Ports,
  { stop, tell }: { readonly stop: Stop; readonly tell: (text: string) => void },
): Promise<Diagnosed> {
  for (const { unit } of stalled) {
    const failed = await goOn(unit, ports, stop.signal);
    if (failed !== undefined) throw new ToldError('resume-failed', { unit, reason: failed });
  }
  const ringStood = stalled.some(({ unit }) => ofTheRing.includes(unit));
  const wasUp = ringStood && (await pacemakerIsUp(ports));
  if (ringStood) {
    const time = await ringTime(ports, stop.signal);
    tell(
      `waiting ${formatDuration(time)} for corosync to rebuild its membership; until then the services report outdated states`,
    );
    await ports.clock.sleep(time, stop.signal);
  }
  const left = await findTroubles(config, ports, stop.signal);
  // pacemaker stays down after its node was fenced, and an administrator has to find out why. systemd may have lost the exit status 100.
  if (wasUp && !(await pacemakerIsUp(ports))) throw new ToldError('fell-meanwhile');
  return left;
}

/** Throws if a stopped cluster would have to wait before it could start again. */
async function objections(config: Config, { troubles }: Diagnosed, ports: Ports, { options, stop }: Scene) {
  const { signal } = stop;
  const units = toRestart(config, troubles);
  const unmet = units.includes(corosync) ? await unmetNow(config, options.without ?? [], ports, signal) : [];
  if (unmet.length > 0) throw new ToldError('recover-would-wait', { unmet: unmet.join('; ') });
  return objectionsToRestart(units, troubles, ports, signal);
}

function refuse(found: Awaited<ReturnType<typeof objections>>, context: CliContext): Recovery {
  complain(context, tellObjections(found, [`muster: ${labelled('would-harm', { done: 'restarted' })}`, []]));
  return { is: 'refused', exitCode: 1 };
}

/** One line for each problem and each action; empty if there is nothing to do. */
function planOf(config: Config, { troubles, corosyncIsMissing }: Diagnosed): string[] {
  const wrong = troubles.map(describeTrouble);
  const stalled = troubles.filter(trouble => trouble.stalled).map(({ unit }) => unit);
  const units = toRestart(config, troubles);
  const order = `stop ${units.toReversed().join(', then ')}, and then start all that is down, in order`;
  return [
    ...wrong,
    ...(corosyncIsMissing
      ? [
          'corosync.service is down although pacemaker.service is active, so muster will start it; pacemaker rejoins by itself',
        ]
      : []),
    ...(stalled.length > 0
      ? [`muster will resume ${stalled.join(', ')} (SIGCONT); if that does not help, it will ${order}`]
      : []),
    ...(stalled.length === 0 && units.length > 0 ? [`muster will ${order}`] : []),
  ];
}
