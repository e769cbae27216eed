import { execFileSync } from 'node:child_process';
import { describe, expect, it, test } from 'vitest';
import { renderHtmlReport } from '../../../src/report/pictures/html.ts';
import { renderSvgReport } from '../../../src/report/pictures/svg.ts';
import { pictured } from '../support/pictures.ts';
import { reportOf } from '../support/stream.ts';

describe.each(Object.entries(pictured))('the pictures of a run: %s', (_, events) => {
  const report = reportOf(events, 2900);

  it('are complete documents', () => {
    expect(renderSvgReport(report)).toMatch(/^<svg [^]*<\/svg>\n$/);
    expect(renderHtmlReport(report)).toMatch(/^<!doctype html>[^]*<\/html>\n$/);
  });

  it('load nothing and run nothing', () => {
    const html = renderHtmlReport(report);
    expect(html).toContain(`content="default-src 'none'; style-src 'unsafe-inline'`);
    for (const text of [html, renderSvgReport(report)].map(picture => picture.replace(/"[^"]*"/g, '""'))) {
      expect(text).not.toMatch(
        /<(script|img|link|iframe|object|image|use|foreignObject)\b|<[^>]+\son\w+=|@import|url\((?!#)/i,
      );
    }
  });

  it('have no control character and no lone surrogate', () => {
    expect(renderHtmlReport(report) + renderSvgReport(report)).not.toMatch(
      /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e\ufffe\uffff]|\p{Cs}/u,
    );
  });

  it('stay small', () => {
    expect(renderSvgReport(report).length).toBeLessThan(60_000);
    expect(renderHtmlReport(report).length).toBeLessThan(200_000);
  });
});

test('the pictures in the manual are up to date', () => {
  const output = execFileSync(
    process.execPath,
    [`${import.meta.dirname}/../../../scripts/docs/pictures.ts`, '--check'],
    {
      encoding: 'utf8',
    },
  );
  expect(output).toBe('');
});
