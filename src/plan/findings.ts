/** Problems of this node and its file that can be found before the next boot. */
import { inOwnTool } from '../cluster/crmsh.ts';
import type { Config } from '../config/config.ts';
import type { Ports } from '../ports.ts';
import { checkAutostart } from './checks/autostart-check.ts';
import { checkCircular } from './checks/circular-check.ts';
import { checkComments } from './checks/comment-check.ts';
import { checkConflicts } from './checks/conflict-check.ts';
import { checkDeadlock } from './checks/deadlock-check.ts';
import { checkFencing } from './checks/fencing-check.ts';
import { checkGap } from './checks/gap-check.ts';
import { checkGuard, checkGuardWatches } from './checks/guard-check.ts';
import { checkKernelCommandLine } from './checks/kernel-check.ts';
import { checkOptional } from './checks/optional-check.ts';
import { checkPeers } from './checks/peer-check.ts';
import { checkPrograms } from './checks/program-check.ts';
import { checkQuorumDevice } from './checks/quorum-device-check.ts';
import { checkQuorumProvider } from './checks/quorum-provider-check.ts';
import { checkRequireQuorum } from './checks/quorum-check.ts';
import { checkRequires } from './checks/requires-check.ts';
import { checkResourceUnits } from './checks/resource-unit-check.ts';
import { checkRingLoopback } from './checks/ring-loopback-check.ts';
import { checkSavedText } from './checks/saved-text-check.ts';
import { checkSbd } from './checks/sbd-check.ts';
import { checkSbdQuorum } from './checks/sbd-quorum-check.ts';
import { checkSleeps } from './checks/sleep-check.ts';
import { fullDisk } from './checks/space-check.ts';
import { checkStars } from './checks/star-check.ts';
import { checkStopAfterPacemaker, checkStopOrder, checkWrittenOrder } from './checks/stop-order-check.ts';
import { checkTimeouts } from './checks/timeout-check.ts';
import { checkUnits } from './checks/unit-check.ts';
import { checkVersions } from './checks/version-check.ts';
import type { Finding } from './finding.ts';
import { look, type Check, type Sight, type SightPorts } from './sight.ts';
import { messageOf } from '../lib/message-of.ts';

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
