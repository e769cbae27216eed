import { expect, test } from 'vitest';
import { enabledUnit, etc, placesOn, scriptUnit, start, type Texts } from './support/site.ts';

const old = `${etc}/old.service`;
const idle = { [old]: `[Service]\nExecStart=${start}` };
const initScript = { '/etc/init.d/old': start, '/etc/rc3.d/S99old': '' };

test.each<[string, Texts, string]>([
  ['a command of a unit', enabledUnit(`# a\nExecStartPost=-/bin/${start}`), `${old}:3`],
  ['sh -c', enabledUnit(`ExecStart=/bin/sh -ec 'for s in corosync; \\\n do systemctl start $$s; done'`), `${old}:2`],
  ['a variable of a unit', enabledUnit('Environment="A=store corosync"\nExecStart=systemctl start $A'), `${old}:3`],
  [
    'an environment file',
    { ...scriptUnit('systemctl start $A', 'EnvironmentFile=-/a'), '/a': 'A=corosync' },
    '/opt/old:1',
  ],
  [
    'a drop-in',
    { ...enabledUnit(''), [`${old}.d/a.conf`]: `[Service]\r\nExecStartPost=${start}\r\n` },
    `${old}.d/a.conf:2`,
  ],
  [
    'a template',
    { ...enabledUnit('Wants=up@corosync.service'), [`${etc}/up@.service`]: 'ExecStart=systemctl start %i' },
    `${etc}/up@.service:1`,
  ],
  ['the service of a timer', { ...idle, ...enabledUnit('OnBootSec=1min', 'old.timer') }, `${old}:2`],
  ['a unit that a script starts', { ...idle, '/etc/rc.local': 'systemctl start old' }, `${old}:2`],
  [
    'the start of a target',
    { ...scriptUnit('systemctl start ha.target'), [`${etc}/ha.target`]: 'Wants=pacemaker.service' },
    '/opt/old:1',
  ],
  ['an init script', initScript, '/etc/init.d/old:1'],
  ['rc.local of RHEL', { '/etc/rc.d/rc.local': start }, '/etc/rc.d/rc.local:1'],
  ['/etc/crontab', { '/etc/crontab': `A="pcs cluster"\n@reboot root sleep 60 && $A start` }, '/etc/crontab:2'],
  ['a frequent job', { '/etc/cron.d/a': `*/5 * * * * root pgrep corosync || ${start}` }, '/etc/cron.d/a:1'],
  ['cron.hourly', { '/etc/crontab': '17 * * * * root run-parts --report /h', '/h/a': start }, '/h/a:1'],
  ...['crontabs/root', 'tabs/root', 'root'].map((table): [string, Texts, string] => [
    `the table ${table}`,
    { [`/var/spool/cron/${table}`]: '@reboot ~/up', '/root/up': start },
    '/root/up:1',
  ]),
])('finds %s', async (_, texts, place) => {
  expect(await placesOn(texts)).toEqual([place]);
});

test.each<[string, Texts]>([
  ['a disabled unit', idle],
  ['other lines of a unit', enabledUnit(`Description=${start}\n;ExecStart=${start}\nExecReload=${start}`)],
  ['a line that a drop-in clears', { ...scriptUnit(start), [`${old}.d/a.conf`]: 'ExecStart=\nExecStart=true' }],
  ['a masked unit', { ...enabledUnit(''), [old]: '', [`${old}.d/a.conf`]: `ExecStart=${start}` }],
  ["muster's own units", enabledUnit(`ExecStart=${start}`, 'muster-fallback.service')],
  ['an init script that a unit replaces', { ...initScript, [old]: '[Service]' }],
  ['a weekly timer', { ...idle, ...enabledUnit('OnCalendar=weekly', 'old.timer') }],
  ['a nightly job and a comment', { '/etc/crontab': `0 3 * * * root ${start}\n#@reboot root ${start}` }],
  ['a file that cron skips', { '/etc/debian_version': '13', '/etc/cron.d/a.off': `@reboot root ${start}` }],
])('ignores %s', async (_, texts) => {
  expect(await placesOn(texts)).toEqual([]);
});

test('ignores an rc.local that is not executable', async () => {
  expect(await placesOn({}, { change: tree => tree.put('/etc/rc.local', start, 0o644) })).toEqual([]);
});

test.each([
  ['/etc/crontab gave no answer within 5s', () => new Promise<never>(() => undefined)],
  ['EACCES', () => Promise.reject(new Error('EACCES'))],
])('keeps what it has found, and says: %s', async (reason, fail) => {
  const found = await placesOn(enabledUnit(`ExecStart=${start}`), {
    change(tree) {
      const intact = { ...tree };
      tree.type = path => (path === '/etc/crontab' ? fail() : intact.type(path));
    },
  });
  expect(found).toEqual([`${old}:2`, expect.stringContaining(reason)]);
});
