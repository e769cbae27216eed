import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { findEncodingFault, repairEncodingFaults } from '../../../src/lib/text/encoding-faults.ts';

const corosync = '/etc/corosync/corosync.conf';
const fstab = '/etc/fstab';
const pcsd = '/etc/default/pcsd';
const texts: Readonly<Record<string, string>> = {
  [corosync]: '# Cluster\ntotem {\n  version: 2\n}\n',
  [fstab]: '# Storage\nsrv:/a /a nfs noauto\n/dev/sda1 / ext4 defaults 0 1\n',
  [pcsd]: '# Port\nPCSD_PORT=2225\nPCSD_BIND_ADDR="10.0.0.1"\nOPTIONS=a \\\nb\n',
  '/etc/hosts': '10.0.0.1 n1 # first\n10.0.0.2 n2\n',
};

const saved =
  (change: (text: string) => string, encoding: BufferEncoding = 'utf8') =>
  (text: string) =>
    Buffer.from(change(text), encoding);
const utf16 = saved(text => `\ufeff${text}`, 'utf16le');
const mark = saved(text => `\ufeff${text}`);
const oldMac = saved(text => text.replaceAll('\n', '\r'));
const windows = saved(text => text.replaceAll('\n', '\r\n'));
const noBreak = saved(text => text.replaceAll(' ', '\u00a0'));
const markdown = saved(text => `\`\`\`\n${text}\`\`\`\n`);
const latinComment = saved(text => text.replace('#', '# f\u00fcr'), 'latin1');

test.each([
  ['UTF-16', corosync, utf16, 'line 1 of /etc/corosync/corosync.conf is UTF-16, which corosync misreads'],
  ['UTF-16', fstab, utf16, 'line 1 of /etc/fstab is UTF-16, which systemd misreads'],
  ['a byte order mark', corosync, mark, 'line 1 of … begins with an invisible byte order mark'],
  ['a byte order mark', pcsd, mark, 'line 1 of … begins with an invisible byte order mark'],
  ['the line ends of an old Mac', corosync, oldMac, 'line 1 of … ends with a carriage return alone'],
  ['no-break spaces', corosync, saved(text => text.replace('  ver', '\u00a0 ver')), 'line 3 of … looks like a space'],
  ['no-break spaces', fstab, saved(text => text.replace(' nfs', '\u00a0nfs')), 'line 2 of … looks like a space'],
  ['a zero-width space', pcsd, saved(text => text.replace('2225', '\u200b2225')), 'line 2 of … looks like a space'],
  ['the fences of Markdown', corosync, markdown, 'line 1 of … is Markdown'],
  ['the line ends of Windows', fstab, windows, 'line 2 of … ends with a carriage return'],
  ['the line ends of Windows', pcsd, windows, 'line 4 of … ends with a carriage return behind the backslash'],
  ['curly quotes', pcsd, saved(text => text.replace('="', '=\u201d')), 'line 3 of … has a curly quote'],
  ['a comment behind the value', pcsd, saved(text => text.replace('2225', '2225 # TLS')), 'line 2 of … has a comment'],
  ['Latin-1 in a value', pcsd, saved(text => text.replace('=a', '=\u00e4'), 'latin1'), 'line 4 of … is not UTF-8'],
])('%s in %s are named, and the command fixes them', (_, file, save, message) => {
  const folder = mkdtempSync(join(tmpdir(), 'saved-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const copy = join(folder, 'file');
  writeFileSync(copy, save(texts[file] ?? ''));
  const found = findEncodingFault(file, readFileSync(copy, 'utf8'));
  const [head = '', tail = ''] = message.split(' … ');
  expect(found?.message).toMatch(new RegExp(`^${head}.*${tail}`));
  const command = found?.remedy.replace(/^.*?: /, '').replaceAll(file, copy) ?? '';
  execFileSync('bash', ['-c', command]);
  expect(findEncodingFault(file, readFileSync(copy, 'utf8'))).toBeUndefined();
});

test.each([
  ['the line ends of Windows', corosync, windows],
  ['the line ends of Windows', '/etc/hosts', windows],
  ['a comment in Latin-1', corosync, latinComment],
  ['a comment in Latin-1', fstab, latinComment],
  ['a comment in Latin-1', pcsd, latinComment],
  ['the fences of Markdown', pcsd, markdown],
])('%s in %s do no harm', (_, file, save) => {
  expect(findEncodingFault(file, save(texts[file] ?? '').toString())).toBeUndefined();
});

test('a file that is much too large is named and not searched', () => {
  expect(findEncodingFault(fstab, 'x'.repeat(1024 * 1024))?.message).toContain('/etc/fstab is larger than 1 MiB');
});

test.each([
  ['UTF-16', utf16],
  ['a byte order mark', mark],
  ['the line ends of an old Mac', oldMac],
  ['no-break spaces', noBreak],
])('%s hide nothing from muster', (_, save) => {
  for (const [file, text] of Object.entries(texts))
    expect(repairEncodingFaults(file, save(text).toString())).toBe(text);
});
