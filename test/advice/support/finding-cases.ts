/** What each finding is found in: a node in order, and what is different about it. */
import { plainService } from '../../support/unit-details.ts';
import { autostartCases } from './autostart-cases.ts';
import type { Case } from './case.ts';
import { clusterCases } from './cluster-cases.ts';
import { corosyncCases } from './corosync-cases.ts';
import { deviceCases } from './device-cases.ts';
import type { FakeUnit } from './fake-systemd.ts';
import { guardCases } from './guard-cases.ts';
import { kernelCases } from './kernel-cases.ts';
import { mountCases } from './mount-cases.ts';
import { optionalCases } from './optional-cases.ts';
import { peerCases } from './peer-cases.ts';
import { resourceCases } from './resource-cases.ts';
import { roleCases } from './role-cases.ts';
import { starterCases } from './starter-cases.ts';
import { versionCases } from './version-cases.ts';

export const store = 'prerequisites: { store: { unit: store } }';
const started: FakeUnit = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };
export const safe: FakeUnit = { ...started, before: ['resource-agents-deps.target'] };

const needing = (unit: string): FakeUnit => ({ requires: [unit], after: [unit] });

export const cases: Case[] = [
  { when: 'a node in order', found: [] },
  ...autostartCases,
  ...mountCases,
  {
    when: 'a service is masked',
    units: { 'pacemaker.service': { loadState: 'masked', unitFileState: 'masked' } },
    found: ['unit-masked error: pacemaker.service … is masked'],
  },
  {
    when: 'a service does not exist',
    units: { 'pcsd.service': { loadState: 'not-found', unitFileState: '' } },
    found: ['unit-missing error: pcsd.service … does not exist'],
  },
  {
    when: 'a prerequisite does not exist',
    file: store,
    found: ['unit-missing error: store.service … store … does not exist'],
  },
  {
    when: 'a unit that must not run is masked or missing: that is as it should be',
    file: 'prerequisites: { a: { unit: a, state: inactive }, b: { unit: b, state: inactive } }',
    units: { 'a.service': { loadState: 'masked' } },
    found: [],
  },
  {
    when: 'a unit file is broken',
    file: store,
    units: { 'store.service': { ...safe, loadState: 'bad-setting', loadError: 'it has no ExecStart=' } },
    found: ['unit-bad error: store.service … store … cannot be loaded … it has no ExecStart='],
  },
  {
    when: 'a mount has a broken unit',
    file: 'prerequisites: { data: { mount: /srv/data } }',
    units: { 'srv-data.mount': { loadState: 'bad-setting', before: ['local-fs.target'] } },
    found: ['unit-bad error: srv-data.mount … data … cannot be loaded'],
  },
  {
    when: 'a mount that systemd has no unit for yet',
    file: 'prerequisites: { data: { mount: /srv/data } }',
    found: ['stop-order warning: srv-data.mount'],
  },
  {
    when: 'nothing pulls a prerequisite in',
    file: store,
    units: { 'store.service': { before: ['resource-agents-deps.target'], unitFileState: 'disabled' } },
    found: ['nothing-starts warning: store.service … store … is not running'],
  },
  {
    when: 'a prerequisite runs, whoever started it',
    file: store,
    units: { 'store.service': { before: ['resource-agents-deps.target'], activeState: 'active' } },
    found: [],
  },
  {
    when: 'a required unit would stop before pacemaker',
    file: store,
    units: { 'store.service': started },
    found: ['stop-order warning: store.service … pacemaker'],
  },
  { when: 'the drop-in is there', file: store, units: { 'store.service': safe }, found: [] },
  {
    when: 'pacemaker itself is ordered after it',
    file: store,
    units: { 'store.service': { ...started, before: ['pacemaker.service'] } },
    found: [],
  },
  {
    when: 'a mount of /etc/fstab goes after everything, through the targets of the boot',
    file: 'prerequisites: { data: { mount: /srv/data } }',
    units: { 'srv-data.mount': { ...started, before: ['local-fs.target'] } },
    found: [],
  },
  {
    when: 'the way leads through a target that nothing pulls in',
    file: store,
    units: {
      'idle.target': { before: ['pacemaker.service'] },
      'store.service': { ...started, before: ['idle.target'] },
    },
    found: ['stop-order warning: store.service'],
  },
  {
    when: 'a prerequisite is ordered after pacemaker, whose job muster parks',
    file: store,
    units: { 'store.service': { ...started, after: ['pacemaker.service'] } },
    found: [],
  },
  {
    when: 'systemd has forgotten units that nothing pulls in, so that only they themselves tell of their order',
    file: 'prerequisites: { store: { unit: store } , late: { unit: late } }',
    units: {
      'store.service': { ...safe, wantedBy: ['multi-user.target'], forgotten: true },
      'late.service': { ...started, after: ['middle.service'], forgotten: true },
      'middle.service': { after: ['muster.service'] },
    },
    found: ['deadlock error: late waits for late.service … only after muster.service (through middle.service)'],
  },
  {
    when: 'a prerequisite is ordered after something that is ordered after multi-user.target, which does not wait for muster',
    file: 'prerequisites: { late: { unit: late } }',
    units: {
      'late.service': { ...started, after: ['middle.service'] },
      'middle.service': { after: ['multi-user.target'] },
    },
    found: [],
  },
  {
    when: 'a prerequisite requires pacemaker and is ordered after it',
    file: 'prerequisites: { late: { unit: late } }',
    units: { 'late.service': { ...started, ...needing('pacemaker.service') } },
    found: ['deadlock error: late waits for late.service … only after pacemaker.service and cannot run without it'],
  },
  {
    when: 'a prerequisite needs corosync through another unit, and systemd has forgotten it',
    file: 'prerequisites: { late: { unit: late, start: true } }',
    units: {
      'late.service': { ...needing('middle.service'), forgotten: true },
      'middle.service': { bindsTo: ['corosync.service'], after: ['corosync.service'] },
    },
    found: ['deadlock error: late waits for late.service … only after corosync.service'],
  },
  {
    when: 'only a later service requires the prerequisite that needs pacemaker',
    file: 'prerequisites: { late: { unit: late } }\nservices: [corosync, pacemaker, { unit: web, requires: [late] }]',
    units: { 'late.service': { ...started, ...needing('pacemaker.service') }, 'web.service': {} },
    found: ['requires note: web.service requires late'],
  },
  {
    when: 'a prerequisite is ordered after muster',
    file: 'prerequisites: { late: { unit: late } }',
    units: { 'late.service': { ...started, after: ['muster.service'] } },
    found: ['deadlock error: late'],
  },
  {
    when: 'an optional prerequisite is ordered after muster, which holds the cluster up and no more',
    file: 'prerequisites: { late: { unit: late, required: false, timeout: 1min } }',
    units: { 'late.service': { ...started, after: ['muster.service'] } },
    found: ['deadlock warning: late'],
  },
  {
    when: 'a prerequisite that must be down is ordered after multi-user.target',
    file: 'prerequisites: { late: { unit: late, state: inactive } }',
    units: { 'late.service': { ...started, after: ['multi-user.target'] } },
    found: [],
  },
  {
    when: 'a prerequisite is one of the services',
    file: 'prerequisites: { core: { unit: corosync } }',
    units: { 'corosync.service': { wantedBy: ['some.target'] } },
    found: ['deadlock error: core waits for corosync.service … only after all prerequisites'],
  },
  {
    when: 'crm_mon is missing',
    files: { '/usr/sbin/crm_mon': undefined as never },
    found: ['program-missing error: crm_mon is not installed'],
  },
  {
    when: 'what publishes, and what takes a node out of standby, is missing',
    file: 'publish: true\nstack: { standby: leave }',
    found: [
      'program-missing error: attrd_updater is not installed',
      'program-missing error: crm_attribute is not installed',
    ],
  },
  {
    when: 'ip is missing and nobody needs it',
    files: { '/usr/sbin/ip': undefined as never },
    found: [],
  },
  {
    when: 'ip is missing and a link is awaited',
    file: 'prerequisites: { net: { link: eth0 } }',
    files: { '/usr/sbin/ip': undefined as never },
    found: ['program-missing error: ip is not installed'],
  },
  {
    when: 'ping is missing and a host is to answer it',
    file: 'prerequisites: { gateway: { any: [{ ping: 10.9.0.1 }, { ping: 10.9.0.2 }] } }',
    files: { '/usr/bin/ping': undefined as never },
    found: ['program-missing error: ping is not installed'],
  },
  {
    when: 'ping is missing, and TCP shows the peers too',
    file: 'prerequisites: { peers: { peers: all } }',
    files: { '/usr/bin/ping': undefined as never },
    found: [],
  },
  {
    when: 'a command does not exist',
    file: 'prerequisites: { san: { command: [/opt/check-san, -v] }, any: { command: [true-by-path] } }'.replace(
      'true-by-path',
      "'true'",
    ),
    found: ['program-missing warning: /opt/check-san … san'],
  },
  {
    when: 'a sleep was left behind',
    units: {
      'corosync.service': {
        dropInPaths: ['/etc/systemd/system/corosync.service.d/override.conf'],
        service: plainService({ execStartPre: [['/bin/sleep', '10']] }),
      },
    },
    found: ['sleep-drop-in warning: corosync.service sleeps before it starts (ExecStartPre=/bin/sleep 10)'],
  },
  {
    when: 'a sleep in a shell',
    units: {
      'pacemaker.service': { service: plainService({ execStartPre: [['/bin/sh', '-c', 'logger wait; sleep 30']] }) },
    },
    found: ['sleep-drop-in warning: pacemaker.service'],
  },
  {
    when: 'something else before the start',
    units: {
      'pacemaker.service': {
        service: plainService({
          execStartPre: [
            ['/usr/bin/unsleep', '1'],
            ['sh', '-c', 'echo asleep 3'],
          ],
        }),
      },
    },
    found: [],
  },
  {
    when: 'systemd would end muster too early',
    units: { 'muster.service': { service: plainService({ timeoutStartMs: 600_000 }) } },
    found: ['timeouts warning: systemd … muster.service after 10min … 55min 18s … NotifyAccess=none'],
  },
  {
    when: 'muster can ask systemd for more time',
    units: { 'muster.service': { service: plainService({ timeoutStartMs: 600_000, notifyAccess: 'all' }) } },
    found: [],
  },
  ...clusterCases,
  ...corosyncCases,
  ...deviceCases,
  ...guardCases,
  ...kernelCases,
  ...optionalCases,
  ...versionCases,
  ...peerCases,
  ...resourceCases,
  ...roleCases,
  ...starterCases,
];
