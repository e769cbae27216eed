/** Finds programs that are missing on this node, or too old for muster. */
import { packageInstallHints } from '../../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import { programSearchPath, type CommandRunner } from '../../system/ports.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** Checks that the programs exist that muster runs itself, and those that a `command:` names by an absolute path. */
export async function checkProgramsInstalled({ config, services, files }: NodeFacts): Promise<Finding[]> {
  const leaves = config.prerequisites.flatMap(({ name, spec }) => listLeafSpecs(spec).map(leaf => ({ name, leaf })));
  const uses = (...kinds: ConditionSpec['kind'][]) => leaves.some(({ leaf }) => kinds.includes(leaf.kind));
  const clocks = leaves.flatMap(({ leaf }) => (leaf.kind === 'clock' ? [leaf.settings.daemon] : []));
  const needs: [isNeeded: boolean, program: string, purpose: string, hint: keyof typeof packageInstallHints][] = [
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
    const types = await Promise.all(programSearchPath.map(folder => files.type(`${folder}/${program}`)));
    if (types.includes('file')) return [];
    const message = `${program} is not installed, so muster cannot ${purpose}`;
    return [{ code: 'program-missing', severity: 'error', message, remedy: packageInstallHints[hint] }];
  });

  const commandFindings = leaves.map(async ({ name, leaf }): Promise<Finding[]> => {
    const program = leaf.kind === 'command' ? leaf.settings.command[0] : '';
    if (!program.startsWith('/') || (await files.type(program)) !== undefined) return [];
    const message = `${program}, which prerequisite ${name} runs, does not exist`;
    const remedy = 'correct its path, unless it is on a file system that is mounted later';
    return [{ code: 'program-missing', severity: 'warning', message, remedy }];
  });

  return (await Promise.all([...own, ...commandFindings])).flat();
}

/**
 * Reports versions of systemd, corosync and pacemaker that are too old for muster. A boot skips this check, because it
 * starts a process for each version.
 */
export async function checkMinimumVersions(
  node: NodeFacts,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<Finding[]> {
  const has = (...units: string[]) => units.some(unit => node.services.includes(unit));
  // The version commands work while the cluster is down, because none of them contacts a daemon.
  const queryVersion = async (argv: readonly string[], pattern: RegExp) =>
    pattern.exec((await commands.run(argv, { timeout: 5000, signal })).stdout)?.[1];

  // If systemd has loaded muster.service, systemd is new enough, so muster does not ask for its version.
  const isAccepted = (await node.unit('muster.service')).loadState === 'loaded';
  const [systemdVersion, corosyncVersion, pacemakerVersion] = await Promise.all([
    !isAccepted && queryVersion(['systemctl', '--version'], /^systemd (?:\d+ \()?(\d[^ )\n]*)/),
    has(corosync) && queryVersion(['corosync', '-v'], /version '(\d[\d.]*)/),
    has(pacemaker, pacemakerRemote) && queryVersion(['crm_mon', '--version'], /^Pacemaker (\d[\d.]*)/),
  ]);

  const isOlder = (version: string, other: string) => version.localeCompare(other, 'en', { numeric: true }) < 0;
  const found: Finding[] = [];
  // muster.service needs Restart= on a oneshot service, which came with systemd 244 and RHEL 8's 239-61. A bare version
  // `239` is not reported, because it may be either old or patched.
  if (
    systemdVersion &&
    systemdVersion !== '239' &&
    isOlder(systemdVersion, systemdVersion.startsWith('239') ? '239-61' : '244')
  ) {
    const message = `systemd ${systemdVersion} refuses the boot unit of muster, which needs version 244, or 239-61 on RHEL 8`;
    const remedy = 'upgrade this system; RHEL 8 needs 8.7 or newer';
    found.push({ code: 'too-old', severity: 'error', message, remedy });
  }

  if (corosyncVersion && isOlder(corosyncVersion, '2.4.5')) {
    const message = `corosync ${corosyncVersion} is older than 2.4.5, the oldest version that muster supports`;
    const remedy = 'upgrade corosync on all nodes, one at a time';
    found.push({ code: 'too-old', severity: 'warning', message, remedy });
  }

  if (pacemakerVersion && isOlder(pacemakerVersion, '2.0.3')) {
    const message = `pacemaker ${pacemakerVersion} is older than 2.0.3, so muster cannot tell whether this node has joined the cluster`;
    const remedy = 'upgrade pacemaker on all nodes, one at a time';
    found.push({ code: 'too-old', severity: 'error', message, remedy });
  }

  return found;
}
