import { expect, it } from 'vitest';
import {
  checkCibAccess,
  checkCorosyncOptions,
  checkDaemonLibraries,
  checkStandbyStartState,
} from '../../../../src/advice/next-boot/units/daemons.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib } from '../../support/cib.ts';
import { forecastCode, mergeSetups, summarizeCheck, type Setup } from '../support/running-node.ts';

const usual: Setup = {
  files: {
    '/lib/systemd/system/corosync.service':
      '[Service]\nEnvironmentFile=-/etc/default/corosync\nExecStart=/usr/sbin/corosync -f $COROSYNC_OPTIONS\n',
    '/usr/sbin/corosync': '',
    [cibPath]: cib(''),
  },
  modes: { '/usr/sbin/corosync': 0o755, [cibPath]: 0o600 },
  commands: { '/usr/sbin/corosync -t -d': { exitCode: 1, stderr: "invalid option -- 'd'\nusage:" } },
};
const standby = { '/lib/systemd/system/pacemaker.service': '[Service]\nEnvironment="PCMK_node_start_state=standby"\n' };
const fails = 'would-not-start';

it.each<[string, string, Setup]>([
  ['a known option', 'starts', { files: { '/etc/default/corosync': 'COROSYNC_OPTIONS="-l /run/a"' } }],
  ['an unknown option', fails, { files: { '/etc/default/corosync': 'COROSYNC_OPTIONS="-d"' } }],
  ['a missing library', fails, { commands: { ldd: { stdout: '\tlibknet.so.1 => not found\n' } } }],
  ['a missing part of pacemaker', fails, { files: { '/usr/lib/pacemaker/pacemaker-based': '' } }],
  ['a CIB of root', fails, { commands: { stat: { stdout: 'root haclient' } } }],
  ['no hacluster', fails, { commands: { getent: { exitCode: 2 } } }],
  ['a new start in standby', 'would-be-standby', { files: standby }],
  [
    'the usual start in standby',
    'starts',
    { files: { ...standby, '/proc/0/environ': 'PCMK_node_start_state=standby\0' } },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(mergeSetups(usual, setup))).toBe(answer);
});

it.each([
  ['-f', /^passed/],
  ['-t', /^failed.*exit at once/],
  ['-v', /^failed.*exit at once/],
  ['-c /a', /^cannot-know.*-c \/a: bad/],
])('the option %s of corosync gives %s', async (option, words) => {
  const setup = {
    files: { '/etc/default/corosync': `COROSYNC_OPTIONS="${option}"` },
    commands: { '/usr/sbin/corosync -t': { exitCode: 8, stderr: 'bad' } },
  };
  expect(await summarizeCheck(mergeSetups(usual, setup), checkCorosyncOptions)).toMatch(words);
});

it.each([
  [{ stderr: "version `A_1' not found" }, /^failed.*A_1/],
  [{ stdout: 'undefined symbol: qb_log' }, /^failed.*qb_log/],
  [{ stdout: 'error while loading shared libraries: file too short' }, /^failed.*too short/],
  [{ exitCode: 1, stdout: '/a:\n\tlibc.so (0x1)\n/b:\n/c:\n\tlibc.so (0x1)' }, /^cannot-know: ldd cannot read \/b,/],
  [{ exitCode: 1 }, /^cannot-know/],
])('the answer %j of ldd gives %s, except for a script', async (answer, words) => {
  const setup = mergeSetups(usual, { commands: { 'ldd -r /usr/sbin/corosync': answer } });
  expect(await summarizeCheck(setup, checkDaemonLibraries)).toMatch(words);
  expect(
    await summarizeCheck(mergeSetups(setup, { files: { '/usr/sbin/corosync': '#!/bin/sh' } }), checkDaemonLibraries),
  ).toBe('passed');
});

it.each([
  ['/usr/sbin/pacemakerd', /^cannot-know/],
  ['/usr/sbin/sbd', /^cannot-know/],
  ['/opt/usr/sbin/sbd', /^passed/],
])('a damaged %s gives %s', async (program, words) => {
  const files = { '/lib/systemd/system/pacemaker.service': `[Service]\nExecStart=${program}` };
  expect(await summarizeCheck({ files, commands: { ldd: { exitCode: 1 } } }, checkDaemonLibraries)).toMatch(words);
});

const helpers = ['based', 'fenced', 'execd', 'attrd', 'schedulerd', 'controld'].map(
  name => `/usr/libexec/pacemaker/pacemaker-${name}`,
);

it.each(helpers)('%s must be executable, and load', async helper => {
  const modes = Object.fromEntries(helpers.map(path => [path, 0o755]));
  const setup = { changed: helpers, modes, commands: { [`…${helper}`]: { exitCode: 1 } } };
  expect(await summarizeCheck(setup, checkDaemonLibraries)).toMatch(/^cannot-know/);
  expect(await summarizeCheck({ ...setup, modes: { ...modes, [helper]: 0o644 } }, checkDaemonLibraries)).toContain(
    `failed: pacemaker needs ${helper}`,
  );
});

it.each([
  ['', /^passed/],
  ['secauth: on', /^failed.*libnss3.so not found/],
  ['crypto_hash: sha256', /^failed/],
  ['secauth: on\ntransport: udpu', /^passed/],
  ['secauth: on\ncrypto_model: openssl', /^passed/],
  ['knet_compression_model: lz9', /^cannot-know.*compress_lz9.so does not exist/],
])('the modules of knet for %j give %s', async (totem, words) => {
  const files = {
    [defaultCorosyncConfPath]: `totem {\n${totem}\n}`,
    '/lib/kronosnet/crypto_nss.so': '',
    '/lib/kronosnet/crypto_openssl.so': '',
  };
  const commands = {
    'ldd -r': { stdout: 'libknet.so.1 => /lib/libknet.so.1 (0x1)' },
    'ldd /lib/kronosnet/crypto_nss.so': { stdout: 'libnss3.so => not found' },
  };
  expect(await summarizeCheck(mergeSetups(usual, { files, commands }), checkDaemonLibraries)).toMatch(words);
});

it.each([
  ['hacluster root', 0o600, /^passed/],
  ['hacluster root', 0o060, /^failed/],
  ['root haclient', 0o060, /^passed/],
  ['root root', 0o666, /^failed/],
  ['', 0o600, /^cannot-know/],
])('a CIB of %j with the mode %d gives %s', async (stdout, mode, words) => {
  const setup = { commands: { [`stat --format=%U %G ${cibPath}`]: { stdout } }, modes: { [cibPath]: mode } };
  expect(await summarizeCheck(mergeSetups(usual, setup), checkCibAccess)).toMatch(words);
});

it.each<[string, RegExp, Setup]>([
  ['Standby', /^failed/, {}],
  ['online', /^passed/, {}],
  ['standby', /^passed/, { isDown: true }],
])('the start state %s in a file overrides the unit, and gives %s', async (state, words, setup) => {
  const unit = '/lib/systemd/system/pacemaker.service';
  const files = { [unit]: `${standby[unit]}EnvironmentFile=/etc/a`, '/etc/a': `PCMK_node_start_state=${state}` };
  expect(await summarizeCheck({ ...setup, files }, checkStandbyStartState)).toMatch(words);
});
