import { expect, it } from 'vitest';
import { runNetplanGenerator } from '../../../../src/advice/next-boot/network/netplan.ts';
import { askNode } from '../support/running-node.ts';

it.each([
  [0, 'WARNING: too open', undefined],
  [0, 'WARNING: Skipping YAML file due to parsing errors. a.yaml: tab\n^', 'netplan refuses its files: a.yaml: tab'],
  [1, '\nWARNING: too open\na.yaml: tab', 'netplan refuses its files: a.yaml: tab'],
])('reads the exit status %d with %j', async (exitCode, stderr, reason) => {
  const commands = { '…export NETPLAN_PARSER_IGNORE_ERRORS=1\n': { exitCode, stderr, stdout: '\0a\n1\n2\n\0b\n' } };
  const { texts, refusal } = await askNode({ files: { '/lib/netplan/generate': '' }, commands }, runNetplanGenerator);
  expect(Object.fromEntries(texts)).toEqual({ a: '1\n2\n', b: '' });
  expect(refusal?.reason).toBe(reason);
});

it.each([
  'unshare --mount',
  '…/lib/netplan/generate /lib/netplan/configure',
  '…/run/systemd/network/* /run/NetworkManager/system-connections/*',
])('runs %s', async words => {
  const setup = { files: { '/lib/netplan/generate': '' }, commands: { [words]: { stdout: '\0a\n' } } };
  expect((await askNode(setup, runNetplanGenerator)).texts.size).toBe(1);
});
