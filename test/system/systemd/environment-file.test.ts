import { expect, test } from 'vitest';
import { readDaemonEnvironmentFile } from '../../../src/system/systemd/environment-file.ts';

const read = async (text: string) =>
  await readDaemonEnvironmentFile('sbd', {
    read: path => Promise.resolve(path === '/etc/sysconfig/sbd' ? text : undefined),
  });

/** As systemd 257 passed them on. */
test.each<[string, Record<string, string>]>([
  ['# A=1\n;B=2\nC=3\n', { C: '3' }],
  ['  A = two words  \n', { A: 'two words' }],
  ['A="quoted # hash" \nB=\'single $x \\n\'\n', { A: 'quoted # hash', B: 'single $x \\n' }],
  ['A=value # not a comment\n', { A: 'value # not a comment' }],
  ['A=a\\\nb\nB="a\\\nb"\n', { A: 'ab', B: 'ab' }],
  ['A="q" tail\nB=mid"dle"\nC="a"\'b\'c\n', { A: 'qtail', B: 'mid"dle"', C: 'abc' }],
  ['A="esc \\" \\$ \\n \\\\x"\nB=a\\ b\\nc\n', { A: 'esc " $ \\n \\x', B: 'a bnc' }],
  ['A=\nexport B=1\nC\nD="two\nlines"\n', { D: 'two\nlines' }],
  ['A=1\r\nB=a\\\r\nb\r\nC=3\r\n', { A: '1', B: 'a', C: '3' }],
  ['A=1\nA=2\n', { A: '2' }],
  ['A=1\nA=""\n', {}],
])('%j', async (text, values) => {
  expect(await read(text)).toEqual({ file: '/etc/sysconfig/sbd', values: new Map(Object.entries(values)) });
});
