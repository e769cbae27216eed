/** The one table of all checks of a node. A new check is one function and one row here. */
import { isWellFormed, readCorosyncConf } from '../cluster/corosync-conf.ts';
import type { Running } from '../cluster/evidence.ts';
import { askMsgwait } from '../cluster/sbd.ts';
import { corosync } from '../cluster/units.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { checkAgents, checkBans } from './boot/agents.ts';
import type { BootNode } from './boot/boot-node.ts';
import { checkCibAccess, checkCorosyncOptions, checkLibraries, checkStartState } from './boot/daemons.ts';
import { checkResourceUnits, checkSecondStarts } from './boot/enabled-resources.ts';
import { checkFirewall } from './boot/firewall/firewall.ts';
import { checkFstab } from './boot/fstab.ts';
import { checkChanges } from './boot/good-start.ts';
import {
  checkCommands,
  checkCorosyncConfig,
  checkOptionalPrerequisites,
  checkPrerequisites,
  ofPrerequisites,
} from './boot/prerequisites.ts';
import { checkVotes, checkWayToPeers } from './boot/reach-peers.ts';
import { checkResourceNetwork } from './boot/resource-network.ts';
import { checkKey, checkRingSettings } from './boot/saved-corosync.ts';
import { checkSharedStorage } from './boot/shared-storage.ts';
import { checkHold, checkLastStart, checkServicesLoad, checkStarter } from './boot/starter.ts';
import { checkTransaction } from './boot/transaction.ts';
import { checkRequirements, checkUnitSettings } from './boot/unit-settings.ts';
import { examineCluster, examineDisk, examineRemoteNode } from './cluster/obstacles.ts';
import type { Examined } from './cluster/resources/examine.ts';
import { examineRings } from './cluster/rings.ts';
import { checkBoundServices } from './file/bound-services.ts';
import { checkResourceCircles, checkStartedWithDaemons } from './file/circular.ts';
import {
  checkGap,
  checkIscsiLogin,
  checkOptional,
  checkRequiredTimeouts,
  checkRequires,
  checkSleeps,
  checkTimeouts,
} from './file/delays.ts';
import { checkGuesses } from './file/guesses.ts';
import { checkLiteralText } from './file/literal-text.ts';
import { checkMisplacedFiles } from './file/misplaced-files.ts';
import { checkComments, checkSavedText, checkUnexpandedWildcards } from './file/misread-text.ts';
import { checkNeededByDaemons } from './file/needed-by-daemons.ts';
import { checkOnDemand } from './file/on-demand.ts';
import { checkStopAfterPacemaker, checkStopOrder, checkWrittenOrder } from './file/stop-order.ts';
import * as units from './file/units.ts';
import { checkUnlistedDaemons } from './file/unlisted-daemons.ts';
import { checkUntestedListeners } from './file/untested-listeners.ts';
import { checkWaitForAll } from './file/wait-for-all.ts';
import type { NodeFacts } from './node-facts.ts';
import { checkAutostart, checkCorosyncLink } from './node/autostart.ts';
import { checkClusterMounts } from './node/cluster-mounts.ts';
import { checkCommandOwners } from './node/command-owners.ts';
import * as conf from './node/corosync-conf.ts';
import { checkCrashLoops } from './node/crash-loops.ts';
import { checkFencing, checkSbd, checkSbdQuorum } from './node/fencing.ts';
import { checkGuard, checkGuardWatches } from './node/guard.ts';
import { checkPeers } from './node/peers.ts';
import { checkPrograms, checkVersions } from './node/programs.ts';
import { checkResourcesMayStart } from './node/resources.ts';
import { fullDisk } from './node/space.ts';
import { cannotKnow, notApplicable, type Outcome } from './outcome.ts';
import { checkOtherStarters } from './starters/findings.ts';

/** Lets a check run programs. `muster up` passes none, because it must not wait for programs or other nodes. */
export interface Tools {
  readonly commands: Ports['commands'];
  readonly clock: Ports['clock'];
  readonly signal: AbortSignal;
}

type Check<Found> = (node: NodeFacts, tools?: Tools) => Promise<readonly Found[]> | readonly Found[];
type DecidingCheck = (node: NodeFacts, tools?: Tools) => Promise<Outcome>;

/**
 * A `cheap` check asks only systemd and files, so `muster up` runs it. A `live` one depends on the moment, and runs
 * each time. Monitoring takes the `cheap` and `expensive` ones from its cache, until one of their inputs changes.
 */
type Cost = 'cheap' | 'live' | 'expensive';

/** Each check has one of these functions. Its key says when muster runs it, and what its result affects. */
type CheckFunction =
  /** Its findings cannot change the forecast, so a verb that wants only the forecast skips it. */
  | { readonly advises: Check<Finding & { readonly nextBoot?: never }> }
  /** Its outcome counts for the forecast, and any user can run it. */
  | { readonly decides: DecidingCheck }
  /** Its outcome counts for the forecast, and only root can run it. */
  | { readonly predicts: (node: BootNode) => Promise<Outcome> }
  /** It needs a running cluster, and says what keeps that from working now. */
  | { readonly examines: (running: Running, ports: Ports, signal: AbortSignal) => Promise<Examined> };

export type Row = CheckFunction & {
  /**
   * The text after `not checked:` if the check gives no answer. It must be unique and stay as it is, because the cache
   * and the stored alarms use it as their key.
   */
  readonly subject: string;
  readonly cost: Cost;
  /** True if `muster check` shows the findings, because they say why a prerequisite is never met or never read. */
  readonly explains?: true;
};

/**
 * Skips a check if corosync.conf has a syntax error, which `corosync -t` reports. Findings from such a file would blame
 * settings that are correct.
 */
function ifConfParses<Found>(check: Check<Found>): Check<Found> {
  return async (node, tools) => ((await confParses(node)) ? check(node, tools) : []);
}

/** corosync may accept a file that muster cannot parse, so the check has not passed. */
function unknownUnlessConfParses(check: DecidingCheck): DecidingCheck {
  return async node => {
    if (!node.services.includes(corosync)) return notApplicable;
    return (await confParses(node)) ? check(node) : cannotKnow('muster cannot parse corosync.conf');
  };
}

async function confParses({ files }: NodeFacts): Promise<boolean> {
  return isWellFormed((await readCorosyncConf(files)) ?? '');
}

/** True during `muster up`, which is the only caller without tools. */
function isStartup(tools: Tools | undefined): tools is undefined {
  return tools === undefined;
}

function exceptAtStartup(
  check: (node: NodeFacts, commands: Tools['commands'], signal: AbortSignal) => Promise<Finding[]>,
): Check<Finding> {
  return async (node, tools) => (isStartup(tools) ? [] : check(node, tools.commands, tools.signal));
}

function onlyAtStartup(check: Check<Finding>): Check<Finding> {
  return (node, tools) => (isStartup(tools) ? check(node) : []);
}

/** `muster up` does not read the delay from the disks of sbd, because they may hang. */
function checkSbdDelay(node: NodeFacts, tools?: Tools): Promise<Outcome> {
  if (isStartup(tools)) return checkSbd(node);
  return checkSbd(node, settings => askMsgwait(settings, tools.commands, tools.signal));
}

/** `muster up` only warns, because a boot must not refuse a file that has worked before. */
function checkWildcards(node: NodeFacts, tools?: Tools): Promise<Finding[]> {
  const severity = isStartup(tools) ? 'warning' : 'error';
  return checkUnexpandedWildcards(node, severity);
}

// prettier-ignore
export const checks: readonly Row[] = [
  { cost: 'live', predicts: checkStarter, subject: 'whether the boot starts the cluster' },
  { cost: 'cheap', decides: units.checkKernelCommandLine, subject: 'the kernel command line' },
  { cost: 'cheap', advises: units.checkUnits, subject: 'whether all units exist' },
  { cost: 'cheap', decides: ofPrerequisites(units.checkDeadlock), explains: true, subject: 'deadlocks in the start order' },
  { cost: 'cheap', decides: ofPrerequisites(checkStartedWithDaemons), explains: true, subject: 'units that start with a daemon' },
  { cost: 'cheap', decides: ofPrerequisites(checkResourceCircles), explains: true, subject: 'prerequisites that only the cluster provides' },
  { cost: 'cheap', advises: checkOptional, subject: 'optional prerequisites without a timeout' },
  { cost: 'cheap', advises: checkPrograms, subject: 'missing programs' },
  { cost: 'cheap', advises: checkAutostart, subject: 'what starts the cluster at boot' },
  { cost: 'cheap', decides: checkUnlistedDaemons, subject: 'enabled daemons that services: leaves out' },
  { cost: 'cheap', advises: checkResourceUnits, subject: 'resources that are enabled at boot' },
  { cost: 'cheap', advises: checkGap, subject: 'services between corosync and pacemaker' },
  { cost: 'cheap', decides: units.checkConflicts, subject: 'units that conflict with a service' },
  { cost: 'cheap', advises: checkRequires, subject: 'requires: of services' },
  { cost: 'cheap', advises: checkStopAfterPacemaker, subject: 'stopAfterPacemaker:' },
  { cost: 'cheap', advises: checkTimeouts, subject: 'the time limit of muster.service' },
  { cost: 'cheap', advises: ifConfParses(checkFencing), subject: 'whether peers may fence this node at boot' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkQuorumProvider), subject: 'the quorum provider' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkRingLoopback), subject: 'the ring address' },
  { cost: 'cheap', advises: ifConfParses(conf.checkRequireQuorum), subject: 'requireQuorum:' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkQuorumDevice), subject: 'the quorum device' },
  { cost: 'cheap', advises: checkIscsiLogin, subject: 'the iSCSI login' },
  { cost: 'cheap', advises: ifConfParses(checkSbdQuorum), subject: 'whether sbd trusts the quorum device' },
  { cost: 'cheap', advises: checkComments, subject: 'comments of the prerequisites file' },
  { cost: 'cheap', advises: checkMisplacedFiles, explains: true, subject: 'files that muster does not read' },
  { cost: 'cheap', advises: checkSavedText, subject: 'how the files of other programs were saved' },
  { cost: 'cheap', advises: checkGuard, subject: 'the rejoin guard' },
  { cost: 'cheap', advises: checkSleeps, subject: 'sleeps before the daemons' },
  { cost: 'cheap', advises: checkWildcards, explains: true, subject: 'patterns' },
  { cost: 'cheap', advises: checkLiteralText, explains: true, subject: 'pipes, variables and placeholders' },
  // These findings rule out `muster skip`, which only a run offers.
  { cost: 'cheap', advises: onlyAtStartup(checkNeededByDaemons), subject: 'what the daemons require' },
  { cost: 'expensive', advises: checkClusterMounts, subject: 'mounts that need the cluster' },
  { cost: 'expensive', advises: checkOtherStarters, subject: 'scripts that start the cluster' },
  { cost: 'expensive', advises: checkCorosyncLink, subject: 'a corosync that crmsh would not disable' },
  { cost: 'expensive', advises: checkCommandOwners, subject: 'who can change the programs of commands' },
  { cost: 'expensive', advises: checkRequiredTimeouts, subject: 'timeouts of required prerequisites' },
  { cost: 'expensive', advises: checkGuesses, subject: 'entries of an earlier muster init' },
  { cost: 'expensive', advises: checkBoundServices, subject: 'services that are bound to a daemon' },
  { cost: 'expensive', advises: exceptAtStartup(checkOnDemand), subject: 'services that run on demand' },
  { cost: 'expensive', advises: exceptAtStartup(checkUntestedListeners), subject: 'services that are active before they work' },
  { cost: 'expensive', advises: ifConfParses(checkWaitForAll), subject: 'whether the peers would wait for this node' },
  { cost: 'expensive', advises: checkStopOrder, subject: 'the stop order' },
  { cost: 'expensive', advises: checkWrittenOrder, subject: 'the stop order that is installed' },
  { cost: 'live', advises: ({ services, files }) => fullDisk(services, files), subject: 'free space' },
  { cost: 'cheap', decides: checkSbdDelay, subject: 'the delay of sbd' },
  { cost: 'expensive', advises: checkResourcesMayStart, subject: 'whether resources may start' },
  { cost: 'live', advises: checkGuardWatches, subject: 'whether the rejoin guard runs' },
  { cost: 'expensive', advises: exceptAtStartup(checkVersions), subject: 'the versions of systemd, corosync and pacemaker' },
  { cost: 'expensive', advises: ifConfParses(exceptAtStartup(checkPeers)), subject: 'whether the peers have the same corosync.conf' },

  // These checks ask the responsible program, such as systemd or corosync, what the next boot would do.
  { cost: 'live', predicts: checkServicesLoad, subject: 'the units of the services' },
  { cost: 'expensive', predicts: checkFstab, subject: '/etc/fstab' },
  { cost: 'live', predicts: checkHold, subject: 'a hold' },
  { cost: 'live', predicts: checkPrerequisites, subject: 'the prerequisites' },
  { cost: 'live', predicts: checkCrashLoops, subject: 'services that keep crashing' },
  { cost: 'expensive', predicts: checkCommands, subject: 'the prerequisites with a command' },
  { cost: 'expensive', predicts: checkOptionalPrerequisites, subject: 'the optional prerequisites' },
  { cost: 'expensive', predicts: checkCorosyncConfig, subject: 'corosync.conf and the ring address' },
  { cost: 'expensive', predicts: checkTransaction, subject: 'the jobs of the boot' },
  { cost: 'live', predicts: checkRequirements, subject: 'the units that the daemons require' },
  { cost: 'expensive', predicts: checkUnitSettings, subject: 'the programs and files that units name' },
  { cost: 'expensive', predicts: checkCorosyncOptions, subject: 'the options of corosync' },
  { cost: 'expensive', predicts: checkLibraries, subject: 'the libraries of the daemons' },
  { cost: 'expensive', predicts: checkCibAccess, subject: 'whether pacemaker may write its CIB' },
  { cost: 'expensive', predicts: checkAgents, subject: 'the software of the resources' },
  { cost: 'expensive', predicts: checkBans, subject: 'bans from this node' },
  { cost: 'expensive', predicts: checkSharedStorage, subject: 'storage that the boot takes from the cluster' },
  { cost: 'expensive', predicts: checkSecondStarts, subject: 'resources that the boot starts' },

  // These checks compare the running settings with the saved ones.
  { cost: 'expensive', predicts: checkRingSettings, subject: 'the settings of the running corosync' },
  { cost: 'expensive', predicts: checkKey, subject: 'the key of corosync' },
  { cost: 'expensive', predicts: checkWayToPeers, subject: 'the routes to the peers' },
  { cost: 'expensive', predicts: checkResourceNetwork, subject: 'the networks of the resources' },
  { cost: 'expensive', predicts: checkFirewall, subject: 'the saved firewall' },
  { cost: 'expensive', predicts: checkStartState, subject: 'the state in which this node joins' },
  { cost: 'live', predicts: checkVotes, subject: 'the votes' },

  // These checks look back at earlier starts.
  { cost: 'expensive', predicts: checkChanges, subject: 'what has changed since the last good start' },
  { cost: 'live', predicts: checkLastStart, subject: 'the last start' },

  { cost: 'live', examines: examineCluster, subject: 'peers and resources' },
  { cost: 'live', examines: examineRings, subject: 'the rings of corosync' },
  { cost: 'live', examines: examineRemoteNode, subject: 'the connection of a remote node' },
  { cost: 'live', examines: examineDisk, subject: 'the disk of the daemons' },
];
