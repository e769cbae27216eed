import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { factsWith } from '../support/node-facts.ts';
import { config, files, node } from '../support/node.ts';

it('does not ask systemd again for a unit that the caller has read', async () => {
  const corosync = await factsWith({}).unit('corosync.service');
  const systemd = fakeSystemd(node());
  const facts = createNodeFacts(
    config(),
    { systemd, files: files({}) },
    { known: new Map([[corosync.name, corosync]]) },
  );
  expect([await facts.unit(corosync.name), systemd.calls]).toEqual([corosync, []]);
});

it('asks DNS for a name that /etc/hosts lacks only if it is given the network', async () => {
  const ports = { systemd: fakeSystemd({}), files: files({}) };
  const network = { resolve: () => Promise.resolve({ answers: ['10.77.0.100'] }) };
  const { signal } = new AbortController();
  expect(await createNodeFacts(config(), ports, { signal, network }).addressesOf('vip')).toContain('10.77.0.100');
  expect(await createNodeFacts(config(), ports, { signal }).addressesOf('vip')).toEqual([]);
});
