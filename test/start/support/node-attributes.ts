/** Plays a schedule, and records the node attributes that the run writes. */
import type { CommandResult } from '../../../src/system/ports.ts';
import { play, type Played, type Schedule } from './schedule.ts';
import type { World } from './world.ts';

/** A world is made by the schedule: its ports are changed at the first event of the run. */
export type Answer = (argv: readonly string[], world: World) => Partial<CommandResult> | 'hangs';

const answers = (answer: Answer, written: string[]) => (_: unknown, world: World) => {
  if (world.takesAttributes) return;
  world.takesAttributes = async (argv, { signal, timeout }) => {
    const reply = answer(argv, world);
    if (reply === 'hangs') {
      await world.host.clock.sleep(timeout, signal);
      return { exitCode: undefined, signal: 'SIGKILL', timedOut: true, spawnError: undefined, stdout: '', stderr: '' };
    }
    const result = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };
    const ended: CommandResult = { ...result, ...reply };
    if (ended.exitCode === 0) written.push(`${world.host.clock.now()} ${argv.slice(2).join(' ')}`);
    return ended;
  };
};

type PlayedWithAttributes = Played & Record<'written' | 'values' | 'codes', string[]>;

export async function playWithAttributes(
  schedule: Partial<Schedule>,
  answer: Answer = () => ({}),
): Promise<PlayedWithAttributes> {
  const written: string[] = [];
  const onEvent = answers(answer, written);
  const played = await play({ title: '', comes: [], publish: true, onEvent, ...schedule });
  const values = written.filter(line => !line.includes('muster-time'));
  return { ...played, written, values, codes: played.state.findings.map(({ code }) => code) };
}

const active = { initially: 'active' } as const;
export const allUp = { corosync: active, pacemaker: active, pcsd: active };
