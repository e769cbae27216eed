/** A length of time in milliseconds. */
export type Milliseconds = number;

const units: Readonly<Record<string, Milliseconds>> = { ms: 1, s: 1000, min: 60_000, h: 3_600_000 };

/**
 * The unit words of systemd.time(7) and some plurals. Months and years are left out, because `5M` may be meant as
 * minutes.
 */
const unitNames: readonly (readonly [Milliseconds, string])[] = [
  [0.001, 'usec us µs'],
  [1, 'milliseconds millisecond msecs msec ms'],
  [1000, 'seconds second secs sec s'],
  [60_000, 'minutes minute mins min m'],
  [3_600_000, 'hours hour hrs hr h'],
  [86_400_000, 'days day d'],
  [604_800_000, 'weeks week w'],
];
const msByUnitName = new Map(unitNames.flatMap(([length, words]) => words.split(' ').map(word => [word, length])));

const amount = String.raw`\d{1,9}(?:\.\d{1,3})?`;
const part = `(${amount}) ?(${[...msByUnitName.keys()].join('|')})`;

export const durationPattern = new RegExp(`^(?:${amount}|${part}(?: ?${part}){0,6})$`);

/** Reads `500ms`, `1.5s`, `5m`, `2 minutes` and `1min 30s`. A bare number means seconds, as it does for systemd. */
export function parseDuration(text: string): Milliseconds | undefined {
  if (!durationPattern.test(text)) return undefined;
  const parts = Array.from(
    text.matchAll(/([\d.]+) ?([^\d ]*)/g),
    ([, number, word = '']) => Number(number) * (msByUnitName.get(word) ?? 1000),
  );
  return Math.round(parts.reduce((sum, duration) => sum + duration));
}

/** Prints as systemd does: `0`, `350ms`, `1.2s`, `45s`, `1min 30s`, `2h 5min`. */
export function formatDuration(duration: Milliseconds): string {
  if (duration < 1) return '0';
  if (duration < 1000) return `${Math.round(duration)}ms`;
  if (duration < 9950) return `${Number((duration / 1000).toFixed(1))}s`;
  const seconds = Math.round(duration / 1000);
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor((seconds % 3600) / 60)];
  const parts = Object.entries({ h: hours, min: minutes, s: hours > 0 ? 0 : seconds % 60 });
  return parts.flatMap(([unit, count]) => (count > 0 ? `${count}${unit}` : [])).join(' ');
}

/**
 * Formats a duration exactly, in the syntax of muster.yaml that {@link parseDuration} reads. It uses the largest unit
 * that needs no fraction, as in `90s` or `2min`.
 */
export function formatExactDuration(duration: Milliseconds): string {
  if (duration === 0) return '0s';
  const [name, unit] = Object.entries(units).findLast(([, size]) => duration > 0 && duration % size === 0) ?? ['ms', 1];
  return `${duration / unit}${name}`;
}
