/** Findings about a quorum device and a remote node. */
import type { Case } from './case.ts';
import { plainService } from '../../support/unit-details.ts';

const quorumDevice =
  'quorum {\n  provider: corosync_votequorum\n  device {\n    model: net\n    net {\n      host: q\n    }\n  }\n}\n';

export const roleCases: Case[] = [
  {
    when: 'services leaves out an enabled pacemaker',
    file: 'services: [corosync]',
    units: { 'pacemaker.service': { unitFileState: 'enabled' } },
    found: ['daemon-unlisted error: pacemaker.service is enabled, but `services` leaves it out'],
  },
  {
    when: 'services leaves out the enabled daemons of both roles',
    file: 'services: [corosync]',
    units: {
      'pacemaker.service': { unitFileState: 'enabled' },
      'pacemaker_remote.service': { unitFileState: 'enabled' },
    },
    found: [
      'daemon-unlisted error: pacemaker.service and pacemaker_remote.service are enabled, but `services` leaves them out',
    ],
  },
  {
    when: 'the quorum provider is misspelt',
    files: { '/etc/corosync/corosync.conf': 'quorum {\n  provider: corosync_votquorum\n}\n' },
    found: ['quorum-provider error: corosync_votquorum … corosync does not start'],
  },
  {
    when: 'two_node is left beside a quorum device',
    files: {
      '/etc/corosync/corosync.conf':
        'quorum {\n  provider: corosync_votequorum\n  two_node: 1\n  device {\n    model: net\n  }\n}\n',
    },
    found: ['quorum-device error: both two_node and a quorum device'],
  },
  {
    when: 'nobody would cast the vote of the quorum device',
    file: 'services: [corosync, pacemaker]',
    files: { '/etc/corosync/corosync.conf': quorumDevice },
    found: ['quorum-device warning: corosync.conf has a quorum device'],
  },
  {
    when: 'corosync-qdevice is to be started without a device, and is not even installed',
    file: 'services: [corosync, corosync-qdevice, pacemaker]',
    files: { '/etc/corosync/corosync.conf': 'quorum {\n  provider: corosync_votequorum\n}\n' },
    units: { 'corosync-qdevice.service': { loadState: 'not-found' } },
    found: [
      'unit-missing warning: corosync-qdevice.service … does not exist',
      'quorum-device warning: services: has corosync-qdevice',
    ],
  },
  {
    when: 'a remote node: storage that pacemaker_remote stands on is stopped before it, and something pulls it in without the gate',
    file: 'prerequisites: { disk: { unit: disk } }\nservices: [pacemaker_remote, pcsd]',
    units: {
      'pacemaker_remote.service': {
        unitFileState: 'disabled',
        wantedBy: ['web.service'],
        service: plainService({ timeoutStartMs: 30_000 }),
      },
      'muster-gate.service': { unitFileState: 'disabled' },
      'web.service': { unitFileState: 'enabled', wantedBy: ['multi-user.target'] },
      'disk.service': { unitFileState: 'enabled', wantedBy: ['multi-user.target'] },
    },
    found: [
      'autostart error: web.service is enabled and pulls in pacemaker_remote.service',
      'stop-order warning: disk.service … pacemaker_remote',
      'timeouts note: pacemaker_remote waits … without a limit',
    ],
  },
  {
    when: 'a database is started between corosync and pacemaker',
    file: 'services: [corosync, corosync-qdevice, db, pacemaker]',
    units: { 'corosync-qdevice.service': {}, 'db.service': {} },
    files: { '/etc/corosync/corosync.conf': quorumDevice },
    found: ['gap warning: db.service between corosync and pacemaker'],
  },
];
