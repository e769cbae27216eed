import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { checkRiskyEntriesFromOldInit } from '../../../src/advice/file/old-init-entries.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { config, files } from '../support/node.ts';

const heads = {
  '0.1.0': '# What n1 needs before its cluster is started, as `muster init` found it.\n',
  '0.2.0': '# What n1 needs before its cluster starts, as found by `muster init`.\n',
  'a long host name': `# What ${'n'.repeat(60)} needs before its cluster starts, as found by \`muster\n# init\`.\n`,
};

const entries = `prerequisites:
  # The ring addresses. corosync sees no other node until one of them is there.
  # ring0_addr of this node in corosync.conf:
  ring0: { address: 10.77.0.11 }
  # ring1_addr of this node in corosync.conf:
  ring1: { address: 10.78.0.11, timeout: 1min, required: false }

  # SBD_DEVICE in /etc/default/sbd:
  sbd-disk: { device: /dev/disk/by-id/sbd }
  # The device of fs:
  lun0: { device: /dev/mapper/lun0 }
  # The device of db:
  confirmed: { device: /dev/mapper/db, required: true }
  own: { path: /srv/ready }
`;

async function messagesOf(head: string, save = (text: string) => text): Promise<string[]> {
  const saved = files({ 'muster.yaml': save(`${head}\nversion: 1\n${entries}`) });
  const found = await checkRiskyEntriesFromOldInit(
    createNodeFacts(config(entries), { systemd: fakeSystemd({}), files: saved }),
  );
  return found.map(({ code, severity, message }) => `${code} ${severity}: ${message}`);
}

const named = [
  expect.stringMatching(/^risky-guess warning: .* has made ring0 and lun0 required in muster\.yaml/),
  expect.stringMatching(/^risky-guess warning: .* wait a minute for ring1 in muster\.yaml/),
];

it.each(Object.entries(heads))('names the risky entries of %s, and none that a person has chosen', async (_, head) => {
  expect(await messagesOf(head)).toEqual(named);
});

it('finds them with the line ends of Windows too', async () => {
  expect(await messagesOf(heads['0.2.0'], text => text.replaceAll('\n', '\r\n'))).toEqual(named);
});

it('says nothing of any other file', async () => {
  expect(await messagesOf('# `muster init` wrote this file from the configuration of n1.\n')).toEqual([]);
});

it('says nothing once the administrator has decided on each entry', async () => {
  const decide = (text: string): string =>
    text.replaceAll(/(10\.77\.0\.11|lun0) \}/g, '$1, required: true }').replace('timeout: 1min', 'timeout: 10s');
  expect(await messagesOf(heads['0.2.0'], decide)).toEqual([]);
});

it('names no entry that is not a prerequisite', async () => {
  const withStack = (text: string): string =>
    `${text}stack:\n  # The pauses between attempts:\n  backoff: { max: 1min }\n`;
  expect(await messagesOf(heads['0.2.0'], withStack)).toEqual(named);
});
