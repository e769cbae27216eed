import { expect, test } from 'vitest';
import { renderHtmlReport } from '../../../src/report/pictures/html.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

test('every link of the chart leads to the details of a row', () => {
  const html = renderHtmlReport(reportOf(runs.goodBoot()));
  const findIds = (pattern: RegExp) => new Set(Array.from(html.matchAll(pattern), ([, id]) => id));
  const links = findIds(/href="#(row\d+)"/g);
  expect(links.size).toBeGreaterThan(0);
  expect(links).toEqual(findIds(/id="(row\d+)"/g));
});

test('the page has a section for findings only if there are any', () => {
  expect(renderHtmlReport(reportOf(runs.loneNodeOfTwo()))).toContain('id="findings"');
  expect(renderHtmlReport(reportOf(runs.goodBoot()))).not.toContain('id="findings"');
});
