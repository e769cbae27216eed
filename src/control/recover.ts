/** The steps of `muster up` that stop services: `--recover`, and what guards a node that is half up meanwhile. */
import { abandonedLockspace } from '../cluster/dlm.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import type { EventSink, Finding } from '../engine/event.ts';
import * as recovery from '../engine/recover.ts';
import { formatDuration } from '../lib/duration.ts';
import { labelled, UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { complain, misplaced, type Call } from '../cli/context.ts';
import { endInterrupted, holdSuspend, stopServices, stopSignal, tellObjections } from '../cli/down.ts';

export type UpCall = Call<{ dryRun?: boolean; recover?: boolean; yes?: boolean; without?: readonly string[] }>;

/** Without an `exitCode` the run may begin. `finding` is for its report. */
type Recovered = { readonly exitCode?: number; readonly finding?: Finding | undefined };

/**
 * Resumes or stops active services that do not work, after it has asked. The run that follows starts them again.
 * Throws ToldError if it must not, or if there is no terminal to ask on.
 */
export async function recover(call: UpCall, config: Config): Promise<Recovered> {
  const { user, dryRun, yes } = call.options;
  if (call.atBoot) throw new UserError('by-hand-only');
  if (user) throw misplaced('--user', '--recover is about the daemons of the system');
  if (!dryRun && !yes && !call.console.confirm) throw new UserError('no-terminal');
  const signal = stopSignal(call);
  const repairing = call.withPorts(ports => repair(call, config, ports, signal));
  return repairing.catch((error: unknown) => ({ exitCode: endInterrupted(call, error, 'muster up') }));
}

async function repair(call: UpCall, config: Config, ports: Ports, signal: AbortSignal): Promise<Recovered> {
  const { dryRun, yes, without = [] } = call.options;

  /** Prints the objections. Throws if a stopped cluster would have to wait before it could start again. */
  const wouldHarm = async ({ troubles }: recovery.Diagnosed) => {
    const units = recovery.toRestart(config, troubles);
    const unmet = units.includes(corosync) ? await recovery.unmetNow(config, without, ports, signal) : [];
    if (unmet.length > 0) throw new UserError('recover-would-wait', { unmet: unmet.join('; ') });
    const objections = await recovery.objectionsToRestart(units, troubles, ports, signal);
    if (objections.length > 0) tellObjections(call, labelled('would-harm', { done: 'restarted' }), objections);
    return objections.length > 0;
  };

  /** Resumes suspended services, and checks again when corosync has had time to rebuild its membership. */
  const resume = async (units: readonly string[]) => {
    for (const unit of units) {
      const reason = await recovery.goOn(unit, ports, signal);
      if (reason !== undefined) throw new UserError('resume-failed', { unit, reason });
    }
    const ringStood = units.includes(corosync) || units.includes(pacemaker);
    const wasUp = ringStood && (await recovery.pacemakerIsUp(ports));
    if (ringStood) {
      const time = await recovery.ringTime(ports, signal);
      const waiting = `waiting ${formatDuration(time)} for corosync to rebuild its membership`;
      call.say(`${waiting}; until then the services report outdated states`);
      await ports.clock.sleep(time, signal);
    }
    const left = await recovery.findTroubles(config, ports, signal);
    // pacemaker stays down after its node was fenced, and an administrator has to find out why. systemd may have lost
    // the exit status 100.
    if (wasUp && !(await recovery.pacemakerIsUp(ports))) throw new UserError('fell-meanwhile');
    return left;
  };

  call.say(`checking for up to ${formatDuration(recovery.patience)} whether the active services work`);
  const seen = await recovery.findTroubles(config, ports, signal);
  const stalled = seen.troubles.filter(trouble => trouble.stalled).map(({ unit }) => unit);
  const plan = planOf(config, seen, stalled);
  if (plan.length === 0) {
    call.say('no active service needs a restart');
    return {};
  }
  // Resuming a service cannot harm the cluster.
  if (stalled.length === 0 && (await wouldHarm(seen))) return { exitCode: 1 };
  complain(call, plan.join('\n'));
  if (dryRun) return {};
  if (!yes && !(await call.console.confirm?.('Continue? [y/N] '))) {
    call.error('restart-declined');
    return { exitCode: 1 };
  }
  const left = stalled.length > 0 ? await resume(stalled) : seen;
  const done = stalled.map(unit => `resumed ${unit} (SIGCONT)`);
  if (seen.corosyncIsMissing) done.unshift('had corosync.service started under pacemaker.service');
  const units = recovery.toRestart(config, left.troubles);
  if (units.length > 0) {
    if (stalled.length > 0 && (await wouldHarm(left))) return { exitCode: 1 };
    const stuck = (await stopServices(call, units, ports, signal)).find(({ result }) => result === 'failed');
    if (stuck) throw new UserError('stop-failed', stuck);
    await refuseWithAbandonedLockspace(call);
    const why = left.troubles.map(recovery.describeTrouble).join('; ');
    done.push(`stopped ${units.toReversed().join(', ')}, because ${why}`);
  }
  return { finding: recovery.recovered(done) };
}

/** A boot goes on all the same, as one without muster does. Its reset brings the node back, and a refusal would not. */
export async function refuseWithAbandonedLockspace(call: Call): Promise<void> {
  const found = call.atBoot || call.options.user ? undefined : await abandonedLockspace(call.host.files);
  if (found) throw new UserError('needs-reboot', { message: found.message, remedy: found.remedy });
}

/** One line for each problem and each action; empty if there is nothing to do. */
function planOf(config: Config, { troubles, corosyncIsMissing }: recovery.Diagnosed, stalled: string[]): string[] {
  const lines = troubles.map(recovery.describeTrouble);
  const units = recovery.toRestart(config, troubles);
  const order = `stop ${units.toReversed().join(', then ')}, and then start all that is down, in order`;
  if (corosyncIsMissing)
    lines.push(
      `${corosync} is down although ${pacemaker} is active, so muster will start it; pacemaker rejoins by itself`,
    );
  if (stalled.length > 0)
    lines.push(`muster will resume ${stalled.join(', ')} (SIGCONT); if that does not help, it will ${order}`);
  else if (units.length > 0) lines.push(`muster will ${order}`);
  return lines;
}

/**
 * Ignores Ctrl-Z while corosync runs without pacemaker: after a failure of pacemaker or a stop of the cluster, until
 * pacemaker starts again, everything has stopped or the run ends. The first start needs no such protection, because
 * systemd starts both in one transaction.
 */
export function holdHalfWay(call: Call, { services }: Config): EventSink | undefined {
  if (!services.some(({ unit }) => unit === pacemaker)) return undefined;
  let release: (() => void) | undefined;
  return event => {
    const { type } = event;
    const fails = type === 'service-failed' || (type === 'service-attempt-ended' && !event.active);
    const starts = type === 'service-starting' || type === 'service-active' || type === 'service-found-active';
    if (type === 'service-stopping' || (fails && event.unit === pacemaker))
      release ??= holdSuspend(call, 'pacemaker is started');
    else if (type === 'stack-retry' || type === 'run-ended' || (starts && event.unit === pacemaker)) {
      release?.();
      release = undefined;
    }
  };
}
