import { expect, it } from 'vitest';
import { programMissingExitCode } from '../../../../src/advice/next-boot/corosync/run-without-logs.ts';
import { checkCorosyncConfig } from '../../../../src/advice/next-boot/prerequisites/check-prerequisites.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { mergeSetups, summarizeCheck, type Setup } from '../support/running-node.ts';

const text =
  'totem {\nkeyfile: /key\n}\nlogging {\nlogfile: /var/log/a/b\n}\nnodelist {\nnode {\nname: n1\nring0_addr: 127.0.0.1\n}\n}';

it.each([
  [{ exitCode: 8, stderr: 'bad' }, /^failed: .*is not valid: bad/],
  [{ exitCode: programMissingExitCode }, /^failed: .*not installed/],
  [{ exitCode: 3 }, /^cannot-know/],
  [{ takes: 60_000 }, /^unfinished/],
])('judges the answer %j', async (answer, words) => {
  expect(await summarizeCheck({ commands: { 'corosync -t': answer } }, checkCorosyncConfig)).toMatch(words);
});

type Row = [Setup, boolean];
const inputs = [
  '/key',
  defaultCorosyncConfPath,
  '/etc/corosync/a',
  '/etc/hosts',
  '/etc/hostname',
  '/etc/nsswitch.conf',
  '/usr/sbin/corosync',
  '/var/lib/corosync/a',
  '/var/log/a/b',
  '/etc/resolv.conf',
];

it.each<Row>([
  [{ changed: ['/etc/fstab'] }, false],
  [{ isQuick: false }, true],
  [{ files: { '/proc/sys/kernel/hostname': 'n9' } }, true],
  ...inputs.map((path): Row => [{ changed: [path] }, true]),
])('after %j, corosync is asked again: %s', async (change, isAsked) => {
  const setup = { files: { [defaultCorosyncConfPath]: text }, isQuick: true, written: new Map<string, string>() };
  await summarizeCheck(setup, checkCorosyncConfig);
  const refusing = mergeSetups(setup, { ...change, commands: { 'corosync -t': { exitCode: 8 } } });
  expect(await summarizeCheck(refusing, checkCorosyncConfig)).toMatch(isAsked ? /^failed/ : /^passed/);
  expect(await summarizeCheck({ ...refusing, commands: {} }, checkCorosyncConfig)).toBe('passed');
});
