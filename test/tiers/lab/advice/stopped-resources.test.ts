/** Resources that run nowhere on real nodes: what muster says, and its remedy up to a resource that runs. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { contractSuites, isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { quiet, stops, type Quiet } from '../support/cluster/resource-cases.ts';
import {
  awaitIdle,
  awaitRunning,
  configure,
  eventually,
  followRemedy,
  readStatus,
  reset,
  sh,
  twoRunningNodes,
} from '../support/cluster/resource-site.ts';

const played = <Case extends Quiet>(cases: readonly Case[]) => cases.filter(({ isMain }) => isFull || isMain);

// One release for each of Pacemaker 2.0, 2.1 and 3.
describe.each(pickSuitesForTurn(contractSuites.filter(suite => suite !== 'bookworm-backports')))(
  'two nodes of %s',
  suite => {
    let lab: Lab;
    let n1: LabNode;

    beforeAll(async () => {
      lab = await twoRunningNodes(suite);
      n1 = lab.node('n1');
    });
    beforeEach(() => reset(lab));
    afterAll(() => lab.down());

    async function arrange({ marks = [], then = '', thenOnPeer = '', ...wanted }: Quiet): Promise<void> {
      for (const node of lab.nodes) for (const mark of marks) await sh(node, `touch /run/lab/${mark}`);
      await configure(n1, wanted);
      await sh(n1, then);
      await sh(lab.node('n2'), thenOnPeer);
      if (!marks.some(mark => mark.endsWith('.slow'))) await awaitIdle(n1);
    }

    it.for(played(stops).filter(({ notOn }) => notOn !== suite))('$title', async stop => {
      const { code, level, blames = ['app'], says, repair = '', instead } = stop;
      await arrange(stop);

      const { remedy, command = '' } = await eventually(async () => {
        const { obstacles, health } = await readStatus(n1);
        const message = expect.stringMatching(says) as string;
        expect({ health, obstacles }).toMatchObject({ health: level, obstacles: [{ code, message }] });
        expect(obstacles[0]?.resources ?? []).toEqual(blames);
        return obstacles[0]!;
      });

      for (const node of lab.nodes) await sh(node, 'rm -f /run/lab/*.*');
      if (instead) await sh(lab.node(instead[0]), instead[1]);
      else await followRemedy(n1, { remedy }, command);
      await sh(n1, repair);
      await awaitRunning(n1, 'app');
      // Without its peer, the node warns of its next boot.
      await sh(lab.node('n2'), 'systemctl start pacemaker');
      await eventually(async () => expect((await readStatus(n1)).health).toBe('OK'));
    });

    it.for(played(quiet))('no alarm for $title', async quietCase => {
      await arrange(quietCase);
      const { obstacles, health, headline } = await eventually(async () => {
        const status = await readStatus(n1);
        expect(status.daemons.map(({ ready }) => ready)).toEqual([true, true]);
        return status;
      });
      expect({ obstacles, health }, JSON.stringify(headline)).toEqual({ obstacles: [], health: 'OK' });
    });

    it('names a failed start in the check, the metrics and the report of a run, whose outcome stays', async () => {
      await arrange({ ...stops.find(({ code }) => code === 'resource-failed')! });

      await eventually(async () => {
        const check = await n1.muster(['status', '--check']);
        expect(check.exitCode).toBe(1);
        expect(check.stdout).toMatch(
          /but app runs nowhere; .*the data folder is missing; to do: pcs resource cleanup app$/,
        );
        expect((await n1.muster(['status', '--format', 'prometheus'])).stdout).toContain(
          'muster_node_resource_stopped{resource="app",code="resource-failed",command="pcs resource cleanup app"} 1',
        );
        // The boot unit asks from inside its sandbox.
        await n1.systemctl('restart', 'muster');
        const report = await n1.muster(['report']);
        expect(report.exitCode).toBe(0);
        expect(report.stdout).toMatch(/^READY .*, but app runs nowhere/);
      });
    });
  },
);
