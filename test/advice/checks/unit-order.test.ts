import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { findUnitsOrderedAfter, findUnitsThatStopAfter } from '../../../src/advice/checks/unit-order.ts';
import { fakeSystemd, type FakeUnit } from '../support/fake-systemd.ts';
import { factsWith } from '../support/node-facts.ts';
import { config, node } from '../support/node.ts';

it('counts what pacemaker pulls in although systemd has not loaded pacemaker and knows of no such link', async () => {
  const systemd = fakeSystemd(node({ 'resource-agents-deps.target': { after: ['store.service'] } }));
  const forgetful = {
    unit: async (unit: string) => ({ ...(await systemd.unit(unit)), wantedBy: [], requiredBy: [] }),
    settings: systemd.settings,
    order: systemd.order,
    list: systemd.list,
  };
  const facts = createNodeFacts(config(), { systemd: forgetful, files: {} as never });
  expect(await findUnitsThatStopAfter('pacemaker.service', ['store.service'], facts)).toEqual(
    new Set(['store.service']),
  );
});

it.each<[string, FakeUnit, string[]]>([
  ['another unit wants', { wantedBy: ['multi-user.target'] }, ['store.service']],
  ['another unit requires', { requiredBy: ['multi-user.target'] }, ['store.service']],
  ['nothing pulls in', {}, []],
])('follows the stop order through an inactive target only if it is in use: one that %s', async (_, target, safe) => {
  const units = {
    'storage.target': { ...target, before: ['pacemaker.service'], after: ['store.service'] },
    'store.service': {},
  };
  expect(await findUnitsThatStopAfter('pacemaker.service', ['store.service'], factsWith({ units }))).toEqual(
    new Set(safe),
  );
});

it('follows the stop order further after it has found the first unit', async () => {
  const units = {
    'near.service': { activeState: 'active', before: ['pacemaker.service'] },
    'far.service': { activeState: 'active', before: ['local-fs.target'] },
  } as const;
  const names = Object.keys(units);
  expect(await findUnitsThatStopAfter('pacemaker.service', names, factsWith({ units }))).toEqual(new Set(names));
});

it.each([[['corosync.service', 'pacemaker.service']], [['pacemaker.service', 'corosync.service']]])(
  'names the shortest chain to a unit from %j',
  async firsts => {
    const facts = factsWith({ units: { 'app.service': { after: ['pacemaker.service'] } } });
    const ways = await findUnitsOrderedAfter(firsts, ['app.service'], facts);
    expect(ways.get('app.service')).toEqual(['pacemaker.service', 'app.service']);
  },
);

it('does not take the order of a shutdown for that of a boot', async () => {
  const units = { 'shutdown.target': { after: ['pacemaker.service'] }, 'last.service': { after: ['shutdown.target'] } };
  expect(await findUnitsOrderedAfter(['pacemaker.service'], ['last.service'], factsWith({ units }))).toEqual(new Map());
});
