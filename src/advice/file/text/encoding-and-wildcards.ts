/**
 * Finds configuration text that a program misreads, because of how an editor saved the file or because a `*` is taken
 * literally.
 */
import { defaultCorosyncConfPath } from '../../../cluster/corosync-conf.ts';
import { logError } from '../../../lib/debug-log.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import type { Finding } from '../../../lib/messages/findings/findings.ts';
import { findEncodingFault } from '../../../lib/text/encoding-faults.ts';
import { listLeafSpecs, type ConditionSpec } from '../../../prerequisites/spec.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { listDrbdConfigFiles } from '../../cluster/provided-by-resources.ts';

/** Reports comments of the prerequisites file that are in an old encoding, such as Latin-1. */
export function checkCommentEncoding({ config }: NodeFacts): Finding[] {
  return (config.foreignComments ?? []).map(({ file, line }) => ({
    code: 'old-encoding',
    severity: 'warning',
    message: `the comment in line ${line} of ${file} is not UTF-8. muster ignores it, but other programs may refuse the file`,
    remedy: 'save the file as UTF-8, or type the comment again',
  }));
}

const daemons = ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd', 'sbd'];
const daemonFiles = ['default', 'sysconfig'].flatMap(folder => daemons.map(name => `/etc/${folder}/${name}`));

/**
 * Checks whether corosync.conf, fstab, hosts and the settings of the daemons and DRBD were saved in a text format that
 * their programs misread.
 */
export async function checkEncodingAndLineEndings({ saved }: NodeFacts): Promise<Finding[]> {
  return flatMapAsync(
    [defaultCorosyncConfPath, '/etc/fstab', '/etc/hosts', ...daemonFiles, ...(await listDrbdConfigFiles(saved))],
    async path => {
      const wrong = findEncodingFault(path, (await saved.read(path)) ?? '');
      const severity = wrong?.isRefused ? 'error' : 'warning';
      return wrong ? [{ code: 'saved-text', severity, message: wrong.message, remedy: wrong.remedy }] : [];
    },
  );
}

/**
 * Reports a `*` in a name in muster.yaml, where muster does not expand wildcards. It is no
 * validation error, because a boot must not refuse a file that worked before.
 */
export async function checkUnexpandedWildcards(
  { config, files }: NodeFacts,
  severity: 'error' | 'warning',
): Promise<Finding[]> {
  const findWildcards = (spec: ConditionSpec, subject: string, name?: string): Promise<Finding[]> =>
    flatMapAsync(listLeafSpecs(spec), async leaf => {
      const value = namesIn(leaf).find(text => text.includes('*'));
      if (value === undefined) return [];
      // If a file with a literal `*` in its name exists, the `*` is no mistaken wildcard.
      if (value.startsWith('/') && (await files.type(value).catch(logError))) return [];
      const message = `${subject} has ${value}, but muster does not expand * and looks for exactly that name`;
      const remedy = remedyFor(leaf);
      return [{ code: 'not-a-pattern', severity, message, remedy, ...(name && { prerequisite: name }) }];
    });

  const prerequisiteFindings = config.prerequisites.map(({ name, spec }) =>
    findWildcards(spec, `prerequisite ${name}`, name),
  );
  const serviceFindings = config.services.flatMap(({ unit, ready }) =>
    ready ? findWildcards(ready, `ready: of ${unit}`) : [],
  );
  return (await Promise.all([...prerequisiteFindings, ...serviceFindings])).flat();
}

/**
 * These programs do not expand `*` in paths, so a wildcard fails in a `command:` prerequisite that runs them without a
 * shell.
 */
const needShell = /(?:^|\/)(?:test|\[|ls|stat|cat|mountpoint|blockdev|lsblk)$/;

/**
 * Returns the paths, hosts and other names in a prerequisite, in which a `*` would be a mistake. It leaves out regular
 * expressions, URL paths and HTTP headers, where `*` is valid.
 */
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
