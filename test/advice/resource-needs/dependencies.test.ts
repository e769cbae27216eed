import { expect, test } from 'vitest';
import { readUnitDependencies } from '../../../src/advice/resource-needs/dependencies.ts';
import { factsWith } from '../support/node-facts.ts';

test('a service also requires the mounts of the paths that it names', async () => {
  const facts = factsWith({
    units: { 'app.service': { bindsTo: ['db.service'] } },
    files: {
      '/etc/fstab': '/dev/sdb /srv xfs nofail',
      '/etc/systemd/system/app.service': '[Service]\nExecStart=/bin/app --data=/srv/db\n',
    },
  });
  expect(await readUnitDependencies('app.service', facts)).toEqual({
    required: ['db.service', 'srv.mount'],
    awaited: [],
  });
});

test('a target only waits for the units that it wants', async () => {
  const facts = factsWith({ units: { 'app.target': { wants: ['db.service'] } } });
  expect(await readUnitDependencies('app.target', facts)).toEqual({ required: [], awaited: ['db.service'] });
});
