import { expect, test } from 'vitest';
import {
  findUnexpectedlyStoppedResources,
  groupResourceInstances,
} from '../../../src/advice/resources/resource-list.ts';
import { failures, runs, stopped, viewOf } from './support/cluster.ts';

const bundle = (...replicas: readonly string[]) =>
  `<bundle id="web">${replicas.map((parts, id) => `<replica id="${id}">${parts}</replica>`).join('')}</bundle>`;
const failed = (more: string) => runs('app', 'n1').replace('active=', `failed="true" ${more} active=`);
const starting = '<resource id="app:0" role="Starting" active="false"/>';
const device = stopped('fencing', '', 'stonith:fence_ipmilan');

test.each<[string, string, string[], string?]>([
  ['a stopped one', stopped('app'), ['app']],
  ['a disabled one', stopped('app', 'target_role="stopped"'), []],
  ['one that was removed', stopped('app', 'orphaned="true"'), []],
  ['one that starts', runs('app', 'n1', 'Starting'), []],
  ['one that stops in order to move', '<resource id="app" role="Stopping" active="true"/>', []],
  ['a failed one that pacemaker recovers', failed(''), []],
  ['a failed one that is blocked', failed('blocked="true"'), ['app']],
  ['a clone with one instance left', `<clone id="c">${runs('app:0', 'n1')}${stopped('app:1')}</clone>`, []],
  ['a clone of which one instance starts', `<clone id="c">${starting}${stopped('app:1')}</clone>`, []],
  ['a clone without any', `<clone id="c">${stopped('app:0')}${stopped('app:1')}</clone>`, ['app']],
  [
    'a bundle with a whole replica',
    bundle(runs('web-podman-0', 'n1') + runs('app', 'web-0'), stopped('web-podman-1')),
    [],
  ],
  ['a bundle with only its container', bundle(runs('web-podman-0', 'n1') + stopped('app')), ['web']],
  ['a fence device', device, []],
  ['a fence device that has failed', device, ['fencing'], failures('fencing_start_0', ['n1'])],
])('%s', (_, shown, expected, besides = '') => {
  const view = viewOf({ shown, besides });
  expect(findUnexpectedlyStoppedResources(groupResourceInstances(view), view).map(({ id }) => id)).toEqual(expected);
});
