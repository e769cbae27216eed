import { describe, expect, test } from 'vitest';
import type { RunComparison } from '../../../src/report/history/compare-durations.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { boot, held } from '../support/boots.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

const good = reportOf(runs.goodBoot());
const changed = ({ differences }: RunComparison) =>
  differences.map(({ change, what, name, detail }) => `${change} ${what} ${name}: ${detail}`);

describe('the differences between two runs', () => {
  test('are empty for equal runs', () => expect(changed(held(boot({ san: 9000 }), boot()))).toEqual([]));

  test('include the outcome, the states, and added or removed prerequisites', () => {
    expect(changed(held(reportOf(runs.lateBoot()), good))).toEqual([
      'changed run outcome: late, before ready',
      'changed prerequisite data: unmet, before met',
      'changed prerequisite san: late, before met',
      'new prerequisite clock: clock synchronised: late',
      'gone prerequisite corosync-config: corosync -t: met',
      'changed service corosync.service: skipped, before ready',
      'changed service pacemaker.service: skipped, before ready',
    ]);
  });

  test('include the condition, `required` and the losses of a prerequisite', () => {
    const [first, ...rest] = good.prerequisites as [Report['prerequisites'][number]];
    const other = { ...first, text: 'mount /srv/other', required: false, lost: 2 };
    expect(changed(held({ ...good, prerequisites: [other, ...rest] }, good))).toEqual([
      'changed prerequisite data: mount /srv/other, before mount /srv/data',
      'changed prerequisite data: no longer required',
      'changed prerequisite data: lost 2 times, before 0',
    ]);
  });

  test('include the attempts, the services found running, and the trigger', () => {
    expect(changed(held(reportOf(runs.retriedBoot()), good))).toEqual([
      'changed service corosync.service: 3 attempts, before 1',
    ]);
    expect(changed(held(reportOf(runs.allUpAlready()), good))).toEqual(
      expect.arrayContaining([
        'changed run trigger: manual, before boot',
        'changed service pcsd.service: found running, before not found running',
      ]),
    );
  });

  test('include findings, version and host', () => {
    const other = { ...good, version: '0.2.0', host: 'beta', findings: [runs.stopOrder] };
    expect(changed(held(other, good))).toEqual([
      'changed run version: 0.2.0, before 0.1.0',
      'changed run host: beta, before alpha',
      `new finding stop-order: ${runs.stopOrder.message}: warning`,
    ]);
  });
});
