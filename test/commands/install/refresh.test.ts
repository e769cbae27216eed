import { expect, test, vi } from 'vitest';
import { stopOrderUnit } from '../../../src/system/muster-units.ts';
import { config } from '../../advice/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from '../../start/gate/support/boot.ts';
import { plainService } from '../../support/unit-details.ts';
import { commandLine } from '../support/command-line.ts';
import { stopOrder } from './support/lines.ts';
import { machine } from './support/machine.ts';

test('install --refresh rewrites the stop order after a change of the file', async () => {
  const { run, node } = commandLine();
  await run('install');
  node.tree.put('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { store: { unit: store } }\n');
  expect((await run('install', '--refresh')).code).toBe(0);
  expect(node.tree.text(stopOrder)).toContain('After=store.service');
});

test('the end of a run leaves its reload to the next refresh while that would kill a service', async () => {
  const slow: VirtualUnit = { name: 'db.service', type: 'notify', starts: [{ ends: 'never' }] };
  const node = await boot({ file: 'version: 1\nfallback: hold', units: [slow] });
  const { systemd } = node.world;
  const details = systemd.details.bind(systemd);
  systemd.details = async unit => ({ ...(await details(unit)), service: plainService({ type: 'forking' }) });
  const reload = vi.spyOn(systemd, 'reload');
  node.stores.put(`/etc/systemd/system/pacemaker.service.wants/${stopOrderUnit}`, '');
  systemd.administrator.start(slow.name);

  const { code, err } = await node.run('up');
  expect([code, reload.mock.calls.length]).toEqual([0, 0]);
  expect(err).toContain('could fail a unit that is starting');
  await node.pass(100_000);
  await node.run('up');
  expect(reload).toHaveBeenCalled();
});

test('the next refresh repeats a reload that has not taken place, and only that once', async () => {
  const node = machine({ 'store.service': {} });
  await node.install(config('prerequisites: { san: { path: /srv/san } }'));
  const changed = config('prerequisites: { store: { unit: store } }');
  // The flag and the drop-in are the two changes before the reload.
  node.killAfter(2);
  await expect(node.refresh(changed)).rejects.toThrow('before: reload');
  node.killAfter(Infinity);

  node.changes.length = 0;
  await node.refresh(changed);
  await node.refresh(changed);
  expect(node.changes.filter(change => change.startsWith('reload'))).toHaveLength(1);
});
