import { describe, expect, test } from 'vitest';
import { buildTimeline } from '../../../../src/report/pictures/timeline.ts';
import { renderTextReport } from '../../../../src/report/text/report.ts';
import * as runs from '../../support/runs.ts';
import { gate, prerequisite, reportOf, stream, watched, type Stream } from '../../support/stream.ts';

const plain = { all: false, columns: 80, colour: false, utf8: true };

test('a long prerequisite name gets its own line, with the detail below it', () => {
  const name = 'a-very-long-name-of-a-prerequisite-given-in-a-hurry';
  const seen = 'resolves to 10.9.0.1';
  const good = reportOf(runs.goodBoot());
  const [first] = good.prerequisites;
  const report = { ...good, prerequisites: first ? [{ ...first, name, detail: seen, lost: 0 }] : [] };
  expect(renderTextReport(report, plain)).toMatch(new RegExp(`${name}\n {43}${seen}\n`));
});

test('an unchecked prerequisite is neither shown nor counted as unmet', () => {
  const held = renderTextReport(reportOf(runs.heldBoot()), plain);
  expect(held).toContain('\nPrerequisites: none of 1 checked\n  unchecked         0  ring0  not checked\n');
  const [lane] = buildTimeline(reportOf(runs.heldBoot())).prerequisites.lanes;
  expect([lane?.tone, lane?.note]).toEqual(['none', 'not checked']);
});

describe('the time at which all prerequisites were met', () => {
  const [a, b] = [prerequisite('a', 'tcp', 'tcp a:1'), prerequisite('b', 'mount', 'mount /b')];
  const met = (optional = false) =>
    stream([a, { ...b, required: !optional }])
      .emit(...watched('a', 'b'))
      .at(2000)
      .meet('a', 'open')
      .at(5000);
  const titleOf = (run: Stream) => /^Prerequisites.*$/m.exec(renderTextReport(reportOf(run.events), plain))?.[0];
  /** a is lost while corosync starts. */
  const lostLater = () =>
    met().meet('b', 'mounted').emit(gate).at(7000).emit({ type: 'prerequisite-lost', name: 'a', reason: 'no route' });

  test('is not that of a start which systemd held up', () => {
    const run = met()
      .meet('b', 'mounted')
      .emit({ type: 'gate-blocked', jobs: ['time-sync.target/start'] })
      .at(40_000);
    expect(titleOf(run.emit(gate))).toBe('Prerequisites: 2 of 2 met after 5s, b last');
  });

  test('is that before the start, whatever is lost and met again later', () => {
    expect(titleOf(lostLater().at(60_000).meet('a', 'open'))).toBe('Prerequisites: 2 of 2 met after 5s, b last');
    expect(titleOf(lostLater())).toBe('Prerequisites: 1 of 2 met at the end; all met after 5s, b last');
  });

  test('is that of the required ones when an optional one came after the start', () => {
    const run = met(true).emit({ type: 'prerequisite-late', name: 'b', limit: 'timeout' }, gate).at(9000);
    expect(titleOf(run.meet('b', 'mounted'))).toBe(
      'Prerequisites: 2 of 2 met; all required met after 2s; waited 3s longer for b',
    );
  });
});

test('a met prerequisite in the critical chain is never hidden', () => {
  const others = Array.from({ length: 40 }, (_, index) => `p${index}`);
  const [net, san] = [prerequisite('net', 'path', ''), prerequisite('san', 'path', '', { after: ['net'] })];
  const run = stream([net, san, ...others.map(name => prerequisite(name, 'path', ''))]);
  run.emit(...watched('net', ...others)).at(5000);
  run.meet('net', 'there').emit(...watched('san'));
  for (const name of others) run.at(6000).meet(name, 'there');
  run.at(9000).meet('san', 'there').emit(gate);
  const lines = renderTextReport(reportOf(run.events), plain).split('\n');
  expect(lines.filter(line => / {2}(?:net|san) /.test(line))).toHaveLength(4);
  expect(lines).toContain('  met: 27 more (-v lists all)');
});

describe('with many unmet prerequisites', () => {
  const names = Array.from({ length: 300 }, (_, index) => `p${index}`);
  const begun = stream(names.map(name => prerequisite(name, 'path', `path /${name}`)));
  for (const name of names) begun.emit({ type: 'prerequisite-watched', name });
  for (const name of names) begun.observe(name, 'unmet', `/${name}: not there`, 'the share is not mounted');
  const report = reportOf(begun.events, 60_000);

  test('some are shown, and what they have in common once', () => {
    const lines = renderTextReport(report, plain).split('\n');
    expect(lines.filter(line => / unmet /.test(line))).toHaveLength(20);
    expect(lines.filter(line => line.includes('the share is not mounted'))).toHaveLength(1);
    expect(lines).toContain('  not met: 280 more (-v shows all)');
  });

  test('the one in the critical chain is shown', () => {
    const [chain = '', list = ''] = renderTextReport(report, plain).split('\nPrerequisites');
    const [, name = ''] = /\n +1min +(p\d+) +not met/.exec(chain) ?? [];
    expect(list).toMatch(new RegExp(` unmet +1min +${name} `));
  });

  test('all are shown with -v', () => {
    const lines = renderTextReport(report, { ...plain, all: true }).split('\n');
    expect(lines.filter(line => / unmet /.test(line))).toHaveLength(300);
  });
});
