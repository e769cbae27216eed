/** What is on the disk of this node: programs that are missing or too old, and text that they misread. */
import { usualConf } from '../cluster/corosync-conf.ts';
import { installHints } from '../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { leavesOf, type ConditionSpec } from '../kinds/spec.ts';
import { misreading } from '../lib/saved-text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Commands } from '../ports.ts';
import { drbdFiles } from './cluster-provides.ts';
import { collect, type FindingCheck, type NodeFacts } from './node-facts.ts';

const folders = ['/usr/sbin', '/usr/bin', '/usr/local/sbin', '/usr/local/bin', '/sbin', '/bin'];

/** Programs that muster runs itself, and those that `command:` prerequisites name by an absolute path. */
export async function checkPrograms({ config, services, files }: NodeFacts): Promise<Finding[]> {
  const leaves = config.prerequisites.flatMap(({ name, spec }) => leavesOf(spec).map(leaf => ({ name, leaf })));
  const uses = (...kinds: ConditionSpec['kind'][]) => leaves.some(({ leaf }) => kinds.includes(leaf.kind));
  const clocks = leaves.flatMap(({ leaf }) => (leaf.kind === 'clock' ? [leaf.settings.daemon] : []));
  const needs: [isNeeded: boolean, program: string, purpose: string, hint: keyof typeof installHints][] = [
    [services.includes(pacemaker), 'crm_mon', 'tell whether this node has joined the cluster', 'crmTools'],
    [config.publish, 'attrd_updater', 'publish its result in the cluster (publish: true)', 'crmTools'],
    [
      config.stack.standby !== 'keep',
      'crm_attribute',
      `take this node out of standby (standby: ${config.stack.standby})`,
      'crmTools',
    ],
    [services.includes(corosync), 'corosync-quorumtool', 'tell whether corosync has found its peers', 'corosync'],
    [uses('corosync-config'), 'corosync', 'check corosync.conf', 'corosync'],
    [uses('link', 'address', 'route', 'peers'), 'ip', 'check link, address, route and peers prerequisites', 'ip'],
    [uses('iscsi'), 'iscsiadm', 'log in to iSCSI targets', 'iscsi'],
    [uses('ping'), 'ping', 'check ping prerequisites', 'ping'],
    [clocks.includes('chrony'), 'chronyc', 'ask chrony whether the clock is synchronised', 'chrony'],
    [clocks.includes(undefined), 'timedatectl', 'tell whether the clock is synchronised', 'timedatectl'],
  ];
  const own = needs.map(async ([isNeeded, program, purpose, hint]): Promise<Finding[]> => {
    if (!isNeeded) return [];
    if ((await Promise.all(folders.map(folder => files.type(`${folder}/${program}`)))).includes('file')) return [];
    const message = `${program} is not installed, so muster cannot ${purpose}`;
    return [{ code: 'program-missing', severity: 'error', message, remedy: installHints[hint] }];
  });
  const ofCommands = leaves.map(async ({ name, leaf }): Promise<Finding[]> => {
    const program = leaf.kind === 'command' ? leaf.settings.command[0] : '';
    if (!program.startsWith('/') || (await files.type(program)) !== undefined) return [];
    const message = `${program}, which prerequisite ${name} runs, does not exist`;
    const remedy = 'correct its path, unless it is on a file system that is mounted later';
    return [{ code: 'program-missing', severity: 'warning', message, remedy }];
  });
  return (await Promise.all([...own, ...ofCommands])).flat();
}

/** Finds programs that are too old for muster. Only for commands run by hand, because each answer takes a process. */
export async function checkVersions(node: NodeFacts, commands: Commands, signal: AbortSignal): Promise<Finding[]> {
  const has = (...units: string[]) => units.some(unit => node.services.includes(unit));
  // None of these commands asks a daemon.
  const versionBy = async (argv: readonly string[], pattern: RegExp) =>
    pattern.exec((await commands.run(argv, { timeout: 5000, signal })).stdout)?.[1];
  // If systemd has loaded the unit, its version does not matter.
  const isAccepted = (await node.unit('muster.service')).loadState === 'loaded';
  const [ofSystemd, ofCorosync, ofPacemaker] = await Promise.all([
    !isAccepted && versionBy(['systemctl', '--version'], /^systemd (?:\d+ \()?(\d[^ )\n]*)/),
    has(corosync) && versionBy(['corosync', '-v'], /version '(\d[\d.]*)/),
    has(pacemaker, pacemakerRemote) && versionBy(['crm_mon', '--version'], /^Pacemaker (\d[\d.]*)/),
  ]);
  const isOlder = (version: string, other: string) => version.localeCompare(other, 'en', { numeric: true }) < 0;
  const found: Finding[] = [];
  // RHEL 8 allowed Restart= for a oneshot service later. A plain 239 does not say whether it has that.
  if (ofSystemd && ofSystemd !== '239' && isOlder(ofSystemd, ofSystemd.startsWith('239') ? '239-61' : '244')) {
    const message = `systemd ${ofSystemd} refuses the boot unit of muster, which needs version 244, or 239-61 on RHEL 8`;
    const remedy = 'upgrade this system; RHEL 8 needs 8.7 or newer';
    found.push({ code: 'too-old', severity: 'error', message, remedy });
  }
  if (ofCorosync && isOlder(ofCorosync, '2.4.5')) {
    const message = `corosync ${ofCorosync} is older than 2.4.5, the oldest version that muster supports`;
    const remedy = 'upgrade corosync on all nodes, one at a time';
    found.push({ code: 'too-old', severity: 'warning', message, remedy });
  }
  if (ofPacemaker && isOlder(ofPacemaker, '2.0.3')) {
    const message = `pacemaker ${ofPacemaker} is older than 2.0.3, so muster cannot tell whether this node has joined the cluster`;
    const remedy = 'upgrade pacemaker on all nodes, one at a time';
    found.push({ code: 'too-old', severity: 'error', message, remedy });
  }
  return found;
}

// Text that a program reads in another way than its author meant.

/** Comments in an old encoding, such as Latin-1. */
export function checkComments({ config }: NodeFacts): Finding[] {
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
export async function checkSavedText({ saved }: NodeFacts): Promise<Finding[]> {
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
export function checkStars(severity: Finding['severity']): FindingCheck {
  return async ({ config, files }) => {
    const starsIn = (spec: ConditionSpec, subject: string, name?: string): Promise<Finding[]> =>
      collect(leavesOf(spec), async leaf => {
        const value = namesIn(leaf).find(text => text.includes('*'));
        if (value === undefined) return [];
        // A file may really have such a name.
        if (value.startsWith('/') && (await files.type(value).catch(() => undefined))) return [];
        const message = `${subject} has ${value}, but muster does not expand * and looks for exactly that name`;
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
