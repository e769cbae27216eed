/** These causes explain why pacemaker or pacemaker_remote does not start, exits again, or does not join. */
import {
  missingListenAddressRemedy,
  suggestReadingUnitLog,
  suggestRemedyForHungDaemon,
} from '../../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote as remote } from '../../cluster/unit-names.ts';
import {
  clusterCauseDefaults,
  defineCauses,
  matchActiveUnit,
  matchAny,
  matchFailedUnit,
  matchIf,
  matchReasonCode,
  matchToolOutput,
  matchUnitLog,
  matchUnless,
  noQuorumMatcher,
  type CauseMatcher,
} from './matchers.ts';

const runsNothing = 'pacemaker is running, but this node has not joined the cluster and runs no resources';
const notOnline = { ...clusterCauseDefaults, effect: runsNothing };
const cib = '/var/lib/pacemaker/cib';
/**
 * The shell command that remedies suggest for killing pacemaker. It runs `systemctl stop` first, because systemd would
 * otherwise restart the killed daemon.
 */
const killPacemaker = 'systemctl stop --no-block pacemaker corosync && systemctl kill -s KILL pacemaker';
/**
 * The command that suspends pacemaker. The remedy for a wrong node name runs it before killing pacemaker. Otherwise
 * pacemaker would request a shutdown, which the peers would carry out after its next start.
 */
const freezePacemaker = 'systemctl kill -s STOP pacemaker';
const endMisnamed = `a misnamed pacemaker cannot stop, so kill it if it runs no resources (its peers may fence this node): ${freezePacemaker} && ${killPacemaker} && systemctl stop corosync`;
/**
 * The remedy that searches pacemaker.log for errors. It also greps for `fatal`, because pacemaker names a daemon that
 * failed permanently only in the warning `had fatal failure`.
 */
const fixPacemakerError =
  'find the error and fix it: grep -e error -e crit -e fatal /var/log/pacemaker/pacemaker.log | tail -30';

const matchPacemakerLog = (pattern: RegExp): CauseMatcher => matchUnitLog(pacemaker, pattern);

function matchExitStatus(unit: string, status: number, note = ''): CauseMatcher {
  return matchFailedUnit(
    candidate => candidate.unit === unit && candidate.exitStatus === status && `exited with status ${status}${note}`,
  );
}

/**
 * The causes of a failed pacemaker start that lie in its installation or files, such as a missing user hacluster or an
 * unreadable cib.xml.
 */
export const pacemakerFileCauses = defineCauses(notOnline, {
  'hacluster-missing': {
    message: 'the user hacluster does not exist',
    effect: 'pacemaker runs its daemons as this user and does not start without it',
    // The remedy creates the user hacluster by hand. Reinstalling pacemaker would fail, because dpkg refuses all work
    // while that user is missing.
    remedy:
      'check the user: getent passwd hacluster; if it should come from a directory service, repair that service; otherwise create it: groupadd -rf haclient && useradd -r -g haclient -s /sbin/nologin hacluster && chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker',
    find: matchAny(matchPacemakerLog(/Cluster user \S+ does not exist/), matchExitStatus(pacemaker, 67, ' (no user)')),
  },
  'cib-permissions': {
    message: 'pacemaker is not allowed to read its configuration (CIB)',
    remedy: `restore the owner and mode: chown -R hacluster:haclient ${cib} && chmod 600 ${cib}/cib.xml`,
    find: matchPacemakerLog(
      /\/cib(?:\/cib\.xml(?:\.sig)?)? must be owned and writable|\/cib\/cib\.xml: .*Permission denied/,
    ),
  },
  'cib-schema-unknown': {
    message: 'the cluster configuration (CIB) is invalid or needs a newer pacemaker',
    effect: 'pacemaker shuts down, stops corosync as well, and stays down',
    remedy: `compare the versions on all nodes: pacemakerd --version; install the version of the others here; if they are the same, find the error: crm_verify -V --xml-file ${cib}/cib.xml; correct the file and remove its old checksum: rm -f ${cib}/cib.xml.sig`,
    find: matchPacemakerLog(
      /does not conform to the configured schema|CIB does not validate with |Cannot validate CIB with .*validate-with/,
    ),
  },
  'cib-corrupt': {
    message: "this node's copy of the cluster configuration (CIB) is damaged",
    // The remedy stops pacemaker first, because it may write the damaged files again. The checksum files move too,
    // because pacemaker would reject a restored backup that does not match them.
    remedy: `move the copy away: systemctl stop pacemaker corosync && mv ${cib}/cib* $(mktemp -d /root/cib.XXXXXX); this node gets a new one from its peers; if it has none, restore a backup: install -o hacluster -g haclient -m 600 BACKUP ${cib}/cib.xml`,
    // The pattern leaves out `Primary configuration corrupt or unusable`, because pacemaker also logs that on a new
    // node that has no cib.xml yet.
    find: matchPacemakerLog(
      /cib\.xml(?: is corrupt|:\d+: parser error)|Cluster configuration file \S+ is corrupt|Archiv(?:ing|ed) unusable file \S+|Archived \S+ and \S+ in \S+ after digest mismatch|assert(?:ion)? at cib_ops/,
    ),
  },
});

/**
 * The causes of a pacemaker that starts but then exits or does not come online, for example because its node was
 * fenced.
 */
export const pacemakerFailureCauses = defineCauses(notOnline, {
  fenced: {
    message: 'pacemaker was told that its node had been fenced',
    effect: 'pacemaker shuts down, stops corosync as well, and stays down until an administrator has checked the node',
    remedy:
      'find out on another node when and why: stonith_admin --history "*"; if this node was back before its fencing was confirmed, set `rejoin: { pause: 60s }` in the prerequisites file to prevent that; check that this node is healthy and may rejoin',
    find: matchPacemakerLog(/allegedly just fenced by .+ for \S+/),
  },
  'subdaemon-missing': {
    message: "one of pacemaker's daemons cannot be executed",
    effect: 'pacemaker gives up and stops corosync as well',
    remedy:
      'find out what happened to its files: ls -l /usr/lib*/pacemaker /usr/libexec/pacemaker; reinstall pacemaker',
    find: matchPacemakerLog(/Could not execute (?:subdaemon |\/\S*\/)pacemaker-\w+: /),
  },
  'version-refused': {
    message: 'the DC does not let this node join',
    effect: 'its pacemaker is probably older than that of all members. It shuts down and stays down',
    remedy: 'compare on all nodes: pacemakerd --version; install the version of the others here',
    find: matchPacemakerLog(
      /cluster join with leader \S+ failed|Local feature set \(\S+\) is incompatible with DC's \(\S+\)/,
    ),
  },
  'controller-fails': {
    message: '{daemon} exits again and again',
    effect: 'pacemaker restarts it until it gives up, so this node never joins or soon leaves again',
    remedy: fixPacemakerError,
    find: matchPacemakerLog(
      /(?:Subdaemon (?=\S+ exceeded maximum respawn count)|respawn count exceeded by )(?<daemon>pacemaker-\w+)/,
    ),
  },
  'pacemaker-fatal': {
    message: 'pacemaker shut down for good (exit status 100)',
    effect:
      'one of its daemons failed in a way that a restart cannot fix. systemd counts this as a success, and corosync stops too',
    remedy: fixPacemakerError,
    find: matchAny(
      matchPacemakerLog(/staying down after fatal error|Inhibiting respawn|had fatal failure/),
      matchReasonCode('ended-for-good'),
      matchExitStatus(pacemaker, 100),
    ),
  },
  'corosync-lost': {
    message: 'pacemaker lost its connection to corosync',
    remedy: suggestReadingUnitLog(corosync),
    find: matchUnless(
      matchActiveUnit(corosync),
      matchPacemakerLog(/Lost connection to cluster layer|Could not connect to Corosync|Lost connection to Corosync/),
    ),
  },
  'controller-restarted': {
    message: '{daemon} exited and was restarted',
    effect: 'this node has to join again after each restart, and it was not back in time',
    remedy:
      'find out why it exited: grep -e error -e crit -e terminated /var/log/pacemaker/pacemaker.log | tail -30; if it happens again, check the cluster: crm_mon -1',
    find: matchPacemakerLog(
      /(?<daemon>pacemaker-\w+)\[\d+\] (?:terminated with signal|dumped core|exited with status (?!102))/,
    ),
  },
  'sbd-awaited': {
    message: 'pacemaker waits for sbd before it starts its own daemons',
    effect: 'with SBD_SYNC_RESOURCE_STARTUP, sbd must tell pacemaker to continue. It does not if it is down or too old',
    remedy: `check sbd: systemctl status sbd.service; if it runs, update it, or set SBD_SYNC_RESOURCE_STARTUP=no in /etc/sysconfig/sbd (Debian: /etc/default/sbd); pacemaker cannot stop without sbd either, so kill it if it still has no daemons: pgrep ^pacemaker- || (${killPacemaker})`,
    find: matchUnless(
      matchPacemakerLog(/Received startup-trigger from SBD/),
      matchPacemakerLog(/Waiting for startup-trigger from SBD/),
    ),
  },
  'controller-stuck': {
    message: "one of pacemaker's daemons does not answer",
    remedy: suggestRemedyForHungDaemon('$(pgrep ^pacemaker)'),
    find: matchAny(
      // pacemaker also logs `is unresponsive to ipc` for a daemon that was only slow to start. So muster ignores the
      // line if the start failed over quorum, fencing or joining.
      matchUnless(
        matchAny(noQuorumMatcher, matchReasonCode('unclean', 'pending', 'no-dc')),
        matchPacemakerLog(/pacemaker-\w+\[\d+\] is unresponsive to ipc/i),
      ),
      // If crm_mon still lists no nodes, the daemon pacemaker-controld hangs, because a working one lists them two
      // seconds after its start.
      matchReasonCode('no-nodes'),
    ),
  },
  'fencing-awaited': {
    message: 'the cluster wants to fence this node',
    effect: 'this node gets no resources and may be reset at any moment',
    remedy:
      'find out on another node why fencing fails: crm_mon -1; stonith_admin --history "*"; repair the fence device and let the cluster fence this node',
    rerun: 'up',
    find: matchReasonCode('unclean'),
  },
  'node-unknown': {
    message: 'the cluster does not know this node under its name',
    effect: 'its name in corosync.conf or its host name has changed, and the cluster knows it by another one',
    remedy: `compare the names: crm_node --list; crm_node --name; grep name: /etc/corosync/corosync.conf; restore the name, the same on all nodes; with a \`name:\` for each node in corosync.conf, the host name no longer matters; ${endMisnamed}`,
    rerun: 'up',
    // Pacemaker 3 lists a renamed node under its new name, but as offline, because the cluster's coordinator (DC) does
    // not let it join.
    find: matchAny(
      matchReasonCode('not-listed'),
      matchIf(matchReasonCode('offline'), matchPacemakerLog(/Could not obtain a node name for/)),
    ),
  },
  // This comes after `node-unknown`, because a node that the DC does not let in also shows no DC at times.
  'no-dc-yet': {
    message: 'no DC was elected within the time that pacemaker was given',
    effect:
      'the cluster starts nothing without a DC. A first node waits for dc-deadtime (20s by default) before it elects itself',
    remedy: `check whether this node is online now: crm_mon -1; if so, set readyTimeout of pacemaker to more than dc-deadtime; if not, compare on all nodes: grep name: /etc/corosync/corosync.conf; if the names differ, correct them; ${endMisnamed}`,
    rerun: 'up',
    find: matchAny(matchReasonCode('no-dc'), matchToolOutput('crm_mon', /^\s*\* Current DC: NONE/)),
  },
  'joining-slowly': {
    message: 'this node was still joining when its time ran out',
    effect:
      'it gets no resources before it has joined. A pending fencing delays this, and so does a peer that is busy or has another version',
    remedy:
      'check whether it is online now: crm_mon -1; if so, set a longer readyTimeout; if its fencing is pending, repair the fence device and let the cluster fence this node; otherwise find the error on the DC and fix it: journalctl -b -u pacemaker.service | grep -i -e join -e version',
    rerun: 'up',
    find: matchReasonCode('pending'),
  },
});

// The remaining causes explain why pacemaker_remote does not start, or why the cluster cannot connect to it.

const remoteIsDown = 'pacemaker_remote shuts down for good, so the cluster cannot run resources on this node';
const staysDown = { ...clusterCauseDefaults, effect: remoteIsDown, rerun: 'up' } as const;
const settings = '/etc/default/pacemaker /etc/sysconfig/pacemaker';

export const pacemakerRemoteCauses = defineCauses(staysDown, {
  'pacemaker-and-remote': {
    message: 'pacemaker and pacemaker_remote both run on this node',
    effect: 'they need the same sockets, so the second one shuts down for good',
    remedy:
      'keep only one of them; on a cluster node: systemctl disable --now pacemaker_remote.service; on a remote node: systemctl disable --now pacemaker.service corosync.service',
    find: matchAny(
      matchUnitLog(remote, /Could not start \S+ IPC server: Address already in use/),
      ...[pacemaker, remote].map(unit =>
        matchUnitLog(unit, /Verify pacemaker and pacemaker_remote are not both enabled/),
      ),
    ),
  },
  'remote-port-taken': {
    message: "another program uses pacemaker_remote's port (3121, or PCMK_remote_port)",
    remedy: `find the program: ss -ltnp "sport = :3121"; stop it, or set another port here and in the cluster's resource for this node; to see the setting: grep PCMK_remote_port ${settings}`,
    find: matchUnitLog(remote, /Cannot (?:bind to|listen on) \S+: Address already in use/),
  },
  'remote-address-missing': {
    message: 'no interface has the address that pacemaker_remote should listen on',
    remedy: `compare: ip -brief address; grep PCMK_remote_address ${settings}; ${missingListenAddressRemedy}`,
    find: matchUnitLog(
      remote,
      /Cannot bind to \S+: Cannot assign requested address|Unable to get IP address\(es\) for /,
    ),
  },
  'remote-certificates': {
    message: 'pacemaker_remote cannot use its certificates',
    remedy: `check that these files exist and belong together: grep -e PCMK_ca_file -e PCMK_cert_file -e PCMK_key_file -e PCMK_crl_file ${settings}; restore the files or correct the settings`,
    find: matchUnitLog(remote, /Failed to set X509 (?:CA file|CRL file|cert\/key pair)/),
  },
  'remote-key-missing': {
    message: 'the key of pacemaker_remote is missing',
    effect: 'it runs, but the cluster cannot connect to it',
    remedy: 'copy /etc/pacemaker/authkey from a cluster node',
    find: matchReasonCode('no-remote-key'),
  },
  'remote-fatal': {
    message: 'pacemaker_remote shut down for good (exit status 100)',
    effect: 'it cannot accept connections of the cluster, and systemd counts this as a success',
    remedy: fixPacemakerError,
    find: matchIf(
      ({ culprit }) => culprit === remote,
      matchAny(
        matchUnitLog(remote, /Cannot (?:bind to|listen on)|Failed to create (?:TLS listener|.*IPC server)/),
        matchReasonCode('ended-for-good'),
        matchExitStatus(remote, 100),
      ),
    ),
  },
});
