/** A virtual node at the moment of its boot at which the jobs of the enabled cluster wait behind the shut gate. */
import { clusterDaemonUnits, corosync, pacemaker, pcsd } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import type { RunTrigger } from '../../../../src/start/events/run-event.ts';
import { daemonsEnabledFlagPath, enablementSymlinkPath } from '../../../../src/start/gate/cluster-enabled.ts';
import { readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { secondStopMarkerName, stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import type { HeartbeatStatus } from '../../../../src/system/heartbeat-file.ts';
import {
  gateUnit,
  musterBootTarget,
  musterServiceUnit,
  musterWaitingTarget,
  startRequestedTarget,
  unparkUnit,
} from '../../../../src/system/muster-units.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { memoryTree } from '../../../commands/install/support/memory-tree.ts';
import { bootId, node, type CliNode, type NodeOptions } from '../../../commands/support/node.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { seconds } from '../../support/times.ts';

export const multiUser = 'multi-user.target';
export const sbdUnit = 'sbd.service';

/** Units of a site. `follows` is only ordered after pacemaker, and the other two pull it in. */
export const follows: VirtualUnit = { name: 'follows.service', type: 'simple', after: [pacemaker] };
export const wants: VirtualUnit = { ...follows, name: 'wants.service', wants: [pacemaker] };
export const needs: VirtualUnit = { ...follows, name: 'needs.service', requires: [pacemaker] };
export const afterBoot: VirtualUnit = { name: 'after-boot.service', type: 'simple', after: [multiUser] };
/** Its start takes longer than the five minutes that muster gives a unit without a time limit. */
export const sync: VirtualUnit = {
  name: 'sync.service',
  type: 'oneshot',
  remainAfterExit: true,
  timeoutStart: Infinity,
  starts: [{ takes: 400_000 }],
};
/** The starts of a unit that fails at first. */
export const failsAtFirst = { starts: [{ takes: 10, ends: { exitStatus: 1 } }, {}] } as const;

/** What sbd's package adds to a node. */
export const withSbd = {
  units: [{ name: sbdUnit, before: [pacemaker], partOf: [corosync], refuseManualStart: true, refuseManualStop: true }],
  daemons: { corosync: { requires: ['network-online.target', sbdUnit] } },
} satisfies BootOptions;

export interface BootOptions extends NodeOptions {
  /** Units that multi-user.target wants, beside the daemons. `units` are only installed. */
  readonly enabled?: readonly VirtualUnit[];
  /** Further units that the gate stands before, as it does for the services of the file. */
  readonly gated?: readonly string[];
}

export interface Boot extends CliNode {
  readonly ports: Pick<Ports, 'clock' | 'files' | 'systemd'>;
  /** The heartbeats for the fallback, as `3s alive`. */
  readonly signs: readonly string[];
  /** Who runs the next command. Default: muster.service. */
  trigger: RunTrigger;
  pass(time: Milliseconds): Promise<void>;
  at(time: Milliseconds, action: () => unknown): void;
  /** Starts or stops units at this time, as an administrator does. */
  systemctl(time: Milliseconds, verb: 'start' | 'stop', ...units: string[]): void;
  /** Queues the jobs of the boot again. */
  isolate(): void;
  /** The lines of those listed units whose jobs muster has taken. */
  parked(): Promise<string[]>;
  /** Those of the units that have a job. */
  queued(...units: string[]): Promise<string[]>;
  /** When the unit became active, each time. */
  startsOf(unit: string): Milliseconds[];
  /** The units that have become active, in that order. */
  started(): string[];
}

export async function boot({ enabled = [], gated = [], units = [], ...options }: BootOptions = {}): Promise<Boot> {
  const names = [corosync, pacemaker, pcsd, ...enabled.map(({ name }) => name)];
  const never = { type: 'oneshot', starts: [{ ends: 'never' }] } as const;
  const waitedFor = names.filter(name => !enabled.some(unit => unit.name === name && unit.after?.includes(multiUser)));
  const signs: string[] = [];
  let pid = 0;
  const { tree = memoryTree() } = options;
  const machine = node({
    ...options,
    tree,
    daemons: {
      ...options.daemons,
      corosync: { wants: [unparkUnit], ...options.daemons?.corosync },
      pacemaker: { wants: ['resource-agents-deps.target', unparkUnit], ...options.daemons?.pacemaker },
    },
    units: [
      { name: 'sysinit.target', initially: 'active' },
      { name: musterWaitingTarget, initially: 'active', partOf: clusterDaemonUnits },
      { name: stopMarkerName(musterWaitingTarget), partOf: [musterWaitingTarget] },
      ...[corosync, pacemaker].map(name => ({ name: stopMarkerName(name), partOf: [name] })),
      { name: musterBootTarget },
      { name: startRequestedTarget, partOf: clusterDaemonUnits },
      { name: unparkUnit, starts: [{ ends: 'condition-unmet' }], wants: [startRequestedTarget] },
      { name: gateUnit, ...never, wants: [musterBootTarget], before: [corosync, pacemaker, sbdUnit, ...gated] },
      { name: musterServiceUnit, ...never, initially: 'starting', wants: [musterWaitingTarget] },
      { name: multiUser, initially: 'starting', wants: [gateUnit, ...names], after: [gateUnit, ...waitedFor] },
      ...enabled,
      ...[...enabled, ...units].map(({ name }) => ({
        name: stopMarkerName(name),
        partOf: [name],
        after: [secondStopMarkerName(name)],
      })),
      ...enabled.map(({ name }) => ({ name: secondStopMarkerName(name), partOf: [name] })),
      ...units,
    ],
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: booted.trigger, pid, version: '0.3.0' }),
      writeHeartbeat: (sign: HeartbeatStatus) => void signs.push(`${seconds(clock.now())} ${sign}`),
      ...options.system,
    },
  });
  const { systemd, host } = machine.world;
  const { clock } = host;
  host.files.put(daemonsEnabledFlagPath);
  host.files.put(enablementSymlinkPath(pacemaker));
  // Of two conflicting targets, the real systemd starts only muster-boot.target.
  const isNoRequest = () => systemd.administrator.stop(startRequestedTarget);
  isNoRequest();

  const starts: { readonly unit: string; readonly at: Milliseconds }[] = [];
  for (const unit of [...names, multiUser, ...units.map(({ name }) => name)]) {
    let wasActive = false;
    const note = (isActive: boolean) => {
      if (isActive && !wasActive) starts.push({ unit, at: clock.now() });
      wasActive = isActive;
    };
    systemd.watch(unit, ({ activeState }) => note(activeState === 'active'), new AbortController().signal);
  }
  await clock.advance(0);
  pid = (await systemd.details(musterServiceUnit)).service?.mainPid ?? 0;

  // The virtual systemd knows no OnSuccess=. The order between the stop markers keeps it from forgetting the second
  // one.
  for (const marker of enabled.map(({ name }) => stopMarkerName(name))) {
    let wasActive = false;
    const note = (isActive: boolean): void => {
      const next = /^OnSuccess=(.*)/m.exec(tree.text(`/run/systemd/system/${marker}.d/70-muster.conf`) ?? '')?.[1];
      if (wasActive && !isActive && next !== undefined) systemd.administrator.start(next);
      wasActive = isActive;
    };
    systemd.watch(marker, ({ activeState }) => note(activeState === 'active'), new AbortController().signal);
  }

  const reload = systemd.reload.bind(systemd);
  systemd.reload = () => {
    for (const path of tree.content.keys()) {
      const unit = /([^/]+)\.d\/7[01]-muster\.conf$/.exec(path)?.[1];
      if (unit !== undefined) systemd.addDropIn(unit, tree.text(path) ?? '');
    }
    return reload();
  };

  const ports = { clock, files: machine.stores.files, systemd };
  const booted: Boot = {
    ...machine,
    requests: () => machine.requests().filter(request => !request.includes('parked-by-muster')),
    ports,
    signs,
    trigger: 'boot',
    // systemd runs the jobs that a command has requested last only after its end.
    run: (...argv) => machine.run(...argv).finally(() => clock.advance(0)),
    pass: time => clock.advance(time),
    at: (time, action) => void clock.schedule(time - clock.now(), action),
    systemctl: (time, verb, ...all) => booted.at(time, () => all.forEach(unit => systemd.administrator[verb](unit))),
    isolate() {
      systemd.administrator.start(multiUser);
      isNoRequest();
    },
    parked: async () =>
      (await readParkedUnits(ports))
        .filter(({ wasQueued }) => !wasQueued)
        .map(({ unit, role, isLate }) => `${unit} ${role}${isLate ? ' late' : ''}`),
    queued: async (...all) => (await systemd.list(all)).filter(({ job }) => job).map(({ name }) => name),
    startsOf: name => starts.filter(({ unit }) => unit === name).map(({ at }) => at),
    started: () => starts.map(({ unit }) => unit),
  };
  return booted;
}

/** A file that waits for /srv/data. */
export const waitsForData = (more = ''): string => `version: 1\nprerequisites: { data: { path: /srv/data } }\n${more}`;

export function dataComes(machine: Boot, time: Milliseconds): void {
  machine.at(time, () => machine.world.host.files.put('/srv/data'));
}

/** A boot whose storage comes at `time`. */
export async function lateBy(time: Milliseconds, options: BootOptions = {}): Promise<Boot> {
  const machine = await boot({ file: waitsForData(), ...options });
  dataComes(machine, time);
  return machine;
}

/** Restarts muster as systemd does, and returns the exit status of each run. */
export async function runRepeatedly(machine: Boot, runsLeft = 5): Promise<number[]> {
  const { code } = await machine.run('up');
  await machine.pass(1000);
  return code === 124 && runsLeft > 1 ? [code, ...(await runRepeatedly(machine, runsLeft - 1))] : [code];
}

/** From now on, each query takes this long. */
export function delayQueries({ world }: Boot, delay: Milliseconds): void {
  for (const query of ['list', 'unit', 'details'] as const) {
    const answer = world.systemd[query].bind(world.systemd) as (units: unknown) => Promise<never>;
    world.systemd[query] = async (units: unknown) => {
      await world.host.clock.sleep(delay, new AbortController().signal);
      return answer(units);
    };
  }
}

export const startsOfAll = (machine: Boot, units: readonly string[]): Milliseconds[][] =>
  units.map(unit => machine.startsOf(unit));

export async function reportOf(machine: Boot): Promise<string> {
  return (await machine.run('report', '--format', 'json')).out;
}

export const stops = (machine: Boot): string[] =>
  machine.requests().filter(request => request.startsWith('stop') && !request.endsWith('.target'));
