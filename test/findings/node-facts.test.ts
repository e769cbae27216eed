import { expect, it } from 'vitest';
import { look, stopsAfter } from '../../src/findings/node-facts.ts';
import { fakeSystemd } from './support/fake-systemd.ts';
import { config, node } from './support/node.ts';

it('counts what pacemaker pulls in although systemd has not loaded pacemaker and knows of no such link', async () => {
  const systemd = fakeSystemd(node({ 'resource-agents-deps.target': { after: ['store.service'] } }));
  const forgetful = {
    unit: async (unit: string) => ({ ...(await systemd.unit(unit)), wantedBy: [], requiredBy: [] }),
    settings: systemd.settings,
    order: systemd.order,
    list: systemd.list,
  };
  const facts = look(config(), { systemd: forgetful, files: {} as never });
  expect(await stopsAfter('pacemaker.service', ['store.service'], facts)).toEqual(new Set(['store.service']));
});
