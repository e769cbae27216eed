/** For each cause: how to break a node, and the steps of the advice that repair it. */
import { cp } from 'node:fs/promises';
import { corosyncConf } from '../../../harnesses/lab/cluster-files.ts';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { awaitFencing, enableFencing, endFencing, installFenceAgent } from '../../lab/support/cluster/fence-agent.ts';
import { breaks, cib, conf, encrypt, fill, untilOnline } from '../../lab/support/findings/breaks.ts';
import { fileWith, run, usualFile, type Action, type Step, type Trial } from './follow-advice.ts';

export type Row = readonly [
  code: string,
  arrange: Action | readonly Action[],
  steps: readonly Step[],
  more?: Partial<Trial>,
];

const on =
  (name: string, script: string): Action =>
  lab =>
    run(lab.node(name), script);
const onAll =
  (script: string): Action =>
  lab =>
    Promise.all(lab.nodes.map(node => run(node, script)));
const write =
  (path: string, text: string): Action =>
  lab =>
    lab.node('n1').write(path, text, 0o755);
const fromPeer =
  (path: string): Action =>
  async lab =>
    cp(await lab.node('n2').path(path), await lab.node('n1').path(path), { recursive: true });
const edit = (change: string): string => `sed -i '${change}' ${conf}`;
/** As `systemctl edit`. */
const override = (unit: string, lines = ''): string =>
  `cd /etc/systemd/system; mkdir -p ${unit}.service.d; printf '[Service]\\n${lines}\\n' >${unit}.service.d/override.conf; systemctl daemon-reload`;
const meanwhile = (script: string): string => `systemd-run --unit=meanwhile --expand-environment=no sh -c '${script}'`;
const reinstall = (name: string): string => `dpkg -i /opt/packages/${name}_*.deb`;
/** On a busy machine pacemaker has not given up yet. Without a controller it would not stop for the package. */
const reinstallAfterItsEnd = `while pgrep -x pacemakerd; do sleep 0.3; done; ${reinstall('pacemaker')}`;
const setting = (line: string): string => `echo ${line} >>/etc/default/pacemaker`;

const start = 'systemctl start corosync pacemaker';
const peerRuns = on('n2', start);
const workingConf = `cp /root/working/corosync.conf ${conf}`;
const key = '/etc/corosync/authkey';
const newKey = `head -c 256 /dev/urandom | base64 >${key}`;
const controld = '/usr/lib/pacemaker/pacemaker-controld';
const signalDaemon = (name: string, signal: string): string =>
  `kill -${signal} $(pgrep -P $(systemctl show --value -p MainPID pacemaker) -f pacemaker-${name})`;
/** As a real controller, it first reaches the CIB, so the other daemons have started by then. */
const controllerExits = (status: number): Action =>
  write(controld, `#!/bin/sh\nuntil cibadmin --query >/dev/null 2>&1; do sleep 0.1; done\nexit ${status}\n`);
const addAddress = 'ip address add 10.99.0.1/24 dev host0';
const stopTaker: Step = ['stop it', 'systemctl stop taker'];

const setPortMtu = (lab: Lab, mtu: number) => lab.box.runChecked(['ip', 'link', 'set', 'port-n1', 'mtu', String(mtu)]);
async function setMtu(lab: Lab, mtu: number): Promise<void> {
  for (const { name } of lab.nodes) {
    await lab.box.runChecked(['ip', 'link', 'set', `port-${name}`, 'mtu', String(mtu)]);
    await run(lab.node(name), `ip link set host0 mtu ${mtu}`);
  }
}

const endMisnamed =
  'systemctl kill -s STOP pacemaker && systemctl stop --no-block pacemaker corosync && systemctl kill -s KILL pacemaker && systemctl stop corosync';

const checked = { file: 'version: 1\ndeadline: 5s\n' };
const quorate = { file: `${usualFile}stack: { requireQuorum: true }\n` };
const remote = { file: fileWith('pacemaker_remote') };
const realPcsd = { daemons: 'real', file: usualFile.replaceAll('12s', '40s') } as const;
const qdevice = { file: fileWith('corosync', 'corosync-qdevice, required: true', 'pacemaker') };
/** Keeps the run going while something happens to the stack. */
const lasting = { file: `${usualFile}stack: { settle: 10s }\n` };

const withDevice =
  (tls: string): Action =>
  lab =>
    Promise.all(
      ['n1', 'n2'].map(name =>
        lab
          .node(name)
          .write(
            conf,
            corosyncConf(2).replace(
              'two_node: 1',
              `device {\nmodel: net\nvotes: 1\nnet {\nhost: n3\nalgorithm: ffsplit\ntls: ${tls}\n}\n}`,
            ),
          ),
      ),
    );
const startQnetd = on('n3', 'systemctl start corosync-qnetd');
/** A test follows the advice within the 10 s of the start limit, and a person does not. */
const noStartLimit = override('corosync-qdevice', 'StartLimitInterval=0');
const pcsEverywhere = [
  noStartLimit,
  withDevice('on'),
  startQnetd,
  onAll('echo hacluster:lab | chpasswd; systemctl start pcsd'),
  'pcs host auth n1 n2 n3 -u hacluster -p lab',
];
const nssdb = '/etc/corosync/qdevice/net/nssdb';
const removeDevice = 'pcs quorum device remove';
const addDevice = 'pcs quorum device add model net host=n3 algorithm=ffsplit';

/** Only then the CIB has a checksum. Without its older copies, pacemaker cannot help itself. */
const ranBefore = `${start}; ${untilOnline}; systemctl stop pacemaker corosync; mv /var/lib/pacemaker/cib/cib-* /root`;
const moveCib = 'systemctl stop pacemaker corosync && mv /var/lib/pacemaker/cib/cib* $(mktemp -d /root/cib.XXXXXX)';
const restoreCib = `install -o hacluster -g haclient -m 600 BACKUP ${cib}`;

/** A stand-in with the dependencies of the real unit. It tries the way back to a running cluster, not the repair of sbd. */
const sbd = (before: string): Action[] => [
  write(
    '/etc/systemd/system/sbd.service',
    `[Unit]\nBefore=pacemaker.service\nPartOf=corosync.service\nRefuseManualStart=true\nRefuseManualStop=true
[Service]\nExecStartPre=sh -c '${before}'\nExecStart=/usr/sbin/sbd infinity
[Install]\nRequiredBy=corosync.service pacemaker.service\n`,
  ),
  'cp /bin/sleep /usr/sbin/sbd; systemctl enable sbd',
];
const failsWith = (words: string): string => `test -e /root/repaired || ! echo ${words}`;
const repair = 'touch /root/repaired';

const withFencing: Action[] = [
  lab => installFenceAgent(lab.node('n2')),
  // n1 must be the DC. Only a new DC is sure to note that n1 has left, and an old one may show it online when it is back.
  onAll('systemctl start corosync; until corosync-quorumtool -s; do sleep 0.3; done'),
  `${start}; until crm_mon -1 | grep -q 'Current DC: n1'; do sleep 0.3; done`,
  // The trial ends the fencing, however busy the machine is.
  'crm_attribute --name stonith-timeout --update 10min',
  onAll(`${start}; until crm_mon -1 | grep -q 'Online: . n1 n2'; do sleep 0.3; done`),
  lab => enableFencing(lab.node('n2'), 'n1'),
];
/** n1 is back while n2 still fences it. */
const beingFenced: Action[] = [
  ...withFencing,
  async lab => {
    await lab.node('n1').crash();
    await awaitFencing(lab.node('n2'));
    await lab.node('n1').boot();
    await lab.node('n1').waitForBoot();
  },
];
const letFence: Step = [
  'let the cluster fence this node',
  async lab => {
    await lab.node('n1').crash();
    await endFencing(lab.node('n2'));
    await run(lab.node('n2'), 'until crm_mon -1 | grep -q "OFFLINE: . n1"; do sleep 0.3; done');
    await lab.node('n1').boot();
    await lab.node('n1').waitForBoot();
  },
];

// prettier-ignore
export const rows: readonly Row[] = [
  ['authkey-missing', breaks['authkey-missing'], ['corosync-keygen']],
  ['authkey-invalid', `${encrypt}; echo short >${key}`, [[`copy ${key}`, newKey]]],
  ['corosync-config-missing', breaks['corosync-config-missing'], [[`copy ${conf}`, workingConf]]],
  ['nodelist-missing', edit('/^nodelist {/,/^}/d'), [['add a nodelist', workingConf]], checked],
  ['ring-address-missing', breaks['ring-address-missing'], [['correct the file', workingConf]], { shows: /10\.99\.9\.9/ }],
  ['ring-loopback', [peerRuns, edit('s/10.77.0.11/n1/'), 'sed -i "1i 127.0.1.1 n1" /etc/hosts'],
    [['remove the name', 'sed -i /^127.0.1.1/d /etc/hosts']], { nodes: 2, ...checked }],
  ['node-name-unresolvable', edit('s/10.77.0.11/own/'), [['add the name to /etc/hosts', 'echo 10.77.0.11 own >>/etc/hosts']], checked],
  ['nodeid-twice', [peerRuns, edit('s/nodeid: 2/nodeid: 1/')], [['its own nodeid', workingConf]], { nodes: 2 }],
  ['nodeid-missing', edit('/nodeid/d'), [['add a nodeid', workingConf]]],
  ['corosync-config-invalid', breaks['corosync-config-invalid'], [['copy it', workingConf]], { shows: /brace/ }],
  ['quorum-options-refused', edit('s/provider.*/&\\ntwo_node: 1\\nlast_man_standing: 1\\ndevice {\\nmodel: net\\n}/'), [['correct the section', workingConf]]],
  ['config-version-differs', [on('n2', edit('s/^totem {/&\\nconfig_version: 2/')), peerRuns, edit('s/^totem {/&\\nconfig_version: 1/')],
    [[`copy ${conf}`, fromPeer(conf)]], { nodes: 2, ...lasting }],
  ['crypto-module-missing', `${encrypt}; ${newKey}; mv /usr/lib/*/kronosnet/crypto_nss.so /root`,
    [['install the crypto plugins', 'mv /root/crypto_nss.so /usr/lib/*/kronosnet/']]],
  ['corosync-already-running', 'systemd-run --unit=other -p Type=notify corosync -f',
    [['kill PID', 'pid=$(cat /run/corosync.pid); kill $pid; tail --pid=$pid -f /dev/null']], { shows: /corosync -f/ }],
  ['corosync-port-taken', [peerRuns, breaks['corosync-port-taken']], [stopTaker], { nodes: 2, shows: /python3/ }],
  ['shared-memory-full', breaks['shared-memory-full'], [['at least 64 MB', 'mount -o remount,size=64m /dev/shm']]],
  ['disk-full', breaks['disk-full'], [['free some space', 'rm /var/lib/corosync/fill']], { shows: /100%.*fill/s }],
  ['disk-read-only', 'mount -t tmpfs -o ro tmpfs /var/lib/corosync', [['mount -o remount,rw MOUNTPOINT', 'mount -o remount,rw /var/lib/corosync']], { shows: / ro,/ }],
  ['corosync-hangs', breaks['corosync-hangs'], [['kill -CONT PID', 'systemctl kill -s CONT corosync']], { shows: /\d T/ }],
  ['quorum-provider-missing', breaks['quorum-provider-missing'], [['add `provider', workingConf]]],
  ['quorum-provider-missing', [breaks['quorum-provider-missing'], 'systemctl start corosync'], [['add `provider', workingConf]]],

  ['sbd-watchdog', sbd(failsWith('Cannot open watchdog device')), [['load the driver', repair]]],
  ['sbd-fence-message', sbd(failsWith('Found fencing message - aborting start-up')), [['message LOCAL clear', repair]]],
  ['sbd-device', sbd(failsWith('Opening device /dev/sbd failed')), [['connect the disk', repair]]],
  ['sbd-start-timeout', [...sbd('sleep 2'), override('sbd', 'TimeoutStartSec=1')], [['systemctl edit sbd.service', override('sbd')]]],
  ['sbd-failed', sbd(failsWith('bad option')), [['fix it', repair]], { shows: /bad option/ }],
  ['sbd-awaited', [...sbd('true'), 'echo SBD_SYNC_RESOURCE_STARTUP=yes >/etc/default/sbd'],
    [['SBD_SYNC_RESOURCE_STARTUP=no', 'sed -i s/yes/no/ /etc/default/sbd'],
    'pgrep ^pacemaker- || (systemctl stop --no-block pacemaker corosync && systemctl kill -s KILL pacemaker)']],
  ['qdevice-not-configured', [], [['remove corosync-qdevice', 'sed -i /qdevice/d /etc/muster/muster.yaml']], qdevice],
  ['qdevice-certificates', [...pcsEverywhere, `${removeDevice}; ${addDevice}; rm -r ${nssdb}`], [[`copy the folder ${nssdb}`, fromPeer(nssdb)]], { nodes: 3, ...realPcsd, ...qdevice }],
  ['qdevice-certificates', [...pcsEverywhere, peerRuns], [removeDevice, [addDevice.replace('n3', 'HOST'), addDevice]], { nodes: 3, ...realPcsd, ...qdevice }],
  ['qdevice-unreachable', withDevice('off'), [['the server', startQnetd]], { nodes: 3, ...qdevice, shows: /Connect failed/ }],
  ['dlm-module-missing', write('/etc/systemd/system/dlm.service', `[Service]\nExecStartPre=sh -c '${failsWith('Module dlm not found')}'\nExecStart=sleep infinity\n`),
    [['install the modules', repair]], { file: fileWith('corosync', 'dlm', 'pacemaker') }],

  ['hacluster-missing', 'userdel hacluster',
    ['groupadd -rf haclient && useradd -r -g haclient -s /sbin/nologin hacluster && chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker']],
  ['cib-permissions', breaks['cib-permissions'], [`chown -R hacluster:haclient /var/lib/pacemaker/cib && chmod 600 ${cib}`]],
  ['cib-schema-unknown', [ranBefore, breaks['cib-schema-unknown'], `cibadmin --md5-sum --xml-file ${cib} | tr -d '\\n' >${cib}.sig`],
    [['correct the file', `sed -i s/pacemaker-99.0/pacemaker-3.0/ ${cib}`], `rm -f ${cib}.sig`], { shows: /validate-with/ }],
  ['cib-corrupt', breaks['cib-corrupt'], [moveCib, ['from its peers', on('n2', `${start}; ${untilOnline}`)]], { nodes: 2 }],
  ['cib-corrupt', [`cp ${cib} BACKUP`, ranBefore, breaks['cib-corrupt']], [moveCib, restoreCib]],
  ['fenced', [...beingFenced, on('n2', meanwhile('until crm_mon -1 | grep -q "Node n1: pending"; do sleep 0.3; done; touch /run/fenced'))],
    [['`rejoin: { pause: 60s }`', 'echo "rejoin: { pause: 60s }" >>/etc/muster/muster.yaml']], { nodes: 2 }],
  ['fencing-awaited', [...withFencing, 'attrd_updater -n terminate -U true', lab => awaitFencing(lab.node('n2'))], [letFence], { nodes: 2 }],
  ['joining-slowly', beingFenced, [letFence], { nodes: 2, shows: /Pending Fencing/ }],
  // A stand-in, because all nodes of a lab have the same version. The journal knows the unit only of a logger that still runs.
  ['version-refused', write(controld, '#!/bin/sh\n(echo cluster join with leader n2 failed; sleep 2) | logger\nexit 100\n'),
    [['install the version', reinstall('pacemaker')]]],
  ['subdaemon-missing', `rm ${controld}`, [['reinstall pacemaker', reinstallAfterItsEnd]]],
  ['controller-fails', controllerExits(1), [['fix it', reinstall('pacemaker')]], { shows: /controld/ }],
  ['pacemaker-fatal', controllerExits(100), [['fix it', reinstallAfterItsEnd]], { shows: /controld/ }],
  ['corosync-lost', meanwhile(`${untilOnline}; corosync-cfgtool -H --force`), [], lasting],
  ['controller-restarted', meanwhile(`until crm_node -n; do sleep 0.3; done; ${signalDaemon('controld', 'KILL')}`), [], { quick: false, shows: /signal 9/ }],
  ['controller-stuck', meanwhile(`until ${signalDaemon('controld', 'STOP')}; do sleep 0.05; done`), [['kill -CONT PID', signalDaemon('controld', 'CONT')]], { shows: /\d T/ }],
  ['controller-stuck', meanwhile(`until ${signalDaemon('based', 'STOP')}; do sleep 0.05; done`), [['kill -CONT PID', signalDaemon('based', 'CONT')]], { shows: /\d T/ }],
  ['no-dc-yet', [], [], { quick: false }],
  ['no-dc-yet', [onAll(`${start}; ${untilOnline}`), 'systemctl stop pacemaker corosync', edit('s/name: n1/name: other/')],
    [['correct them', workingConf], endMisnamed], { nodes: 2, shows: /other/ }],
  // A stand-in, because pacemaker 3 lists a renamed node under its new name, as in the row above.
  ['node-unknown', ['mv /usr/sbin/crm_node /root', write('/usr/sbin/crm_node', '#!/bin/sh\necho other\n')], [['restore the name', 'mv /root/crm_node /usr/sbin'], endMisnamed]],

  ['pacemaker-and-remote', 'systemctl start pacemaker_remote; until nc -z n1 3121; do sleep 0.1; done', ['systemctl disable --now pacemaker_remote.service']],
  ['pacemaker-and-remote', `${start}; ${untilOnline}`, ['systemctl disable --now pacemaker.service corosync.service'], remote],
  ['remote-port-taken', breaks['remote-port-taken'], [stopTaker], { ...remote, shows: /python3/ }],
  ['remote-address-missing', [setting('PCMK_remote_address=10.77.0.11'), lab => lab.node('n1').delAddress()], [['configure the address', lab => lab.node('n1').addAddress()]], remote],
  ['remote-certificates', ['ca_file=/root/crt', 'cert_file=/root/crt', 'key_file=/root/key'].map(line => setting(`PCMK_${line}`)),
    [['restore the files', 'openssl req -x509 -nodes -subj /CN=n1 -keyout /root/key -out /root/crt']], { ...remote, shows: /root\/key/ }],
  ['remote-key-missing', 'mv /etc/pacemaker/authkey /root', [['copy /etc/pacemaker/authkey', 'cp /root/authkey /etc/pacemaker']], remote],
  ['remote-fatal', override('pacemaker_remote', 'RestrictAddressFamilies=AF_UNIX'), [['fix it', override('pacemaker_remote')]], { ...remote, shows: /socket/ }],

  ['peers-have-another-key', [onAll(`${encrypt}; ${newKey}`), peerRuns], [['copy both files', fromPeer(key)]], { nodes: 2, ...quorate }],
  ['ring-mtu', [peerRuns, 'ip link set host0 mtu 400'], [['set the same MTU', 'ip link set host0 mtu 1500']], { nodes: 2, ...quorate, shows: /mtu 400/ }],
  ['ring-never-forms', [lab => setMtu(lab, 9000), peerRuns, lab => setPortMtu(lab, 1500)], [['set the same MTU', lab => setPortMtu(lab, 9000)]],
    { nodes: 2, file: usualFile.replaceAll('12s', '60s'), shows: /mtu 9000/ }],
  ['ring-families-differ', [onAll(edit('s/ring0_addr: 10.77.0.1/ring0_addr: n/')), 'echo fd00:77::11 n1 >>/etc/hosts'],
    [['add `ip_version: ipv4`', onAll(`${edit('s/^totem {/&\\nip_version: ipv4/')}`)], ['on all nodes', peerRuns]], { nodes: 2, ...checked }],
  ['ring-address-lost', [start, lab => lab.node('n1').delAddress(), peerRuns], [['configure 10.77.0.11 again', lab => lab.node('n1').addAddress()]], { nodes: 2, ...quorate }],
  ['ring-no-carrier', [peerRuns, lab => lab.node('n1').cut()], [['check the cable', lab => lab.node('n1').heal()]], { nodes: 2, ...quorate, shows: /NO-CARRIER/ }],
  ['waiting-for-peers', [], [['start', peerRuns]], { nodes: 2, ...quorate }],
  ['peers-unreachable', [peerRuns, lab => lab.node('n2').cut()], [['the switch', lab => lab.node('n2').heal()]], { nodes: 3, ...quorate, shows: /disconnected/ }],
  ['quorum-lost', peerRuns, [['start the cluster there: muster up', on('n3', 'muster up')]], { nodes: 4, ...quorate }],
  ['memory-not-locked', breaks['memory-not-locked'], [['LimitMEMLOCK=infinity', `${override('corosync', 'LimitMEMLOCK=infinity')}; ${repair}`]],
    { file: fileWith('corosync, ready: { path: /root/repaired }', 'pacemaker').replace('12s', '20s') }],
  ['corosync-starved', [override('corosync', 'LogFilterPatterns=~lock.*memory'), breaks['memory-not-locked']], [['raise token', `${edit('s/^totem {/&\\ntoken: 10000/')}; ${repair}`]],
    { file: fileWith('corosync, ready: { path: /root/repaired }', 'pacemaker').replace('12s', '20s') }],

  ['pcsd-port-taken', breaks['pcsd-port-taken'], [stopTaker], { ...realPcsd, shows: /python3/ }],
  ['pcsd-address-missing', breaks['pcsd-address-missing'], [['configure the address', addAddress]], realPcsd],
  ['pcsd-permissions', ['cd /var/lib/pcsd; openssl req -x509 -nodes -subj /CN=n1 -keyout pcsd.key -out pcsd.crt; chown nobody pcsd.key', override('pcsd', 'CapabilityBoundingSet=~CAP_DAC_OVERRIDE CAP_DAC_READ_SEARCH')],
    ['chown -R root:root /var/lib/pcsd && chmod 600 /var/lib/pcsd/*'], realPcsd],
  ['pcsd-certificate', 'cd /var/lib/pcsd; echo damaged | tee pcsd.crt pcsd.key', ['mv /var/lib/pcsd/pcsd.crt /var/lib/pcsd/pcsd.key $(mktemp -d /root/pcsd.XXXXXX)'], realPcsd],
  ['pcsd-disk-full', fill('/var/lib/pcsd'), [['free some space', 'rm /var/lib/pcsd/fill']], { ...realPcsd, shows: /100%/ }],
  ['pcsd-environment-missing', breaks['pcsd-environment-missing'], ['touch /etc/default/pcsd'], realPcsd],
  ['pcsd-ruby-failed', 'mv /usr/share/pcsd/bootstrap.rb /root', [['fix it', 'mv /root/bootstrap.rb /usr/share/pcsd']], { ...realPcsd, shows: /bootstrap/ }],

  ['unit-masked', 'systemctl mask pacemaker', ['systemctl unmask pacemaker.service']],
  ['unit-masked', 'systemctl mask --runtime pacemaker', [['add --runtime', 'systemctl unmask --runtime pacemaker.service']]],
  ['unit-missing', 'rm -f /usr/lib/systemd/system/pacemaker.service /etc/init.d/pacemaker; systemctl daemon-reload', [['install its package', reinstall('pacemaker')]]],
  ['start-command-failed', override('pacemaker', 'ExecStartPre=test -e /root/repaired'), [['fix its error', repair]], { shows: /repaired/ }],
  ['program-missing', breaks['program-missing'], [['reinstall its package', reinstall('corosync')]]],
  ['library-missing', 'mv /usr/lib/*/libknet.so.1* /root', [['reinstall', 'mv /root/libknet* /usr/lib/*-linux-gnu/']], { shows: /libknet.* not found/ }],
  ['environment-file-missing', override('pacemaker', 'EnvironmentFile=/root/repaired'), [['restore the file', repair]], { shows: /repaired/ }],
  ['unit-set-up-failed', override('corosync', 'WorkingDirectory=/nowhere'), [['systemctl edit corosync.service', override('corosync')]], { shows: /CHDIR/ }],
  ['start-limit', [override('corosync', '[Unit]\\nStartLimitBurst=1\\nStartLimitIntervalSec=1h'), 'systemctl start corosync; ! systemctl restart corosync'], ['systemctl reset-failed corosync.service']],
  ['start-timeout', override('corosync', 'ExecStartPre=sleep 2\\nTimeoutStartSec=1'), [['raise its TimeoutStartSec=', override('corosync', 'ExecStartPre=sleep 2')]]],
  ['crashed', meanwhile(`${untilOnline}; systemctl kill -s SEGV corosync`), [], lasting],
  ['killed', `${start}; ${untilOnline}; systemctl kill -s KILL corosync`, []],
  ['killed', meanwhile(`${untilOnline}; systemctl kill -s KILL corosync`), [], { ...lasting, shows: /SIGKILL/ }],
];

/** Why the lab cannot have the other causes. */
export const notInTheLab: Readonly<Record<string, string>> = {
  'access-denied': 'a container has no security policy and no kernel log of its own',
  'out-of-memory': 'the lab gives its nodes no memory controller, so only the memory of the host could run out',
};
