/** Findings about what starts the cluster at boot, past muster or not at all. */
import { daemonsEnabledFlagPath } from '../../../src/start/gate/cluster-enabled.ts';
import type { Case } from './case.ts';
import type { FakeUnit } from './fake-systemd.ts';

const started: FakeUnit = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };
const enabled: FakeUnit = { unitFileState: 'enabled' };
const disabled: FakeUnit = { unitFileState: 'disabled' };
const daemons = { 'corosync.service': started, 'pacemaker.service': started };
const device: FakeUnit = { ...enabled, requires: ['corosync.service'] };
const startsFolder = '/etc/systemd/system/muster-starts.target.wants';
const filesOf020 = Object.fromEntries(
  [daemonsEnabledFlagPath, `${startsFolder}/corosync.service`, `${startsFolder}/pacemaker.service`].map(path => [
    path,
    '',
  ]),
);
const unitsOf020 = {
  'muster-gate.service': disabled,
  'corosync.service': enabled,
  'pacemaker.service': enabled,
  'corosync-qdevice.service': { ...device, wantedBy: ['pacemaker.service'] },
};

export const autostartCases: Case[] = [
  {
    when: 'the daemons are enabled, and muster is not',
    units: { ...daemons, 'muster.service': disabled, 'muster-gate.service': disabled },
    found: ['autostart warning: corosync.service is enabled', 'autostart warning: pacemaker.service is enabled'],
  },
  {
    when: 'the daemons and muster are enabled, and the gate is not',
    units: { ...daemons, 'muster-gate.service': disabled },
    found: ['autostart error: corosync.service is enabled', 'autostart error: pacemaker.service is enabled'],
  },
  {
    when: 'pcsd is enabled, by which other nodes reach this one while it waits',
    units: { 'pcsd.service': started },
    found: [],
  },
  {
    when: 'muster stands in front of the enabled daemons',
    files: { [daemonsEnabledFlagPath]: '' },
    units: { ...daemons, 'corosync-qdevice.service': device },
    found: [],
  },
  {
    when: 'the node is as 0.2.0 has left it',
    files: filesOf020,
    units: unitsOf020,
    found: ['not-at-boot warning: an earlier muster … if muster cannot run'],
  },
  {
    when: 'a preset has disabled muster on a node of 0.2.0',
    files: filesOf020,
    units: { ...unitsOf020, 'muster.service': disabled },
    found: ['not-at-boot error: muster.service is not enabled … although its daemons are enabled'],
  },
  {
    when: 'nothing starts the cluster at boot',
    units: { 'muster.service': disabled },
    found: ['not-at-boot note: muster.service is not enabled'],
  },
  {
    when: 'muster is not installed',
    units: { 'muster.service': { loadState: 'not-found', unitFileState: '', service: undefined } },
    found: ['not-at-boot note: muster.service is not installed'],
  },
  {
    when: 'somebody has disabled the cluster',
    files: { [daemonsEnabledFlagPath]: '[Unit]\n' },
    found: ['not-at-boot note: the cluster is disabled on this node'],
  },
  {
    when: 'only a timer starts a disabled cluster',
    units: { 'a.timer': { unitFileState: 'enabled', triggers: ['pacemaker.service'] } },
    files: { [daemonsEnabledFlagPath]: '[Unit]\n' },
    found: ['not-at-boot note: the cluster is disabled on this node'],
  },
  {
    when: 'systemd refuses the boot unit',
    units: { 'muster.service': { loadState: 'bad-setting', loadError: 'Service has Restart= setting other than no' } },
    found: ['not-at-boot error: muster.service (Service has Restart= setting other than no)'],
  },
];
