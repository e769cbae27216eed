import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy, waitsForData } from '../gate/support/boot.ts';

test('a service of the file stays down if somebody stops it between the wait and its turn', async () => {
  const slow = { name: 'slow.service', after: [pacemaker], starts: [{ takes: 10_000 }] };
  const app = { name: 'app.service', requires: [pacemaker], after: [pacemaker, slow.name] };
  const file = waitsForData('services: [corosync, pacemaker, slow, app]');
  const node = await lateBy(5000, { file, enabled: [slow, app] });
  node.systemctl(7000, 'stop', app.name);
  expect([(await node.run('up')).code, node.startsOf(app.name)]).toEqual([1, []]);
});
