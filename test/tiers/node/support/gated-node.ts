/** A node with dummy daemons whose boot has units around the cluster, for the tests of the gate and of the fallback. */
import { rm } from 'node:fs/promises';
import { test, expect } from 'vitest';
import { manualInstallPaths } from '../../../../src/commands/install/layout.ts';
import { fallbackUnit, gateUnit } from '../../../../src/system/muster-units.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import type { UnitFacts } from '../../../harnesses/lab/unit-facts.ts';
import { addUnit, deploy } from '../../lab/support/site.ts';

/** Each test has a node of its own, which is off when the test begins. */
export const it = test.extend<{ node: LabNode }>({
  // vitest reads the fixtures that this one needs from the pattern.
  node: async ({}, use) => {
    await using lab = await Lab.create({ daemons: 'dummy' });
    await use(lab.node('n1'));
  },
});

/** With this file the boot ends soon, and the jobs are parked. */
export const waitsForData = 'version: 1\nbootWait: 3s\nprerequisites:\n  data: { path: /srv/data }\n';
export const daemons = ['corosync.service', 'pacemaker.service'] as const;
export const follower = 'follower.service';
/** Each of these would pull pacemaker in, or fail without it. */
export const dependants = ['needer.service', 'requisite.service', 'behind.service'] as const;

export function oneshot(unitLines: string, command = '/bin/true'): string {
  return `[Unit]\n${unitLines}\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=${command}\n[Install]\nWantedBy=multi-user.target\n`;
}

export async function addSiteUnits(node: LabNode): Promise<void> {
  const after = (unit: string): string => `After=${unit}\nOnFailure=alarm.service`;
  await node.write('/etc/systemd/system/alarm.service', oneshot(''));
  await addUnit(node, follower, oneshot(after('pacemaker.service')));
  await addUnit(node, 'needer.service', oneshot(`Requires=pacemaker.service\n${after('pacemaker.service')}`));
  await addUnit(node, 'requisite.service', oneshot(`Requisite=pacemaker.service\n${after('pacemaker.service')}`));
  await addUnit(node, 'behind.service', oneshot(`Requires=needer.service\n${after('needer.service')}`));
}

export async function deploySite(node: LabNode, config = waitsForData): Promise<void> {
  await deploy(node, { config });
  await addSiteUnits(node);
}

/** Adds a unit whose start lasts until `finishSlowUnit`. Before corosync.service it keeps the gate shut, because muster parks only after it. */
export async function addSlowUnit(node: LabNode, before = 'corosync.service'): Promise<void> {
  const wait = `/bin/sh -c 'until [ -e /run/slow-may-end ]; do sleep 0.2; done'`;
  await addUnit(node, 'slow.service', oneshot(`Before=${before}`, wait));
}

export function finishSlowUnit(node: LabNode): Promise<void> {
  return node.write('/run/slow-may-end', '');
}

/** `node.muster()` still works, because it runs the program of the checkout. */
export async function removeProgram(node: LabNode): Promise<void> {
  await rm(await node.path(manualInstallPaths.command));
}

export function provideData(node: LabNode): Promise<void> {
  return node.write('/srv/data', '');
}

export async function queuedUnits(node: LabNode): Promise<string[]> {
  const jobs = await node.systemctl('list-jobs', '--no-legend', '--full');
  return jobs.split('\n').flatMap(line => line.trim().split(/\s+/)[1] ?? []);
}

/** Returns muster's status line. */
export function untilMusterWaits(node: LabNode, what = 'data'): Promise<string> {
  return poll(`muster waits for ${what}`, 60_000, async () => {
    const text = await node.systemctl('show', '--value', '--property=StatusText', 'muster.service');
    return text.startsWith('waiting') && text.includes(what) && text;
  });
}

/** The jobs are parked, and muster still waits. */
export async function untilParked(node: LabNode): Promise<void> {
  await untilMusterWaits(node);
  await node.waitForUnit('multi-user.target');
  await poll('the gate is open', 60_000, async () => !(await queuedUnits(node)).includes(gateUnit));
}

/** After this, nothing is left that would start the cluster by itself. */
export async function untilFallbackHasEnded(node: LabNode, timeout = 120_000): Promise<UnitFacts> {
  const hasEnded = async (): Promise<UnitFacts | false> => {
    const facts = await node.unit(fallbackUnit);
    return facts.inactiveExit > 0 && ['inactive', 'failed'].includes(facts.activeState) && facts;
  };
  const ended = await poll('the fallback has ended', timeout, hasEnded, 250);
  await poll('no job is left', 60_000, async () => (await queuedUnits(node)).length === 0);
  return ended;
}

/** Those of the units that have left `inactive` in this boot. */
export async function everStarted(node: LabNode, ...units: readonly string[]): Promise<string[]> {
  return (await node.units(...units)).filter(({ inactiveExit }) => inactiveExit > 0).map(({ id }) => id);
}

export async function expectStartsAfter(node: LabNode, unit: string, earlier: string): Promise<void> {
  const { inactiveExit } = await node.waitForUnit(unit);
  const { activeEnter } = await node.waitForUnit(earlier);
  expect(inactiveExit, `${unit} starts after ${earlier}`).toBeGreaterThanOrEqual(activeEnter);
}

/** The daemons and the units of the site are up, in the order of a boot without muster, and none of them has failed. */
export async function expectAllUpInOrder(node: LabNode): Promise<void> {
  await expectStartsAfter(node, 'pacemaker.service', 'corosync.service');
  for (const unit of [follower, ...dependants]) await expectStartsAfter(node, unit, 'pacemaker.service');
  await expectStartsAfter(node, 'behind.service', 'needer.service');
  expect(await everStarted(node, 'alarm.service')).toEqual([]);
}

/** What `pcs cluster start` and `pcs cluster stop` ask of systemd. Each call blocks until its job has ended. */
export async function pcsCluster(node: LabNode, verb: 'start' | 'stop'): Promise<void> {
  for (const unit of verb === 'start' ? daemons : daemons.toReversed()) await node.systemctl(verb, unit);
}
