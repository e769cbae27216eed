import type { ScriptedAnswer } from '../../harnesses/simulation/commands.ts';
import { specOf, type Explanation, type SettingsOf } from '../support/explain.ts';
import type { World } from '../support/world.ts';

const of = (settings: Partial<SettingsOf<'clock'>> = {}): Explanation['spec'] =>
  specOf('clock', { clock: 'synchronised', daemon: undefined, maxOffset: undefined, ...settings });

export const kernelSays =
  (answer: ScriptedAnswer) =>
  ({ commands }: World): void =>
    commands.answer(['timedatectl', 'show', '--property=NTPSynchronized', '--value'], answer);

export const chronySays =
  (answer: ScriptedAnswer) =>
  ({ commands }: World): void =>
    commands.answer(['chronyc', '-c', '-n', 'tracking'], answer);

/** As chronyc 4.3 prints it. */
export const tracking = (offset: string, leap = 'Normal'): ScriptedAnswer => ({
  stdout: `C0A80001,192.168.0.1,3,1700000000.123456789,${offset},-0.000002,0.000020,-12.3,0.001,0.02,0.0101,0.0009,64.5,${leap}\n`,
});

const chrony = of({ daemon: 'chrony' });

export const clocks: readonly Explanation[] = [
  {
    title: 'kept by any daemon',
    spec: of(),
    world: kernelSays({ stdout: 'yes\n' }),
    status: 'met',
    reason: 'the clock is synchronised',
  },
  {
    title: 'kept by chrony',
    spec: of({ daemon: 'chrony', maxOffset: 50 }),
    world: chronySays(tracking('-0.000012345')),
    status: 'met',
    reason: 'chrony has synchronised the clock, 0.012 ms off',
  },
  {
    title: 'not set yet',
    spec: of(),
    world: kernelSays({ stdout: 'no\n' }),
    status: 'unmet',
    reason: 'the clock is not synchronised',
    hint: 'see: timedatectl timesync-status; with chrony: chronyc tracking; with ntpd: ntpq -p; if that is synchronised, the daemon does not tell the kernel, so add `daemon: chrony`, or for `ntpd -x` use `command: [ntpstat]`',
  },
  {
    title: 'chrony has not heard enough of its servers',
    spec: chrony,
    world: chronySays(tracking('0.000000000', 'Not synchronised')),
    status: 'unmet',
    reason: 'chrony has not synchronised the clock',
    hint: 'see which servers it reaches: chronyc -n sources',
  },
  {
    title: 'chrony with `local`, before any server has answered',
    spec: chrony,
    world: chronySays({
      stdout: '7F7F0101,,10,1700000000.123456789,0.000000000,0.0,0.0,-12.3,0.001,0.02,0.0,0.0,0.0,Normal\n',
    }),
    status: 'unmet',
    reason: 'chrony follows only its own clock (`local`)',
    hint: 'no server has answered yet; see: chronyc -n sources; a node that is the time server must not wait for this',
  },
  {
    title: 'too far off',
    spec: of({ daemon: 'chrony', maxOffset: 50 }),
    world: chronySays(tracking('0.250000000')),
    status: 'unmet',
    reason: 'the clock is 250.000 ms off, more than 50ms',
    hint: 'chrony is correcting it; see: chronyc tracking',
  },
  {
    title: 'chronyd does not run',
    spec: chrony,
    world: chronySays({ exitCode: 1, stderr: 'Could not open connection to daemon\n' }),
    status: 'unmet',
    reason: 'chronyc: Could not open connection to daemon',
    hint: 'chronyd is not running or does not answer; see: systemctl status chronyd',
  },
  {
    title: 'chrony is not installed',
    spec: chrony,
    world: chronySays({ spawnError: 'ENOENT' }),
    status: 'broken',
    reason: 'chronyc is not installed',
    hint: 'install the package chrony',
  },
  {
    title: 'timedatectl is not installed',
    spec: of(),
    world: kernelSays({ spawnError: 'ENOENT' }),
    status: 'broken',
    reason: 'timedatectl is not installed',
    hint: 'install the package of systemd that contains it, or set `daemon: chrony`',
  },
  {
    title: 'systemd-timedated cannot be asked',
    spec: of(),
    world: kernelSays({ exitCode: 1, stderr: 'Failed to parse bus message: Connection timed out\n' }),
    status: 'unknown',
    reason: 'timedatectl: Failed to parse bus message: Connection timed out',
  },
  {
    title: 'no answer',
    spec: of(),
    world: kernelSays({ takes: Infinity }),
    status: 'unknown',
    reason: 'timedatectl did not answer',
  },
  {
    title: 'cannot be started',
    spec: chrony,
    world: chronySays({ spawnError: 'EAGAIN' }),
    status: 'unknown',
    reason: 'chronyc could not be started (EAGAIN)',
  },
];
