import { expect, test } from 'vitest';
import { renderSvgReport } from '../../../src/report/pictures/svg.ts';
import { degraded, neverReached } from '../support/pictures.ts';
import * as runs from '../support/runs.ts';
import { reportOf, stream } from '../support/stream.ts';

test('a long headline is not truncated', () => {
  const host = 'a-node-with-a-long-name.in-the-second-hall.cluster.example.com';
  const svg = renderSvgReport({ ...reportOf(degraded()), host });
  const headline = [...svg.matchAll(/<text class="strong"[^>]*>([^<]*)/g)].map(([, caption]) => caption).join(' ');
  expect(headline).toContain(`after 52s on ${host}: every service works; missing: clock (optional)`);
});

test('a note that is too long loses whole parts instead of being truncated', () => {
  const run = stream([{ ...runs.ring, after: ['clock'], required: false }, runs.clock]);
  const svg = renderSvgReport(
    reportOf(
      run
        .emit({ type: 'prerequisite-watched', name: 'clock' })
        .at(71_000)
        .meet('clock', '')
        .emit({ type: 'prerequisite-watched', name: 'ring0' })
        .at(132_000)
        .meet('ring0', '').events,
    ),
  );
  expect(svg).toContain('>met after 2min 12s, optional<');
});

test('a marker at the right edge stays at its exact time', () => {
  expect(renderSvgReport(reportOf(neverReached()))).toMatch(/class="mark good" transform="translate\(980 /);
});
