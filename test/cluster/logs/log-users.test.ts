import { expect, test } from 'vitest';
import { buildJournalMatchesForUnitUsers } from '../../../src/cluster/logs/log-users.ts';

const files = { read: () => Promise.resolve('hacluster:x:189:189::/:/bin/false\nstore:x:990:990::/:/bin/false\n') };

test.each([
  ['corosync.service', '', ['_UID=0']],
  ['pacemaker.service', '', ['_UID=0', '_UID=189']],
  ['corosync-qdevice.service', '', ['_UID=0']],
  ['store.service', 'store', ['_UID=0', '_UID=990']],
  ['store.service', '4711', ['_UID=0', '_UID=4711']],
  ['store.service', 'of-ldap', ['_UID=0']],
])('the lines of %s with User=%s count from %j', async (unit, user, matches) => {
  expect(await buildJournalMatchesForUnitUsers(unit, files, user)).toEqual(matches);
});

test('only root counts if the accounts cannot be read', async () => {
  expect(
    await buildJournalMatchesForUnitUsers('pacemaker.service', { read: () => Promise.reject(new Error('EIO')) }),
  ).toEqual(['_UID=0']);
});
