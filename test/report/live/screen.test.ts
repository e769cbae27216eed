import { expect, test } from 'vitest';
import { openRedrawableScreen } from '../../../src/report/live/screen.ts';
import { createScreen } from '../support/screen.ts';

const long = (second: number) => `${second}s in progress on a node with a very long name`;

test('redrawing a line that is wider than the terminal erases no earlier output', async () => {
  const terminal = createScreen(20);
  terminal.write('$ muster status\n');
  const screen = await openRedrawableScreen(terminal.write);
  for (const second of [1, 2, 3]) screen.draw([], [long(second), 'ready'], 20);
  expect(terminal.text()).toBe(
    ['', '$ muster status', '3s in progress on a ', 'node with a very lon', 'g name', 'ready', ''].join('\n'),
  );
});

test('resizing the terminal erases no earlier output', async () => {
  const terminal = createScreen(20);
  terminal.write('above\n');
  const screen = await openRedrawableScreen(terminal.write);
  screen.draw([], [long(1), 'ready'], 20);
  terminal.resize(15);
  screen.draw([], [long(2), 'ready'], 15);
  terminal.resize(30);
  screen.draw([], [long(3), 'ready'], 30);
  expect(terminal.text()).toMatch(/^\nabove\n(?:[^\n]{1,30}\n){2}ready\n$/);
});

test('permanent lines are not wrapped, and an unchanged frame is not written again', async () => {
  const terminal = createScreen(20);
  const screen = await openRedrawableScreen(terminal.write);
  screen.draw([long(1)], ['frame'], 20);
  const writes = terminal.writes();
  screen.draw([], ['frame'], 20);
  expect(terminal.writes()).toBe(writes);
  expect(terminal.raw()).toContain(`${long(1)}\n`);
});
