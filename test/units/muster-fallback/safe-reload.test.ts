/** muster and its fallback both decide whether a reload would harm a unit. Each case runs on both, 7300 s after the boot. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { reloadUnlessHarmful } from '../../../src/start/gate/parking/safe-reload.ts';
import type { ActiveState, Systemd, UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { decodeUnitDetails } from '../../../src/system/systemd/properties.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import { parkedNode } from './support/scenes.ts';

const db = 'db.service';
const guests = 'guests.service';
const now = 7_300_000;
const limits = { '1min 30s': 90_000, '1h 30min': 5_400_000, '2.500s': 2500, '1d': 86_400_000, infinity: Infinity };
const since = (seconds: number, activeState: ActiveState = 'activating'): Facts => ({
  activeState,
  stateChangeAt: now - seconds * 1000,
});

interface Case {
  readonly facts: Facts;
  readonly unit?: string;
  readonly start?: keyof typeof limits;
  readonly stop?: keyof typeof limits;
  readonly version?: string;
  readonly type?: string;
  readonly controlPid?: number;
  /** The lines of ExecStartPre=, of which the one with this index runs. */
  readonly commands?: readonly string[];
  readonly running?: number;
}

function showCommands({ commands = [], running = 0 }: Case): string {
  const lines = commands.map((line, index) => {
    const program = line.replace(/^-/, '');
    const times = `start_time=[${index <= running ? 'Sat' : 'n/a'}] ; stop_time=[${index < running ? 'Sat' : 'n/a'}]`;
    const pid = index <= running ? 1020 : 0;
    return `{ path=${program} ; argv[]=${program} ; ignore_errors=${line === program ? 'no' : 'yes'} ; ${times} ; pid=${pid} }`;
  });
  return lines.join('\nExecStartPre=');
}

function listCommandRows({ commands = [], running = 0 }: Case): unknown[] {
  return commands.map((line, index) => {
    const program = line.replace(/^-/, '');
    const [pid, code] = [index <= running ? 1020 : 0, index < running ? 1 : 0];
    return [program, [program], line !== program, 0n, 0n, 0n, 0n, pid, code, 0];
  });
}

const inState = (subState: string): Facts => ({ ...since(2), subState });
const forking = { type: 'forking', facts: inState('start') };
const mounting = { unit: 'srv-data.mount', facts: inState('mounting') };
const relative = { commands: ['modprobe', '/bin/true'], facts: inState('start-pre'), version: '247.3-7+deb11u7' };

test.for<[service: string, reloads: boolean, Case]>([
  ['starts within its limit', true, { facts: since(80) }],
  ['starts beyond its limit', false, { facts: since(100) }],
  ['starts within a long limit', true, { facts: since(5000), start: '1h 30min' }],
  ['starts beyond a long limit', false, { facts: since(5500), start: '1h 30min' }],
  ['starts beyond a short limit', false, { facts: since(5), start: '2.500s' }],
  ['has a day for its start', true, { facts: since(7000), start: '1d' }],
  ['has no limit', true, { facts: since(7000), start: 'infinity' }],
  ['reloads beyond its limit', false, { facts: since(100, 'reloading') }],
  ['stops within its limit', true, { facts: since(100, 'deactivating'), stop: '1h 30min' }],
  ['stops beyond its limit', false, { facts: since(100, 'deactivating'), start: '1h 30min' }],
  ['has run for long', true, { facts: since(7000, 'active') }],
  ['pauses before its restart', true, { facts: { ...since(100), subState: 'auto-restart' } }],
  ['has just been unloaded', true, { facts: { activeState: 'deactivating', stateChangeAt: 0 } }],
  ['is muster itself', true, { facts: since(7000), unit: 'muster.service' }],
  ['waits for its PID file', false, forking],
  ['waits for it after ExecStartPost=', false, { ...forking, facts: inState('start-post') }],
  ['has not forked yet', true, { ...forking, controlPid: 1020 }],
  ['forks, but pauses before its restart', true, { ...forking, facts: inState('auto-restart') }],
  ['waits for a notification', true, { ...forking, type: 'notify' }],
  ['mounts on systemd 239', false, { ...mounting, version: '239 (239-82.el8)' }],
  ['mounts on systemd 244', false, { ...mounting, version: 'v244.5-1' }],
  ['mounts on systemd 245', true, { ...mounting, version: '245.4-4ubuntu3' }],
  ['has been mounting for long', true, { ...mounting, facts: { ...since(8), subState: 'mounting' }, version: '239' }],
  ['has just mounted on systemd 239', true, { ...mounting, facts: inState('mounting-done'), version: '239' }],
  ['runs a relative command on systemd 247', false, relative],
  ['stops with one', false, { ...relative, facts: since(5, 'deactivating') }],
  ['runs with one', true, { ...relative, facts: since(5, 'active') }],
  ['has one on systemd 249', true, { ...relative, version: '249.11' }],
  ['runs an absolute command', true, { ...relative, commands: ['/sbin/modprobe', 'true'] }],
  ['runs a relative command last', true, { ...relative, commands: ['true', 'modprobe'], running: 1 }],
  ['ignores the failure of that command', false, { ...relative, commands: ['-modprobe'] }],
  ['has finished its relative command', true, { ...relative, commands: ['-true', '/bin/sh', 'true'], running: 1 }],
])('if a unit %s, systemd reloads: %s', async ([, reloads, settings]) => {
  const { facts, unit = db, type = 'simple', controlPid = 0 } = settings;
  const { start = '1min 30s', stop = '1min 30s', version = '257.9' } = settings;
  const units: Units = { [pacemaker]: { activeState: 'active' }, [guests]: { refuseManualStart: true }, [unit]: facts };
  const node = parkedNode(`${guests} follows`);
  showUnits(node, units);
  node.set('manager', { Version: version });
  node.set(unit, { TimeoutStartUSec: start, TimeoutStopUSec: stop, Type: type, ControlPID: controlPid });
  node.set(unit, { ExecStartPre: showCommands(settings) });
  node.beforeQueryOf(guests, () => node.write('/proc/uptime', `${now / 1000}.08 0.00\n`));
  const { orders } = node.run('unpark');
  expect(orders.includes('daemon-reload'), 'the fallback').toBe(reloads);

  const clock = createVirtualClock();
  await clock.advance(now);
  const service = {
    TimeoutStartUSec: limits[start] * 1000,
    TimeoutStopUSec: limits[stop] * 1000,
    Type: type,
    ControlPID: controlPid,
    ExecStartPre: listCommandRows(settings),
  };
  const details: UnitDetails = {
    ...decodeUnitDetails(unit, {}, unit.endsWith('.service') ? service : undefined),
    ...facts,
  };
  const systemd = {
    ...systemdOf(units),
    details: () => Promise.resolve(details),
    version: () => Promise.resolve(version),
    reload: () => Promise.resolve(),
  } as Systemd;
  expect(await reloadUnlessHarmful({ clock, systemd }), 'muster').toBe(reloads);
});
