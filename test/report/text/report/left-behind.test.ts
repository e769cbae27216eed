import { describe, expect, it } from 'vitest';
import type { UnitEvidence } from '../../../../src/cluster/failure-evidence.ts';
import { buildReportHeading } from '../../../../src/report/phrases/outcome.ts';
import { renderTextReport } from '../../../../src/report/text/report.ts';
import type { RunEvent, RunEventBody } from '../../../../src/start/events/run-event.ts';
import { shownAs } from '../../../support/steps.ts';
import { diagnosis, down } from '../../support/diagnosis.ts';
import * as runs from '../../support/runs.ts';
import { corosync, gate, pacemaker, pcsd, reportOf, stream } from '../../support/stream.ts';

const up = (unit: string): UnitEvidence => ({
  ...down,
  ...{ unit, activeState: 'active', subState: 'running', result: 'success', exitStatus: null },
});
const killed: UnitEvidence = { ...down, unit: pacemaker, result: 'signal', exitStatus: null, signal: 9 };
const shutDown: UnitEvidence = {
  ...down,
  unit: pacemaker,
  activeState: 'inactive',
  result: 'success',
  exitStatus: 100,
};

const failed: RunEventBody = {
  type: 'run-ended',
  outcome: 'failed',
  exitCode: 1,
  reason: 'it failed',
  advice: 'mend it',
};
const stopped: RunEventBody = { type: 'lone-corosync', state: 'stopped', detail: 'stopped' };

/** pacemaker does not work at the end, and so it was seen then. */
function failedPacemaker(units: readonly UnitEvidence[], ...after: RunEventBody[]): RunEvent[] {
  return stream([])
    .emit(gate)
    .start(corosync, 300)
    .start(pacemaker, 30)
    .start(pcsd, 1700)
    .ready(corosync, 'in the membership')
    .ready(pcsd, 'answers')
    .at(180_000)
    .emit({ type: 'service-failed', unit: pacemaker, detail: 'it does not work', log: [] })
    .emit({ type: 'diagnosis', diagnosis: { ...diagnosis, units } }, ...after, failed).events;
}

const shown = (events: readonly RunEvent[]) =>
  renderTextReport(reportOf(events), { columns: 200, colour: false, utf8: true, all: false });

describe('the state of the services at a failure', () => {
  it('mentions no stop if the failed service was left running', () => {
    expect(shown(failedPacemaker([up(corosync), up(pacemaker)]))).toContain('\n  state after the last attempt:\n');
  });

  it('names the services that the last attempt stopped afterwards', () => {
    const retry: RunEventBody = { type: 'stack-retry', attempt: 2, of: 2, reason: 'pacemaker does not work' };
    const stops = [pacemaker, corosync].flatMap((unit): RunEventBody[] => [
      { type: 'service-stopping', unit, limit: null },
      { type: 'service-stopped', unit },
    ]);
    const units = [up(corosync), up(pacemaker)];
    expect(shown(failedPacemaker(units, ...stops))).toContain(', before corosync and pacemaker were stopped:\n');
    expect(shown(failedPacemaker(units, ...stops, retry))).toContain('\n  state after the last attempt:\n');
  });
});

describe('a corosync that goes on without pacemaker', () => {
  const warning =
    'corosync runs without pacemaker, so this node votes but cannot run anything, and may be fenced; ' +
    'start pacemaker: muster up; or stop corosync: muster down';

  it('is reported in the head of the report and of its pictures, with what to do', () => {
    const events = failedPacemaker([up(corosync), killed]);
    expect(shown(events)).toContain(`${shownAs(warning, 'beware', Infinity)}  to do:   mend it\n`);
    expect(buildReportHeading(reportOf(events)).lines).toContainEqual(['Beware', warning]);
  });

  it('is also reported for an interrupted run, which has no diagnosis', () => {
    const { events } = stream([])
      .emit(gate)
      .start(corosync, 300)
      .emit({ type: 'lone-corosync', state: 'left', detail: 'systemd refused to stop it' })
      .emit({ ...failed, outcome: 'interrupted', exitCode: 143 });
    expect(shown(events)).toContain(shownAs(warning, 'beware', Infinity));
  });

  it.each([
    ['it was stopped', failedPacemaker([up(corosync), killed], stopped)],
    ['pacemaker is up and does not work', failedPacemaker([up(corosync), up(pacemaker)])],
    ['pacemaker shut down for good, and corosync with it', failedPacemaker([up(corosync), shutDown])],
    ['all is well', runs.goodBoot()],
  ])('is not reported when %s', (_, events) => {
    expect(shown(events)).not.toContain('beware:');
  });
});
