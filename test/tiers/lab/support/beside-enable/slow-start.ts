/** Keeps a unit in its ExecStartPre= for one start. */
import { manualInstallPaths } from '../../../../../src/commands/install/layout.ts';
import { withMuster } from './life.ts';
import { unitFiles } from './unit-texts.ts';
import { until } from './waiting-unit-steps.ts';

/** The next start is slow if this file exists, and removes it. */
export const slowMark = '/srv/slow';
export const isInSlowStart = until(`[ ! -e ${slowMark} ]`);

export function slowStartOf(unit: string, command = 'exec sleep 1000'): Record<string, string> {
  const dropIn = `[Service]\nExecStartPre=/bin/sh -c '! rm ${slowMark} || { ${command}; }'\n`;
  return unitFiles({ [`${unit}.service.d/slow.conf`]: dropIn });
}

/** While this file exists, the next run of muster.service does not begin. */
export const pauseMark = '/run/pause';
export const pausedMuster = {
  'muster.service.d/pause.conf': `[Service]\nExecStartPre=/bin/sh -c '${until(`[ ! -e ${pauseMark} ]`)}'\n`,
};
/** The fallback would step in after a pause of 15 s, and the commands of a test may take longer on a busy machine. */
export const allowLongPause = withMuster(
  `sed -i 's/^unable_limit=15$/unable_limit=100/' ${manualInstallPaths.fallback}; grep -qx unable_limit=100 ${manualInstallPaths.fallback}`,
);
export const untilMusterPauses = until('[ "$(systemctl show -P SubState muster)" = start-pre ]');
