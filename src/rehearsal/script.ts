/** A scenario as the answers to what a run asks. Units, bus names and combinations are the real kinds. */
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../cluster/units.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { withoutQuorum } from '../diagnose/missing-peers.ts';
import type { Probes } from '../engine/probes.ts';
import { met, pollingCondition, unmet, type Condition, type Polling } from '../kinds/condition.ts';
import { conditionOf, describeSpec, kindOf, partsOf, type ConditionSpec } from '../kinds/spec.ts';
import type { Files, Ports } from '../ports.ts';
import { asMember } from '../services/corosync.ts';
import { pcsdSocket, readinessOf } from '../services/known-services.ts';
import { judgeNode } from '../services/pacemaker.ts';
import type { ReadinessLook } from '../services/readiness.ts';
import { fencing, noNodes, unseen } from '../services/stop-objections.ts';
import { mountUnitName } from '../systemd/unit-name.ts';
import { playCourses, unitSwitch, whileActive, type FakePorts, type VirtualNode, type Switch } from './virtual-node.ts';

/** From pacemaker active to its node online, unless the scenario says otherwise. */
const joins = 2000;

/** What conditions look at. Prerequisites about the same thing share it. */
class Thing extends EventTarget {
  isThere = false;
}

interface Scene extends VirtualNode {
  readonly ports: Ports;
  /** By kind and settings. */
  readonly things: Map<string, Thing>;
  /** By the unit of a service. */
  readonly works: Map<string, boolean>;
}

export function scripted(stage: VirtualNode): FakePorts {
  const { clock, systemd, random, config, scenario } = stage;
  const ports = { ...emptyHost, clock, systemd, random };
  const scene: Scene = { ...stage, ports, things: new Map(), works: new Map() };
  const findObstacles: FakePorts['examiner']['findObstacles'] = async ({ units }, _, signal) => {
    if (scenario.cluster.quorate || !units.includes(corosync)) return [];
    const answers = [...scene.things].some(([key, { isThere }]) => key.startsWith('peers ') && isThere);
    // A real run waits this long for its peer to answer.
    if (!answers) await clock.sleep(1000, signal).catch(nothing);
    return signal.aborted ? [] : withoutQuorum({ name: 'n2', answers }, scenario.cluster.waitForAll);
  };
  const probes = { condition: scriptedConditions(scene), ...scriptedCluster(scene) };
  return { config, ports, probes, examiner: { diagnose, findObstacles } };
}

function scriptedConditions(scene: Scene): Probes['condition'] {
  const bySettings = new Map<unknown, Switchable['condition']>();
  playCourses(scene, function switchOf(spec): Switch {
    if (spec.kind === 'unit') return unitSwitch(spec.settings, scene);
    if (spec.kind === 'dbus') return isMet => scene.systemd.names.set(spec.settings.dbus, isMet);
    const parts = partsOf(spec).map(switchOf);
    if (spec.kind === 'not') return isMet => parts.forEach(part => part(!isMet));
    if (parts.length > 0) return (isMet, fails) => parts.forEach(part => part(isMet, fails));
    const { set, condition } = switchable(spec, scene);
    bySettings.set(spec.settings, condition);
    return set;
  });
  return (spec, polling) => conditionOf(spec, polling, scene.ports, part => bySettings.get(part.settings)?.(polling));
}

interface Switchable {
  readonly set: Switch;
  readonly condition: (polling: Polling) => Condition;
}

/** A change is seen as the kind would see it: at once, or at the next poll. */
function switchable(spec: ConditionSpec, { systemd, clock, ports, things, works }: Scene): Switchable {
  const { absent, ...subject } = { absent: false, ...spec.settings };
  const key = `${spec.kind} ${JSON.stringify(subject)}`;
  const thing = things.get(key) ?? new Thing();
  things.set(key, thing);
  // muster hears of a mount from systemd, so not while the bus is away.
  const unit = spec.kind === 'mount' ? mountUnitName(spec.settings.mount) : undefined;
  const kind = kindOf(spec);
  const plain = [`${describeSpec(spec)}: met`, unmet(`${describeSpec(spec)}: not met in this scenario`)] as const;
  const [reason, missing, silence = 0] = kind.rehearsed?.(spec.settings) ?? plain;
  const isMet = () => thing.isThere !== absent && (spec.kind !== 'resource' || works.get(pacemaker) !== false);
  const seen = () => (isMet() ? met(reason) : missing);
  const look: Condition['look'] = async signal =>
    !isMet() && silence > 0 ? clock.sleep(silence, signal).then(() => missing) : seen();
  const watch: Condition['watch'] = (tell, signal) => {
    thing.addEventListener('change', () => tell(seen()), { signal });
    if (unit) systemd.watch(unit, () => tell(seen()), signal);
    else queueMicrotask(() => signal.aborted || tell(seen()));
  };
  const announce = () => void thing.dispatchEvent(new Event('change'));
  // corosync-config polls, but it also hears of the address or the file that it waits for.
  const isPolled = kind.polled === true && spec.kind !== 'corosync-config';
  return {
    condition: polling =>
      isPolled ? pollingCondition({ look, tryTimeout: silence }, polling, ports) : { look, watch },
    set(wanted) {
      thing.isThere = wanted !== absent;
      if (unit) {
        systemd[wanted ? 'appear' : 'vanish'](unit);
        // Another prerequisite may have brought the unit into this state already.
        systemd.list([unit]).then(announce, nothing);
      } else announce();
    },
  };
}

/** This node is n1. It is the only member, and runs no resources. */
function scriptedCluster(scene: Scene): Omit<Probes, 'condition'> {
  const { config, scenario, systemd, ports, works } = scene;
  const { quorate, waitForAll, ...flags } = scenario.cluster;
  const node = { name: 'n1', pending: false, ...flags };
  const waits = waitForAll && !quorate;
  for (const { unit } of config.services) {
    const ready = scenario.services.get(unit)?.ready ?? (unit === pacemaker ? joins : 0);
    // The others tell systemd when they are ready, so their time is in `takes`. pcsd may still never answer.
    const delay = unit === pacemaker || unit === pacemakerRemote || (unit === pcsd && ready === Infinity) ? ready : 0;
    whileActive(unit, delay, isMet => works.set(unit, isMet), scene);
  }
  const lookAt = (unit: string, requireQuorum: boolean): ReadinessLook => {
    const online = works.get(unit) === true;
    if (unit === pacemaker) {
      const nodes = systemd.activeUnits([corosync]).map(() => ({ ...node, online }));
      return judgeNode({ dc: online ? node.name : undefined, maintenanceMode: false, nodes }, node.name);
    }
    if (!online) return unmet('it does not answer in this scenario');
    if (unit === corosync) return asMember(1, { quorate, waitForAll: waits }, requireQuorum);
    return met(unit === pcsd ? `answers on ${pcsdSocket}` : 'answers');
  };
  return {
    readiness(unit, options) {
      const real = readinessOf(unit, ports, options);
      return real && { every: real.every, look: () => Promise.resolve(lookAt(unit, options.requireQuorum)) };
    },
    waitsForAll: () => Promise.resolve(waits && works.get(corosync) === true),
    objectionToStop() {
      const toBeFenced = node.unclean ? [node.name] : [];
      return Promise.resolve((works.get(corosync) === false ? unseen(noNodes) : fencing({ toBeFenced }))?.message);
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

export const noFiles: Files = {
  ...{ read: nothing, type: nothing, list: nothing, entry: nothing, space: nothing, digest: nothing },
  ...{ realPath: nothing, watch: () => undefined, watchMounts: () => undefined },
  ...{ write: refuse, copy: refuse, remove: refuse, removeFolder: refuse, syncFolder: refuse },
};

/** Logs and the tools of the diagnosis have nothing to say here. */
const emptyHost: Pick<Ports, 'files' | 'commands' | 'network'> = {
  files: noFiles,
  commands: { run: () => Promise.resolve(noOutput), follow: refuse },
  network: { connect: refuse, knock: refuse, getLocal: refuse, get: refuse, resolve: refuse },
};
