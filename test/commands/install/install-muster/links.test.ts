import { expect, test } from 'vitest';
import { config } from '../../../advice/support/node.ts';
import { machine } from '../support/machine.ts';

test('a service gets no link if another one pulls it in', async () => {
  const off = { unitFileState: 'disabled' };
  const node = machine({
    'corosync.service': off,
    'pacemaker.service': off,
    'store.service': off,
    'cache.service': off,
    'web.service': { ...off, wants: ['store.service'] },
    'app.service': { unitFileState: 'enabled', wants: ['cache.service', 'pacemaker.service'] },
  });
  const said = await node.install(config('services: [corosync, pacemaker, store, cache, web]'));
  expect(said.filter(line => /^enable (?!muster)/.test(line))).toEqual([
    'enable pacemaker.service',
    'enable web.service',
  ]);
});
