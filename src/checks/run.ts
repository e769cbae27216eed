/** Runs the checks that find problems of this node and its prerequisites file before the next boot. */
import { isWellFormed, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import { askMsgwait } from '../cluster/sbd.ts';
import type { Config } from '../config/config.ts';
import { messageOf } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { checkAutostart } from './node/autostart.ts';
import { checkCircular, checkResourceUnits } from './file/circular.ts';
import { checkClusterMounts } from './node/cluster-mounts.ts';
import * as cluster from './node/corosync-conf.ts';
import { checkGap, checkIscsiLogin, checkOptional, checkRequires, checkSleeps, checkTimeouts } from './file/delays.ts';
import { checkFencing, checkSbd, checkSbdQuorum } from './node/fencing.ts';
import { checkGuard, checkGuardWatches } from './node/guard.ts';
import { checkGuesses } from './file/guesses.ts';
import { checkMisplacedFiles } from './file/misplaced-files.ts';
import { checkComments, checkSavedText, checkStars } from './file/misread-text.ts';
import { checkNeededByDaemons } from './file/needed-by-daemons.ts';
import { collect, look, type FindingCheck, type NodeFacts, type NodeFactsPorts } from './node-facts.ts';
import { checkPeers } from './node/peers.ts';
import { checkPrograms, checkVersions } from './node/programs.ts';
import { checkResourcesMayStart } from './node/resources.ts';
import { fullDisk } from './node/space.ts';
import { checkStopAfterPacemaker, checkStopOrder, checkWrittenOrder } from './file/stop-order.ts';
import * as units from './file/units.ts';
import { checkUnlistedDaemons } from './file/unlisted-daemons.ts';

/**
 * Skips a check if corosync.conf has a syntax error, which `corosync -t` reports. Findings from such a file would blame
 * settings that are correct.
 */
function ifConfParses(check: FindingCheck): FindingCheck {
  return async node => (isWellFormed((await readCorosyncConf(node.files)) ?? '') ? check(node) : []);
}

/**
 * The checks that always run. Each has a short description, which muster prints as `not checked: DESCRIPTION` if the
 * check throws.
 */
const checks: readonly (readonly [FindingCheck, string])[] = [
  [units.checkKernelCommandLine, 'the kernel command line'],
  [units.checkUnits, 'whether all units exist'],
  [units.checkDeadlock, 'deadlocks in the start order'],
  [checkCircular, 'prerequisites that only the cluster provides'],
  [checkOptional, 'optional prerequisites without a timeout'],
  [checkPrograms, 'missing programs'],
  [checkAutostart, 'what starts the cluster at boot'],
  [checkUnlistedDaemons, 'enabled daemons that services: leaves out'],
  [checkResourceUnits, 'resources that are enabled at boot'],
  [checkGap, 'services between corosync and pacemaker'],
  [units.checkConflicts, 'units that conflict with a service'],
  [checkRequires, 'requires: of services'],
  [checkStopAfterPacemaker, 'stopAfterPacemaker:'],
  [checkTimeouts, 'the time limit of muster.service'],
  [ifConfParses(checkFencing), 'whether peers may fence this node at boot'],
  [ifConfParses(cluster.checkQuorumProvider), 'the quorum provider'],
  [ifConfParses(cluster.checkRingLoopback), 'the ring address'],
  [ifConfParses(cluster.checkRequireQuorum), 'requireQuorum:'],
  [ifConfParses(cluster.checkQuorumDevice), 'the quorum device'],
  [checkIscsiLogin, 'the iSCSI login'],
  [ifConfParses(checkSbdQuorum), 'whether sbd trusts the quorum device'],
  [checkComments, 'comments of the prerequisites file'],
  [checkMisplacedFiles, 'files that muster does not read'],
  [checkSavedText, 'how the files of other programs were saved'],
  [checkGuard, 'the rejoin guard'],
  [checkSleeps, 'sleeps before the daemons'],
];

const starsAsErrors = [checkStars('error'), 'patterns'] as const;

const sbdDelay = 'the delay of sbd';

const severities: readonly Finding['severity'][] = ['error', 'warning', 'note'];

/**
 * Checks this node and its prerequisites file, and returns the problems, the worst first. A check that throws yields a
 * `not checked` note. The checks take a few round trips to systemd, however many prerequisites there are.
 */
export function findings(node: NodeFacts): Promise<Finding[]> {
  return run(
    [
      ...checks,
      [checkSbd, sbdDelay],
      [checkStars('warning'), 'patterns'],
      [checkNeededByDaemons, 'what the daemons require'],
    ],
    node,
  );
}

/**
 * Runs the checks of `findings` plus slow ones that start programs or ask other nodes. It is for commands that an
 * administrator types, because each unreachable node would delay a boot by seconds.
 */
export function findingsByHand(node: NodeFacts, commands: Ports['commands'], signal: AbortSignal): Promise<Finding[]> {
  const byHand: typeof checks = [
    starsAsErrors,
    [checkClusterMounts, 'mounts that need the cluster'],
    [checkGuesses, 'entries of an earlier muster init'],
    // `muster up` skips the checks that storage and network units stop after pacemaker at shutdown, because it writes
    // the drop-in for that order itself.
    [checkStopOrder, 'the stop order'],
    [checkWrittenOrder, 'the stop order that is installed'],
    [({ services, files }) => fullDisk(services, files), 'free space'],
    [() => checkSbd(node, settings => askMsgwait(settings, commands, signal)), sbdDelay],
    // `muster up` reports the following problems by itself, as warnings in the first line of its report (`READY, but
    // …`).
    [checkResourcesMayStart, 'whether resources may start'],
    [checkGuardWatches, 'whether the rejoin guard runs'],
    [() => checkVersions(node, commands, signal), 'the versions of systemd, corosync and pacemaker'],
    [ifConfParses(() => checkPeers(node, commands, signal)), 'whether the peers have the same corosync.conf'],
  ];
  return run([...checks, ...byHand], node);
}

/**
 * Runs only the checks that explain why the named prerequisites cannot be met at boot, such as a deadlock. Also reports
 * misplaced configuration files, whose prerequisites muster does not see.
 */
export async function prerequisiteFindings(
  config: Config,
  names: readonly string[],
  ports: NodeFactsPorts,
  signal?: AbortSignal,
): Promise<Finding[]> {
  const ofPrerequisites = checks.filter(([check]) =>
    [units.checkDeadlock, checkCircular, checkMisplacedFiles].some(one => one === check),
  );
  const found = await run([...ofPrerequisites, starsAsErrors], look(config, ports, { signal }));
  return found.filter(({ prerequisite }) => prerequisite === undefined || names.includes(prerequisite));
}

async function run(wanted: typeof checks, node: NodeFacts): Promise<Finding[]> {
  const reasons = new Map<string, string>();
  const withOwnTool = async (one: Finding) => ({ ...one, remedy: await inOwnTool(one.remedy, node.files) });
  const found = await collect(wanted, async ([check, subject]) => {
    try {
      return await Promise.all((await check(node)).map(withOwnTool));
    } catch (error) {
      reasons.set(subject, messageOf(error));
      return [];
    }
  });

  const unchecked = wanted.map(([, subject]) => subject).filter(subject => reasons.has(subject));
  for (const [reason, subjects] of Map.groupBy(unchecked, subject => reasons.get(subject) ?? '')) {
    const message = `not checked: ${subjects.join(', ')} (${reason})`;
    const isDenied = /EACCES|EPERM|denied|permitted/i.test(reason);
    const remedy = isDenied ? 'run the command again as root' : 'see what this means: muster explain not-visible';
    found.push({ code: 'not-visible', severity: 'note', message, remedy });
  }

  return worstFirst(found);
}

/**
 * Merges two lists of problems: those from the configuration checks (`found`), and those predicted to keep the cluster
 * down after a reboot (`reasons`). If a code is in both, the entry in `found` wins, because it is often more severe.
 */
export function withReasons(found: readonly Finding[], reasons: readonly Finding[]): Finding[] {
  return worstFirst([...found, ...reasons.filter(({ code }) => !found.some(one => one.code === code))]);
}

function worstFirst(found: readonly Finding[]): Finding[] {
  return found.toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}
