/** Whether a real node could take over, and what would stop with it. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { contractSuites, isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { avoids, clone, service, type Configuration } from '../../../support/cib-configuration.ts';
import { awaitFencing, enableFencing, endFencing } from '../support/cluster/fence-agent.ts';
import {
  awaitIdle,
  awaitObstacles,
  awaitRunning,
  configure,
  followRemedy,
  reset,
  sh,
  twoRunningNodes,
} from '../support/cluster/resource-site.ts';
import { awaitBootRun } from '../support/site.ts';

const app = { resources: service('app'), constraints: '<rsc_location id="l" rsc="app" node="n1" score="9"/>' };
const full = it.runIf(isFull);

describe.each(pickSuitesForTurn(contractSuites.filter(suite => suite !== 'bookworm-backports')))(
  'two nodes of %s',
  suite => {
    let lab: Lab;
    let n1: LabNode;
    let n2: LabNode;

    beforeAll(async () => {
      lab = await twoRunningNodes(suite);
      [n1, n2] = [lab.node('n1'), lab.node('n2')];
    });
    beforeEach(() => reset(lab));
    afterAll(() => lab.down());

    async function arrange(wanted: Configuration): Promise<void> {
      await configure(n1, wanted);
      await awaitRunning(n1, 'app');
      await awaitIdle(n1);
    }

    it('warns of a start that has failed here, and keeps the other node up until the cleanup', async () => {
      await sh(n1, 'touch /run/lab/app.prints');
      await arrange(app);

      const { health, obstacles, failCounts } = await awaitObstacles(n1, 'resource-not-here');
      expect([health, failCounts]).toMatchObject(['WARNING', [{ resource: 'app', node: 'n1' }]]);
      expect(obstacles[0]?.message).toMatch(/its agent printed: the lock file exists$/);
      const refused = await n2.muster(['down', '--strict']);
      expect([refused.exitCode, refused.stderr]).toEqual([1, expect.stringContaining('would run nowhere: app')]);

      await sh(n1, 'rm /run/lab/app.prints');
      await followRemedy(n1, obstacles[0]!, 'pcs resource cleanup app');
      await awaitObstacles(n1);
      expect(await n2.muster(['down', '--strict', '--dry-run'])).toMatchObject({ exitCode: 0 });
      expect(await sh(n2, 'ls /dev/shm')).not.toContain('tmp.');
    });

    full('warns of software that is missing here', async () => {
      await sh(n1, 'touch /run/lab/app.missing');
      await arrange(app);
      await sh(n1, 'crm_resource --refresh');
      expect((await awaitObstacles(n1, 'resource-not-here')).obstacles[0]?.message).toMatch(/not installed/i);
    });

    it.runIf(isFull && suite !== 'bullseye')('warns of red health', async () => {
      await arrange({
        ...app,
        properties: { 'node-health-strategy': 'migrate-on-red' },
        nodes: { n1: { '#health-disk': 'red' } },
      });
      expect((await awaitObstacles(n1, 'node-unhealthy')).health).toBe('WARNING');
    });

    full.each<[string, Configuration, object[]]>([
      ['a sound peer', app, []],
      ['a peer in standby', { ...app, nodes: { n2: { standby: 'on' } } }, [{ reason: 'n2 is in standby' }]],
      ['a ban', { ...app, constraints: avoids('app', 'n2', 'cli-ban-app-on-n2') }, [{ effect: 'runs-nowhere' }]],
      [
        'shutdown-lock',
        { ...app, properties: { 'shutdown-lock': 'true' } },
        [{ reason: expect.stringContaining('shutdown-lock') }],
      ],
      [
        'a replica without a score',
        { resources: clone('all', service('app'), { promotable: 'true' }), nodes: { n1: { 'master-app': '5' } } },
        [{ effect: 'loses-primary' }],
      ],
    ])('knows what would stop with %s', async (_, wanted, wouldStop) => {
      await arrange(wanted);
      const { exitCode, stdout } = await n1.muster(['down', '--strict', '--dry-run', '--format', 'json']);
      expect([exitCode, JSON.parse(stdout)]).toMatchObject([wouldStop.length, { wouldStop }]);
    });

    full('warns of a fenced peer, but not once that has joined and was stopped', async () => {
      await enableFencing(n1, 'n2');
      await n2.crash();
      await awaitFencing(n1);
      await endFencing(n1);
      expect((await awaitObstacles(n1, 'peer-out')).health).toBe('WARNING');

      await n2.boot();
      await awaitBootRun(n2);
      await awaitIdle(n1);
      await sh(n2, 'systemctl stop corosync');
      expect((await awaitObstacles(n1)).nextBoot).toMatchObject({
        summary: 'this node would wait for n2',
        reasons: [{ code: 'would-lack-quorum' }],
      });
    });
  },
);
