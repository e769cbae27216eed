/** Resources that run nowhere on real nodes: what muster says, and its remedy up to a resource that runs. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { contractSuites, isFull } from '../lab/debian-tree.ts';
import type { Lab } from '../lab/lab.ts';
import type { LabNode } from '../lab/lab-node.ts';
import { quiet, stops, type Quiet } from './support/resource-cases.ts';
import {
  awaitIdle,
  awaitObstacles,
  awaitRunning,
  configure,
  follow,
  reset,
  sh,
  statusOf,
  twoRunningNodes,
} from './support/resource-site.ts';

const played = <Case extends Quiet>(cases: readonly Case[]) => cases.filter(({ isMain }) => isFull || isMain);

describe.each(contractSuites)('two nodes of %s', suite => {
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

  it.for(played(stops))('$title', async stop => {
    const { code, level, blames = ['app'], says, repair = '', instead } = stop;
    await arrange(stop);

    const { obstacles, health } = await awaitObstacles(n1, code);
    const [{ resources, message, remedy, command = '' }] = obstacles as [(typeof obstacles)[number]];
    expect({ health, resources, message }).toEqual({
      health: level,
      resources: blames,
      message: expect.stringMatching(says) as string,
    });

    for (const node of lab.nodes) await sh(node, 'rm -f /run/lab/*.*');
    if (instead) await sh(lab.node(instead[0]), instead[1]);
    else await follow(n1, { remedy }, command);
    await sh(n1, repair);
    await awaitRunning(n1, 'app');
    expect((await awaitObstacles(n1)).health).toBe('OK');
  });

  it.for(played(quiet))('no alarm for $title', async one => {
    await arrange(one);
    const { obstacles, health, headline } = await statusOf(n1);
    expect({ obstacles, health }, JSON.stringify(headline)).toEqual({ obstacles: [], health: 'OK' });
  });

  it('names a failed start in the check, the metrics and the report of a run, whose outcome stays', async () => {
    await arrange({ ...stops.find(({ code }) => code === 'resource-failed')! });
    await awaitObstacles(n1, 'resource-failed');

    const check = await n1.muster(['status', '--check']);
    expect(check.exitCode).toBe(1);
    expect(check.stdout).toMatch(
      /but app runs nowhere; .*the data folder is missing; to do: pcs resource cleanup app$/,
    );
    expect((await n1.muster(['status', '--format', 'prometheus'])).stdout).toContain(
      'muster_node_resource_stopped{resource="app",code="resource-failed",command="pcs resource cleanup app"} 1',
    );
    const up = await n1.muster(['up']);
    expect(up.exitCode).toBe(0);
    expect(up.stdout).toMatch(/^READY .*, but app runs nowhere/);
  });
});
