import { expect, test } from 'vitest';
import { drawRect, estimateLabelWidth } from '../../../src/report/pictures/shapes.ts';

test('a rectangle has rounded coordinates and an escaped tooltip', () => {
  expect(String(drawRect('wait', [1 / 3, 2], [3, 4], '<a>'))).toBe(
    '<rect class="wait" x="0.33" y="3" width="2" height="4"><title>&lt;a&gt;</title></rect>',
  );
});

test('a wide character takes the room of two narrow ones', () => {
  expect(estimateLabelWidth('日')).toBe(estimateLabelWidth('ab'));
});
