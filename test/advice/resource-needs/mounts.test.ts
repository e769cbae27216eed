import { expect, test } from 'vitest';
import { findMountUnitsForPath } from '../../../src/advice/resource-needs/mounts.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['/srv/vms/a.xml', ['srv.mount', 'srv-vms.mount']],
  ['/srv/vms2', ['srv.mount']],
  ['/opt', []],
])('the path %s needs the mounts %j', async (path, expected) => {
  const files = { '/etc/fstab': '/dev/sdb /srv xfs nofail\n/dev/sdc /srv/vms xfs nofail\n' };
  expect(await findMountUnitsForPath(path, factsWith({ files }))).toEqual(expected);
});
