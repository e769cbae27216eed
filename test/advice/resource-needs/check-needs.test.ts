import { expect, test } from 'vitest';
import { checkUnitsNeededByResources } from '../../../src/advice/resource-needs/check-needs.ts';
import { fullDisk } from '../../commands/status/support/view.ts';
import { node } from '../../commands/support/node.ts';
import { config } from '../support/node.ts';

test('an error leaves the needs unchecked, and keeps the obstacles of other checks', async () => {
  const { world, system } = node();
  const files = { ...system.host.files, entry: () => Promise.reject(new Error('I/O error')) };
  const ports = { ...system.host, files, systemd: world.systemd };
  const input = { config: config(), source: { file: 'muster.yaml', text: '' }, obstacles: [fullDisk] };
  expect(await checkUnitsNeededByResources(input, { ports, signal: new AbortController().signal })).toMatchObject({
    obstacles: [fullDisk],
    unchecked: [{ reason: 'I/O error' }],
  });
});
