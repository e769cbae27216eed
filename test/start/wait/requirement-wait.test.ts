import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { musterServiceUnit } from '../../../src/system/muster-units.ts';
import { lateBy, type Boot } from '../gate/support/boot.ts';

const store = { name: 'store.service', type: 'simple', initially: 'active' } as const;

async function withStoppedStore(): Promise<Boot> {
  const node = await lateBy(200_000, { units: [store], daemons: { pacemaker: { requires: [corosync, store.name] } } });
  node.systemctl(120_000, 'stop', store.name);
  return node;
}

test.each([
  { startedAt: 210_500, code: 0, starts: [210_800] },
  { startedAt: 240_000, code: 3, starts: [] },
])('a wait that ends at 200 s gives $code if the repair ends at $startedAt ms', async ({ startedAt, code, starts }) => {
  const node = await withStoppedStore();
  node.systemctl(startedAt, 'start', store.name);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([code, starts]);
});

test('the status, the journal and the report name the stopped unit', async () => {
  const waiting = 'waiting for somebody to start store.service again, because the cluster depends on it';
  const node = await withStoppedStore();
  const run = await node.begin('up');
  await node.pass(210_000);
  const { service } = await node.ports.systemd.details(musterServiceUnit);
  node.world.host.files.put(`/proc/${service?.mainPid}/cmdline`, { text: 'muster' });
  const words = (text: string): string => text.replaceAll(/\s+/g, ' ');
  expect(words((await node.run('status')).out)).toContain(`${waiting}, 20s left`);
  const { out, err } = await run.end();
  expect(words(out + err)).toContain(`${waiting}, at most 30s`);
  expect(words((await node.run('report')).out)).toContain(`30s muster ${waiting}`);
});

test('the runs of a boot share the 30 s', async () => {
  const node = await withStoppedStore();
  await node.run('up');
  const heldAt = node.ports.clock.now();
  expect((await node.run('up')).code).toBe(3);
  expect(node.ports.clock.now() - heldAt).toBeLessThan(5000);
});
