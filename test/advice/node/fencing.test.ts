import { describe, expect, it } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import {
  checkSbdStartDelay,
  checkSbdTimeoutAgainstQdevice,
  checkStartupFencingRisk,
} from '../../../src/advice/node/fencing.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { plainService } from '../../support/unit-details.ts';
import { cib } from '../support/cib.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { factsWith, type Changes } from '../support/node-facts.ts';
import { config, files, node } from '../support/node.ts';

const sbd = 'set SBD_WATCHDOG_TIMEOUT=35 in /etc/default/sbd on all nodes';

it.each([
  ['is too short for sbd', '10', `first run: crm_attribute --name stonith-watchdog-timeout --update 70; then ${sbd}`],
  ['is long enough', '90s', sbd],
  ['is just long enough', '70s', sbd],
  ['follows that of sbd', '-1', sbd],
  ['is off', '0', sbd],
])('the time of the cluster %s', async (_, value, remedy) => {
  const content = {
    '/etc/default/sbd': 'SBD_WATCHDOG_TIMEOUT=5\n',
    '/etc/corosync/corosync.conf': 'quorum {\n  device {\n    model: net\n  }\n}\n',
    '/var/lib/pacemaker/cib/cib.xml': cib('', { 'stonith-watchdog-timeout': value }),
  };
  const facts = createNodeFacts(config(), { systemd: fakeSystemd(node()), files: files(content) });
  expect(await checkSbdTimeoutAgainstQdevice(facts)).toMatchObject([{ code: 'timeouts', remedy }]);
});

describe('a node that may join late', () => {
  async function remediesOf(file: string, options: Record<string, string> = {}): Promise<string[]> {
    const content = { [defaultCorosyncConfPath]: corosyncConf(3), [cibPath]: cib('', options) };
    const found = await checkStartupFencingRisk(factsWith({ file, files: content }));
    // Every remedy begins with the changes to the cluster, so only those to the file tell the cases apart.
    return found.map(({ remedy }) => remedy.replace(/^.* --update TIME/, ''));
  }
  const nas = (fields: string): string => `prerequisites: { nas: { path: /srv/nas, ${fields} } }`;
  const follow = '; or set `stack: { followPeers: true }`';

  it.each([
    [nas('required: true'), ''],
    [nas('required: false, timeout: 1min'), `; or set a shorter timeout${follow}`],
    [nas('required: false'), `; or set a shorter deadline${follow}`],
    ['stack: { stagger: 30s }', '; or set a shorter stagger'],
    [
      `deadline: 1min\nstack: { stagger: 30s }\n${nas('required: false, timeout: 50s')}`,
      `; or set a shorter timeout and stagger${follow}`,
    ],
    [
      `stack: { stagger: 15s, followPeers: true }\n${nas('required: false, timeout: 1min')}`,
      '; or set a shorter timeout and stagger',
    ],
  ])('is offered only the settings that would help: %j', async (file, advice) => {
    expect(await remediesOf(file)).toEqual([advice]);
  });

  it.each([
    ['89s', ['']],
    ['90s', []],
  ])('is accepted once dc-deadtime covers the deadline and the stagger: %s', async (deadTime, remedies) => {
    const file = `deadline: 1min\nstack: { stagger: 30s }\n${nas('required: true')}`;
    expect(await remediesOf(file, { 'dc-deadtime': deadTime })).toEqual(remedies);
  });

  it.each([
    ['[corosync, { unit: pacemaker, readyTimeout: 20s }]', ['set readyTimeout of pacemaker to more than 20s']],
    ['[{ unit: corosync, readyTimeout: 10s }, { unit: pacemaker, readyTimeout: 21s }]', []],
  ])('needs more than dc-deadtime for pacemaker to become ready: %s', async (services, remedies) => {
    expect(await remediesOf(`services: ${services}`)).toEqual(remedies);
  });

  it('is not warned if it starts no pacemaker', async () => {
    expect(await remediesOf(`services: [corosync]\n${nas('required: true')}`)).toEqual([]);
  });
});

describe('the start delay of sbd', () => {
  const delayed = (delay: string): Record<string, string> => ({ '/etc/default/sbd': `SBD_DELAY_START=${delay}\n` });

  it('that uses up the time limit of its unit needs a limit that is a fifth longer', async () => {
    const units = { 'sbd.service': { service: plainService({ timeoutStartMs: 90_000 }) } };
    expect((await checkSbdStartDelay(factsWith({ units, files: delayed('90') }))).results).toMatchObject([
      { severity: 'error', remedy: expect.stringMatching(/^set TimeoutStartSec=108s .* edit sbd\.service/) as string },
    ]);
  });

  it.each([
    [[], 'pacemaker_remote would run without sbd', 'harms-peers'],
    [['pacemaker_remote.service'], 'pacemaker would never start', 'stays-down'],
  ])('that times out on a remote node, with sbd_remote before %j: %s', async (before, outcome, effect) => {
    const service = plainService({ timeoutStartMs: 90_000 });
    const units = { 'sbd_remote.service': { unitFileState: 'enabled', before, service } };
    const facts = factsWith({ file: 'services: [pacemaker_remote]', units, files: delayed('90') });
    expect((await checkSbdStartDelay(facts)).results).toMatchObject([
      { message: expect.stringContaining(outcome) as string, nextBoot: { is: effect } },
    ]);
  });

  it.each([
    [89_000, 'passed'],
    [90_000, 'failed'],
    [undefined, 'cannot-know'],
  ])('with a msgwait of %s: %s', async (msgwait, status) => {
    const units = { 'sbd.service': { service: plainService({ timeoutStartMs: 90_000 }) } };
    const facts = factsWith({ units, files: delayed('yes\nSBD_DEVICE=/dev/sdx') });
    expect((await checkSbdStartDelay(facts, () => Promise.resolve(msgwait))).status).toBe(status);
  });

  it('is reported at boot without reading the disk', async () => {
    const content = { '/etc/default/sbd': 'SBD_DEVICE=/dev/sdx\nSBD_DELAY_START=yes\n' };
    expect((await checkSbdStartDelay(factsWith({ files: content }))).results).toMatchObject([
      { code: 'gap', message: expect.stringContaining('for the msgwait of its disk') as string },
    ]);
  });

  it.each<[string, Changes]>([
    ['sbd is disabled', { units: { 'sbd.service': { unitFileState: 'disabled' } } }],
    ['systemd cannot load sbd', { units: { 'sbd.service': { loadState: 'error' } } }],
    ['corosync starts after sbd', { units: { 'sbd.service': { before: ['corosync.service'] } } }],
    [
      'corosync, which is not loaded, starts after sbd',
      { units: { 'corosync.service': { after: ['sbd.service'], forgotten: true } } },
    ],
    [
      'a remote node has no vote',
      { file: 'services: [pacemaker_remote]', units: { 'sbd_remote.service': { unitFileState: 'enabled' } } },
    ],
  ])('is harmless if %s', async (_, changes) => {
    expect((await checkSbdStartDelay(factsWith({ ...changes, files: delayed('30') }))).results).toEqual([]);
  });
});
