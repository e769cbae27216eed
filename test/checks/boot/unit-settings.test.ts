import { expect, it } from 'vitest';
import { answerOf, type Setup } from '../../outlook/support/running-node.ts';

const dropIn = '/etc/systemd/system/corosync.service.d/site.conf';
const has = (text: string, more = {}): Setup => ({
  files: { [dropIn]: `[Service]\n${text}\n`, '/bin/sleep': '', '/etc/plain': '', ...more },
  modes: { '/bin/sleep': 0o755 },
});
const requires = (name: string, activeState: 'failed' | 'inactive'): Setup => ({
  units: { 'corosync.service': { requires: [name], after: [name] }, [name]: { activeState } },
});
const requiring = (text: string): Setup => has('[Unit]\nRequires=a.service', { '/etc/systemd/system/a.service': text });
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
  ['a missing user', fails, { ...has('User=gone'), commands: { getent: { exitCode: 2 } } }],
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
  expect(await answerOf(setup)).toBe(answer);
});
