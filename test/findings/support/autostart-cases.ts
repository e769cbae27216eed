/** Findings about what starts the cluster at boot, past muster or not at all. */
import { conditionPath, dropInOf, startsFolder } from '../../../src/cluster/enabled.ts';
import type { Case } from './case.ts';
import type { FakeUnit } from './fake-systemd.ts';

const started: FakeUnit = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };
const startedByMuster = Object.fromEntries(
  [conditionPath, `${startsFolder}/corosync.service`, `${startsFolder}/pacemaker.service`].map(path => [path, '']),
);

export const autostartCases: Case[] = [
  {
    when: 'the daemons are enabled',
    units: { 'corosync.service': { unitFileState: 'enabled' }, 'pacemaker.service': { unitFileState: 'enabled' } },
    found: ['autostart error: corosync.service is enabled', 'autostart error: pacemaker.service is enabled'],
  },
  {
    when: 'pcsd is enabled, by which other nodes reach this one while it waits',
    units: { 'pcsd.service': started },
    found: [],
  },
  {
    when: 'muster starts the enabled daemons',
    files: startedByMuster,
    units: {
      'corosync.service': { unitFileState: 'enabled' },
      'pacemaker.service': { unitFileState: 'enabled' },
      'corosync-qdevice.service': {
        unitFileState: 'enabled',
        requires: ['corosync.service'],
        wantedBy: ['pacemaker.service'],
      },
    },
    found: [],
  },
  {
    when: 'pacemaker was purged and installed again, and its package has linked it into the boot',
    files: startedByMuster,
    units: {
      'corosync.service': { unitFileState: 'enabled' },
      'pacemaker.service': { ...started, dropInPaths: [dropInOf('pacemaker.service')] },
    },
    found: ['autostart error: pacemaker.service is enabled outside of muster'],
  },
  {
    when: 'somebody has disabled the cluster',
    files: { [conditionPath]: '[Unit]\n' },
    found: ['not-at-boot note: the cluster is disabled on this node'],
  },
  {
    when: 'systemd refuses the boot unit',
    units: { 'muster.service': { loadState: 'bad-setting', loadError: 'Service has Restart= setting other than no' } },
    found: ['not-at-boot error: muster.service (Service has Restart= setting other than no)'],
  },
];
