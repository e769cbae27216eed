/** The one table of all checks of a node. A new check is one function and one row here. */
import { isCorosyncConfWellFormed, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import type { RunningNodeInfo } from '../../cluster/failure-evidence.ts';
import { querySbdMsgwait } from '../../cluster/sbd.ts';
import { corosync } from '../../cluster/unit-names.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { Ports } from '../../system/ports.ts';
import { checkDaemonDisk, checkPeersAndResources, checkRunningRemoteNode } from '../cluster/obstacles.ts';
import { checkCorosyncRings } from '../cluster/rings.ts';
import { checkPrerequisitesBoundToDaemons } from '../file/bound-services.ts';
import { checkCircularWaitsOnDaemons, checkCircularWaitsOnResources } from '../file/circular-waits.ts';
import {
  checkExecStartPreSleeps,
  checkOptionalWithoutTimeout,
  checkRequiredWithTimeout,
  checkServiceRequiresField,
  checkStepsBetweenCorosyncAndPacemaker,
  checkSystemdStartTimeouts,
  checkWaitsForIscsiLoginUnit,
} from '../file/delays.ts';
import { checkMisplacedConfigFiles } from '../file/misplaced-files.ts';
import { findUnskippablePrerequisites } from '../file/needed-by-daemons.ts';
import { checkRiskyEntriesFromOldInit } from '../file/old-init-entries.ts';
import { checkWaitOfRemoteNode } from '../file/remote-wait.ts';
import { checkSocketActivatedServices } from '../file/socket-activation.ts';
import { checkInstalledStopOrder, checkStopAfterPacemaker, checkStopOrder } from '../file/stop-order.ts';
import {
  checkCommentEncoding,
  checkEncodingAndLineEndings,
  checkUnexpandedWildcards,
} from '../file/text/encoding-and-wildcards.ts';
import { checkUnexpandedShellSyntax } from '../file/text/literal-text.ts';
import * as units from '../file/units.ts';
import { checkUnlistedDaemons } from '../file/unlisted-daemons.ts';
import { checkUntestedListeners } from '../file/untested-listeners.ts';
import { checkWaitForAllBlocksPeers } from '../file/wait-for-all.ts';
import { checkNotApplicable, inconclusiveOutcome, type CheckOutcome } from '../next-boot/check-outcome.ts';
import type { NextBootContext } from '../next-boot/context.ts';
import { checkQuorumAfterReboot, checkRoutesToPeers } from '../next-boot/corosync/reach-peers.ts';
import { checkCorosyncAuthkey, checkSavedCorosyncSettings } from '../next-boot/corosync/saved-settings.ts';
import { checkSavedFirewall } from '../next-boot/firewall/firewall.ts';
import { checkChangesSinceGoodStart } from '../next-boot/last-start/good-start.ts';
import {
  checkCommandPrerequisites,
  checkCorosyncConfig,
  checkOptionalPrerequisites,
  checkPrerequisitesAtNextBoot,
  toPrerequisiteBootCheck,
} from '../next-boot/prerequisites/check-prerequisites.ts';
import { checkResourceAgents, checkResourceBans } from '../next-boot/resources/agents.ts';
import { checkDuplicateResourceStarts, checkEnabledResourceUnits } from '../next-boot/resources/enabled-units.ts';
import { checkResourceNetwork } from '../next-boot/resources/network.ts';
import { checkFstab } from '../next-boot/storage/fstab.ts';
import { checkSharedStorage } from '../next-boot/storage/shared-storage.ts';
import {
  checkClusterStartsAtBoot,
  checkLastStartSucceeded,
  checkRejoinGuardHold,
  checkServicesLoad,
} from '../next-boot/units/autostart.ts';
import { checkSystemdBootTransaction } from '../next-boot/units/boot-transaction.ts';
import {
  checkCibAccess,
  checkCorosyncOptions,
  checkDaemonLibraries,
  checkStandbyStartState,
} from '../next-boot/units/daemons.ts';
import { checkRequiredUnits, checkUnitSettings } from '../next-boot/units/unit-settings.ts';
import { checkClusterAutostart, checkCorosyncEnabledWithCrmsh } from '../node/autostart.ts';
import { checkMountsThatNeedCluster } from '../node/cluster-mounts.ts';
import { checkResourcesMayStart } from '../node/cluster-properties.ts';
import { checkCommandsWritableByOthers } from '../node/command-owners.ts';
import * as conf from '../node/corosync-conf.ts';
import { checkCrashLoops } from '../node/crash-loops.ts';
import { findFullDaemonDisk } from '../node/disk-space.ts';
import { checkSbdStartDelay, checkSbdTimeoutAgainstQdevice, checkStartupFencingRisk } from '../node/fencing.ts';
import { compareCorosyncConfWithPeers } from '../node/peer-corosync-conf.ts';
import { checkMinimumVersions, checkProgramsInstalled } from '../node/programs.ts';
import { checkRejoinGuardEnabled, checkRejoinGuardRunning } from '../node/rejoin-guard.ts';
import type { ClusterCheckResult } from '../resources/check-resources.ts';
import { checkOtherClusterStarters } from '../start-scripts/findings.ts';
import type { NodeFacts } from './node-facts.ts';

/** Lets a check run programs. `muster up` passes none, because it must not wait for programs or other nodes. */
export interface CheckTools {
  readonly commands: Ports['commands'];
  readonly clock: Ports['clock'];
  readonly signal: AbortSignal;
}

type Check<Found> = (node: NodeFacts, tools?: CheckTools) => Promise<readonly Found[]> | readonly Found[];
type DecidingCheck = (node: NodeFacts, tools?: CheckTools) => Promise<CheckOutcome>;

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
  | { readonly predicts: (node: NextBootContext) => Promise<CheckOutcome> }
  /** It needs a running cluster, and says what keeps that from working now. */
  | { readonly examines: (running: RunningNodeInfo, ports: Ports, signal: AbortSignal) => Promise<ClusterCheckResult> };

export type CheckDefinition = CheckFunction & {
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
    if (!node.services.includes(corosync)) return checkNotApplicable;
    return (await confParses(node)) ? check(node) : inconclusiveOutcome('muster cannot parse corosync.conf');
  };
}

async function confParses({ files }: NodeFacts): Promise<boolean> {
  return isCorosyncConfWellFormed((await readCorosyncConf(files)) ?? '');
}

/** True during `muster up`, which is the only caller without tools. */
function isStartup(tools: CheckTools | undefined): tools is undefined {
  return tools === undefined;
}

function exceptAtStartup(
  check: (node: NodeFacts, commands: CheckTools['commands'], signal: AbortSignal) => Promise<Finding[]>,
): Check<Finding> {
  return async (node, tools) => (isStartup(tools) ? [] : check(node, tools.commands, tools.signal));
}

function onlyAtStartup(check: Check<Finding>): Check<Finding> {
  return (node, tools) => (isStartup(tools) ? check(node) : []);
}

/** `muster up` does not read the delay from the disks of sbd, because they may hang. */
function checkSbdDelay(node: NodeFacts, tools?: CheckTools): Promise<CheckOutcome> {
  if (isStartup(tools)) return checkSbdStartDelay(node);
  return checkSbdStartDelay(node, settings => querySbdMsgwait(settings, tools.commands, tools.signal));
}

/** `muster up` only warns, because a boot must not refuse a file that has worked before. */
function checkWildcards(node: NodeFacts, tools?: CheckTools): Promise<Finding[]> {
  const severity = isStartup(tools) ? 'warning' : 'error';
  return checkUnexpandedWildcards(node, severity);
}

// prettier-ignore
export const allNodeChecks: readonly CheckDefinition[] = [
  { cost: 'live', predicts: checkClusterStartsAtBoot, subject: 'whether the boot starts the cluster' },
  { cost: 'cheap', decides: units.checkKernelCommandLine, subject: 'the kernel command line' },
  { cost: 'cheap', advises: units.checkUnitsCanStart, subject: 'whether all units exist' },
  { cost: 'cheap', decides: toPrerequisiteBootCheck(units.checkStartOrderDeadlocks), explains: true, subject: 'deadlocks in the start order' },
  { cost: 'cheap', decides: toPrerequisiteBootCheck(checkCircularWaitsOnDaemons), explains: true, subject: 'units that start with a daemon' },
  { cost: 'cheap', decides: toPrerequisiteBootCheck(checkCircularWaitsOnResources), explains: true, subject: 'prerequisites that only the cluster provides' },
  { cost: 'cheap', advises: checkOptionalWithoutTimeout, subject: 'optional prerequisites without a timeout' },
  { cost: 'cheap', advises: checkProgramsInstalled, subject: 'missing programs' },
  { cost: 'cheap', advises: checkClusterAutostart, subject: 'what starts the cluster at boot' },
  { cost: 'cheap', decides: checkUnlistedDaemons, subject: 'enabled daemons that services: leaves out' },
  { cost: 'cheap', advises: checkEnabledResourceUnits, subject: 'resources that are enabled at boot' },
  { cost: 'cheap', advises: checkStepsBetweenCorosyncAndPacemaker, subject: 'services between corosync and pacemaker' },
  { cost: 'cheap', decides: units.checkConflictingUnits, subject: 'units that conflict with a service' },
  { cost: 'cheap', advises: checkServiceRequiresField, subject: 'requires: of services' },
  { cost: 'cheap', advises: checkStopAfterPacemaker, subject: 'stopAfterPacemaker:' },
  { cost: 'cheap', advises: checkSystemdStartTimeouts, subject: 'the time limit of muster.service' },
  { cost: 'cheap', advises: checkWaitOfRemoteNode, subject: 'the wait of a remote node' },
  { cost: 'cheap', advises: ifConfParses(checkStartupFencingRisk), subject: 'whether peers may fence this node at boot' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkQuorumProvider), subject: 'the quorum provider' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkRingLoopback), subject: 'the ring address' },
  { cost: 'cheap', advises: ifConfParses(conf.checkRequireQuorum), subject: 'requireQuorum:' },
  { cost: 'cheap', decides: unknownUnlessConfParses(conf.checkQuorumDevice), subject: 'the quorum device' },
  { cost: 'cheap', advises: checkWaitsForIscsiLoginUnit, subject: 'the iSCSI login' },
  { cost: 'cheap', advises: ifConfParses(checkSbdTimeoutAgainstQdevice), subject: 'whether sbd trusts the quorum device' },
  { cost: 'cheap', advises: checkCommentEncoding, subject: 'comments of the prerequisites file' },
  { cost: 'cheap', advises: checkMisplacedConfigFiles, explains: true, subject: 'files that muster does not read' },
  { cost: 'cheap', advises: checkEncodingAndLineEndings, subject: 'how the files of other programs were saved' },
  { cost: 'cheap', advises: checkRejoinGuardEnabled, subject: 'the rejoin guard' },
  { cost: 'cheap', advises: checkExecStartPreSleeps, subject: 'sleeps before the daemons' },
  { cost: 'cheap', advises: checkWildcards, explains: true, subject: 'patterns' },
  { cost: 'cheap', advises: checkUnexpandedShellSyntax, explains: true, subject: 'pipes, variables and placeholders' },
  // These findings rule out `muster skip`, which only a run offers.
  { cost: 'cheap', advises: onlyAtStartup(findUnskippablePrerequisites), subject: 'what the daemons require' },
  { cost: 'expensive', advises: checkMountsThatNeedCluster, subject: 'mounts that need the cluster' },
  { cost: 'expensive', advises: checkOtherClusterStarters, subject: 'scripts that start the cluster' },
  { cost: 'expensive', advises: checkCorosyncEnabledWithCrmsh, subject: 'a corosync that crmsh would not disable' },
  { cost: 'expensive', advises: checkCommandsWritableByOthers, subject: 'who can change the programs of commands' },
  { cost: 'expensive', advises: checkRequiredWithTimeout, subject: 'timeouts of required prerequisites' },
  { cost: 'expensive', advises: checkRiskyEntriesFromOldInit, subject: 'entries of an earlier muster init' },
  { cost: 'expensive', advises: checkPrerequisitesBoundToDaemons, subject: 'services that are bound to a daemon' },
  { cost: 'expensive', advises: exceptAtStartup(checkSocketActivatedServices), subject: 'services that run on demand' },
  { cost: 'expensive', advises: exceptAtStartup(checkUntestedListeners), subject: 'services that are active before they work' },
  { cost: 'expensive', advises: ifConfParses(checkWaitForAllBlocksPeers), subject: 'whether the peers would wait for this node' },
  { cost: 'expensive', advises: checkStopOrder, subject: 'the stop order' },
  { cost: 'expensive', advises: checkInstalledStopOrder, subject: 'the stop order that is installed' },
  { cost: 'live', advises: ({ services, files }) => findFullDaemonDisk(services, files), subject: 'free space' },
  { cost: 'cheap', decides: checkSbdDelay, subject: 'the delay of sbd' },
  { cost: 'expensive', advises: checkResourcesMayStart, subject: 'whether resources may start' },
  { cost: 'live', advises: checkRejoinGuardRunning, subject: 'whether the rejoin guard runs' },
  { cost: 'expensive', advises: exceptAtStartup(checkMinimumVersions), subject: 'the versions of systemd, corosync and pacemaker' },
  { cost: 'expensive', advises: ifConfParses(exceptAtStartup(compareCorosyncConfWithPeers)), subject: 'whether the peers have the same corosync.conf' },

  // These checks ask the responsible program, such as systemd or corosync, what the next boot would do.
  { cost: 'live', predicts: checkServicesLoad, subject: 'the units of the services' },
  { cost: 'expensive', predicts: checkFstab, subject: '/etc/fstab' },
  { cost: 'live', predicts: checkRejoinGuardHold, subject: 'a hold' },
  { cost: 'live', predicts: checkPrerequisitesAtNextBoot, subject: 'the prerequisites' },
  { cost: 'live', predicts: checkCrashLoops, subject: 'services that keep crashing' },
  { cost: 'expensive', predicts: checkCommandPrerequisites, subject: 'the prerequisites with a command' },
  { cost: 'expensive', predicts: checkOptionalPrerequisites, subject: 'the optional prerequisites' },
  { cost: 'expensive', predicts: checkCorosyncConfig, subject: 'corosync.conf and the ring address' },
  { cost: 'expensive', predicts: checkSystemdBootTransaction, subject: 'the jobs of the boot' },
  { cost: 'live', predicts: checkRequiredUnits, subject: 'the units that the daemons require' },
  { cost: 'expensive', predicts: checkUnitSettings, subject: 'the programs and files that units name' },
  { cost: 'expensive', predicts: checkCorosyncOptions, subject: 'the options of corosync' },
  { cost: 'expensive', predicts: checkDaemonLibraries, subject: 'the libraries of the daemons' },
  { cost: 'expensive', predicts: checkCibAccess, subject: 'whether pacemaker may write its CIB' },
  { cost: 'expensive', predicts: checkResourceAgents, subject: 'the software of the resources' },
  { cost: 'expensive', predicts: checkResourceBans, subject: 'bans from this node' },
  { cost: 'expensive', predicts: checkSharedStorage, subject: 'storage that the boot takes from the cluster' },
  { cost: 'expensive', predicts: checkDuplicateResourceStarts, subject: 'resources that the boot starts' },

  // These checks compare the running settings with the saved ones.
  { cost: 'expensive', predicts: checkSavedCorosyncSettings, subject: 'the settings of the running corosync' },
  { cost: 'expensive', predicts: checkCorosyncAuthkey, subject: 'the key of corosync' },
  { cost: 'expensive', predicts: checkRoutesToPeers, subject: 'the routes to the peers' },
  { cost: 'expensive', predicts: checkResourceNetwork, subject: 'the networks of the resources' },
  { cost: 'expensive', predicts: checkSavedFirewall, subject: 'the saved firewall' },
  { cost: 'expensive', predicts: checkStandbyStartState, subject: 'the state in which this node joins' },
  { cost: 'live', predicts: checkQuorumAfterReboot, subject: 'the votes' },

  // These checks look back at earlier starts.
  { cost: 'expensive', predicts: checkChangesSinceGoodStart, subject: 'what has changed since the last good start' },
  { cost: 'live', predicts: checkLastStartSucceeded, subject: 'the last start' },

  { cost: 'live', examines: checkPeersAndResources, subject: 'peers and resources' },
  { cost: 'live', examines: checkCorosyncRings, subject: 'the rings of corosync' },
  { cost: 'live', examines: checkRunningRemoteNode, subject: 'the connection of a remote node' },
  { cost: 'live', examines: checkDaemonDisk, subject: 'the disk of the daemons' },
];
