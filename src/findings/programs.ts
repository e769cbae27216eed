/** Programs that are missing or too old. */
import { installHints } from '../cluster/remedies.ts';
import type { Config } from '../config/config.ts';
import { leavesOf } from '../kinds/registry.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Finding } from '../messages/findings.ts';
import type { Commands } from '../ports.ts';
import type { Sight } from './sight.ts';

const folders = ['/usr/sbin', '/usr/bin', '/usr/local/sbin', '/usr/local/bin', '/sbin', '/bin'];

const networkKinds = ['link', 'address', 'route', 'peers'] as const;

/** Programs that muster runs itself, and those that `command:` prerequisites name by an absolute path. */
export async function checkPrograms(sight: Sight): Promise<Finding[]> {
  const own = needed(sight.config).map(async ([program, effect, remedy]): Promise<Finding[]> => {
    const places = await Promise.all(folders.map(folder => sight.files.type(`${folder}/${program}`)));
    if (places.some(type => type === 'file')) return [];
    return [
      { code: 'program-missing', severity: 'error', message: `${program} is not installed, so ${effect}`, remedy },
    ];
  });
  return (await Promise.all([...own, ...commandPrograms(sight)])).flat();
}

type Need = readonly [program: string, effect: string, remedy: string];

function needed(config: Config): Need[] {
  const has = (unit: string) => config.services.some(service => service.unit === unit);
  const leaves = config.prerequisites.flatMap(({ spec }) => leavesOf(spec));
  const kinds = new Set(leaves.map(({ kind }) => kind));
  const needs: Need[] = [];
  if (has('pacemaker.service')) {
    needs.push(['crm_mon', 'muster cannot tell whether this node has joined the cluster', installHints.crmTools]);
  }
  if (config.publish)
    needs.push([
      'attrd_updater',
      'muster cannot publish its result in the cluster (publish: true)',
      installHints.crmTools,
    ]);
  if (config.stack.standby === 'leave')
    needs.push([
      'crm_attribute',
      'muster cannot take this node out of standby (standby: leave)',
      installHints.crmTools,
    ]);
  if (has('corosync.service')) {
    needs.push([
      'corosync-quorumtool',
      'muster cannot tell whether corosync has found its peers',
      installHints.corosync,
    ]);
  }
  if (kinds.has('corosync-config')) {
    needs.push(['corosync', 'muster cannot check corosync.conf', installHints.corosync]);
  }
  if (networkKinds.some(kind => kinds.has(kind))) {
    needs.push(['ip', 'muster cannot check link, address, route and peers prerequisites', installHints.ip]);
  }
  if (kinds.has('ping')) {
    needs.push(['ping', 'muster cannot check ping prerequisites', installHints.ping]);
  }
  if (leaves.some(({ kind, settings }) => kind === 'clock' && settings.daemon === 'chrony')) {
    needs.push(['chronyc', 'muster cannot ask chrony whether the clock is synchronised', installHints.chrony]);
  }
  if (leaves.some(({ kind, settings }) => kind === 'clock' && settings.daemon === undefined)) {
    needs.push(['timedatectl', 'muster cannot tell whether the clock is synchronised', installHints.timedatectl]);
  }
  return needs;
}

function commandPrograms({ config, files }: Sight): Promise<Finding[]>[] {
  const leaves = config.prerequisites.flatMap(({ name, spec }) => leavesOf(spec).map(leaf => ({ name, spec: leaf })));
  return leaves.map(async ({ name, spec }): Promise<Finding[]> => {
    if (spec.kind !== 'command') return [];
    const [program] = spec.settings.command;
    if (!program.startsWith('/') || (await files.type(program)) !== undefined) return [];
    return [
      {
        code: 'program-missing',
        severity: 'warning',
        message: `${program}, which prerequisite ${name} runs, does not exist`,
        remedy: 'correct its path, unless it is on a file system that is mounted later',
      },
    ];
  });
}

interface Program {
  /** Prints the version without asking a daemon. */
  readonly argv: readonly [string, ...string[]];
  readonly version: RegExp;
  readonly isTooOld: (version: string) => boolean;
  readonly finding: (version: string) => Omit<Finding, 'code'>;
}

const timeout: Milliseconds = 5000;

const systemd: Program = {
  argv: ['systemctl', '--version'],
  version: /^systemd (?:\d+ \()?(\d[^ )\n]*)/,
  // RHEL 8 allowed Restart= for a oneshot service later. A plain 239 does not say whether it has that.
  isTooOld: version =>
    version.startsWith('239') ? version !== '239' && isOlder(version, '239-61') : isOlder(version, '244'),
  finding: version => ({
    severity: 'error',
    message: `systemd ${version} refuses the boot unit of muster, which needs version 244, or 239-61 on RHEL 8`,
    remedy: 'upgrade this system; RHEL 8 needs 8.7 or newer',
  }),
};

const corosync: Program = {
  argv: ['corosync', '-v'],
  version: /version '(\d[\d.]*)/,
  isTooOld: version => isOlder(version, '2.4.5'),
  finding: version => ({
    severity: 'warning',
    message: `corosync ${version} is older than 2.4.5, the oldest version that muster supports`,
    remedy: 'upgrade corosync on all nodes, one at a time',
  }),
};

const pacemaker: Program = {
  argv: ['crm_mon', '--version'],
  version: /^Pacemaker (\d[\d.]*)/,
  isTooOld: version => isOlder(version, '2.0.3'),
  finding: version => ({
    severity: 'error',
    message: `pacemaker ${version} is older than 2.0.3, so muster cannot tell whether this node has joined the cluster`,
    remedy: 'upgrade pacemaker on all nodes, one at a time',
  }),
};

/** Finds programs that are too old for muster. Only for commands run by hand, because each answer takes a process. */
export async function checkVersions(sight: Sight, commands: Commands, signal: AbortSignal): Promise<Finding[]> {
  const has = (unit: string) => sight.config.services.some(service => service.unit === unit);
  // If systemd has loaded the unit, its version does not matter.
  const isAccepted = (await sight.unit('muster.service')).loadState === 'loaded';
  const asked = [
    ...(isAccepted ? [] : [systemd]),
    ...(has('corosync.service') ? [corosync] : []),
    ...(has('pacemaker.service') || has('pacemaker_remote.service') ? [pacemaker] : []),
  ];
  const found = asked.map(async ({ argv, version, isTooOld, finding }): Promise<Finding[]> => {
    const { stdout } = await commands.run(argv, { timeout, signal });
    const own = version.exec(stdout)?.[1];
    if (own === undefined || !isTooOld(own)) return [];
    return [{ code: 'too-old', ...finding(own) }];
  });
  return (await Promise.all(found)).flat();
}

function isOlder(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
