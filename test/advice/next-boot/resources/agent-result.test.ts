import { expect, it } from 'vitest';
import { primitive } from '../../support/cib.ts';
import {
  app,
  appAgent,
  file,
  fs,
  programs,
  site,
  together,
  validates,
  verdictOn,
  type Row,
} from '../support/resource-site.ts';
import { forecastSetup, type Setup } from '../support/running-node.ts';

const missing = 'resource-not-installed';
const prints = (stderr: string, exitCode = 5): Setup => validates({ exitCode, stderr });
const says = (reason: string, exitCode = 5): Setup => prints(`ocf-exit-reason:${reason}\nmore words`, exitCode);
const lacks = (command: string): Setup => says(`Setup problem: couldn't find command: ${command}`);
const naming = (path: string): Setup => site(fs + primitive('app', 'ocf:lab:Service', { path }));
const ofLibrary = 'ocf-exit-reason:environment is invalid, resource considered stopped';
const ofPacemaker = `crm_resource: Error performing operation: Not installed
Operation validate for app (ocf:lab:Service) returned 5 (not installed)
(open) \terror: no bus at /usr/bus
 >  stderr: Could not reset process priority to 0 for app_validate-all_0: Permission denied (13)
 >  stdout: error: Could not connect to controller`;

it.each<Row>([
  ['succeeds with a complaint', 'starts', says('no /opt/app', 0)],
  ['fails for another reason', 'starts', says('[findif] failed', 1)],
  ['ends with the highest OCF status', 'starts', says('no', 9)],
  ['ends with a higher status', 'unknown', says('no', 10)],
  ['fails for a missing file', 'unknown', says('Cannot parse [/etc/app.conf]', 6)],
  ['fails for a file on shared storage', 'limit', says('Cannot parse [/srv/app.conf]', 6)],
  ['names nothing', 'unknown', says('nginx binary not found!'), naming('/srv/nginx.conf')],
  ['is silent', 'unknown', prints(ofPacemaker)],
  ['is silent, with a file on shared storage', 'limit', prints(ofPacemaker), naming('/srv/app')],
  ['logs a missing file', missing, prints(`no /srv/x\n10:00 ERROR: /usr/bin/app fehlt\n${ofPacemaker}`)],
  ['names a missing file before its library speaks', missing, says(`no /etc/vm.xml\n${ofLibrary}`)],
  ['names a shared file before its library speaks', 'limit', says(`no /srv/vm.xml\n${ofLibrary}`)],
  ['gives two reasons', missing, says('no /srv/x\nocf-exit-reason:no /opt/app')],
  ...['"', "'", '`', '‘', '(', '='].map((sign): Row => [
    `puts ${sign} before a path`,
    missing,
    says(`no${sign}/opt/app`),
  ]),
  ['names a URL', 'unknown', says('no http://server/app')],
  ['names a file that is there', 'unknown', says('bad /etc/äpp.conf.'), file('/etc/äpp.conf')],
  ['names such a file with a blank', 'unknown', says('bad /my app'), naming('/my app'), file('/my app')],
  ['names a program that all may run', 'unknown', says('bad /opt/app'), programs('/opt/app')],
  ['names a program of root', 'limit', says('bad /opt/app'), file('/opt/app'), { modes: { '/opt/app': 0o750 } }],
  ['names a file on shared storage', 'limit', says('neither /opt/app nor /srv/app')],
  ...['/run', '/tmp', '/var/tmp', '/dev/shm'].map((folder): Row => [
    `looks in ${folder}`,
    'limit',
    says(`no ${folder}/x`),
  ]),
  ...['/proc', '/sys', '/dev'].map((folder): Row => [`looks in ${folder}`, 'unknown', says(`no ${folder}/x`)]),
  ['looks in /opt/run', missing, says('no /opt/run/x')],
  ['may not make a folder', 'limit', prints('mkdir: cannot create ‘/opt/a’: Permission denied\nno /opt/a/b')],
  ['may not make a file', 'limit', prints("touch: cannot touch '/var/log/a': Read-only file system")],
  ['may not make another folder', missing, prints('mkdir: cannot create ‘/opt/a’: Permission denied\nno /opt/app')],
  ['misses a card that is there', 'limit', says('no device eth1 here'), file('/sys/class/net/eth1')],
  ['misses a card that is gone', 'unknown', says('no device eth1 here')],
  ['cannot reach a gateway', 'limit', says('Gateway address 192.0.2.1 is unreachable.')],
  ['lacks a command', missing, lacks('appctl')],
  ['lacks a command that root finds', 'limit', lacks('appctl'), programs('/usr/local/bin/appctl')],
  ['lacks a command that is not executable', missing, lacks('/opt/ctl'), file('/opt/ctl'), file(appAgent, 'PATH=/x')],
  ['lacks a command behind a link', 'limit', lacks('ctl'), { symlinks: { '/usr/bin/ctl': '/srv/ctl' } }],
  ['has its own search path', 'limit', lacks('ctl'), file(appAgent, 'PATH=/srv/bin')],
  ['has its own search path, and no storage', 'unknown', site(app), lacks('ctl'), file(appAgent, 'PATH=/opt')],
])('an agent after a file system that %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(fs + app), ...setups)).toBe(verdict);
});

it('says what is missing, and for which resource', async () => {
  expect(await forecastSetup(together(site(app), says('no /opt/app')))).toMatchObject({
    summary: 'this node could not run app',
    reasons: [{ message: 'app (ocf:lab:Service) is not installed here: /opt/app does not exist' }],
  });
});

it('quotes an agent briefly, without passwords and escapes', async () => {
  const [doubt = ''] = (await forecastSetup(together(site(app), says(`\x1b[2J password=hunter2 ${'x '.repeat(500)}`))))
    .unknown;
  expect([doubt.includes('hunter2'), doubt.includes('\x1b'), doubt.length < 300]).toEqual([false, false, true]);
});
