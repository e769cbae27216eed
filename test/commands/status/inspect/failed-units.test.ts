import { expect, test } from 'vitest';
import { inspectOtherFailedUnits } from '../../../../src/commands/status/inspect/failed-units.ts';
import { node } from '../../support/node.ts';

test("lists the failed units by name, without muster's own and those that are shown already", async () => {
  const units = ['b.service', 'a.service', 'shown.service', 'muster.service'].map(name => ({
    name,
    initially: 'failed' as const,
  }));
  const { world, system } = node({ units });
  const ports = { ...system.host, systemd: world.systemd };
  const found = await inspectOtherFailedUnits(['shown.service'], {
    ports,
    signal: new AbortController().signal,
    isBrief: true,
  });
  expect(found).toEqual([
    { unit: 'a.service', lastLine: null },
    { unit: 'b.service', lastLine: null },
  ]);
});
