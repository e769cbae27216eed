import { expect, test } from 'vitest';
import { findUnitsOfResources } from '../../../src/cluster/pacemaker/resource-units.ts';
import { fakeSystemd } from '../../advice/support/fake-systemd.ts';

const systemd = fakeSystemd({
  'web.service': { requires: ['db.service'], wants: ['unordered.service'], after: ['db.service', 'unwanted.service'] },
});

test.each([
  { agent: 'systemd:web', units: ['web.service', 'db.service'] },
  { agent: 'systemd:template@', units: [] },
  { agent: 'ocf:heartbeat:VirtualDomain', units: ['libvirtd.service'] },
  { agent: 'ocf:heartbeat:IPaddr2', units: [] },
])('$agent orders $units before pacemaker', async ({ agent, units }) => {
  const resource = { id: 'one', agent, parameters: new Map<string, string>(), isCloned: false, isDisabled: false };
  expect([...(await findUnitsOfResources([resource], systemd.unit))]).toEqual(units.map(unit => [unit, 'one']));
});
