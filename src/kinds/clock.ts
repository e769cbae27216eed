/** `clock: synchronised`: a time daemon keeps this machine's clock. Polled. */
import * as z from 'zod/mini';
import { installHints } from '../cluster/remedies.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { duration, noted } from '../lib/schema.ts';
import type { CommandResult, Ports } from '../ports.ts';
import type { Kind, Observation } from './condition.ts';
import { pollingCondition } from './poll.ts';

export interface ClockSettings {
  readonly clock: 'synchronised';
  /** If undefined, muster asks the kernel, which works with any time daemon. */
  readonly daemon: 'chrony' | undefined;
  readonly maxOffset: Milliseconds | undefined;
}

const tryTimeout = 10_000;
// systemd reads adjtimex(2). The clock counts as synchronised while the largest possible error is below 16 s. systemd 239
// looks at a flag that chrony clears only with `rtcsync`, and `ntpd -x` never tells the kernel.
const askKernel = ['timedatectl', 'show', '--property=NTPSynchronized', '--value'];
const askChrony = ['chronyc', '-c', '-n', 'tracking'];

const schema = z.pipe(
  z
    .strictObject({
      clock: noted(
        z.literal('synchronised', {
          error: 'must be `synchronised`; to ask chrony itself, add `daemon: chrony`',
        }),
        { examples: ['synchronised'] },
      ),
      daemon: noted(
        z.optional(z.literal('chrony', { error: 'must be `chrony`: the others are asked through the kernel' })),
        {
          description: '`chrony`: ask chronyd and not the kernel',
        },
      ),
      maxOffset: noted(z.optional(duration()), {
        description: 'how far the clock may be off; only with `daemon: chrony`',
        examples: ['50ms'],
      }),
    })
    .check(
      z.refine(({ daemon, maxOffset }) => maxOffset === undefined || daemon !== undefined, {
        path: ['maxOffset'],
        error: 'only chrony tells its offset: add `daemon: chrony`',
      }),
    ),
  z.transform(({ clock, daemon, maxOffset }): ClockSettings => ({ clock, daemon, maxOffset })),
);

export const clock: Kind<ClockSettings> = {
  key: 'clock',
  metWhen: 'a time daemon has synchronised the clock, according to the kernel or chrony',
  polled: true,
  schema,
  describe: ({ clock, daemon, maxOffset }) =>
    `clock ${clock}${daemon ? ` by ${daemon}` : ''}${maxOffset === undefined ? '' : `, within ${formatDuration(maxOffset)}`}`,
  condition: (settings, polling, ports) =>
    pollingCondition({ look: signal => look(settings, ports, signal), tryTimeout, polling }, ports),
};

async function look(settings: ClockSettings, { commands }: Ports, signal: AbortSignal): Promise<Observation> {
  const argv = settings.daemon === 'chrony' ? askChrony : askKernel;
  const result = await commands.run(argv, { timeout: tryTimeout, signal, outside: true });
  const [program = ''] = argv;
  if (result.spawnError === 'ENOENT') {
    const hint = program === 'chronyc' ? installHints.chrony : installHints.timedatectl;
    return { status: 'broken', reason: `${program} is not installed`, hint };
  }
  if (result.spawnError !== undefined) {
    return { status: 'unknown', reason: `${program} could not be started (${result.spawnError})` };
  }
  if (result.timedOut) return { status: 'unknown', reason: `${program} did not answer` };
  return settings.daemon === 'chrony' ? judgeChrony(result, settings.maxOffset) : judgeKernel(result);
}

function judgeKernel({ exitCode, stdout, stderr }: CommandResult): Observation {
  const answer = stdout.trim();
  if (exitCode === 0 && answer === 'yes') return { status: 'met', reason: 'the clock is synchronised' };
  if (exitCode === 0 && answer === 'no') {
    return {
      status: 'unmet',
      reason: 'the clock is not synchronised',
      hint: 'see: timedatectl timesync-status (chrony: chronyc tracking; ntpd: ntpq -p); if that is synchronised, the daemon does not tell the kernel: add `daemon: chrony`, or for `ntpd -x` use `command: [ntpstat]`',
    };
  }
  return { status: 'unknown', reason: `timedatectl: ${firstLine(stderr) || firstLine(answer) || 'no answer'}` };
}

/** 127.127.1.1, the reference of `local` in chrony.conf. With it, chrony calls itself synchronised. */
const ownClock = '7F7F0101';

/** The fields of `tracking` in chronyc(1). The fifth is the offset in seconds, the last the leap status. */
function judgeChrony({ exitCode, stdout, stderr }: CommandResult, maxOffset: Milliseconds | undefined): Observation {
  const fields = stdout.trim().split(',');
  const offset = Math.abs(Number(fields[4])) * 1000;
  const leap = fields[13];
  if (exitCode !== 0 || leap === undefined || Number.isNaN(offset)) {
    const said = firstLine(stdout) || firstLine(stderr) || 'it said nothing';
    return {
      status: 'unmet',
      reason: `chronyc: ${said}`,
      hint: 'chronyd is not running or does not answer; see: systemctl status chronyd',
    };
  }
  if (leap === 'Not synchronised') {
    return {
      status: 'unmet',
      reason: 'chrony has not synchronised the clock',
      hint: 'see which servers it reaches: chronyc -n sources',
    };
  }
  if (fields[0] === ownClock) {
    return {
      status: 'unmet',
      reason: 'chrony follows only its own clock (`local`)',
      hint: 'no server has answered yet; see: chronyc -n sources; a node that is the time server must not wait for this',
    };
  }
  const shown = `${offset.toFixed(3)} ms`;
  if (maxOffset !== undefined && offset > maxOffset) {
    return {
      status: 'unmet',
      reason: `the clock is ${shown} off, more than ${formatDuration(maxOffset)}`,
      hint: 'chrony is correcting it; see: chronyc tracking',
    };
  }
  return { status: 'met', reason: `chrony has synchronised the clock, ${shown} off` };
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0]?.slice(0, 120) ?? '';
}
