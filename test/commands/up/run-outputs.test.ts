import { expect, test } from 'vitest';
import { node } from '../support/node.ts';

test('the start timeout is extended to fit the timeouts of the units', async () => {
  const hour = 3_600_000;
  const asked: number[] = [];
  const testNode = node({
    file: 'version: 1\nservices: [corosync, pacemaker, { unit: load, attempts: 1 }]\n',
    units: [{ name: 'load.service', timeoutStart: 4 * hour, starts: [{ takes: 3.9 * hour }] }],
    system: {
      notify: ([, extend]) => {
        if (extend !== undefined) asked.push(testNode.world.host.clock.now());
        return Promise.resolve();
      },
    },
  });
  await testNode.run('up');
  expect(asked.at(-1)).toBeGreaterThan(3.8 * hour);
});
