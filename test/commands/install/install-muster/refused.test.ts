/** A systemd that does not take what muster's units say: one that is too old, or a drop-in of the site. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { config } from '../../../advice/support/node.ts';
import { distribution, machine, stack } from '../support/machine.ts';
import { nextBoot } from '../support/next-boot.ts';

const plain = config();
const path = '/etc/systemd/system/muster.service';

test('nothing is enabled or disabled where systemd refuses the boot unit', async () => {
  const loadError = 'Service has Restart= setting other than no';
  const node = machine({ 'muster.service': { unitFileState: 'disabled', loadState: 'bad-setting', loadError } });
  await expect(node.install(plain)).rejects.toMatchObject({
    code: 'unit-refused',
    message: expect.stringContaining(`systemd refuses muster.service: ${loadError}; nothing was enabled`) as string,
  });
  expect(node.enabledUnits()).toEqual(distribution);
  expect(node.changes.filter(change => change === 'reload')).toHaveLength(1);
  // As pcs does: it still means the boot.
  await node.systemd.disable(stack);
  await node.systemd.enable(stack);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([distribution, 'as before']);
});

test('an update that systemd refuses leaves the units with which the node starts', async () => {
  const node = machine();
  await node.install(plain);
  const older = `${node.tree.text(path) ?? ''}# of an earlier version\n`;
  const record = node.record()!;
  const sha256 = createHash('sha256').update(older).digest('hex');
  const files = record.files.map(file => (file.path === path ? { ...file, sha256: [sha256] } : file));
  node.tree.put('/var/lib/muster/install.json', JSON.stringify({ ...record, files }));
  node.tree.put(path, older);
  node.refuse('muster.service');
  await expect(node.install(plain)).rejects.toMatchObject({ code: 'unit-refused' });
  expect(node.tree.text(path)).toBe(older);
  expect(node.changes.at(-1)).toBe('reload');
  expect(nextBoot(node)).toBe('through muster');
});

test('a pacemaker that is too old is named before anything is changed', async () => {
  const node = machine();
  node.answerTrial({ stdout: 'Pacemaker 2.0.1\n' });
  const [first] = await node.install(plain, true);
  expect(first).toMatch(/^note: pacemaker 2\.0\.1 is older than 2\.0\.3, .*; upgrade pacemaker/);
  expect(node.changes).toEqual([]);
});
