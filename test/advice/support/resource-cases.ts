/** Findings about settings with which no resource starts. */
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import type { Case } from './case.ts';
import { cib, primitive } from './cib.ts';

export const resourceCases: readonly Case[] = [
  {
    when: 'fencing is on without a device',
    files: { [cibPath]: cib(primitive('app', 'ocf:heartbeat:Dummy'), { 'have-watchdog': 'false' }) },
    found: ['no-fence-device warning: starts no resource'],
  },
  {
    when: 'a new cluster has neither a fence device nor resources',
    files: { [cibPath]: cib('', { 'have-watchdog': 'false' }) },
    found: [],
  },
  {
    when: 'all resources are to stay stopped',
    files: { [cibPath]: cib(primitive('app', 'ocf:heartbeat:Dummy'), { 'stop-all-resources': 'yes' }) },
    found: ['stop-all-resources warning: starts no resource'],
  },
];
