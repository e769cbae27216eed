/** What units/muster-fallback does with the file's own services, and with stop requests that muster cannot see. */
import { describe, expect } from 'vitest';
import { fallbackUnit } from '../../../../src/system/muster-units.ts';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { addUnit, deploy } from '../../lab/support/site.ts';
import {
  addSlowUnit,
  daemons,
  everStarted,
  expectStartsAfter,
  it,
  oneshot,
  pcsCluster,
  provideData,
  queuedUnits,
  untilFallbackHasEnded,
  untilParked,
  waitsForData,
} from '../support/gated-node.ts';

const afterCorosync = 'Requires=corosync.service\nAfter=corosync.service';

async function parkAndStopMuster(node: LabNode): Promise<void> {
  await node.boot();
  await untilParked(node);
  await node.systemctl('stop', 'muster.service');
  expect(await untilFallbackHasEnded(node)).toMatchObject({ activeState: 'inactive' });
}

async function addAgent(node: LabNode): Promise<void> {
  await addUnit(node, 'agent.service', oneshot(''));
  await addUnit(node, 'with-agent.service', oneshot('Wants=agent.service\nAfter=agent.service'));
  await addUnit(node, 'after-agent.service', oneshot('After=agent.service'));
  await deploy(node, { config: `${waitsForData}services: [corosync, pacemaker, agent]\n` });
}

describe.concurrent('after muster has stopped trying', () => {
  it("a start by somebody else brings the file's enabled services too", async ({ node }) => {
    await addAgent(node);
    await parkAndStopMuster(node);
    const units = ['agent.service', 'with-agent.service', 'after-agent.service'];
    expect(await everStarted(node, ...daemons, ...units)).toEqual(['after-agent.service']);
    await pcsCluster(node, 'start');
    await expectStartsAfter(node, 'agent.service', 'pacemaker.service');
    await expectStartsAfter(node, 'with-agent.service', 'agent.service');
  });

  it.runIf(isFull)('muster up starts a service in its turn, and then the units behind it', async ({ node }) => {
    await addAgent(node);
    await parkAndStopMuster(node);
    await provideData(node);
    expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
    await expectStartsAfter(node, 'with-agent.service', 'agent.service');
    expect(await node.journal('muster-unpark.service')).not.toContain('agent.service');
  });

  it.runIf(isFull)('corosync brings its platform back, although pacemaker is installed', async ({ node }) => {
    await addUnit(node, 'platform.service', oneshot(afterCorosync));
    await deploy(node, { config: `${waitsForData}services: [corosync]\n` });
    await parkAndStopMuster(node);
    await node.systemctl('start', 'corosync.service');
    await expectStartsAfter(node, 'platform.service', 'corosync.service');
  });
});

describe.concurrent('the fallback', () => {
  it.runIf(isFull)('starts nothing after systemctl disable --now muster', async ({ node }) => {
    await deploy(node, { config: waitsForData });
    await node.boot();
    await untilParked(node);
    await node.systemctl('disable', '--now', 'muster.service');
    // Nothing wants the fallback any more, so systemd forgets when it ran. A fallback that had stepped in would stay failed.
    await node.waitForUnit(fallbackUnit, 'inactive');
    expect(await queuedUnits(node)).toEqual([]);
    expect(await everStarted(node, ...daemons)).toEqual([]);
  });

  it.runIf(isFull)('starts nothing if muster is stopped before it has run', async ({ node }) => {
    await deploy(node, { config: waitsForData });
    await addSlowUnit(node, 'muster.service');
    await node.boot();
    await node.waitForUnit(fallbackUnit);
    await node.systemctl('stop', 'muster.service');
    expect(await node.waitForUnit(fallbackUnit, 'inactive')).toMatchObject({ result: 'success' });
    await node.waitForUnit('muster-gate.service', 'inactive');
    expect(await everStarted(node, 'muster.service', ...daemons)).toEqual([]);
  });

  it.runIf(isFull)('starts the cluster if five invocations in a row write a heartbeat and die', async ({ node }) => {
    await deploy(node, { config: waitsForData });
    await node.boot();
    await untilParked(node);
    let killed = 0;
    for (let crash = 1; crash <= 5; crash += 1) {
      const { mainPid } = await poll('this attempt has given two signs', 60_000, async () => {
        const [facts, heartbeat] = await Promise.all([node.unit('muster.service'), node.read('/run/muster/life')]);
        // For a moment, systemd still shows the attempt that was killed.
        return ![0, killed].includes(facts.mainPid) && heartbeat === `alive 2 ${facts.invocationId}\n` && facts;
      });
      expect(await everStarted(node, ...daemons)).toEqual([]);
      await node.execChecked(['sh', '-c', `kill -s KILL ${mainPid}`]);
      killed = mainPid;
    }
    await node.waitForUnit('pacemaker.service');
    await node.waitForUnit(fallbackUnit, 'failed');
    expect(await node.read('/run/muster/fallback')).toContain('muster has crashed 5 times in a row');
  });
});
