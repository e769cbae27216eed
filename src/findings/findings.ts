/** Problems of this node and its file that can be found before the next boot. */
import { inOwnTool } from '../cluster/remedies.ts';
import type { Config } from '../config/config.ts';
import { messageOf } from '../lib/words.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { checkAutostart, checkConflicts, checkKernelCommandLine } from './autostart.ts';
import { checkCircular, checkResourceUnits } from './circular.ts';
import {
  checkPeers,
  checkQuorumDevice,
  checkQuorumProvider,
  checkRequireQuorum,
  checkRingLoopback,
} from './corosync-conf.ts';
import { checkGap, checkOptional, checkRequires, checkSleeps, checkTimeouts } from './delays.ts';
import { checkFencing, checkGuard, checkGuardWatches, checkSbd, checkSbdQuorum } from './fencing.ts';
import { checkComments, checkSavedText, checkStars } from './misread.ts';
import { checkPrograms, checkVersions } from './programs.ts';
import { look, type Check, type Sight, type SightPorts } from './sight.ts';
import { fullDisk } from './space.ts';
import { checkDeadlock, checkStopAfterPacemaker, checkStopOrder, checkUnits, checkWrittenOrder } from './units.ts';

/** Each check with its subject, for the message `not checked: SUBJECT`. */
const checks: readonly (readonly [Check, string])[] = [
  [checkKernelCommandLine, 'the kernel command line'],
  [checkUnits, 'whether all units exist'],
  [checkDeadlock, 'deadlocks in the start order'],
  [checkCircular, 'prerequisites that only the cluster provides'],
  [checkOptional, 'optional prerequisites without a timeout'],
  [checkPrograms, 'missing programs'],
  [checkAutostart, 'what starts the cluster at boot'],
  [checkResourceUnits, 'resources that are enabled at boot'],
  [checkGap, 'services between corosync and pacemaker'],
  [checkConflicts, 'units that conflict with a service'],
  [checkRequires, 'requires: of services'],
  [checkStopOrder, 'the stop order'],
  [checkWrittenOrder, 'the stop order that is installed'],
  [checkStopAfterPacemaker, 'stopAfterPacemaker:'],
  [checkTimeouts, 'the time limit of muster.service'],
  [checkFencing, 'whether peers may fence this node at boot'],
  [checkQuorumProvider, 'the quorum provider'],
  [checkRingLoopback, 'the ring address'],
  [checkRequireQuorum, 'requireQuorum:'],
  [checkQuorumDevice, 'the quorum device'],
  [checkSbd, 'the delay of sbd'],
  [checkSbdQuorum, 'whether sbd trusts the quorum device'],
  [checkComments, 'comments of the prerequisites file'],
  [checkSavedText, 'how the files of other programs were saved'],
  [checkGuard, 'the rejoin guard'],
  [checkSleeps, 'sleeps before the daemons'],
];

const starsAsErrors = [checkStars('error'), 'patterns'] as const;

const severities: readonly Finding['severity'][] = ['error', 'warning', 'note'];

/** The worst first. Never throws: a check that fails is a finding too. Takes a few round trips to systemd, however long the file. */
export function findings(sight: Sight): Promise<Finding[]> {
  return run([...checks, [checkStars('warning'), 'patterns']], sight);
}

/** The same, plus the checks that run programs and ask the peers. Only for commands run by hand, because a peer that is down costs seconds. */
export function findingsByHand(sight: Sight, commands: Ports['commands'], signal: AbortSignal): Promise<Finding[]> {
  const askPeers: Check = () => checkPeers(sight, commands, signal);
  const askVersions: Check = () => checkVersions(sight, commands, signal);
  const byHand: typeof checks = [
    starsAsErrors,
    [
      ({ config, files }) =>
        fullDisk(
          config.services.map(({ unit }) => unit),
          files,
        ),
      'free space',
    ],
    [checkGuardWatches, 'whether the rejoin guard runs'],
    [askVersions, 'the versions of systemd, corosync and pacemaker'],
    [askPeers, 'whether the peers have the same corosync.conf'],
  ];
  return run([...checks, ...byHand], sight);
}

/** Only findings that explain why one of these prerequisites cannot be met at boot, even if it is met now. */
export async function prerequisiteFindings(
  config: Config,
  names: readonly string[],
  ports: SightPorts,
  signal?: AbortSignal,
): Promise<Finding[]> {
  const ofPrerequisites = checks.filter(([check]) => check === checkDeadlock || check === checkCircular);
  const found = await run([...ofPrerequisites, starsAsErrors], look(config, ports, { signal }));
  return found.filter(({ prerequisite }) => prerequisite === undefined || names.includes(prerequisite));
}

async function run(wanted: typeof checks, sight: Sight): Promise<Finding[]> {
  const blind = new Map<string, string[]>();
  const found = await Promise.all(
    wanted.map(async ([check, subject]) => {
      try {
        const told = await check(sight);
        return await Promise.all(
          told.map(async finding => ({ ...finding, remedy: await inOwnTool(finding.remedy, sight.files) })),
        );
      } catch (error) {
        const reason = messageOf(error);
        blind.set(reason, [...(blind.get(reason) ?? []), subject]);
        return [];
      }
    }),
  );
  const all = [...found.flat(), ...[...blind].map(notVisible)];
  return all.sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

function notVisible([reason, subjects]: readonly [string, readonly string[]]): Finding {
  return {
    code: 'not-visible',
    severity: 'note',
    message: `not checked: ${subjects.join(', ')} (${reason})`,
    remedy: /EACCES|EPERM|denied|permitted/i.test(reason)
      ? 'run the command again as root'
      : 'see what this means: muster explain not-visible',
  };
}
