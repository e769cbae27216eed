import type { Case } from './case.ts';

export const guardCases: readonly Case[] = [
  {
    when: 'nobody would notice the crash that is to be held',
    file: 'rejoin: { afterUncleanShutdown: hold }',
    found: ['guard-missing error: muster-guard.service is not installed'],
  },
  {
    when: 'nobody would count the crashes',
    file: 'rejoin: { maxUncleanBoots: 3 }',
    units: { 'muster-guard.service': { unitFileState: 'disabled' } },
    found: ['guard-missing warning: muster-guard.service is disabled'],
  },
  {
    when: 'the guard is masked',
    file: 'rejoin: { maxUncleanBoots: 3 }',
    units: { 'muster-guard.service': { loadState: 'masked', unitFileState: 'masked' } },
    found: ['guard-missing warning: muster-guard.service is masked'],
  },
  {
    when: 'the guard has lost its way to be enabled',
    file: 'rejoin: { maxUncleanBoots: 3 }',
    units: { 'muster-guard.service': { unitFileState: '' } },
    found: ['guard-missing warning: muster-guard.service is not enabled'],
  },
  {
    when: 'nobody would notice the crash after which to pause',
    file: 'rejoin: { pause: 1min }',
    found: ['guard-missing warning: muster-guard.service is not installed'],
  },
  {
    when: 'the cluster ran before the guard came',
    file: 'rejoin: { pause: 1min }',
    units: { 'muster-guard.service': { unitFileState: 'enabled' }, 'corosync.service': { activeState: 'active' } },
    found: ['guard-missing warning: does not watch the running cluster yet'],
  },
  {
    when: 'the guard is in place',
    file: 'rejoin: { afterUncleanShutdown: hold }',
    units: { 'muster-guard.service': { unitFileState: 'enabled' } },
    found: [],
  },
];
