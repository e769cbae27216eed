import { expect, it } from 'vitest';
import { checkSbdQuorum } from '../../src/findings/fencing.ts';
import { look } from '../../src/findings/node-facts.ts';
import { cib } from './support/cib.ts';
import { fakeSystemd } from './support/fake-systemd.ts';
import { config, files, node } from './support/node.ts';

const sbd = 'set SBD_WATCHDOG_TIMEOUT=35 in /etc/default/sbd on all nodes';

it.each([
  ['is too short for sbd', '10', `first run: crm_attribute --name stonith-watchdog-timeout --update 70; then ${sbd}`],
  ['is long enough', '90s', sbd],
  ['follows that of sbd', '-1', sbd],
  ['is off', '0', sbd],
])('the time of the cluster %s', async (_, value, remedy) => {
  const content = {
    '/etc/default/sbd': 'SBD_WATCHDOG_TIMEOUT=5\n',
    '/etc/corosync/corosync.conf': 'quorum {\n  device {\n    model: net\n  }\n}\n',
    '/var/lib/pacemaker/cib/cib.xml': cib('', { 'stonith-watchdog-timeout': value }),
  };
  const facts = look(config(), { systemd: fakeSystemd(node()), files: files(content) });
  expect(await checkSbdQuorum(facts)).toMatchObject([{ code: 'timeouts', remedy }]);
});
