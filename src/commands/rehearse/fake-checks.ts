/**
 * Fakes the checks of prerequisites and services in a simulated `muster up`, so that they answer as the scenario
 * prescribes. Checks of units and D-Bus names, and combinations such as `not:`, run their real code against the
 * simulated systemd.
 */
import { diagnoseFailure } from '../../advice/causes/diagnosis.ts';
import { simulateNoQuorumWarning } from '../../advice/cluster/missing-peers.ts';
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../../cluster/unit-names.ts';
import { met, unmet, type Condition, type Observation, type PollingSchedule } from '../../prerequisites/condition.ts';
import { createPollingCondition } from '../../prerequisites/shared/polling.ts';
import {
  createCondition,
  describeConditionSpec,
  getPrerequisiteKind,
  listChildSpecs,
  mapObservations,
  type ConditionSpec,
} from '../../prerequisites/spec.ts';
import type { RunProbes } from '../../start/context/probes.ts';
import { describeMemberReadiness } from '../../start/daemons/corosync.ts';
import { createBuiltInReadinessCheck } from '../../start/daemons/known-daemons.ts';
import { evaluateNodeReadiness } from '../../start/daemons/pacemaker.ts';
import { pcsdSocketPath } from '../../start/daemons/pcsd.ts';
import type { ReadinessResult } from '../../start/daemons/readiness.ts';
import {
  createUnknownStateObjection,
  findPendingFencingObjection,
  pacemakerKnowsNoNodesReason,
} from '../../start/stop/stop-objections.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { mountUnitName } from '../../system/systemd/unit-name.ts';
import {
  createUnitPrerequisiteSetter,
  schedulePrerequisiteTimelines,
  setMetWhileUnitActive,
  type SetPrerequisiteMet,
  type SimulatedRunFakes,
  type VirtualNode,
} from './virtual-node.ts';

/** The time from pacemaker being active until its node is online, unless the scenario says otherwise. */
const defaultJoinMs = 2000;

/**
 * A simulated object that a prerequisite waits for, such as a file or an address. Prerequisites about the same object
 * share one instance.
 */
class AwaitedObject extends EventTarget {
  isThere = false;
}

interface ScriptedNode extends VirtualNode {
  readonly ports: Ports;
  /**
   * The simulated files, addresses and other objects that prerequisites wait for, keyed by the prerequisite's type and
   * settings.
   */
  readonly things: Map<string, AwaitedObject>;
  /**
   * Maps each service's unit name to whether the simulated service works at present, which is more than being active.
   */
  readonly works: Map<string, boolean>;
}

export function createScenarioFakes(virtualNode: VirtualNode): SimulatedRunFakes {
  const { clock, systemd, random, config, scenario } = virtualNode;
  const ports = { ...emptyHost, clock, systemd, random };
  const scriptedNode: ScriptedNode = { ...virtualNode, ports, things: new Map(), works: new Map() };

  const findObstacles: SimulatedRunFakes['advisor']['findObstacles'] = async ({ units }, _, signal) => {
    if (scenario.cluster.quorate || !units.includes(corosync)) return [];
    const answers = [...scriptedNode.things].some(([key, { isThere }]) => key.startsWith('peers ') && isThere);
    // If the simulated peer does not answer, let one second pass, because a real `muster up` waits that long for its
    // reply.
    if (!answers) await clock.sleep(1000, signal).catch(nothing);
    return signal.aborted ? [] : simulateNoQuorumWarning({ name: 'n2', answers }, scenario.cluster.waitForAll);
  };

  const probes = { condition: scriptedConditions(scriptedNode), ...scriptedCluster(scriptedNode) };
  return { config, ports, probes, advisor: { diagnose: diagnoseFailure, findObstacles } };
}

function scriptedConditions(scriptedNode: ScriptedNode): RunProbes['condition'] {
  const bySettings = new Map<unknown, Switchable['condition']>();
  schedulePrerequisiteTimelines(scriptedNode, function switchOf(spec): SetPrerequisiteMet {
    if (spec.kind === 'unit') return createUnitPrerequisiteSetter(spec.settings, scriptedNode);
    if (spec.kind === 'dbus') return isMet => scriptedNode.systemd.names.set(spec.settings.dbus, isMet);
    const parts = listChildSpecs(spec).map(switchOf);
    if (spec.kind === 'not') return isMet => parts.forEach(part => part(!isMet));
    if (parts.length > 0) return (isMet, fails) => parts.forEach(part => part(isMet, fails));
    const { set, condition } = createFakeCheck(spec, scriptedNode);
    bySettings.set(spec.settings, condition);
    return set;
  });
  return (spec, polling) =>
    mapObservations(
      createCondition(spec, polling, scriptedNode.ports, part => bySettings.get(part.settings)?.(polling)),
      withoutAdviceToEnable,
    );
}

/** A rehearsal does not read the real unit, which may well be enabled. */
function withoutAdviceToEnable(seen: Observation): Observation {
  return seen.reasonCode === 'not-started' ? unmet(seen.reason) : seen;
}

interface Switchable {
  readonly set: SetPrerequisiteMet;
  readonly condition: (polling: PollingSchedule) => Condition;
}

/**
 * Fakes the check of one prerequisite, with a setter that makes it met or unmet. The fake notices a change when the
 * real check would, either at once or at its next poll.
 */
function createFakeCheck(spec: ConditionSpec, { systemd, clock, ports, things, works }: ScriptedNode): Switchable {
  const { absent, ...subject } = { absent: false, ...spec.settings };
  const key = `${spec.kind} ${JSON.stringify(subject)}`;
  const thing = things.get(key) ?? new AwaitedObject();
  things.set(key, thing);

  // A mount prerequisite is simulated through its .mount unit, because the real check asks systemd and so sees no
  // change while D-Bus is down.
  const unit = spec.kind === 'mount' ? mountUnitName(spec.settings.mount) : undefined;
  const kind = getPrerequisiteKind(spec);
  const plain = [
    `${describeConditionSpec(spec)}: met`,
    unmet(`${describeConditionSpec(spec)}: not met in this scenario`),
  ] as const;
  const [reason, missing, silence = 0] = kind.simulateResults?.(spec.settings) ?? plain;
  const isMet = () => thing.isThere !== absent && (spec.kind !== 'resource' || works.get(pacemaker) !== false);
  const seen = () => (isMet() ? met(reason) : missing);

  const look: Condition['check'] = async signal =>
    !isMet() && silence > 0 ? clock.sleep(silence, signal).then(() => missing) : seen();
  const watch: Condition['watch'] = (report, signal) => {
    thing.addEventListener('change', () => report(seen()), { signal });
    if (unit) systemd.watch(unit, () => report(seen()), signal);
    else queueMicrotask(() => signal.aborted || report(seen()));
  };
  const announce = () => void thing.dispatchEvent(new Event('change'));

  // The simulation treats the `corosync-config` prerequisite as not polled. Its real check does poll, but also reacts
  // at once when the awaited address or file appears.
  const isPolled = kind.polled === true && spec.kind !== 'corosync-config';
  return {
    condition: polling =>
      isPolled ? createPollingCondition({ check: look, tryTimeout: silence }, polling, ports) : { check: look, watch },
    set(wanted) {
      thing.isThere = wanted !== absent;
      if (unit) {
        systemd[wanted ? 'appear' : 'vanish'](unit);
        // Notify the mount prerequisite's fake check directly. If another prerequisite has already put the same .mount
        // unit into this state, the simulated systemd reports no change.
        systemd.list([unit]).then(announce, nothing);
      } else announce();
    },
  };
}

/**
 * Fakes muster's queries to corosync, pacemaker and pcsd. The simulated node is called n1, is the only cluster member,
 * and runs no resources.
 */
function scriptedCluster(scriptedNode: ScriptedNode): Omit<RunProbes, 'condition'> {
  const { config, scenario, systemd, ports, works } = scriptedNode;
  const { quorate, waitForAll, ...flags } = scenario.cluster;
  const node = { name: 'n1', pending: false, ...flags };
  const waits = waitForAll && !quorate;

  for (const { unit } of config.services) {
    const ready = scenario.services.get(unit)?.ready ?? (unit === pacemaker ? defaultJoinMs : 0);
    // Only pacemaker and pacemaker_remote can be active before they work, so the scenario's `ready:` delay applies only
    // to them. For other services it is ignored, except that `ready: never` makes pcsd never answer.
    const delay = unit === pacemaker || unit === pacemakerRemote || (unit === pcsd && ready === Infinity) ? ready : 0;
    setMetWhileUnitActive(unit, delay, isMet => works.set(unit, isMet), scriptedNode);
  }

  const checkService = (unit: string, requireQuorum: boolean): ReadinessResult => {
    const online = works.get(unit) === true;
    if (unit === pacemaker) {
      const nodes = systemd.activeUnits([corosync]).map(() => ({ ...node, online }));
      return evaluateNodeReadiness({ dc: online ? node.name : undefined, maintenanceMode: false, nodes }, node.name);
    }
    if (!online) return unmet('it does not answer in this scenario');
    if (unit === corosync) return describeMemberReadiness(1, { quorate, waitForAll: waits }, requireQuorum);
    return met(unit === pcsd ? `answers on ${pcsdSocketPath}` : 'answers');
  };

  return {
    readiness(unit, options) {
      const real = createBuiltInReadinessCheck(unit, ports, options);
      return real && { every: real.every, check: () => Promise.resolve(checkService(unit, options.requireQuorum)) };
    },
    waitsForAll: () => Promise.resolve(waits && works.get(corosync) === true),
    objectionToStop() {
      const toBeFenced = node.unclean ? [node.name] : [];
      return Promise.resolve(
        (works.get(corosync) === false
          ? createUnknownStateObjection(pacemakerKnowsNoNodesReason)
          : findPendingFencingObjection({ toBeFenced })
        )?.message,
      );
    },
    leaveStandby() {
      if (!node.standby) return nothing();
      node.standby = false;
      return Promise.resolve({ is: 'left', node: node.name });
    },
  };
}

const nothing = (): Promise<undefined> => Promise.resolve(undefined);
const refuse = (): Promise<never> => Promise.reject(new Error('a rehearsal touches nothing real'));
const noOutput = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };

export const emptyFileSystem: FileSystemPort = {
  ...{ read: nothing, type: nothing, list: nothing, entry: nothing, space: nothing, digest: nothing },
  ...{ realPath: nothing, watch: () => undefined, watchMounts: () => undefined },
  ...{ write: refuse, copy: refuse, remove: refuse, removeFolder: refuse, syncFolder: refuse },
};

/**
 * A fake host without files or network, whose commands print nothing. So muster finds no logs when it diagnoses a
 * simulated failure.
 */
const emptyHost: Pick<Ports, 'files' | 'commands' | 'network'> = {
  files: emptyFileSystem,
  commands: { run: () => Promise.resolve(noOutput), follow: refuse },
  network: { connect: refuse, probeUdp: refuse, getLocal: refuse, get: refuse, resolve: refuse },
};
