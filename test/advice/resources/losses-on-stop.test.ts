import { expect, test } from 'vitest';
import { predictResourcesLostOnStop } from '../../../src/advice/resources/losses-on-stop.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { avoids, service } from '../../support/cib-configuration.ts';
import { bans, runs, stopped, type Cluster } from './support/cluster.ts';
import { predict } from './support/scheduler.ts';

const constraints = avoids('app', 'n2', 'cli-ban-app-on-n2');
const here = runs('app', 'n1');
const cloned = (...instances: string[]): string => `<clone id="all">${instances.join('')}</clone>`;
const replica = runs('app', 'n2', 'Unpromoted');
const pair = cloned(runs('app', 'n1', 'Promoted'), replica);

test.each<[string, string, Partial<Cluster>, object[]]>([
  ['moves', here, { shown: runs('app', 'n2') }, []],
  ['is down anyway', stopped('app'), {}, []],
  ['is a fence device', here, { shown: stopped('app', '', 'stonith:fence_ipmilan') }, []],
  ['gets another primary', pair, { shown: cloned(runs('app', 'n2', 'Promoted')) }, []],
  ['gets no other primary', pair, { shown: cloned(replica) }, [{ effect: 'loses-primary', names: ['app', 'all'] }]],
  [
    'has only a peer in standby',
    here,
    { shown: stopped('app'), states: ['', 'standby="true"'] },
    [{ effect: 'runs-nowhere', reason: 'n2 is in standby' }],
  ],
  [
    'is banned from the peer',
    here,
    { shown: stopped('app'), besides: bans(['cli-ban-app-on-n2', 'app', 'n2']) },
    [{ remedy: expect.stringContaining('pcs resource clear app') }],
  ],
])('judges a resource that %s', async (_, shown, after, losses) => {
  const host = createVirtualHost();
  predict(host.commands, { resources: service('app'), constraints, shown }, after);
  const asked = predictResourcesLostOnStop({ losesQuorum: false, timeout: 1000 }, host, new AbortController().signal);
  expect(await host.clock.run(asked)).toMatchObject({ losses });
});

test('makes no prediction if the scheduler leaves a resource on this node', async () => {
  const host = createVirtualHost();
  predict(host.commands, { resources: service('app'), shown: here }, {});
  const asked = predictResourcesLostOnStop({ losesQuorum: false, timeout: 1000 }, host, new AbortController().signal);
  expect(await host.clock.run(asked)).toEqual({ reason: 'the scheduler plans no stop of app on this node' });
});

test('makes no prediction if the CIB cannot be read', async () => {
  const host = createVirtualHost();
  predict(host.commands, { resources: service('app'), shown: here }, {});
  host.commands.answer(['cibadmin', '--query'], { exitCode: 102 });
  const asked = predictResourcesLostOnStop({ losesQuorum: false, timeout: 1000 }, host, new AbortController().signal);
  expect(await host.clock.run(asked)).toEqual({ reason: 'cibadmin does not answer' });
});
