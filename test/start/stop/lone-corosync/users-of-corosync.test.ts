/** pacemaker does not start, but a stop of corosync would leave the node worse off than an enabled one. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, lateBy, waitsForData, type Boot, type BootOptions } from '../../gate/support/boot.ts';

const failing: Partial<VirtualUnit> = { type: 'notify', starts: [{ takes: 10, ends: { exitStatus: 1 } }] };
const bootWithFailingPacemaker = (options: BootOptions = {}): Promise<Boot> =>
  boot({ daemons: { pacemaker: failing }, ...options });

async function runAndReadActive(node: Boot): Promise<[number, readonly string[], string]> {
  const { code, err } = await node.run('up');
  return [code, node.world.systemd.activeUnits([corosync, pacemaker]), err];
}

test('corosync stays for a running unit that requires it', async () => {
  const node = await bootWithFailingPacemaker({
    enabled: [{ name: 'dlm.service', requires: [corosync], after: [corosync] }],
  });
  expect(await runAndReadActive(node)).toEqual([1, [corosync], expect.stringContaining('required by dlm.service')]);
});

test('it also stays for a unit that requires it through a listed service', async () => {
  const dlm = { name: 'dlm.service', requires: [corosync], after: [corosync], before: [pacemaker] };
  const node = await bootWithFailingPacemaker({
    file: 'version: 1\nservices: [corosync, dlm, pacemaker]',
    enabled: [dlm, { name: 'lvmlockd.service', requires: [dlm.name], after: [dlm.name] }],
    gated: [dlm.name],
  });
  expect(await runAndReadActive(node)).toEqual([1, [corosync], expect.stringContaining('required by lvmlockd')]);
});

test.each([
  ['stays if the other node needs its vote', 2, [corosync]],
  ['is stopped if the other node keeps quorum', 1, []],
])('corosync %s', async (_, quorum, active) => {
  const node = await bootWithFailingPacemaker({ cluster: { members: 2, quorum } });
  expect((await runAndReadActive(node)).slice(0, 2)).toEqual([1, active]);
});

test.each(['', 'stack: { onFailure: stop }'])('corosync stays while dlm has a lockspace, with `%s`', async stack => {
  const node = await bootWithFailingPacemaker({ file: `version: 1\n${stack}` });
  node.world.host.files.put('/sys/kernel/dlm/shared/id');
  expect(await runAndReadActive(node)).toEqual([1, [corosync], expect.stringContaining('dlm has lockspaces (shared)')]);
});

test('corosync is stopped once systemd has given pacemaker up too', async () => {
  const stock = { ...failing, restartAfter: 1000, startLimit: { burst: 5, interval: 25_000 } };
  const node = await bootWithFailingPacemaker({ daemons: { pacemaker: stock } });
  expect((await runAndReadActive(node)).slice(0, 2)).toEqual([1, []]);
});

test.each([
  ['boot', [corosync]],
  ['manual', []],
] as const)('without quorum, a %s run leaves %j for the nodes that come later', async (trigger, active) => {
  const node = await bootWithFailingPacemaker({ cluster: { quorate: false, waitForAll: true, members: 1, quorum: 1 } });
  node.trigger = trigger;
  expect((await runAndReadActive(node)).slice(0, 2)).toEqual([1, active]);
});

test('the Restart= of corosync goes on after muster has given up', async () => {
  const fails = { takes: 10, ends: { exitStatus: 1 } };
  const node = await boot({
    daemons: { corosync: { restartAfter: 70_000, wants: [pacemaker], starts: [fails, fails, fails, {}] } },
  });
  await node.run('up');
  await node.pass(600_000);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([corosync, pacemaker]);
});

test('Ctrl-C in a typed run does not cost the other node its quorum', async () => {
  const node = await bootWithFailingPacemaker({ cluster: { members: 2, quorum: 2 } });
  node.trigger = 'manual';
  node.at(900, () => node.world.signal('SIGINT'));
  expect((await runAndReadActive(node)).slice(0, 2)).toEqual([130, [corosync]]);
});

test('corosync keeps a needed vote if a stop of another unit has taken the job of pacemaker', async () => {
  const store = { name: 'store.service' };
  const daemons = {
    corosync: { starts: [{ takes: 80_000 }] },
    pacemaker: { requires: [corosync, store.name], after: [corosync, store.name] },
  };
  const locks = { name: 'locks.service', after: [corosync], before: [pacemaker] };
  const file = waitsForData('services: [corosync, locks, pacemaker]');
  const cluster = { members: 2, quorum: 2 };
  const node = await lateBy(120_000, { file, enabled: [store, locks], gated: [locks.name], cluster, daemons });
  node.systemctl(160_000, 'stop', store.name);
  expect(await runAndReadActive(node)).toEqual([3, [corosync], expect.stringContaining('without this node')]);
});
