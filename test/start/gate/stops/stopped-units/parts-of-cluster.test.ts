/** A unit that stops with the cluster, but is not ordered after it, runs during the wait. */
import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { unparkUnit } from '../../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, waitsForData, type Boot } from '../../support/boot.ts';

const [db, shop] = ['db.service', 'shop.service'];
const all = [pacemaker, db, shop];
const bothPhases = [30_000, 150_000];

async function runAndListActive(node: Boot): Promise<readonly string[]> {
  await node.run('up');
  await node.pass(1000);
  return node.world.systemd.activeUnits(all);
}

describe.each([
  { tie: 'requires', services: '', wants: [] },
  { tie: 'partOf', services: '', wants: [], takes: 10_000 },
  { tie: 'partOf', services: '', wants: [db] },
  { tie: 'requires', services: 'services: [corosync, pacemaker, shop]', wants: [] },
])('a running database, with %j', ({ tie, services, wants, takes = 0 }) => {
  const bootWith = (ofPacemaker: Partial<VirtualUnit> = {}): Promise<Boot> =>
    lateBy(200_000, {
      file: waitsForData(`stack: { attempts: 2 }\n${services}`),
      enabled: [
        { name: db, [tie]: [pacemaker], type: 'notify', starts: [{ takes }, {}] },
        { name: shop, requires: [db], after: [pacemaker, db] },
      ],
      daemons: { pacemaker: { wants: [unparkUnit, ...wants], ...ofPacemaker } },
    });

  test('starts once if nobody stops it', async () => {
    const node = await bootWith();
    expect([await runAndListActive(node), node.startsOf(db).length]).toEqual([all, 1]);
  });

  test.each(bothPhases)('stays down with the shop after its stop at %d ms', async time => {
    const node = await bootWith();
    node.systemctl(time, 'stop', db);
    expect(await runAndListActive(node)).toEqual([pacemaker]);
  });

  test.each(bothPhases)('keeps nothing down after a stop at %d ms and a start', async time => {
    const node = await bootWith();
    node.systemctl(time, 'stop', db);
    node.systemctl(time + 5000, 'start', db);
    expect(await runAndListActive(node)).toEqual(all);
  });

  test.each(bothPhases)('returns after a package has stopped pacemaker at %d ms', async time => {
    const node = await bootWith();
    node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], {
      stdout: 'Status: install ok unpacked\n',
    });
    node.systemctl(time, 'stop', pacemaker);
    expect(await runAndListActive(node)).toEqual(all);
  });

  test.each(bothPhases)('returns with a cluster that somebody has stopped at %d ms', async time => {
    const node = await bootWith();
    node.systemctl(time, 'stop', pacemaker);
    expect(await runAndListActive(node)).toEqual([]);
    node.trigger = 'manual';
    expect(await runAndListActive(node)).toEqual(all);
  });

  test('returns after muster has stopped the stack for another attempt', async () => {
    const [failure] = failsAtFirst.starts;
    expect(await runAndListActive(await bootWith({ starts: [failure, failure, failure, {}] }))).toEqual(all);
  });
});
