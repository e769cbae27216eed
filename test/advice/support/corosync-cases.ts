/** Findings about corosync.conf and what works with corosync. */
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { memberLists, multicast, twoRings, unicast, withDevice } from '../../support/corosync-2.ts';
import type { Case } from './case.ts';
import { cib } from './cib.ts';
import type { FakeUnit } from './fake-systemd.ts';

const waits = 'prerequisites: { data: { path: /srv/ready } }';
const confPath = '/etc/corosync/corosync.conf';
const withCib = (conf: string) => ({ [confPath]: conf, '/var/lib/pacemaker/cib/cib.xml': cib('') });

const usual: readonly (readonly [string, string])[] = [
  ['unicast', unicast],
  ['two rings', twoRings],
  ['multicast', multicast()],
];

const sbdWith = (settings: string, device = 'model: net') => ({
  units: { 'corosync-qdevice.service': { unitFileState: 'disabled' } },
  file: 'services: [corosync, corosync-qdevice, pacemaker]',
  files: {
    '/etc/sysconfig/sbd': settings,
    [confPath]: `quorum {\n  provider: corosync_votequorum\n  device {\n    ${device}\n  }\n}\n`,
  },
});

const sbdCases: readonly Case[] = [
  {
    when: 'sbd without a disk distrusts a quorum device with the usual times',
    ...sbdWith('SBD_WATCHDOG_DEV=/dev/watchdog\n'),
    found: ['timeouts warning: sbd does not trust … (30s) … SBD_WATCHDOG_TIMEOUT in /etc/sysconfig/sbd (5s)'],
  },
  {
    when: 'sbd without a disk waits longer than a quorum device',
    ...sbdWith('SBD_WATCHDOG_TIMEOUT=35\n'),
    found: [],
  },
  {
    when: 'a quorum device that is quick enough for sbd',
    ...sbdWith('SBD_WATCHDOG_TIMEOUT=15s\n', 'model: net\n    sync_timeout: 15000'),
    found: [],
  },
  { when: 'sbd with a disk beside a quorum device', ...sbdWith('SBD_DEVICE=/dev/sdx\n'), found: [] },
];

const arbitrator = (changes: FakeUnit = {}) => ({
  'booth-arbitrator.service': { unitFileState: 'enabled', ...changes },
  'pacemaker.service': { unitFileState: 'disabled', conflictedBy: ['booth-arbitrator.service'] },
});

export const corosyncCases: Case[] = [
  {
    when: 'this node follows its peers before they would fence it',
    file: 'stack: { followPeers: true }\nprerequisites: { san: { path: /run/san, required: false, timeout: 5min } }',
    files: withCib(corosyncConf(3)),
    found: [],
  },
  {
    when: 'this node cannot follow its peers, because a prerequisite is required',
    file: `stack: { followPeers: true }\n${waits}`,
    files: withCib(corosyncConf(3)),
    found: ['dc-deadtime warning: without a limit'],
  },
  ...['totem {\nversion: 2\n', '}\n', 'quorum\n{\n}\n'].map(mistake => ({
    when: `corosync.conf begins with ${JSON.stringify(mistake)}, so its settings prove nothing`,
    file: waits,
    files: withCib(mistake + corosyncConf(3)),
    found: [],
  })),
  {
    when: 'a unit that conflicts with pacemaker is started at boot',
    units: arbitrator(),
    found: ['conflict warning: booth-arbitrator.service is enabled … conflicts with pacemaker.service'],
  },
  {
    when: 'a unit that conflicts with pacemaker has nothing to do here',
    units: arbitrator({ conditionAt: 7, conditionResult: false }),
    found: [],
  },
  {
    when: 'a unit that conflicts with pacemaker is not started at boot',
    units: arbitrator({ unitFileState: 'disabled' }),
    found: [],
  },
  ...usual.map(([what, conf]) => ({
    when: `nothing is wrong with a usual file of SLES 15: ${what}`,
    file: waits,
    files: withCib(conf),
    found: ['cluster-waits note'],
  })),
  {
    when: 'a file of SLES 15 with a quorum device',
    file: `services: [corosync, corosync-qdevice, pacemaker]`,
    units: { 'corosync-qdevice.service': { unitFileState: 'disabled' } },
    files: withCib(withDevice),
    found: [],
  },
  ...sbdCases,
  {
    when: 'three nodes of corosync 2 that its file names nowhere',
    file: waits,
    files: withCib(multicast(3)),
    found: ['dc-deadtime warning: without a limit'],
  },
  {
    when: 'three nodes of corosync 2 in lists of members',
    file: waits,
    files: withCib(memberLists),
    found: ['dc-deadtime warning: without a limit'],
  },
];
