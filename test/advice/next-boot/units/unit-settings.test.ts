import { expect, it } from 'vitest';
import { appUnit, avoiding, fs, site, together, unitFile, verdictOn, type Row } from '../support/resource-site.ts';
import { forecastCode, type Setup } from '../support/running-node.ts';

const dropIn = '/etc/systemd/system/corosync.service.d/site.conf';
const has = (text: string, more = {}): Setup => ({
  files: { [dropIn]: `[Service]\n${text}\n`, '/bin/sleep': '', '/etc/plain': '', ...more },
  modes: { '/bin/sleep': 0o755 },
});
const requires = (name: string, activeState: 'failed' | 'inactive'): Setup => ({
  units: { 'corosync.service': { requires: [name], after: [name] }, [name]: { activeState } },
});
const requiring = (text: string): Setup => has('[Unit]\nRequires=a.service', { '/etc/systemd/system/a.service': text });
const run = { '/proc/1/mountinfo': '1 1 0:1 / /run rw - tmpfs tmpfs rw' };
const fails = 'would-not-start';

it.each<[string, string, Setup]>([
  ['a program', 'starts', has('ExecStartPre=/bin/sleep \\\n 3')],
  ['a missing program', fails, has('ExecStartPre=/bin/sleep 1\r\nExecStartPre=+/bin/slep 3')],
  ['a program that is not executable', fails, has('ExecStartPre=/etc/plain')],
  ['a missing program that may fail', 'starts', has('ExecStartPre=-/bin/slep')],
  ['a missing program that is cleared', 'starts', has('ExecStartPre=/bin/slep\nExecStartPre=')],
  ['a missing program for the stop', 'starts', has('ExecStop=/bin/slep')],
  ['a missing environment file', fails, has('EnvironmentFile=/etc/gone')],
  ['an optional one', 'starts', has('EnvironmentFile=-/etc/gone')],
  ['a missing user', fails, { ...has('User=root\nUser=gone'), commands: { 'getent passwd gone': { exitCode: 2 } } }],
  ['a missing group', fails, { ...has('Group=gone'), commands: { 'getent group gone': { exitCode: 2 } } }],
  ['a user that exists', 'starts', has('User=root')],
  ['a user by number', 'starts', { ...has('User=77'), commands: { 'getent passwd 77': { exitCode: 2 } } }],
  ['a dynamic user', 'starts', { ...has('User=a\nDynamicUser=yes'), commands: { 'getent passwd a': { exitCode: 2 } } }],
  ['a missing program after the start', fails, has('ExecStartPost=@/gone')],
  ['a missing program while the cluster is down', 'unknown', { ...has('ExecStart=/gone'), isDown: true }],
  ['a root folder', 'starts', has('RootDirectory=/a\nExecStart=/gone')],
  ['a root image', 'starts', has('RootImage=/a\nExecStart=/gone')],
  ['an environment file', 'starts', has('EnvironmentFile=/etc/plain')],
  ['a missing folder', fails, has('WorkingDirectory=/etc\nWorkingDirectory=/gone')],
  ['a state folder', 'starts', has('WorkingDirectory=/gone\nStateDirectory=a')],
  ['a runtime folder', 'starts', has('WorkingDirectory=/gone\nRuntimeDirectory=a')],
  ['a file in /var/tmp', 'starts', has('EnvironmentFile=/var/tmp/a')],
  ['a new file in /run', 'starts', { ...has('EnvironmentFile=/run/a', run), changed: ['/run/a'] }],
  [
    'a new line for a file that was made by hand',
    fails,
    { ...has('EnvironmentFile=/run/a', run), changed: ['/run/a', dropIn] },
  ],
  ['a met condition', 'starts', has('[Unit]\nConditionPathExists=/etc/plain\nConditionPathExists=!/gone')],
  ['a negated test of a type', 'starts', has('[Unit]\nConditionPathIsDirectory=!/etc/plain')],
  ['an unmet assertion', fails, has('[Unit]\nAssertFileNotEmpty=/gone')],
  ['an unmet condition on a folder', fails, has('[Unit]\nConditionDirectoryNotEmpty=/gone')],
  ['a cleared condition', 'starts', has('[Unit]\nConditionPathExists=/gone\nConditionPathExists=')],
  ['a required unit with an unmet assertion', fails, requiring('[Unit]\nAssertPathExists=/gone')],
  [
    'a failed unit that it does not wait for',
    'starts',
    together(requires('a.service', 'failed'), { units: { 'corosync.service': { requires: ['a.service'] } } }),
  ],
  [
    'a failed unit behind a oneshot',
    fails,
    together(requires('a.service', 'inactive'), {
      units: { 'a.service': { bindsTo: ['b.service'], after: ['b.service'] }, 'b.service': { activeState: 'failed' } },
    }),
  ],
  ['an unmet condition', fails, has('[Unit]\nConditionPathExists=!/etc/plain')],
  ['a condition on /run', 'starts', has('[Unit]\nConditionPathExists=/run/flag')],
  ['a required unit without its program', fails, requiring('[Service]\nExecStart=/gone')],
  [
    'a required unit that systemd skips',
    'starts',
    requiring('[Unit]\nConditionPathExists=/gone\n[Service]\nExecStart=/gone'),
  ],
  ['a required unit that has failed', fails, requires('a.service', 'failed')],
  ['a required oneshot that has ended', 'starts', requires('a.service', 'inactive')],
  ['a required device that is missing', fails, requires('dev-sdx.device', 'inactive')],
])('corosync.service with %s: %s', async (_, answer, setup) => {
  expect(await forecastCode(setup)).toBe(answer);
});

it.each<Row>([
  ['a fault behind a file on shared storage', fails, unitFile('[Service]\nExecStart=/srv/app\nEnvironmentFile=/gone')],
  [
    'a fault on a node that it avoids',
    'starts',
    unitFile('[Service]\nExecStart=/gone'),
    site(appUnit, avoiding('app', 'n1')),
  ],
  [
    'a lock on shared storage',
    'starts',
    unitFile('[Unit]\nConditionPathExists=!/srv/lock'),
    { files: { '/srv/lock': '' } },
  ],
  ['a missing user', fails, unitFile('[Service]\nUser=a'), { commands: { 'getent passwd a': { exitCode: 2 } } }],
])('the unit of a resource with %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(fs + appUnit), ...setups)).toBe(verdict);
});
