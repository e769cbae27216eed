import { expect, test } from 'vitest';
import { escapeMarkup, markup } from '../../../src/report/pictures/markup.ts';
import { renderSvgReport } from '../../../src/report/pictures/svg.ts';
import { hostile } from '../support/pictures.ts';
import { reportOf } from '../support/stream.ts';

test('text from the node is escaped', () => {
  expect(String(markup`<b>${'<i>&"\'\u0007'}</b>${[markup`<br>`]}`)).toBe('<b>&lt;i&gt;&amp;&quot;&#39;\\x07</b><br>');
  expect(escapeMarkup('a\ud800\uffffb')).toBe('a\ufffd\ufffdb');
  expect(renderSvgReport(reportOf(hostile()))).not.toContain('<script');
});
