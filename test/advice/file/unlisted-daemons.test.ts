import { expect, test } from 'vitest';
import { checkUnlistedDaemons } from '../../../src/advice/file/unlisted-daemons.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['pacemaker.service', 'add it to `services`'],
  ['pacemaker_remote.service', 'either a cluster node or a remote node'],
])('an enabled %s that is not listed beside corosync gets the remedy "%s"', async (name, remedy) => {
  const facts = factsWith({ file: 'services: [corosync]', units: { [name]: { unitFileState: 'enabled' } } });
  const { results } = await checkUnlistedDaemons(facts);
  expect(results).toMatchObject([{ code: 'daemon-unlisted', remedy: expect.stringContaining(remedy) }]);
});
