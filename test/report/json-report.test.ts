import { describe, expect, it } from 'vitest';
import { addRemedyStepsToJson } from '../../src/lib/messages/remedy-steps.ts';
import { renderJsonReport, reportSchema } from '../../src/report/json-report.ts';
import * as runs from './support/runs.ts';
import { reportOf, stream } from './support/stream.ts';

const streams = {
  good: runs.goodBoot(),
  late: runs.lateBoot(),
  broken: runs.brokenBoot(),
  retried: runs.retriedBoot(),
  held: runs.heldBoot(),
  'lone corosync': runs.loneCorosyncBoot(),
  'lone node': runs.loneNodeOfTwo(),
  'up already': runs.allUpAlready(),
  'in progress': runs.goodBoot().filter(({ at }) => at < 3000),
};

describe('the JSON report', () => {
  it.each(Object.entries(streams))('comes back from its text as it was: %s', (_, events) => {
    const report = reportOf(events);
    const read: unknown = JSON.parse(renderJsonReport(report));
    expect(reportSchema.parse(read)).toEqual(JSON.parse(JSON.stringify(addRemedyStepsToJson(report))));
  });

  it('has every key in every report, null where nothing is known', () => {
    const keysOf = (events: (typeof streams)['good']) => {
      const report = JSON.parse(renderJsonReport(reportOf(events))) as Record<string, unknown>;
      return Object.keys(report);
    };
    const all = keysOf(streams.good);
    for (const events of Object.values(streams)) expect(keysOf(events)).toEqual(all);
    const unknown = stream([]).cluster({ quorate: true }).events;
    expect(JSON.parse(renderJsonReport(reportOf(unknown)))).toHaveProperty('cluster', {
      quorate: true,
      waitForAll: null,
      dc: null,
      standby: null,
      maintenance: null,
    });
  });

  it('has its keys in one order, those of a newer version last', () => {
    const report = reportOf(streams.good);
    const shuffled = Object.fromEntries([['tomorrow', 1] as const, ...Object.entries(report).reverse()]);
    const [usual, other] = [report, { ...shuffled, ...report }].map(variant =>
      Object.keys(JSON.parse(renderJsonReport(variant)) as object),
    );
    expect(other).toEqual([...(usual ?? []), 'tomorrow']);
    expect(usual?.filter(key => key !== 'steps')).toEqual(Object.keys(report));
  });
});
