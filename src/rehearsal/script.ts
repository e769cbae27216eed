/** A scenario as the answers to what a run asks. Units, bus names and combinations are the real kinds. */
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../cluster/units.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { withoutQuorum } from '../diagnose/obstacles.ts';
import type { Probes } from '../engine/probes.ts';
import { met, pollingCondition, unmet, type Condition, type Polling } from '../kinds/condition.ts';
import { conditionOf, describeSpec, kindOf, partsOf, type ConditionSpec } from '../kinds/registry.ts';
import type { Files, Ports } from '../ports.ts';
import { asMember } from '../services/corosync.ts';
import { pcsdSocket, readinessOf } from '../services/known-services.ts';
import { judgeNode } from '../services/pacemaker.ts';
import type { ReadinessLook } from '../services/readiness.ts';
import { mountUnitName } from '../systemd/unit-name.ts';
import { playCourses, unitSwitch, whileActive, type Cast, type Stage, type Switch } from './stage.ts';

/** From pacemaker active to its node online, unless the scenario says otherwise. */
const joins = 2000;

export function scripted(stage: Stage): Cast {
  const { clock, systemd, random, config, scenario } = stage;
  const ports = { ...emptyHost, clock, systemd, random };
  const { quorate, waitForAll } = scenario.cluster;
  const findObstacles: Cast['examiner']['findObstacles'] = async ({ units }, _, signal) => {
    if (quorate || !units.includes(corosync)) return [];
    // A real run waits this long for its peer to answer.
    await clock.sleep(1000, signal).catch(nothing);
    return signal.aborted ? [] : withoutQuorum('n2', waitForAll);
  };
  const probes = { condition: scriptedConditions(stage, ports), ...scriptedCluster(stage, ports) };
  return { config, ports, probes, examiner: { diagnose, findObstacles } };
}

function scriptedConditions(stage: Stage, ports: Ports): Probes['condition'] {
  const bySettings = new Map<unknown, Switchable['condition']>();
  playCourses(stage, function switchOf(spec): Switch {
    if (spec.kind === 'unit') return unitSwitch(spec.settings, stage);
    if (spec.kind === 'dbus') return isMet => stage.systemd.names.set(spec.settings.dbus, isMet);
    const parts = partsOf(spec).map(switchOf);
    if (spec.kind === 'not') return isMet => parts.forEach(part => part(!isMet));
    if (parts.length > 0) return (isMet, fails) => parts.forEach(part => part(isMet, fails));
    const { set, condition } = switchable(spec, stage, ports);
    bySettings.set(spec.settings, condition);
    return set;
  });
  return (spec, polling) => conditionOf(spec, polling, ports, ({ settings }) => bySettings.get(settings)?.(polling));
}

interface Switchable {
  readonly set: Switch;
  readonly condition: (polling: Polling) => Condition;
}

/** A change is seen as the kind would see it: at once, or at the next poll. */
function switchable(spec: ConditionSpec, { systemd }: Stage, ports: Ports): Switchable {
  // muster hears of a mount from systemd, so not while the bus is away.
  const unit = spec.kind === 'mount' ? mountUnitName(spec.settings.mount) : undefined;
  const changes = new EventTarget();
  const announce = () => void changes.dispatchEvent(new Event('change'));
  const kind = kindOf(spec);
  const plain = [`${describeSpec(spec)}: met`, unmet(`${describeSpec(spec)}: not met in this scenario`)] as const;
  const [reason, missing, silence = 0] = kind.rehearsed?.(spec.settings) ?? plain;
  let seen = missing;
  const look: Condition['look'] = async signal =>
    seen === missing && silence > 0 ? ports.clock.sleep(silence, signal).then(() => missing) : seen;
  const watch: Condition['watch'] = (tell, signal) => {
    if (unit) systemd.watch(unit, () => tell(seen), signal);
    changes.addEventListener('change', () => tell(seen), { signal });
    queueMicrotask(() => signal.aborted || tell(seen));
  };
  // corosync-config polls, but it also hears of the address or the file that it waits for.
  const isPolled = kind.polled === true && spec.kind !== 'corosync-config';
  return {
    condition: polling =>
      isPolled ? pollingCondition({ look, tryTimeout: silence }, polling, ports) : { look, watch },
    set(isMet) {
      seen = isMet ? met(reason) : missing;
      if (!unit) return announce();
      systemd[isMet ? 'appear' : 'vanish'](unit);
      // Another prerequisite may have brought the unit into this state already.
      systemd.list([unit]).then(announce, nothing);
    },
  };
}

/** This node is n1. It is the only member, and runs no resources. */
function scriptedCluster(stage: Stage, ports: Ports): Omit<Probes, 'condition'> {
  const { config, scenario, systemd } = stage;
  const { quorate, waitForAll, ...flags } = scenario.cluster;
  const node = { name: 'n1', pending: false, ...flags };
  const waits = waitForAll && !quorate;
  const works = new Map<string, boolean>();
  for (const { unit } of config.services) {
    const ready = scenario.services.get(unit)?.ready ?? (unit === pacemaker ? joins : 0);
    // The others tell systemd when they are ready, so their time is in `takes`. pcsd may still never answer.
    const delay = unit === pacemaker || unit === pacemakerRemote || (unit === pcsd && ready === Infinity) ? ready : 0;
    whileActive(unit, delay, isMet => works.set(unit, isMet), stage);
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
    objectionToStop: nothing,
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
  network: { connect: refuse, getLocal: refuse, get: refuse, resolve: refuse },
};
