import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { isClusterStoppedOnPurpose } from '../../../../src/commands/status/inspect/stopped-on-purpose.ts';
import type { StatusView } from '../../../../src/commands/status/view.ts';
import { musterServiceUnit } from '../../../../src/system/muster-units.ts';
import type { UnitDetails } from '../../../../src/system/systemd/systemd.ts';
import { lateBy } from '../../../start/gate/support/boot.ts';
import { plainService } from '../../../support/unit-details.ts';
import { node } from '../../support/node.ts';
import { daemon, notRunning, workingNode } from '../support/view.ts';

const failedRun = { ...workingNode.report!, outcome: 'failed', exitCode: 1 } as const;

test.each<[string, boolean, Partial<StatusView>, Partial<UnitDetails>]>([
  ['an orderly stop', true, {}, {}],
  ['a boot with the cluster disabled', true, { report: undefined, isDisabled: true }, {}],
  ['a stop after a repair by hand', true, { report: failedRun, writtenAtMs: 5 }, { activeEnterAt: 9 }],
  ['a start that muster has taken back', false, { report: failedRun, writtenAtMs: 9 }, { activeEnterAt: 5 }],
  ['a boot in which nothing has started', false, { report: undefined }, {}],
  ['a crash', false, {}, { activeState: 'failed' }],
  ['a fencing that has ended pacemaker', false, {}, { service: plainService({ mainExitStatus: 100 }) }],
  ['a mount that has gone', false, {}, { requires: ['srv.mount'] }],
  ['a stop of pcsd alone', false, { daemons: [daemon('corosync'), daemon('pacemaker'), notRunning('pcsd')] }, {}],
])('counts %s as a stop on purpose: %s', async (_, expected, view, unit) => {
  const { world, system } = node();
  const details = async (name: string): Promise<UnitDetails> => ({ ...(await world.systemd.details(name)), ...unit });
  const systemd = { ...world.systemd, details };
  const facts = { ...workingNode, daemons: [notRunning('corosync'), notRunning('pacemaker')], ...view };
  expect(await world.host.clock.run(isClusterStoppedOnPurpose(facts, { systemd, files: system.host.files }))).toBe(
    expected,
  );
});

test('the outcome of a held boot is no headline once the cluster has run and is stopped again', async () => {
  const machine = await lateBy(300_000);
  machine.systemctl(200_000, 'stop', pacemaker, corosync);
  await machine.run('up');
  machine.world.systemd.administrator.stop(musterServiceUnit);
  machine.trigger = 'manual';
  await machine.pass(60_000);
  expect((await machine.run('status')).out).toMatch(/^HELD on n1/);

  machine.systemctl(400_000, 'start', pacemaker);
  machine.systemctl(500_000, 'stop', pacemaker, corosync);
  await machine.pass(300_000);
  expect((await machine.run('status')).out).toMatch(/^DOWN on n1/);
});
