/** Why pacemaker_remote does not start, or why the cluster cannot connect to it. */
import { pacemaker, pacemakerRemote as remote } from '../../cluster/units.ts';
import { addListenAddress, anyOf, causes, endsFor, logged, ofCluster, when } from '../cause.ts';
import { exited, fixPacemakerError } from './pacemaker.ts';

const remoteIsDown = 'pacemaker_remote shuts down for good, so the cluster cannot run resources on this node';
const staysDown = { ...ofCluster, why: remoteIsDown, rerun: 'up' } as const;
const settings = '/etc/default/pacemaker /etc/sysconfig/pacemaker';

export const pacemakerRemoteCauses = causes(staysDown, {
  'pacemaker-and-remote': {
    message: 'pacemaker and pacemaker_remote both run on this node',
    why: 'they need the same sockets, so the second one shuts down for good',
    todo: 'keep only one of them; on a cluster node: systemctl disable --now pacemaker_remote.service; on a remote node: systemctl disable --now pacemaker.service corosync.service',
    find: anyOf(
      logged(remote, /Could not start \S+ IPC server: Address already in use/),
      ...[pacemaker, remote].map(unit => logged(unit, /Verify pacemaker and pacemaker_remote are not both enabled/)),
    ),
  },
  'remote-port-taken': {
    message: "another program uses pacemaker_remote's port (3121, or PCMK_remote_port)",
    todo: `find the program: ss -ltnp "sport = :3121"; stop it, or set another PCMK_remote_port (grep PCMK_remote_port ${settings}) and the same port in the cluster's resource for this node`,
    find: logged(remote, /Cannot (?:bind to|listen on) \S+: Address already in use/),
  },
  'remote-address-missing': {
    message: 'no interface has the address that pacemaker_remote should listen on',
    todo: `compare: ip -brief address; grep PCMK_remote_address ${settings}; ${addListenAddress}`,
    find: logged(remote, /Cannot bind to \S+: Cannot assign requested address|Unable to get IP address\(es\) for /),
  },
  'remote-certificates': {
    message: 'pacemaker_remote cannot use its certificates',
    todo: `check that these files exist and belong together: grep -e PCMK_ca_file -e PCMK_cert_file -e PCMK_key_file -e PCMK_crl_file ${settings}; restore the files or correct the settings`,
    find: logged(remote, /Failed to set X509 (?:CA file|CRL file|cert\/key pair)/),
  },
  'remote-key-missing': {
    message: 'the key of pacemaker_remote is missing',
    why: 'it runs, but the cluster cannot connect to it',
    todo: 'copy /etc/pacemaker/authkey from a cluster node',
    find: endsFor('no-remote-key'),
  },
  'remote-fatal': {
    message: 'pacemaker_remote shut down for good (exit status 100)',
    why: 'it cannot accept connections of the cluster, and systemd counts this as a success',
    todo: fixPacemakerError,
    find: when(
      ({ culprit }) => culprit === remote,
      anyOf(
        logged(remote, /Cannot (?:bind to|listen on)|Failed to create (?:TLS listener|.*IPC server)/),
        endsFor('ended-for-good'),
        exited(remote, 100),
      ),
    ),
  },
});
