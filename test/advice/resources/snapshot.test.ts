import { expect, test } from 'vitest';
import {
  buildClusterSnapshot,
  listRequiredResources,
  lookUpByResource,
} from '../../../src/advice/resources/snapshot.ts';
import { parseLiveCib } from '../../../src/cluster/pacemaker/live-cib.ts';
import { service } from '../../support/cib-configuration.ts';
import { bans, cibOf, runs, viewOf } from './support/cluster.ts';

const cluster = {
  resources: `<group id="web">${service('ip')}${service('app')}</group>`,
  shown: `<group id="web">${runs('ip', 'n1')}${runs('app', 'n1')}</group>`,
  besides: bans(['not-n2', 'web', 'n2']),
};
const snapshot = buildClusterSnapshot(viewOf(cluster), parseLiveCib(cibOf(cluster))!);
const app = snapshot.byName.get('app')![0]!;

test('a ban of a group applies to its members', () => {
  expect(lookUpByResource(app, snapshot.bans)).toMatchObject([{ id: 'not-n2' }]);
});

test('a member of a group requires the one before it', () => {
  expect(listRequiredResources(app, snapshot).map(([{ id }]) => id)).toEqual(['ip']);
});
