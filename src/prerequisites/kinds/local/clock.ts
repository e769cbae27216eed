/** `clock: synchronised` is met when a time daemon keeps this machine's clock. muster polls it. */
import * as z from 'zod/mini';
import { packageInstallHints } from '../../../cluster/remedies.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import { annotateSchema, durationSchema } from '../../../lib/zod-helpers.ts';
import type { CommandResult, Ports } from '../../../system/ports.ts';
import { broken, met, unknown, unmet, type Observation } from '../../condition.ts';
import { addCrossFieldRules, defineOptionalField, transformSchema } from '../../shared/fields.ts';
import { definePolledKind } from '../../shared/polling.ts';

const synchronised = transformSchema(
  z.enum(
    ['synchronised', 'synchronized'],
    'must be `synchronised` or `synchronized`; to ask chrony itself, add `daemon: chrony`',
  ),
  () => 'synchronised' as const,
);
const chrony = z.literal('chrony', 'must be `chrony`: the others are asked through the kernel');

const fields = z.strictObject({
  clock: annotateSchema(synchronised, { examples: ['synchronised'] }),
  /**
   * The time daemon to ask whether the clock is synchronised. If unset, muster asks the kernel, which works with any
   * time daemon.
   */
  daemon: defineOptionalField(chrony, '`chrony`: ask chronyd and not the kernel'),
  maxOffset: defineOptionalField(durationSchema(), 'how far the clock may be off; only with `daemon: chrony`', {
    examples: ['50ms'],
  }),
});
type Settings = z.infer<typeof fields>;

export const clockKind = definePolledKind({
  key: 'clock',
  metWhen: 'a time daemon has synchronised the clock, according to the kernel or chrony',
  schema: addCrossFieldRules(fields, ({ daemon, maxOffset }, refuse) => {
    if (maxOffset !== undefined && daemon === undefined)
      refuse('maxOffset', 'only chrony tells its offset: add `daemon: chrony`');
  }),
  describe({ clock, daemon, maxOffset }) {
    const byDaemon = daemon ? ` by ${daemon}` : '';
    const within = maxOffset === undefined ? '' : `, within ${formatDuration(maxOffset)}`;
    return `clock ${clock}${byDaemon}${within}`;
  },
  simulateResults: ({ daemon }) => ['the clock is synchronised', daemon ? chronyUnsynchronised : unsynchronised],
  poll: (settings, ports) => ({ check: signal => checkClock(settings, ports, signal), tryTimeout }),
});

const tryTimeout = 10_000;
// timedatectl says whether the kernel regards the clock as synchronised, which means an error below 16 s (adjtimex(2)).
// It can wrongly say "no" if the time daemon does not inform the kernel. That happens with `ntpd -x`, and on systemd
// 239 with chrony without `rtcsync`.
const kernelQuery = ['timedatectl', 'show', '--property=NTPSynchronized', '--value'] as const;
const chronyQuery = ['chronyc', '-c', '-n', 'tracking'] as const;

const unsynchronised = unmet(
  'the clock is not synchronised',
  'see: timedatectl timesync-status; with chrony: chronyc tracking; with ntpd: ntpq -p; if that is synchronised, the daemon does not tell the kernel, so add `daemon: chrony`, or for `ntpd -x` use `command: [ntpstat]`',
);
const chronyUnsynchronised = unmet(
  'chrony has not synchronised the clock',
  'see which servers it reaches: chronyc -n sources',
);

async function checkClock(
  { daemon, maxOffset }: Settings,
  { commands }: Ports,
  signal: AbortSignal,
): Promise<Observation> {
  const argv = daemon ? chronyQuery : kernelQuery;
  const result = await commands.run(argv, { timeout: tryTimeout, signal, outside: true });
  if (result.spawnError === 'ENOENT')
    return broken(`${argv[0]} is not installed`, packageInstallHints[daemon ?? 'timedatectl']);
  if (result.spawnError !== undefined) return unknown(`${argv[0]} could not be started (${result.spawnError})`);
  if (result.timedOut) return unknown(`${argv[0]} did not answer`);
  return daemon ? judgeChrony(result, maxOffset) : judgeKernel(result);
}

function judgeKernel({ exitCode, stdout, stderr }: CommandResult): Observation {
  const answer = exitCode === 0 ? stdout.trim() : undefined;
  if (answer === 'yes') return met('the clock is synchronised');
  if (answer !== 'no') return unknown(`timedatectl: ${firstLine(stderr) || firstLine(stdout) || 'no answer'}`);
  return unsynchronised;
}

/**
 * chronyc shows this reference ID (127.127.1.1) when chrony follows only its own clock, by `local` in chrony.conf.
 * chrony then calls itself synchronised, but muster does not accept that.
 */
const localReferenceId = '7F7F0101';

/**
 * Evaluates the output of `tracking` in chronyc(1). Its fifth field is the offset in seconds, the last the leap status.
 */
function judgeChrony({ exitCode, stdout, stderr }: CommandResult, maxOffset: Milliseconds | undefined): Observation {
  const fields = stdout.trim().split(',');
  const offset = Math.abs(Number(fields[4])) * 1000;
  const leap = fields[13];
  if (exitCode !== 0 || leap === undefined || Number.isNaN(offset)) {
    const message = firstLine(stdout) || firstLine(stderr) || 'it said nothing';
    return unmet(`chronyc: ${message}`, 'chronyd is not running or does not answer; see: systemctl status chronyd');
  }

  if (leap === 'Not synchronised') return chronyUnsynchronised;
  if (fields[0] === localReferenceId) {
    return unmet(
      'chrony follows only its own clock (`local`)',
      'no server has answered yet; see: chronyc -n sources; a node that is the time server must not wait for this',
    );
  }

  const shown = `${offset.toFixed(3)} ms`;
  if (maxOffset !== undefined && offset > maxOffset) {
    return unmet(
      `the clock is ${shown} off, more than ${formatDuration(maxOffset)}`,
      'chrony is correcting it; see: chronyc tracking',
    );
  }
  return met(`chrony has synchronised the clock, ${shown} off`);
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0]?.slice(0, 120) ?? '';
}
