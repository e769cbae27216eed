import { expect, test } from 'vitest';
import { checkMountsThatNeedCluster } from '../../../src/advice/node/cluster-mounts.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['_netdev', ['mount-needs-cluster']],
  ['x-systemd.automount', []],
])('a mount after pacemaker with the option %s gets the warnings %j', async (option, expected) => {
  const facts = factsWith({
    files: { '/etc/fstab': `/dev/sdb /srv xfs ${option}` },
    units: { 'srv.mount': { after: ['pacemaker.service'] } },
  });
  expect((await checkMountsThatNeedCluster(facts)).map(({ code }) => code)).toEqual(expected);
});
