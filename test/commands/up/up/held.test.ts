/** What people read about a node that the rejoin guard holds. */
import { expect, test } from 'vitest';
import { bootId, node, type CliNode, type NodeOptions } from '../../support/node.ts';

function crashed(options: NodeOptions = {}): CliNode {
  const file = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\nprerequisites: { ready: { path: /srv/ready } }\n';
  const guard = {
    name: 'muster-guard.service',
    type: 'oneshot',
    remainAfterExit: true,
    unitFileState: 'enabled',
  } as const;
  const testNode = node({ file, units: [guard, { name: 'muster.service', unitFileState: 'enabled' }], ...options });
  testNode.stores.put('/var/lib/muster/guard/running', 'run-1\n');
  return testNode;
}

test('says the reason and the advice once', async () => {
  const { out, err } = await crashed().run('up');
  const screen = (err + out).replace(/\s+/g, ' ');
  expect(screen.match(/was not stopped in order/g)).toHaveLength(1);
  expect(screen.match(/after a power cut of the site/g)).toHaveLength(1);
});

test('a boot that was held counts the hold, and names the release', async () => {
  const identity = () => ({ host: 'n1', bootId, trigger: 'boot' as const, pid: 401, version: '0.1.0' });
  const testNode = crashed({ system: { identity } });
  await testNode.run('up');
  await testNode.world.host.clock.advance(7_200_000);
  await testNode.run('release');
  await testNode.run('up');
  expect((await testNode.run('report')).out.replace(/\s+/g, ' ')).toMatch(
    /^READY after 2h on .* waited: 2h for a release: .*not stopped in order.* until: .* with muster release /,
  );
});
