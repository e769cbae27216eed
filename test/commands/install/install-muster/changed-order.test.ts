/** systemd shows muster's own old lines like those of the site, so they can rule out the new order. */
import { expect, test } from 'vitest';
import { generatedDropInPath, stopOrderTarget } from '../../../../src/system/muster-units.ts';
import { config } from '../../../advice/support/node.ts';
import { machine, type Machine } from '../support/machine.ts';

const service = { after: ['basic.target'], unitFileState: 'enabled', activeState: 'active' } as const;

function readAfter({ tree }: Machine, unit: string): string[] {
  return tree.text(generatedDropInPath(unit))?.match(/(?<=^After=)\S+/gm) ?? [];
}

function machineThatLoadsDropIns(): Machine {
  const node = machine({
    'db.service': service,
    'web.service': service,
    [stopOrderTarget]: { before: ['pacemaker.service'] },
  });
  const original = structuredClone(node.units);
  node.systemd.reload = () => {
    for (const [name, unit] of Object.entries(original))
      node.units[name] = { ...unit, after: [...(unit.after ?? []), ...readAfter(node, name)] };
    return Promise.resolve();
  };
  node.usePackage();
  return node;
}

test.for([
  ['services: [corosync, pacemaker, db]', 'prerequisites: [db.service]', stopOrderTarget, 'db.service'],
  ['prerequisites: [db.service]', 'services: [corosync, pacemaker, db]', 'db.service', 'pacemaker.service'],
  ['services: [corosync, pacemaker, db, web]', 'services: [corosync, pacemaker, web, db]', 'db.service', 'web.service'],
] as const)('one installation changes %s to %s', async ([oldFile, newFile, later, earlier]) => {
  const node = machineThatLoadsDropIns();
  await node.install(config(oldFile));
  await node.install(config(newFile));
  expect(readAfter(node, later)).toContain(earlier);
  expect(await node.install(config(newFile))).toEqual(['nothing to do, because muster is installed']);
});
