import { describe, expect, test } from 'vitest';
import { createNodeFacts, loadEnabledUnits } from '../../../src/advice/checks/node-facts.ts';
import { checkClusterAutostart, findUnitsTriggeringDaemons } from '../../../src/advice/node/autostart.ts';
import type { Finding } from '../../../src/lib/messages/findings/findings.ts';
import { plainService } from '../../support/unit-details.ts';
import { fakeSystemd, type FakeUnit } from '../support/fake-systemd.ts';
import { config, files, node } from '../support/node.ts';

const enabled: FakeUnit = { unitFileState: 'enabled' };
type Units = Readonly<Record<string, FakeUnit>>;

const factsOf = (units: Units, text = '') =>
  createNodeFacts(config(text), { systemd: fakeSystemd(node(units)), files: files({}) });
const beforeInstall: Units = { 'muster.service': { unitFileState: 'disabled' } };

async function found(units: Units, text = ''): Promise<Finding[]> {
  return (await checkClusterAutostart(factsOf(units, text))).filter(({ code }) => code === 'autostart');
}

/** Each as `unit`, or as `unit > daemon`. */
async function starters(units: Units, text = ''): Promise<string[]> {
  const all = await found({ ...beforeInstall, ...units }, text);
  return all.map(({ message }) =>
    message.replace(/ is (?:not )?enabled(?: and pulls in (\S+\w))?.*/, (_, daemon?: string) =>
      daemon ? ` > ${daemon}` : '',
    ),
  );
}

test.each<[string, Record<string, FakeUnit>, string[]]>([
  ['nothing is enabled', {}, []],
  [
    'what a Debian package enables',
    { 'corosync.service': enabled, 'pacemaker.service': enabled, 'pcsd.service': enabled },
    ['corosync.service', 'pacemaker.service'],
  ],
  ['crmsh enables pacemaker only', { 'pacemaker.service': enabled }, ['pacemaker.service']],
  [
    'qdevice, dlm and notifyd pull corosync in',
    {
      'corosync-qdevice.service': { ...enabled, requires: ['corosync.service'] },
      'dlm.service': { ...enabled, requires: ['corosync.service'] },
      'corosync-notifyd.service': { ...enabled, requires: ['corosync.service'] },
    },
    [
      'corosync-qdevice.service > corosync.service',
      'dlm.service > corosync.service',
      'corosync-notifyd.service > corosync.service',
    ],
  ],
  [
    'a timer that triggers a service that wants pacemaker',
    { 'delay.timer': { ...enabled, triggers: ['delay.service'] }, 'delay.service': { wants: ['pacemaker.service'] } },
    ['delay.timer > pacemaker.service'],
  ],
  [
    'an enabled target of their own that wants both',
    { 'cluster.target': { ...enabled, wants: ['pacemaker.service', 'corosync.service'] } },
    ['cluster.target > corosync.service'],
  ],
  [
    'an instance of a template',
    { 'ha@one.service': { ...enabled, bindsTo: ['corosync.service'] } },
    ['ha@one.service > corosync.service'],
  ],
  [
    'by Upholds=',
    { 'corosync.service': { upheldBy: ['keep.service'] }, 'keep.service': enabled },
    ['keep.service > corosync.service'],
  ],
  [
    'what is disabled does not count',
    { 'dlm.service': { unitFileState: 'disabled', requires: ['corosync.service'] } },
    [],
  ],
  ['what only comes after it does not pull it in', { 'app.service': { ...enabled, after: ['pacemaker.service'] } }, []],
  ['sbd belongs to the daemons', { 'sbd.service': { wants: ['corosync.service'] } }, []],
  [
    'what a target of the boot pulls in although it is disabled, and not the target',
    {
      'multi-user.target': { wants: ['pacemaker.service'] },
      'app.service': { ...enabled, wants: ['multi-user.target'] },
    },
    ['pacemaker.service'],
  ],
  [
    'what it pulls in for this boot only, what is masked, and what a target of a repair pulls in, do not count',
    {
      'multi-user.target': { wants: ['pacemaker.service', 'dlm.service'] },
      'pacemaker.service': { unitFileState: 'enabled-runtime' },
      'dlm.service': { loadState: 'masked', requires: ['corosync.service'] },
      'rescue.target': { wants: ['corosync.service'] },
    },
    [],
  ],
  ['what wants pcsd is left alone', { 'web.service': { ...enabled, wants: ['pcsd.service'] } }, []],
])('before muster install: %s', async (_, units, expected) => {
  expect(await starters(units)).toEqual(expected);
});

test('services of the file count too, even without corosync and pacemaker', async () => {
  const units = await starters({ 'pacemaker_remote.service': enabled }, 'services: [pacemaker_remote]');
  expect(units).toEqual(['pacemaker_remote.service']);
});

test('names the chain of dependencies from the unit to the daemon', async () => {
  const all = await found({
    ...beforeInstall,
    'delay.timer': { ...enabled, triggers: ['delay.service'] },
    'delay.service': { wants: ['pacemaker.service'] },
  });
  expect(all[0]?.message).toContain('(delay.timer > delay.service > pacemaker.service)');
});

test('the search ends despite a dependency cycle', async () => {
  const units = await starters({
    'a.service': { ...enabled, wants: ['b.service', 'corosync.service'] },
    'b.service': { wants: ['a.service'] },
  });
  expect(units).toEqual(['a.service > corosync.service']);
});

test('all enabled units are loaded by one call, templates left out', async () => {
  const systemd = fakeSystemd(node({ 'getty@.service': enabled, 'cron.service': enabled }));
  await loadEnabledUnits(systemd);
  expect(systemd.calls).toEqual(['unitFiles', 'list 5']);
});

describe('with muster in front of the daemons', () => {
  const timer: FakeUnit = { ...enabled, triggers: ['pacemaker.service'] };
  const shipped: Units = { 'a.timer': { triggers: ['pacemaker.service'] }, 'timers.target': { wants: ['a.timer'] } };
  const ofBackup: Units = {
    'backup.timer': { ...enabled, triggers: ['backup.service'] },
    'backup.service': { requires: ['pacemaker.service'] },
  };
  const restarting: FakeUnit = {
    ...enabled,
    wants: ['corosync.service'],
    service: plainService({ restart: 'always' }),
  };

  test.each<[string, Units, Finding['severity'], RegExp, RegExp]>([
    ['a timer of a daemon', { 'a.timer': timer }, 'error', /^a\.timer .* while muster waits/, /muster install$/],
    ['such a timer of a vendor', shipped, 'error', /^a\.timer /, /^find the link .*\/a\.timer$/],
    ['the service of a timer', ofBackup, 'warning', /backup\.timer > backup\.service > pacemaker/, /--full backup/],
    [
      'a unit that restarts',
      { 'app.service': restarting },
      'warning',
      /each restart of it/,
      /app\.service on corosync/,
    ],
  ])('%s can start the cluster', async (...[, units, severity, message, remedy]) => {
    expect(await found(units)).toEqual([
      {
        code: 'autostart',
        severity,
        message: expect.stringMatching(message) as string,
        remedy: expect.stringMatching(remedy) as string,
      },
    ]);
  });

  test.each<[string, Units]>([
    ['a unit that only runs once', { 'app.service': { ...restarting, service: plainService({ restart: 'no' }) } }],
    ['a restarting unit that is parked', { 'app.service': { ...restarting, after: ['corosync.service'] } }],
    ['a restarting unit that is disabled', { 'app.service': { ...restarting, unitFileState: 'disabled' } }],
    ['a disabled timer', { 'a.timer': { ...timer, unitFileState: 'disabled' } }],
  ])('%s cannot', async (_, units) => {
    expect(await found(units)).toEqual([]);
  });

  test('a restarting service of the file waits behind the gate', async () => {
    expect(await found({ 'app.service': restarting }, 'services: [corosync, pacemaker, app]')).toEqual([]);
  });

  test('a timer counts as a trigger only if it runs at boot and starts a daemon directly', async () => {
    const units = { ...ofBackup, 'a.timer': timer, 'off.timer': { ...timer, unitFileState: 'disabled' } };
    expect(await findUnitsTriggeringDaemons(factsOf(units))).toEqual(['a.timer']);
  });
});

describe('the dependency on a daemon', () => {
  const dlm: Units = { 'dlm.service': { ...enabled, requires: ['corosync.service'] } };
  const messagesOf = async (units: Units): Promise<string[]> =>
    (await found({ ...beforeInstall, ...units })).map(({ message }) => message);

  test('is named without a chain if it has one step', async () => {
    expect(await messagesOf(dlm)).toEqual([
      'dlm.service is enabled and pulls in corosync.service. systemd starts corosync.service at boot without waiting for any prerequisite',
    ]);
  });

  test('is left out while the daemon itself is enabled', async () => {
    expect(await messagesOf({ ...dlm, 'corosync.service': enabled })).toEqual([
      'corosync.service is enabled. systemd starts it at boot without waiting for any prerequisite',
    ]);
  });

  test('is not looked for if the daemon is that of a remote node, and this is none', async () => {
    expect(await messagesOf({ 'pacemaker_remote.service': enabled })).toEqual([]);
  });
});
