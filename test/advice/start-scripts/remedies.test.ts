import { expect, test } from 'vitest';
import { enabledUnit, etc, findingsOn, scriptUnit, start, type Texts } from './support/site.ts';

const old = `${etc}/old.service`;
const waiting = `until systemctl -q is-active store; do sleep 1; done\necho up >>/var/log/a\n${start} pcsd`;
const inScript = 'put the word `true` before `systemctl` at /opt/old';

test.each<[string, Texts, string]>([
  ['a unit that only waits and starts', scriptUnit(waiting), 'systemctl disable old.service'],
  [
    'a timer',
    { [old]: `ExecStart=${start}`, ...enabledUnit('OnBootSec=9', 'old.timer') },
    'systemctl disable old.timer',
  ],
  [
    'ExecStartPost=',
    enabledUnit(`ExecStart=sleep 9\nExecStartPost=${start}`),
    `comment out the whole ExecStartPost= at ${old}:3; reload`,
  ],
  ['a script that also mounts', scriptUnit(`mount /srv\n${start}`), `${inScript}:2`],
  ['a script that also writes', scriptUnit(`echo 1 >/sys/a\n${start}`), `${inScript}:2`],
  [
    'a unit that alone pulls in the storage',
    scriptUnit(waiting, 'Type=oneshot\nWants=store.service'),
    `\`/bin/true\` before the command at ${old}:2`,
  ],
  ['such a unit that must keep running', scriptUnit(waiting, 'Wants=store.service'), `${inScript}:3`],
  [
    'a unit that another requires',
    { ...scriptUnit(waiting), ...enabledUnit('Requires=old.service', 'a.service') },
    '/bin/true',
  ],
  [
    'a loop with other units',
    scriptUnit('for s in store corosync; do systemctl start $s; done'),
    'remove only the start of the cluster',
  ],
  [
    'a function for all units',
    scriptUnit('up() { systemctl start $1; }\nup store\nup corosync'),
    'before `up` at /opt/old:3',
  ],
  [
    'a script in rc.local',
    { '/etc/rc.local': 'mount -a\n/opt/old &', '/opt/old': waiting },
    'before `/opt/old` at /etc/rc.local:2',
  ],
  [
    'a cron job',
    { '/var/spool/cron/root': `@reboot ${start}` },
    'comment out the job at /var/spool/cron/root:1, with `crontab -e -u root`',
  ],
  [
    'a cron job that also mounts',
    { '/etc/crontab': `@reboot root mount -a; ${start}` },
    'before `systemctl` at /etc/crontab:1',
  ],
])('says how to switch off %s', async (_, texts, advice) => {
  expect((await findingsOn(texts)).map(({ remedy }) => remedy)).toEqual([expect.stringContaining(advice)]);
});

test('never advises disabling a prerequisite', async () => {
  const [finding] = await findingsOn(scriptUnit(waiting), { file: 'prerequisites: [old.service]' });
  expect(finding?.remedy).not.toContain('disable');
});

test('shows neither arguments nor terminal escapes', async () => {
  const found = await findingsOn({ '/etc/cron.d/\u001b[2J': '@reboot root x; KEY=secret pcs -p secret cluster start' });
  expect(found).toHaveLength(1);
  expect(JSON.stringify(found)).not.toMatch(/secret|u001b/);
});

test.each([
  'systemctl stop pacemaker corosync',
  'systemctl disable pacemaker',
  'pcs cluster stop --force',
  'service corosync stop',
  '/etc/init.d/corosync stop',
  'killall -9 corosync',
])('names `%s` too, which would keep the node down without the start', async stop => {
  const [finding] = await findingsOn(scriptUnit(`${stop}\n${start}`));
  expect(finding?.remedy).toContain('stops or disables the cluster at /opt/old:1,');
});

test.each(['systemctl stop store', 'pcs cluster stop n2', 'case $1 in stop) pcs cluster stop ;; esac'])(
  'does not take `%s` for a stop of this node at boot',
  async line => {
    const [finding] = await findingsOn(scriptUnit(`mount -a\n${line}\n${start}`));
    expect(finding?.remedy).not.toContain('stops or disables');
  },
);

test('says that the cluster no longer comes after the other work of a script', async () => {
  const [finding] = await findingsOn(scriptUnit(`mount /srv\n${start}`));
  expect(finding?.remedy).toContain('all it waits for or sets up is a prerequisite');
});

test.each([
  enabledUnit(`Type=oneshot\nExecStart=${start}\nExecStartPost=pcs node unstandby`),
  scriptUnit(`${start}\npcs node unstandby`),
])('warns of commands after the start in %j', async texts => {
  expect((await findingsOn(texts))[0]?.remedy).toContain('if later commands there need the cluster');
});
