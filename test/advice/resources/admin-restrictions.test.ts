import { expect, test } from 'vitest';
import {
  findAdminRestrictionsInCib,
  findAdminRestrictionsInCrmMon,
} from '../../../src/advice/resources/admin-restrictions.ts';
import { buildClusterSnapshot } from '../../../src/advice/resources/snapshot.ts';
import { parseLiveCib } from '../../../src/cluster/pacemaker/live-cib.ts';
import { clone, service } from '../../support/cib-configuration.ts';
import { bans, cibOf, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

test.each<[string, Partial<Cluster>]>([
  ['', { besides: bans(['cli-ban-app-on-n2', 'app', 'n2']) }],
  ['moved: cli-ban-app-on-n1 keeps app from this node', { besides: bans(['cli-ban-app-on-n1', 'app', 'n1']) }],
  ['banned: never keeps app from this node', { besides: bans(['never', 'app', 'n1']) }],
  ['peer-standby: n2 is in standby', { states: ['', 'standby="true"'] }],
  ['disabled: app is disabled', { shown: stopped('app', 'target_role="Stopped"') }],
  ['unmanaged: app is unmanaged', { shown: stopped('app', 'managed="false"') }],
  [
    'ticket: app waits for the ticket site',
    { shown: stopped('app'), constraints: '<rsc_ticket id="t" ticket="site" rsc="app"/>' },
  ],
  [
    'unpromoted: db is set to have no primary',
    {
      resources: clone('all', service('db'), { 'promoted-max': '0' }),
      shown: `<clone id="all">${runs('db', 'n1', 'Unpromoted')}</clone>`,
    },
  ],
])('says "%s"', (expected, more) => {
  const cluster = { resources: service('app'), shown: runs('app', 'n2'), ...more };
  const snapshot = buildClusterSnapshot(viewOf(cluster), parseLiveCib(cibOf(cluster))!);
  const choices = [
    ...findAdminRestrictionsInCrmMon(snapshot.view, snapshot.resources, 'n1'),
    ...findAdminRestrictionsInCib(snapshot),
  ];
  expect(choices.map(({ code, message }) => `${code}: ${message}`).join()).toBe(expected);
});
