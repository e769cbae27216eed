import { describe, expect, it } from 'vitest';
import { findSlowestPrerequisite, measureWaitForJobsAhead } from '../../../../src/report/timing/key-times.ts';
import * as runs from '../../support/runs.ts';
import { prerequisite, reportOf, stream } from '../../support/stream.ts';

describe('the longest wait', () => {
  it('of a late run is that for the late prerequisite', () => {
    const report = reportOf(runs.lateBoot());
    expect(findSlowestPrerequisite(report)).toMatchObject({ name: 'san', state: 'late' });
    expect(findSlowestPrerequisite({ ...report, prerequisites: report.prerequisites.toReversed() })?.name).toBe('san');
  });

  it('of a run that ended at once for something broken is none', () => {
    const report = reportOf(runs.brokenBoot());
    const waited = report.prerequisites.map(row => (row.state === 'unmet' ? { ...row, waitedMs: 500 } : row));
    expect(findSlowestPrerequisite({ ...report, prerequisites: waited })).toBeUndefined();
  });

  it("is no prerequisite if systemd's jobs took longer", () => {
    const { events } = stream([prerequisite('a', 'tcp', 'tcp a:1')])
      .emit({ type: 'prerequisite-watched', name: 'a' })
      .at(400)
      .meet('a', 'open')
      .emit({ type: 'gate-blocked', jobs: ['network-online.target/start'] })
      .at(20_000)
      .emit({ type: 'gate-passed' });
    expect([findSlowestPrerequisite(reportOf(events)), measureWaitForJobsAhead(reportOf(events))]).toEqual([
      undefined,
      19_600,
    ]);
  });

  it('of a successful run is the longest of all', () => {
    expect(findSlowestPrerequisite(reportOf(runs.goodBoot()))?.name).toBe('san');
  });
});
