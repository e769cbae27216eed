import { corosync, pacemaker } from '../../cluster/units.ts';
import { dropInOf } from '../by-muster.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';

/** Sleeps that an administrator added because a daemon started too early. A prerequisite replaces them. */
export async function checkSleeps(sight: Sight): Promise<Finding[]> {
  const found = await Promise.all(
    sight.config.services.map(async ({ unit }): Promise<Finding[]> => {
      const sleeps = ((await sight.settings(unit))?.execStartPre ?? []).filter(isSleep);
      if (sleeps.length === 0) return [];
      const dropInPaths = (await sight.unit(unit)).dropInPaths.filter(path => path !== dropInOf(unit));
      return sleeps.map(argv => ({
        code: 'sleep-drop-in',
        severity: 'warning',
        message: `${unit} sleeps before it starts (ExecStartPre=${argv.join(' ')}). This delays every start, and a node that waits between corosync and pacemaker may be fenced`,
        remedy: `${inItsPlace(unit, argv, sight)}; then remove the line${dropInPaths.length === 0 ? '' : ` from ${dropInPaths.join(' or ')}`}`,
      }));
    }),
  );
  return found.flat();
}

/** Guides for clouds have a sleep, because a fenced virtual machine may be back before its fencing is confirmed. */
function inItsPlace(unit: string, argv: readonly string[], { config }: Sight): string {
  const prerequisite = 'add a prerequisite for what it waited for';
  if (![corosync, pacemaker].includes(unit) || config.rejoin.pause > 0) return `${prerequisite}, if there is none`;
  const [, amount = '60', suffix] = /sleep\s+(\d+(?:\.\d+)?)(m)?/.exec(argv.join(' ')) ?? [];
  const pause = `${amount}${suffix === undefined ? 's' : 'min'}`;
  return `if it keeps a fenced node from returning too soon, set \`rejoin: { pause: ${pause} }\`; otherwise ${prerequisite}`;
}

export function isSleep(argv: readonly string[]): boolean {
  const program = (argv[0] ?? '').split('/').at(-1);
  if (program === 'sleep') return true;
  // sh -c 'sleep 10', also with something before or after it
  return (
    program !== undefined &&
    /^(ba|da|k|z)?sh$/.test(program) &&
    argv.slice(1).some(word => /(^|[\s;&|(])(\/\S*\/)?sleep\s+\d/.test(word))
  );
}
