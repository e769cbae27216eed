/** Who starts a unit or a program: systemd, muster or the cluster. */
import { cibPath } from '../../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../../advice/support/cib.ts';
import { enabled, runs, type Site } from './finding-site.ts';

export const starterSites: readonly Site[] = [
  {
    when: 'programs run before pacemaker, and one of them may fail',
    units: { 'pacemaker.service.d/site.conf': '[Service]\nExecStartPre=/bin/ls /srv\nExecStartPre=-/bin/false\n' },
    found: ['gap warning: pacemaker.service first runs /bin/ls'],
  },
  {
    when: 'one of two units that are resources is enabled',
    without: [cibPath],
    files: { [cibPath]: cib(primitive('a', 'systemd:web') + primitive('b', 'systemd:db')) },
    units: { 'web.service': `${runs}[Install]\nWantedBy=multi-user.target\n`, 'db.service': runs },
    links: enabled('web.service'),
    found: ['resource-enabled warning: web.service'],
  },
  {
    when: 'the pcsd that muster starts is waited for',
    config: 'prerequisites: { own: { tcp: "n1:2224" } }',
    found: ['circular error: own … pcsd of this node'],
  },
];
