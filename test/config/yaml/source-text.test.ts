/** The prerequisites file as people, Windows and editors save it. */
import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../../src/config/parse/parse-config.ts';
import { decodeUtf8OrUtf16 } from '../../../src/config/yaml/source-text.ts';

const text =
  'version: 1\n# für später\nprerequisites:\n  ring0: { address: 10.77.0.11 }\n  data: { mount: /srv/daten }\n';
const read = (saved: string) => parseConfig([{ file: 'muster.yaml', text: saved }]);
const wanted = read(text).config;

describe('a file in an unusual encoding is decoded', () => {
  const utf16 = Buffer.from(text, 'utf16le');
  it.each<[string, Buffer]>([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16 of Windows', Buffer.concat([Buffer.from('fffe', 'hex'), utf16])],
    ['UTF-16 with its high byte first', Buffer.concat([Buffer.from('feff', 'hex'), Buffer.from(utf16).swap16()])],
    ['line ends of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['the version in quotes', Buffer.from(text.replace('version: 1', 'version: "1"'))],
  ])('%s', (_, bytes) => {
    expect(wanted?.prerequisites.map(({ name }) => name)).toEqual(['ring0', 'data', 'corosync-config']);
    expect(read(decodeUtf8OrUtf16(bytes)).config?.prerequisites).toEqual(wanted?.prerequisites);
  });

  it('even where UTF-16 is cut in the middle of a character', () => {
    expect(decodeUtf8OrUtf16(Buffer.from('fffe610062', 'hex'))).toBe('a');
  });
});

describe('a badly saved file is refused with one message that names the cause', () => {
  it.each<[string, string, RegExp]>([
    ['old Mac line ends', text.replaceAll('\n', '\r'), /^1:11 not-text: .* as on an old Mac$/],
    ['a Markdown fence', `\`\`\`yaml\n${text}\`\`\`\n`, /^1:1 yaml-syntax: .* Markdown/],
    ['the end of a fence alone', `${text}\`\`\`\n`, /^6:1 yaml-syntax: .* Markdown/],
    ['no-break spaces as indentation', text.replace('  data', '\u00a0 data'), /^5:1 yaml-syntax: .*looks like a space/],
    ['a no-break space after a colon', text.replace('data: ', 'data:\u00a0'), /^5:8 yaml-syntax: .*looks like a space/],
  ])('%s', (_, saved, told) => {
    const { diagnostics = [] } = read(saved);
    expect(diagnostics.map(({ line, column, code, message }) => `${line}:${column} ${code}: ${message}`)).toEqual([
      expect.stringMatching(told) as string,
    ]);
  });
});

describe('a file in Latin-1', () => {
  const saved = (old: string) => read(decodeUtf8OrUtf16(Buffer.from(old, 'latin1')));

  it('is accepted, and the line of its comment is recorded', () => {
    const { config } = saved(text);
    expect(config?.prerequisites).toEqual(wanted?.prerequisites);
    expect(config?.foreignComments).toEqual([{ file: 'muster.yaml', line: 2 }]);
    expect(wanted?.foreignComments).toBeUndefined();
  });

  it('is accepted however many comments are in Latin-1', () => {
    expect(saved(text.replace('für', 'ü'.repeat(50))).config).toBeDefined();
  });

  it.each(['/srv/dätén', '"/srv/ #ä"'])('is refused with %s in a value', value => {
    expect(saved(text.replace('/srv/daten', value)).diagnostics?.map(({ code, line }) => [code, line])[0]).toEqual([
      'not-text',
      5,
    ]);
  });
});

it('leaves such characters alone where they are part of a value', () => {
  expect(read(`${text}  say: { command: [/bin/echo, "\u00a0\`\`\`"] }\n`).config).toBeDefined();
  const inComment = read(`# voir :\u00a0le SAN\n${text}more: 1\n`).diagnostics;
  expect(inComment?.map(({ code }) => code)).toEqual(['unknown-key']);
  const wrong = read(`${text}  say: { command: [/bin/echo, "a\u00a0b"], tmeout: 1s }\n`).diagnostics;
  expect(wrong?.map(({ code }) => code)).toEqual(['unknown-key']);
});
