import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { buildReport } from '../../src/report/build-report.ts';
import { outcomeDescriptions } from '../../src/report/phrases/outcome.ts';
import { initialRunState } from '../../src/start/events/run-state.ts';
import { defectsOf } from '../start/support/defects.ts';
import { diagnosis } from './support/diagnosis.ts';
import * as runs from './support/runs.ts';
import { corosync, fold, pacemaker, pcsd, prerequisite, reportOf, stream } from './support/stream.ts';

describe('the report', () => {
  it('reports waits, times and attempts in milliseconds since the start', () => {
    const { prerequisites, services, gateMs, durationMs, outcome, exitCode } = reportOf(runs.retriedBoot());
    expect({ gateMs, durationMs, outcome, exitCode }).toEqual({
      gateMs: 5200,
      durationMs: 14_200,
      outcome: 'ready',
      exitCode: 0,
    });
    expect(prerequisites.map(({ name, state, waitedMs, metMs }) => [name, state, waitedMs, metMs])).toEqual([
      ['data', 'met', 3049, 3050],
      ['ring0', 'met', 2099, 2100],
      ['san', 'met', 3100, 5200],
      ['corosync-config', 'met', 2299, 2300],
    ]);
    expect(services.map(({ unit, requestedMs, activeMs, readyMs }) => [unit, requestedMs, activeMs, readyMs])).toEqual([
      [corosync, 5201, 11_700, 13_500],
      [pacemaker, 11_700, 11_730, 14_200],
      [pcsd, 11_730, 13_430, 13_500],
    ]);
  });

  it('is the same whatever the clock of the events began with', () => {
    const later = runs.retriedBoot().map(event => ({ ...event, at: event.at + 86_400_000.125 }));
    expect(reportOf(later)).toEqual(reportOf(runs.retriedBoot()));
  });

  it('counts the wait for what never came until the run stopped waiting, not until pcsd was up', () => {
    const { prerequisites } = reportOf(runs.lateBoot());
    expect(prerequisites.map(({ name, state, waitedMs }) => [name, state, waitedMs])).toEqual([
      ['data', 'unmet', 120_003],
      ['ring0', 'met', 3],
      ['san', 'late', 120_000],
      ['clock', 'late', 30_000],
    ]);
  });

  it('names the `after` list of a prerequisite that was never checked', () => {
    const chain = [prerequisite('a', 'unit', 'unit a'), prerequisite('b', 'unit', 'unit b', { after: ['a'] })];
    const report = reportOf(stream(chain).emit({ type: 'prerequisite-watched', name: 'a' }).events);
    expect(report.prerequisites.map(({ detail, watchedMs }) => [detail, watchedMs])).toEqual([
      ['the first check has not finished', 0],
      ['not checked, because it comes after a', null],
    ]);
  });

  it('does not call a corosync that was stopped again active', () => {
    const [first] = reportOf(runs.loneCorosyncBoot()).services;
    expect(first).toMatchObject({ state: 'failed', detail: expect.stringMatching(/^stopped: /) as string });
  });

  it('says of a service that was requested when the run was stopped that it is left to run', () => {
    const events = stream([]).emit(
      { type: 'service-requested', unit: corosync, attempt: 1 },
      { type: 'run-ended', outcome: 'interrupted', exitCode: 143, reason: 'interrupted by SIGTERM', advice: '' },
    ).events;
    expect(reportOf(events).services[0]).toMatchObject({ state: 'pending', detail: 'requested and not cancelled' });
  });

  it('says of a skipped prerequisite why, and what was seen of it', () => {
    const events = stream([prerequisite('a', 'unit', 'unit a')])
      .emit({ type: 'prerequisite-watched', name: 'a' })
      .observe('a', 'unmet', 'a.service: inactive')
      .emit({ type: 'prerequisite-skipped', name: 'a', reason: 'the stack is up already' }).events;
    expect(reportOf(events).prerequisites[0]).toMatchObject({
      state: 'skipped',
      detail: 'the stack is up already; last seen: a.service: inactive',
    });
  });

  it('goes on counting while the run is in progress', () => {
    const report = buildReport(fold(runs.goodBoot().filter(({ at }) => at < 3000)), 2900);
    expect(report).toMatchObject({ outcome: null, exitCode: null, durationMs: 2900, gateMs: null });
    expect(report?.prerequisites.map(({ waitedMs }) => waitedMs)).toEqual([2899, 2099, 800, 2299]);
  });

  it('keeps events that were out of order, so that tests can find them', () => {
    const events = stream([]).emit({ type: 'service-active', unit: corosync }).events;
    expect(defectsOf(reportOf(events).events)).toEqual(['service-active out of order: corosync.service is pending']);
  });

  it('is not there before the run began', () => {
    expect(buildReport(initialRunState)).toBeUndefined();
  });
});

describe('docs/report.md', () => {
  const page = readFileSync(new URL('../../docs/report.md', import.meta.url), 'utf8');
  const documented = (title: string) => {
    const section = page.split(/^## /m).find(part => part.startsWith(title)) ?? '';
    return (section.match(/^- `\w+`(, `\w+`)*/gm) ?? []).flatMap(keys => keys.match(/\w+/g) ?? []);
  };
  const report = reportOf(runs.retriedBoot());

  it.each<[string, object | null | undefined]>([
    ['The report', report],
    ['A prerequisite', report.prerequisites[0]],
    ['A service', report.services[0]],
    ['An attempt', report.services[0]?.attempts[0]],
    ['The cluster', report.cluster],
    ['A finding', runs.stopOrder],
    ['A diagnosis', diagnosis],
  ])('lists exactly the keys of: %s', (title, object) => {
    expect(documented(title)).toEqual(Object.keys(object ?? {}));
  });

  it.each(Object.keys(outcomeDescriptions))('names the outcome %s', outcome => {
    expect(page).toContain(`\`${outcome}\``);
  });
});
