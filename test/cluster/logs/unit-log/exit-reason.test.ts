import { expect, test } from 'vitest';
import { extractExitReason, mayStillLogExitReason } from '../../../../src/cluster/logs/unit-log.ts';

const corosyncLog = [
  'Starting corosync.service - Corosync Cluster Engine...',
  '  [MAIN  ] Corosync Cluster Engine 3.1.7 starting up',
  '  [MAIN  ] parse error in config: This totem parser can only parse version 2 configurations.',
  '  [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.',
  'corosync.service: Main process exited, code=exited, status=8/n/a',
];
const pcsdLog = [
  'pcsd.service: Main process exited, code=exited, status=1/FAILURE',
  'E, [2026-11-22T11:40:48.402 #00000]    ERROR -- : Unable to start pcsd daemon, exiting: [Errno 98] Address already in use ',
];
const qdeviceLog = [
  'Starting corosync-qdevice.service - Corosync Qdevice daemon...',
  "Can't init nss (-8174): security library: bad database.",
  'corosync-qdevice.service: Main process exited, code=exited, status=1/FAILURE',
  "corosync-qdevice.service: Failed with result 'exit-code'.",
];

const pacemakerLog = [
  ' notice: Disconnected from Corosync',
  ' notice: Shutdown complete',
  ' notice: Shutting down and staying down after fatal error',
  'pacemaker.service: Deactivated successfully.',
];

test.each([
  {
    title: 'corosync: the line before it says that it exits',
    unit: 'corosync.service',
    log: corosyncLog,
    says: 'parse error in config: This totem parser can only parse version 2 configurations.',
  },
  {
    title: 'corosync, on a busy node: systemd has announced its end meanwhile',
    unit: 'corosync.service',
    log: [
      ...corosyncLog.slice(0, 3),
      ...corosyncLog.slice(4),
      'Failed to start corosync.service - Corosync Cluster Engine.',
      ...corosyncLog.slice(3, 4),
    ],
    says: 'parse error in config: This totem parser can only parse version 2 configurations.',
  },
  {
    title: 'corosync: a part of it that refuses its settings',
    unit: 'corosync.service',
    log: [
      '  [QUORUM] Quorum provider: corosync_votequorum failed to initialize.',
      "  [SERV  ] Service engine 'corosync_quorum' failed to load for reason 'configuration error: two_node and quorum device cannot be configured at the same time!'",
      '  [MAIN  ] Corosync Cluster Engine exiting with status 20 at service.c:356.',
    ],
    says: 'configuration error: two_node and quorum device cannot be configured at the same time!',
  },
  {
    title: 'corosync 2.4.5 and 3 with udp or udpu, whose ring address is missing',
    unit: 'corosync.service',
    log: [
      '  [TOTEM ] Initializing transport (UDP/IP Unicast).',
      '  [TOTEM ] One of your ip addresses are now bound to localhost. Corosync would not work correctly.',
      'corosync.service: Main process exited, code=exited, status=15/n/a',
    ],
    says: 'One of your ip addresses are now bound to localhost. Corosync would not work correctly.',
  },
  {
    title: 'pcsd: its error in its own file',
    unit: 'pcsd.service',
    log: pcsdLog,
    says: 'Unable to start pcsd daemon, exiting: [Errno 98] Address already in use',
  },
  {
    title: 'corosync-qdevice: the line before its end',
    unit: 'corosync-qdevice.service',
    log: qdeviceLog,
    says: "Can't init nss (-8174): security library: bad database",
  },
  {
    title: 'corosync-qdevice: its last line, although systemd was sooner to tell of its end',
    unit: 'corosync-qdevice.service',
    log: [...qdeviceLog.slice(0, 1), ...qdeviceLog.slice(2), ...qdeviceLog.slice(1, 2)],
    says: "Can't init nss (-8174): security library: bad database",
  },
  {
    title: 'corosync-qdevice that systemd starts again',
    unit: 'corosync-qdevice.service',
    log: [...qdeviceLog, 'Stopped corosync-qdevice.service - Corosync Qdevice daemon.', ...qdeviceLog.slice(0, 1)],
    says: "Can't init nss (-8174): security library: bad database",
  },
  {
    title: 'corosync-qdevice that ended without a word',
    unit: 'corosync-qdevice.service',
    log: qdeviceLog.filter(line => !line.startsWith("Can't")),
  },
  { title: 'corosync-qdevice that has not ended', unit: 'corosync-qdevice.service', log: qdeviceLog.slice(0, 2) },
  {
    title: 'pacemaker: its last word, that it stays down',
    unit: 'pacemaker.service',
    log: pacemakerLog,
    says: 'Shutting down and staying down after fatal error',
  },
  {
    title: 'pacemaker that stayed down once, and was stopped in order since',
    unit: 'pacemaker.service',
    log: [
      ...pacemakerLog,
      ...pacemakerLog.slice(0, 2),
      'Stopped pacemaker.service - Pacemaker High Availability Cluster Manager.',
    ],
  },
  { title: 'corosync killed before it could say anything', unit: 'corosync.service', log: corosyncLog.slice(0, 2) },
  { title: 'nothing logged', unit: 'pcsd.service', log: [] },
  { title: 'a unit whose words are not known', unit: 'other.service', log: corosyncLog },
])('$title', ({ unit, log, says }) => {
  expect(extractExitReason(unit, log)).toBe(says);
});

test.each([
  ['corosync that ended, whose words are not in the journal yet', 'corosync.service', corosyncLog.slice(-1), true],
  ['corosync that has said why', 'corosync.service', corosyncLog, false],
  [
    'corosync that was killed',
    'corosync.service',
    ['corosync.service: Main process exited, code=killed, status=9/KILL'],
    false,
  ],
  ['pacemaker that ended well, as systemd sees it', 'pacemaker.service', pacemakerLog.slice(-1), true],
  [
    'pacemaker that failed',
    'pacemaker.service',
    ['pacemaker.service: Main process exited, code=exited, status=1/FAILURE'],
    false,
  ],
  ['a unit whose words are not known', 'other.service', [], false],
])('the log shows whether %s may still log its exit reason', (_, unit, log, expected) => {
  expect(mayStillLogExitReason(unit, log)).toBe(expected);
});
