import { describe, expect, test } from 'vitest';
import {
  escapeRoff,
  formatRoffBold,
  formatRoffProse,
  formatRoffVerbatim,
  renderConfigManPage,
  renderMusterManPage,
} from '../../../../src/commands/install/embedded/man-pages.ts';
import { buildConfigJsonSchema, type JsonSchema } from '../../../../src/commands/schema/json-schema.ts';
import { listVisibleOptions, verbDefinitions, type VerbDefinition } from '../../../../src/commands/verbs.ts';
import { prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';

describe('words in a man page', () => {
  test.each([
    ['a - b', String.raw`a \- b`],
    [String.raw`foo\x2dbar`, String.raw`foo\ex2dbar`],
    [`it's "so" \`x\` ^ ~`, String.raw`it\(aqs \(dqso\(dq \(gax\(ga \(ha \(ti`],
    ['→ ü', String.raw`\[u2192] \[u00FC]`],
    ['.SH x', String.raw`\&.SH x`],
  ])('%j are escaped', (text, roff) => expect(escapeRoff(text)).toBe(roff));

  test('in backticks are bold', () => {
    expect(formatRoffProse('set `a-b` so')).toBe(String.raw`set \fBa\-b\fR so`);
    expect(formatRoffBold("it's")).toBe(String.raw`\fBit\(aqs\fR`);
  });

  test('are folded, and never begin a line as a request', () => {
    const text = formatRoffProse(`${'x'.repeat(77)} .SH ${'y'.repeat(70)} 'sp 3`);
    expect(text.split('\n').map(line => line.slice(0, 3))).toEqual(['xxx', String.raw`\&.`, String.raw`\(a`]);
    for (const line of formatRoffVerbatim(".a\n'b\n\n  c  d")) expect(line).not.toMatch(/^('|\.(a|b))/);
    expect(formatRoffVerbatim('  c  d')).toContain('  c  d');
  });
});

describe.each([
  ['muster(8)', renderMusterManPage('1.2.3', '2026-03-01')],
  ['muster.yaml(5)', renderConfigManPage('1.2.3', '2026-03-01')],
])('%s', (_, text) => {
  test('has its date', () => expect(text).toMatch(/^\.TH \S+ \d "2026-03-01" /m));

  test('has nothing but ASCII, and no request that is not one of ours', () => {
    expect(text).toMatch(/^[ -~\n]*$/);
    const requests = new Set([...text.matchAll(/^[.'](\S*)/gm)].map(match => match[1]));
    const ours = ['\\"', 'TH', 'nh', 'ad', 'SH', 'SS', 'PP', 'TP', 'RS', 'RE', 'nf', 'fi', 'br', 'I'];
    expect([...requests].filter(request => !ours.includes(request ?? ''))).toEqual([]);
    expect(text).toContain('1.2.3');
  });

  test('has the sections that one looks for', () => {
    for (const title of ['NAME', 'SYNOPSIS', 'DESCRIPTION', 'EXAMPLES', '"SEE ALSO"'])
      expect(text).toContain(`\n.SH ${title}\n`);
  });
});

test('muster(8) has every verb and every option that --help shows', () => {
  const text = renderMusterManPage('1', '2026-03-01');
  for (const verb of verbDefinitions) {
    expect(text).toContain(`\n\\fBmuster ${verb.name}\\fR`);
    for (const { long } of listVisibleOptions(verb)) expect(text).toContain(formatRoffBold(long));
  }
});

test('muster(8) tells of each verb that has more forms than text and json which these are', () => {
  const text = renderMusterManPage('1', '2026-03-01');
  for (const { name, formats = [] } of verbDefinitions as readonly VerbDefinition[]) {
    const [, own = ''] = new RegExp(`^\\\\fBmuster ${name}\\\\fR(.*?)(?:^\\\\fBmuster |^\\.S)`, 'ms').exec(text) ?? [];
    expect(own).not.toBe('');
    const [, told = ''] = /^\\fB\\-\\-format\\fR(.*?)^\./ms.exec(own) ?? [];
    expect(formats.filter(format => !told.includes(formatRoffBold(format)))).toEqual([]);
  }
});

test('muster.yaml(5) has every field of the file, and every kind with its own', () => {
  const text = renderConfigManPage('1', '2026-03-01');
  const { kinds: described } = buildConfigJsonSchema()['definitions'] as { kinds: Record<string, JsonSchema> };
  for (const field of Object.keys(buildConfigJsonSchema()['properties'] as object))
    expect(text).toContain(formatRoffBold(`${field}:`));
  for (const { key } of Object.values(prerequisiteKinds)) {
    const [, section = ''] =
      new RegExp(`^\\.SS "${escapeRoff(key).replaceAll('\\', '\\\\')}:(.*?)^\\.S`, 'ms').exec(text) ?? [];
    const fields = Object.keys(described[key]?.['properties'] as object).filter(field => field !== key);
    expect(section).not.toBe('');
    for (const field of fields) expect(section).toContain(formatRoffBold(`${field}:`));
  }
});
