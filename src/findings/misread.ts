/** Text that a program reads in another way than its author meant. */
import { usualConf } from '../cluster/corosync-conf.ts';
import { leavesOf, type ConditionSpec } from '../kinds/registry.ts';
import { misreading } from '../lib/saved-text.ts';
import type { Finding } from '../messages/findings.ts';
import { drbdFiles } from './cluster-provides.ts';
import { collect, type Check, type Sight } from './sight.ts';

/** Comments in an old encoding, such as Latin-1. */
export function checkComments({ config }: Sight): Finding[] {
  return (config.foreignComments ?? []).map(({ file, line }) => ({
    code: 'old-encoding',
    severity: 'warning',
    message: `the comment in line ${line} of ${file} is not UTF-8. muster ignores it, but other programs may refuse the file`,
    remedy: 'save the file as UTF-8, or type the comment again',
  }));
}

const daemons = ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd', 'sbd'];
const daemonFiles = ['default', 'sysconfig'].flatMap(folder => daemons.map(name => `/etc/${folder}/${name}`));

/** Files that were saved in a way that their own program misreads. */
export async function checkSavedText({ saved }: Sight): Promise<Finding[]> {
  return collect([usualConf, '/etc/fstab', '/etc/hosts', ...daemonFiles, ...(await drbdFiles(saved))], async path => {
    const wrong = misreading(path, (await saved.read(path)) ?? '');
    const severity = wrong?.isRefused ? 'error' : 'warning';
    return wrong ? [{ code: 'saved-text', severity, message: wrong.message, remedy: wrong.remedy }] : [];
  });
}

/**
 * A `*` that muster takes literally. It is no error of the file, because such a file has always been valid, and a boot
 * must not refuse it.
 */
export function checkStars(severity: Finding['severity']): Check {
  return async ({ config, files }) => {
    const starsIn = (spec: ConditionSpec, subject: string, name?: string): Promise<Finding[]> =>
      collect(leavesOf(spec), async leaf => {
        const value = namesIn(leaf).find(text => text.includes('*'));
        if (value === undefined) return [];
        // A file may really have such a name.
        if (value.startsWith('/') && (await files.type(value).catch(() => undefined))) return [];
        const message = `${subject} has ${value}, where * is no pattern, so muster looks for exactly that name`;
        const remedy = remedyFor(leaf);
        return [{ code: 'not-a-pattern', severity, message, remedy, ...(name && { prerequisite: name }) }];
      });
    const own = config.prerequisites.map(({ name, spec }) => starsIn(spec, `prerequisite ${name}`, name));
    const ofServices = config.services.flatMap(({ unit, ready }) => (ready ? starsIn(ready, `ready: of ${unit}`) : []));
    return (await Promise.all([...own, ...ofServices])).flat();
  };
}

/** These take paths, and leave patterns to a shell. */
const needShell = /(?:^|\/)(?:test|\[|ls|stat|cat|mountpoint|blockdev|lsblk)$/;

/** The values that name something. In a regular expression, a URL or a header, a `*` has a meaning of its own. */
function namesIn(spec: ConditionSpec): readonly string[] {
  if (spec.kind === 'http') return [new URL(spec.settings.http).hostname, spec.settings.ca ?? ''];
  if (spec.kind === 'command') {
    const [program, ...words] = spec.settings.command;
    return [program, ...(needShell.test(program) ? words.filter(word => word.startsWith('/')) : [])];
  }
  if ('count' in spec.settings) return [];
  const values = Object.values<unknown>({ ...spec.settings, contains: undefined });
  return values.flat().filter(value => typeof value === 'string');
}

function remedyFor({ kind, settings }: ConditionSpec): string {
  if (kind === 'path' && settings.absent) return 'write `not: { path: PATTERN, count: 1 }`';
  if (kind === 'device' || kind === 'path') return 'add `count:` with the number of matches that must be there';
  if (kind === 'command') return 'use `path:` with `count:`, or let a shell run the command: [sh, -c, "…"]';
  return 'write the full name; for several names use `all`, `any` or `atLeast`';
}
