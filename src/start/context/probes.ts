/**
 * Defines the checks through which a run queries programs other than systemd, such as crm_mon. A simulated run replaces
 * them with scripted answers.
 */
import { queryCrmMon, queryLocalNodeName } from '../../cluster/pacemaker/crm-mon.ts';
import type { Config, Prerequisite, Service } from '../../config/config.ts';
import { getConditionOptions } from '../../config/deferred-prerequisites.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Condition, ConditionOptions } from '../../prerequisites/condition.ts';
import { createCondition, type ConditionSpec } from '../../prerequisites/spec.ts';
import type { Ports } from '../../system/ports.ts';
import { hasWaitForAllFlag, notQuorateExitCode, runQuorumTool } from '../daemons/corosync.ts';
import { createBuiltInReadinessCheck } from '../daemons/known-daemons.ts';
import type { ReadinessCheck, ReadinessOptions } from '../daemons/readiness.ts';
import { findObjectionsToStop, queryLocalResources } from '../stop/stop-objections.ts';

export interface RunProbes {
  condition(spec: ConditionSpec, options: ConditionOptions): Condition;
  /** Returns the check of a unit's readiness, or undefined if it is enough that the unit is active. */
  readiness(unit: string, options: ReadinessOptions): ReadinessCheck | undefined;
  /** True if corosync has no quorum, and gets none until it has seen all nodes. */
  waitsForAll(signal: AbortSignal): Promise<boolean>;
  /**
   * Returns a reason not to stop corosync and pacemaker for a retry. This is stricter than `muster down`: it objects if
   * any resource except a fence device runs here. A hanging pacemaker may exit without an orderly stop, and its peers
   * would then consider the node unclean.
   */
  objectionToStop(signal: AbortSignal): Promise<string | undefined>;
  /** Takes this node out of standby. Returns undefined if it was not in standby. */
  leaveStandby(signal: AbortSignal): Promise<StandbyResult | undefined>;
}

export function createRunProbes(ports: Ports): RunProbes {
  return {
    condition: (spec, options) => createCondition(spec, options, ports),
    readiness: (unit, options) => createBuiltInReadinessCheck(unit, ports, options),
    async waitsForAll(signal) {
      const quorum = await runQuorumTool(ports, signal);
      return quorum.exitCode === notQuorateExitCode && hasWaitForAllFlag(quorum);
    },
    async objectionToStop(signal) {
      const [objections, resources] = await Promise.all([
        findObjectionsToStop(ports, signal),
        queryLocalResources(ports, signal),
      ]);
      const running = 'here' in resources ? resources.here.filter(({ agent }) => !agent.startsWith('stonith:')) : [];
      if (running.length > 0) return `resources run here: ${running.map(({ id }) => id).join(', ')}`;
      return objections[0]?.message;
    },
    leaveStandby: signal => clearStandby(ports, signal),
  };
}

/**
 * Returns the check that shows whether a service works: its `ready:` in muster.yaml, or else muster's built-in check.
 * Without either, an active unit counts as ready.
 */
export function selectReadinessCheck(
  { probes, config }: { probes: RunProbes; config: Config },
  service: Service,
): ReadinessCheck {
  if (service.ready) {
    const condition = probes.condition(service.ready, { initial: 250, factor: 1.5, every: 2000, jitter: false });
    return { every: condition.freshFor ?? 250, check: signal => condition.check(signal) };
  }
  const builtIn = probes.readiness(service.unit, { requireQuorum: config.stack.requireQuorum });
  return builtIn ?? { every: 250, check: () => Promise.resolve({ status: 'met', reason: 'active' }) };
}

/** Checks the prerequisites once, in parallel, and describes the required ones that are not met. */
export async function findUnmetRequiredPrerequisites(
  prerequisites: readonly Prerequisite[],
  config: Config,
  probes: RunProbes,
  signal: AbortSignal,
): Promise<string[]> {
  const checks = prerequisites.map(async prerequisite => {
    const { name, spec, required } = prerequisite;
    const { status, reason } = await probes.condition(spec, getConditionOptions(prerequisite, config)).check(signal);
    return required && status !== 'met' ? [`${name} (${reason})`] : [];
  });
  return (await Promise.all(checks)).flat();
}

const timeout: Milliseconds = 10_000;
const interval: Milliseconds = 250;
const maxChecks = 20;

type StandbyResult =
  | { readonly is: 'left'; readonly node: string }
  | { readonly is: 'failed'; readonly reason: string };

/**
 * Takes this node out of standby by deleting pacemaker's permanent and transient `standby` attributes. Then confirms
 * the result with crm_mon.
 */
async function clearStandby(ports: Ports, signal: AbortSignal): Promise<StandbyResult | undefined> {
  const node = await queryLocalNodeName(ports, signal);
  if (node === undefined) return { is: 'failed', reason: 'pacemaker does not report the name of this node' };
  const before = await queryStandby(node, ports, signal);
  if (before === false) return undefined;
  if (before !== true) return { is: 'failed', reason: before };

  for (const lifetime of ['forever', 'reboot']) {
    const argv = ['crm_attribute', '--node', node, '--name', 'standby', '--lifetime', lifetime, '--delete'];
    const { exitCode, spawnError, timedOut, stderr } = await ports.commands.run(argv, { timeout, signal });
    if (exitCode === 0) continue;
    const reason = spawnError ?? (timedOut ? 'no answer within 10s' : stderr.trim().split('\n')[0]);
    return { is: 'failed', reason: `crm_attribute: ${reason || `exit status ${exitCode ?? '?'}`}` };
  }

  for (let check = 1; ; check += 1) {
    const now = await queryStandby(node, ports, signal);
    if (now === false) return { is: 'left', node };
    if (check === maxChecks)
      return { is: 'failed', reason: now === true ? 'crm_mon still shows it there 5s later' : now };
    await ports.clock.sleep(interval, signal);
  }
}

/** Returns whether the node is in standby, or the reason why that cannot be known. */
async function queryStandby(name: string, ports: Ports, signal: AbortSignal): Promise<boolean | string> {
  const view = await queryCrmMon(ports, signal);
  if ('reason' in view) return view.reason;
  return view.nodes.find(node => node.name === name)?.standby ?? `crm_mon does not list ${name}`;
}
