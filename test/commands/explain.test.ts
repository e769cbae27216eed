import { describe, expect, test } from 'vitest';
import { knownFailureCauses } from '../../src/advice/causes/diagnosis.ts';
import { listMessageCodeGroups } from '../../src/commands/explain.ts';
import { messageCatalogue } from '../../src/lib/messages/catalogue.ts';
import { findingCatalogue } from '../../src/lib/messages/findings/findings.ts';
import { node } from './support/node.ts';

interface Document {
  readonly schema: string;
  readonly entries: readonly { readonly code: string; readonly page: string; readonly text: string }[];
}

const asDocument = async (...codes: string[]) =>
  JSON.parse((await node().run('explain', ...codes, '--format', 'json')).out) as Document;

describe('muster explain', () => {
  test('shows the cause of a message and what to do, in 80 columns and without root, systemd or a file', async () => {
    const testNode = node({ file: undefined, system: { userId: 1000 } });
    const { code, out, err } = await testNode.run('explain', 'needs-root');
    expect([code, err, testNode.connections.made]).toEqual([0, '', 0]);
    expect(out).toMatch(/^needs-root \(message, exit status 2\)\n\n {2}WHAT: .*\n\n {2}Cause: .*\n\n {2}To do: /s);
    expect(out.split('\n').filter(line => line.length > 80)).toEqual([]);
  });

  test('shows all that a code stands for, and several codes in the order asked', async () => {
    const { out } = await node().run('explain', 'unit-masked', 'gap', 'unit-masked');
    expect(out.match(/^[a-z-]+ \(.*\)$/gm)).toEqual([
      'unit-masked (finding, error, or warning if the prerequisite is optional)',
      'unit-masked (cause of a failure)',
      'gap (finding, warning, or note for sbd with `wait_for_all`)',
    ]);
  });

  test('knows every code of messages, findings and causes', async () => {
    const known = new Set((await asDocument()).entries.map(({ code }) => code));
    const codes = [
      ...Object.keys(messageCatalogue),
      ...Object.keys(findingCatalogue),
      ...knownFailureCauses.map(({ code }) => code),
      'late',
      'quorum',
    ];
    expect(codes.filter(code => !known.has(code))).toEqual([]);
  });

  test('has a cause and a remedy in each entry of the document', async () => {
    const { schema, entries } = await asDocument();
    expect(schema).toBe('muster.explain/1');
    for (const { page, text } of entries) {
      expect(page).toBe('messages.md');
      expect(text).toMatch(/^(?:.+\n\n)?(?:Cause|Effect): .+\n\nTo do: .+$/);
    }
  });

  test('without a code lists all of them by kind, one line each', async () => {
    const { code, out } = await node().run('explain');
    expect(code).toBe(0);
    expect(out.match(/^\S.*$/gm)).toEqual(listMessageCodeGroups().map(({ title }) => title));
    for (const name of Object.keys(messageCatalogue)) expect(out).toMatch(new RegExp(`^  ${name}  `, 'm'));
    expect(out).toMatch(/^ {2}late +a time limit passed, which ends a run by hand$/m);
    expect(out.split('\n').filter(line => line.length > 80)).toEqual([]);
  });

  test('takes a code in capitals, as outcomes are printed', async () => {
    expect(await node().run('explain', 'LATE')).toEqual(await node().run('explain', 'late'));
  });

  test('ends the remedy of every cause with the step that starts the cluster', async () => {
    const causes = (await asDocument()).entries.filter(({ text }) => text.includes('\nEffect: '));
    expect(causes).toHaveLength(knownFailureCauses.length);
    expect(causes.filter(({ text }) => !text.endsWith(': muster up'))).toEqual([]);
  });

  test.each([
    ['start-limit-hit', 'start-limit'],
    ['oom-kill', 'out-of-memory'],
    ['core-dump', 'crashed'],
    ['STRANDED', 'stranded'],
    ['no-corosync', 'no-corosync'],
  ])('knows %s, which systemctl status or muster status shows', async (word, code) => {
    expect((await asDocument(word)).entries).toMatchObject([{ code }]);
  });

  test('fits a narrow terminal', async () => {
    const codes = new Set((await asDocument()).entries.map(({ code }) => code));
    const console = { outIsTerminal: true, columns: () => 40 };
    const { out } = await node({ console }).run('explain', ...codes);
    expect(out.split('\n').filter(line => line.length > 40 && line.trim().includes(' '))).toEqual([]);
  });

  test('suggests a similar code for an unknown one, and prints no entry', async () => {
    expect(await node().run('explain', 'need-root', 'gap', 'zzz')).toEqual({
      code: 2,
      out: '',
      err: 'muster: unknown-name: no such code: need-root (did you mean needs-root?), zzz (muster explain lists all)\n',
    });
  });

  test('offers each code once for completion', async () => {
    const codes = (await node().run('completion', '--names', 'codes')).out.trimEnd().split('\n');
    expect(codes).toContain('unit-masked');
    expect(codes).toEqual([...new Set(codes)]);
  });
});

test.each([[['DOWN']], [['NOT', 'WORKING']], [['NO RUN']], [['in-progress']]])(
  'knows %j as muster status writes it',
  async words => {
    expect((await node().run('explain', ...words)).out).toContain('(state of a node)');
  },
);
