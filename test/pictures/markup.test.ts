import { expect, test } from 'vitest';
import { escapeMarkup, markup } from '../../src/pictures/markup.ts';
import { renderSvgReport } from '../../src/pictures/svg.ts';
import { hostile } from '../report/support/pictures.ts';
import { reportOf } from '../report/support/stream.ts';

test('text from the node is escaped', () => {
  expect(String(markup`<b>${'<i>&"\'\u0007'}</b>${[markup`<br>`]}`)).toBe('<b>&lt;i&gt;&amp;&quot;&#39;\\x07</b><br>');
  expect(escapeMarkup('a\ud800\uffffb')).toBe('a\ufffd\ufffdb');
  expect(renderSvgReport(reportOf(hostile()))).not.toContain('<script');
});
