import { describe, expect, it } from 'vitest';
import { unknownCauseMessage } from '../../../../src/cluster/remedies.ts';
import { reportSchema } from '../../../../src/report/json-report.ts';
import { renderTextReport } from '../../../../src/report/text/report.ts';
import { describeUnitStatus } from '../../../../src/system/systemd/down-reasons.ts';
import { shownAs } from '../../../support/steps.ts';
import { diagnosedBoot, diagnosis, down, remedy } from '../../support/diagnosis.ts';
import { narrated } from '../../support/narrated.ts';
import * as runs from '../../support/runs.ts';
import { reportOf } from '../../support/stream.ts';

const text = (events = diagnosedBoot(), all = false) =>
  renderTextReport(reportOf(events), { columns: 80, colour: false, utf8: true, all });
const sectionOf = (report: string) => report.slice(report.indexOf('\nDiagnosis\n') + 1);

describe('a diagnosis in the text report', () => {
  it('comes last, and short', () => {
    expect(sectionOf(text())).toMatchInlineSnapshot(`
      "Diagnosis
        cause:   the cluster key /etc/corosync/authkey is missing [authkey-missing]
        seen:    corosync.service: [MAIN ] Could not open /etc/corosync/authkey: No
                 such file or directory
        means:   corosync does not start, so this node cannot join the cluster
        state after the last attempt:
        corosync.service exited with an error (status 8)
        pacemaker.service is inactive
        corosync-cfgtool: no answer within 3s
        for the logs and the output of all commands: muster report -v
      "
    `);
  });

  it('is whole with -v', () => {
    expect(sectionOf(text(diagnosedBoot(), true))).toMatchInlineSnapshot(`
      "Diagnosis
        cause:   the cluster key /etc/corosync/authkey is missing [authkey-missing]
        seen:    corosync.service: [MAIN ] Could not open /etc/corosync/authkey: No
                 such file or directory
        means:   corosync does not start, so this node cannot join the cluster
        state after the last attempt:
        corosync.service exited with an error (status 8)
            |   [MAIN  ] Could not open /etc/corosync/authkey: No such file or directory
            | corosync.service: Failed with result 'exit-code'.
        pacemaker.service is inactive
        corosync-cfgtool -s: no answer within 3s
        crm_mon --one-shot --inactive: exit status 102
            | crm_mon: Connection to cluster failed: Connection refused
            | and 1 more line
        ip -brief address
            | lo               UNKNOWN        127.0.0.1/8 ::1/128
      "
    `);
  });

  it('says so when no cause is known', () => {
    expect(sectionOf(text(diagnosedBoot(null)))).toContain(unknownCauseMessage);
  });

  it.each([false, true])('leaves what to do to the head of the report (all: %s)', all => {
    const lines = text(diagnosedBoot(), all).split('\n');
    expect(lines.filter(line => line.includes('to do:'))).toHaveLength(1);
    const head = lines.slice(0, lines.indexOf(''));
    expect(head.join('\n')).toContain(shownAs(remedy));
  });

  it('has its cause in the head of the report, between why and what to do', () => {
    const [head = ''] = text().split('\n  started:');
    expect(`${head}\n`).toContain(
      `\n  cause:   the cluster key /etc/corosync/authkey is missing [authkey-missing]\n${shownAs(remedy)}`,
    );
    expect(text(diagnosedBoot(null)).split('\n  started:')[0]).not.toContain('cause:');
  });

  it('says that the states were read before services were stopped', () => {
    const report = reportOf(runs.loneCorosyncBoot());
    const units = [{ ...down, activeState: 'active', subState: 'running', result: 'success', exitStatus: null }];
    const shown = renderTextReport(
      { ...report, diagnosis: { ...diagnosis, units } },
      { columns: 80, colour: false, utf8: true, all: false },
    );
    expect(shown).toContain(
      '\n  state after the last attempt, before corosync was stopped:\n  corosync.service is active (running)\n',
    );
  });

  it('is not there when none was made', () => {
    expect(text(runs.brokenBoot())).not.toContain('Diagnosis');
  });
});

it('is one line on the cause and one on the units in the journal', () => {
  const lines = narrated(diagnosedBoot());
  expect(lines.filter(line => /diagnosis|checked/.test(line))).toEqual([
    '<3>diagnosis: the cluster key /etc/corosync/authkey is missing [authkey-missing]: corosync.service: [MAIN  ] Could not open /etc/corosync/authkey: No such file or directory',
    '<6>checked: corosync.service exited with an error (status 8), pacemaker.service is inactive; details: muster report -v',
  ]);
});

it('is read back from a file, and is null in an older report', () => {
  const report = reportOf(diagnosedBoot());
  expect(reportSchema.parse(JSON.parse(JSON.stringify(report))).diagnosis).toEqual(diagnosis);
  const before = { ...report, diagnosis: undefined };
  expect(reportSchema.parse(JSON.parse(JSON.stringify(before))).diagnosis).toBeNull();
});

it.each([
  [{}, 'exited with an error (status 8)'],
  [{ exitStatus: null, signal: 9, result: 'signal' }, 'was killed (signal 9)'],
  [{ loadState: 'masked' }, 'is masked'],
  [{ loadState: 'unknown' }, 'is in an unknown state, because systemd does not answer'],
  [{ activeState: 'active', subState: 'running', result: 'success', exitStatus: null }, 'is active (running)'],
])('a unit %j %s', (changed, words) => {
  expect(describeUnitStatus({ ...down, ...changed })).toBe(words);
});
