/** Keeps a daemon in its ExecStartPre= for one start. */
import { unitFiles } from './unit-texts.ts';
import { until } from './waiting-unit-steps.ts';

/** The next start is slow if this file exists, and removes it. */
export const slowMark = '/srv/slow';
export const isInSlowStart = until(`[ ! -e ${slowMark} ]`);

export function slowStartOf(unit: string, command = 'exec sleep 1000'): Record<string, string> {
  const dropIn = `[Service]\nExecStartPre=/bin/sh -c '! rm ${slowMark} || { ${command}; }'\n`;
  return unitFiles({ [`${unit}.service.d/slow.conf`]: dropIn });
}
