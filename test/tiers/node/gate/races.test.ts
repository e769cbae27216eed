/** As on an enabled node, the last instruction wins, even if it comes right before one of muster's calls to systemd. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { addUnit, dropIn, readReport } from '../../lab/support/site.ts';
import {
  addSlowUnit,
  daemons,
  deploySite,
  everStarted,
  expectStartsAfter,
  finishSlowUnit,
  follower,
  it,
  oneshot,
  pcsCluster,
  provideData,
  untilFallbackHasEnded,
  untilParked,
} from '../support/gated-node.ts';
import { needsData, untilSettled } from '../support/waiting-node.ts';

/** This unit is the last that requires the cluster, so muster parks it before the others. */
const behind = 'behind.service';

async function deployWithInterruption(node: LabNode, call: string, command: string, config?: string): Promise<void> {
  await deploySite(node, config);
  await node.write(
    '/opt/relay.mts',
    await readFile(join(import.meta.dirname, '../support/interrupting-relay.ts'), 'utf8'),
  );
  await node.write('/etc/systemd/system/relay.socket', '[Socket]\nListenStream=/run/relay\n');
  await node.write(
    '/etc/systemd/system/relay.service',
    `[Service]\nExecStart=/opt/muster-src/bin/node /opt/relay.mts ${call} "${command}"\n`,
  );
  await dropIn(
    node,
    'muster.service',
    '[Unit]\nWants=relay.socket\n[Service]\nEnvironment=DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/relay\n',
  );
}

async function provideDataAfterParking(node: LabNode): Promise<void> {
  await node.boot();
  await untilParked(node);
  await provideData(node);
}

async function expectHeld(node: LabNode): Promise<void> {
  await untilFallbackHasEnded(node);
  await untilSettled(node);
  const states = await node.units(...daemons);
  expect(states.filter(({ activeState }) => activeState === 'active')).toEqual([]);
  expect(await readReport(node)).toMatchObject({ outcome: 'held' });
}

async function startCluster(node: LabNode): Promise<void> {
  await pcsCluster(node, 'start');
  await expectStartsAfter(node, 'needer.service', 'pacemaker.service');
  await untilSettled(node);
}

describe.runIf(isFull)('a stop just as muster', () => {
  it.concurrent.for([
    { command: 'systemctl stop pacemaker', started: [behind] },
    { command: `systemctl stop ${behind}; systemctl stop pacemaker`, started: [] },
    { command: 'systemctl kill --kill-who=main -s KILL muster; systemctl stop pacemaker', started: [behind] },
  ])('parks: after $command, the cluster brings $started', async ({ command, started }, { node }) => {
    await deployWithInterruption(node, `StopUnit ${behind}`, command);
    await node.boot();
    await expectHeld(node);
    await startCluster(node);
    expect(await everStarted(node, behind)).toEqual(started);
  });

  it.concurrent('parks the daemons: that of a parked unit wins, also after that of the cluster', async ({ node }) => {
    await deployWithInterruption(
      node,
      'StopUnit pacemaker.service',
      `systemctl stop pacemaker; systemctl stop ${behind}`,
    );
    await node.boot();
    await expectHeld(node);
    await startCluster(node);
    expect(await everStarted(node, behind)).toEqual([]);
  });

  it.concurrent.for(daemons)('requests the cluster: that of %s wins, and costs no unit', async (daemon, { node }) => {
    await deployWithInterruption(node, 'StartUnit pacemaker.service', `systemctl stop ${daemon}`);
    await provideDataAfterParking(node);
    await expectHeld(node);
    await pcsCluster(node, 'start');
    await expectStartsAfter(node, behind, 'pacemaker.service');
  });

  it.concurrent('requests the cluster: that of an unused daemon changes nothing', async ({ node }) => {
    await deployWithInterruption(node, 'StartUnit pacemaker.service', 'systemctl stop pacemaker_remote');
    await provideDataAfterParking(node);
    await node.waitForUnit('muster.service');
    expect((await node.unit('muster-waiting.target')).activeExit).toBeGreaterThan(0);
    await expectStartsAfter(node, behind, 'pacemaker.service');
  });

  it.concurrent('requests the parked units: no later one starts the cluster again', async ({ node }) => {
    await deployWithInterruption(node, `StartUnit ${follower}`, 'systemctl stop corosync');
    await dropIn(node, 'needer.service', `[Unit]\nAfter=${follower}\n`);
    // The units are then left to muster.
    await dropIn(node, 'muster-unpark.service', '[Service]\nExecStart=\nExecStart=/bin/true\n');
    await provideDataAfterParking(node);
    await expectHeld(node);
  });
});

it.runIf(isFull)('a start that parking has cancelled outlasts a kill of muster and its fallback', async ({ node }) => {
  const commands = [
    'systemctl start --no-block pacemaker',
    // These stops stand for the rest of parking.
    'systemctl stop --job-mode=ignore-dependencies pacemaker corosync',
    'systemctl kill --kill-who=main -s KILL muster-fallback muster',
  ];
  await deployWithInterruption(node, 'StopUnit pacemaker.service', commands.join('; '));
  await node.boot();
  await expectStartsAfter(node, behind, 'pacemaker.service');
});

it.runIf(isFull)('a stop from before a run outlasts a kill of that run', async ({ node }) => {
  await deployWithInterruption(node, 'StopUnit muster-gate.service', 'systemctl kill --kill-who=main -s KILL muster');
  await addSlowUnit(node, 'muster.service');
  await provideData(node);
  await node.boot();
  await node.waitForUnit('muster-waiting.target');
  await node.systemctl('stop', 'pacemaker.service');
  await finishSlowUnit(node);
  await expectHeld(node);
  expect(await readReport(node)).toMatchObject({ attempt: { last: 'killed' } });
});

it.runIf(isFull)('the cluster starts if somebody kills the gate just as muster opens it', async ({ node }) => {
  // muster parks this later service right before it opens the gate.
  const services = 'services: [corosync, pacemaker, { unit: late.service, requires: [data] }]\n';
  const killGate = 'systemctl kill --kill-who=main -s 9 muster-gate';
  const untilEnding = 'until systemctl is-active muster-gate | grep -q deactivating; do sleep 0.1; done';
  await addUnit(node, 'late.service', oneshot('After=pacemaker.service'));
  await deployWithInterruption(
    node,
    'StopUnit late.service',
    `${killGate}; ${untilEnding}`,
    `version: 1\n${needsData}${services}`,
  );
  await node.boot();
  await expectStartsAfter(node, behind, 'pacemaker.service');
  expect(await node.journal('muster-gate.service')).toContain('status=9/KILL');
});
