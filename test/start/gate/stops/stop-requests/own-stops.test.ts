/** muster itself stops the cluster for another attempt, and still hears somebody else's stop. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker, pacemakerRemote } from '../../../../../src/cluster/unit-names.ts';
import { readStopNote } from '../../../../../src/start/gate/stops/stop-notes.ts';
import { gateUnit } from '../../../../../src/system/muster-units.ts';
import { lateBy, waitsForData, type Boot, type BootOptions } from '../../support/boot.ts';

const slow = { name: 'slow.service', starts: [{ takes: 3000 }] };
const twoAttempts = (services: string): string => waitsForData(`stack: { attempts: 2 }\nservices: [${services}]\n`);
const diesAtFirst = (after: number) => ({ starts: [{ takes: 300, dies: { after, exitStatus: 8 } }, { takes: 300 }] });

/** muster stops pacemaker from 15.3 s to 17.3 s, and then corosync until 19.3 s. */
async function bootThatIsNotReadyAtFirst(): Promise<Boot> {
  const node = await lateBy(5000, {
    file: twoAttempts('corosync, { unit: pacemaker, readyTimeout: 10s }'),
    daemons: { corosync: { stopTakes: 2000 }, pacemaker: { stopTakes: 2000 } },
    units: [{ name: pacemakerRemote }],
  });
  node.world.cluster.joins = Infinity;
  node.at(19_000, () => void (node.world.cluster.joins = 2000));
  return node;
}

/** corosync dies at 5.8 s, and the attempt ends at 8.3 s. */
function bootWhoseCorosyncDies(ofPacemaker: NonNullable<BootOptions['daemons']>['pacemaker'] = {}): Promise<Boot> {
  const daemons = { corosync: diesAtFirst(500), pacemaker: ofPacemaker };
  return lateBy(5000, { file: twoAttempts('corosync, pacemaker, slow'), daemons, units: [slow] });
}

async function expectNoSecondAttempt(node: Boot): Promise<void> {
  const { code, err } = await node.run('up');
  await node.pass(10_000);
  expect([code, node.startsOf(corosync).length, node.world.systemd.activeUnits([corosync])]).toEqual([1, 1, []]);
  expect(err).toContain('not started again: somebody has stopped the cluster');
}

async function expectSecondAttempt(node: Boot): Promise<void> {
  expect([(await node.run('up')).code, node.startsOf(corosync).length]).toEqual([0, 2]);
}

describe.each([corosync, pacemaker])('a stop of %s prevents the second attempt', unit => {
  test.each([
    { daemon: pacemaker, time: 16_000 },
    { daemon: corosync, time: 18_000 },
  ])('while muster stops $daemon', async ({ time }) => {
    const node = await bootThatIsNotReadyAtFirst();
    node.systemctl(time, 'stop', unit);
    await expectNoSecondAttempt(node);
    expect(await readStopNote('stopping', node.ports.files), 'a note that would hide the stop').toBeUndefined();
  });

  test.each([{}, { bindsTo: [corosync] }])('after corosync has died under a pacemaker with %j', async ofPacemaker => {
    const node = await bootWhoseCorosyncDies(ofPacemaker);
    node.systemctl(7500, 'stop', unit);
    await expectNoSecondAttempt(node);
  });
});

describe('the second attempt comes', () => {
  test("after muster's own stops, which leave no note", async () => {
    const node = await bootThatIsNotReadyAtFirst();
    await expectSecondAttempt(node);
    expect(await readStopNote('stopping', node.ports.files)).toBeUndefined();
  });

  test('after a stop of an unused daemon during them', async () => {
    const node = await bootThatIsNotReadyAtFirst();
    node.systemctl(15_500, 'stop', pacemakerRemote);
    await expectSecondAttempt(node);
  });

  test('after systemd has stopped a pacemaker that is bound to the dead corosync', async () => {
    await expectSecondAttempt(await bootWhoseCorosyncDies({ bindsTo: [corosync] }));
  });

  test('after the same in a run that has found the cluster running', async () => {
    const node = await bootWhoseCorosyncDies({ bindsTo: [corosync] });
    node.systemctl(5000, 'stop', gateUnit);
    await node.pass(5500);
    await expectSecondAttempt(node);
  });
});

test("muster's stop of a pacemaker that has started without corosync costs corosync no attempt", async () => {
  const node = await lateBy(5000, { daemons: { corosync: diesAtFirst(0) } });
  node.world.systemd.delaySignals(5);
  expect((await node.run('up')).code).toBe(0);
});
