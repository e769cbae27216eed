import { describe, expect, it } from 'vitest';
import type { NodeState } from '../../../../../src/commands/status/node-state.ts';
import {
  assessNodeHealth,
  formatNagiosLine,
  type NagiosLevel,
} from '../../../../../src/commands/status/output/nagios.ts';
import type { DaemonStatus, StatusView } from '../../../../../src/commands/status/view.ts';
import type { ClusterObstacle } from '../../../../../src/lib/messages/findings/findings.ts';
import type { Report } from '../../../../../src/report/json-report.ts';
import type { NextBootVerdict } from '../../../../../src/report/next-boot-verdict.ts';
import { goodBoot } from '../../../../report/support/runs.ts';
import { reportOf } from '../../../../report/support/stream.ts';
import { unknownNode } from '../../support/view.ts';

function daemon(name: string, changes: Partial<DaemonStatus> = {}): DaemonStatus {
  return { unit: `${name}.service`, active: 'active', enabled: 'enabled', ready: true, detail: 'works', ...changes };
}

const stopped = { active: 'inactive', ready: undefined, detail: '' };
const unasked = { ready: undefined, detail: 'cannot be told without root' };
const [corosync, pacemaker, pcsd] = [daemon('corosync'), daemon('pacemaker'), daemon('pcsd')];
const allDown = ['corosync', 'pacemaker', 'pcsd'].map(name => daemon(name, stopped));

const ready: Report = { ...reportOf(goodBoot()), findings: [] };
const healthy: StatusView = { ...unknownNode, report: ready, daemons: [corosync, pacemaker, pcsd] };

const running = { pid: 7, sinceWritten: 0 };
const waiting: Report = { ...ready, outcome: null, exitCode: null, reason: 'waiting for data' };
const waitingAgain: Report = { ...waiting, attempt: { number: 2, triedMs: 600_000, last: 'late' } };
const failed: Report = {
  ...ready,
  outcome: 'failed',
  exitCode: 1,
  services: ready.services.map(service => ({ ...service, state: 'failed' })),
};
const failedUnit = { ...unknownNode.bootUnit!, failure: { exitStatus: 1, how: 'failed', at: 1 } };
const stillUnmet = [{ name: 'data', isResolved: false, fact: '' }];

function obstacle(blocks: boolean): ClusterObstacle {
  return { code: 'peer-silent', severity: 'warning', message: 'n2 is away', remedy: '', effect: 'it waits', blocks };
}

function nextBoot(outcome: NextBootVerdict['outcome']): NextBootVerdict {
  return { outcome, summary: '', reasons: [], unknown: [] };
}

const cases: Readonly<Record<NagiosLevel, readonly [title: string, state: NodeState, changes: Partial<StatusView>][]>> =
  {
    OK: [
      ['after a good run', 'ready', {}],
      ['the next boot is not known', 'ready', { nextBoot: nextBoot('unknown') }],
      ['the cluster is disabled', 'ready', { nextBoot: nextBoot('disabled') }],
      ['every service works without a run', 'no-run', { report: undefined }],
      ['every service works after a failed run', 'working', { report: failed }],
    ],
    WARNING: [
      ['a first attempt waits', 'in-progress', { running, report: waiting, daemons: allDown }],
      ['a later attempt has started the services', 'in-progress', { running, report: waitingAgain }],
      [
        'a run cannot ask a daemon',
        'in-progress',
        { running, report: waiting, daemons: [daemon('corosync', unasked)] },
      ],
      ['muster.service has failed', 'no-run', { report: undefined, bootUnit: failedUnit }],
      ['muster was killed', 'ended-without-a-report', { report: waiting }],
      ['the file is invalid', 'ready', { file: { is: 'invalid', problem: '1 problem' } }],
      ['an obstacle lets resources start', 'ready', { obstacles: [obstacle(false)] }],
      ['a prerequisite is still missing', 'working', { report: failed, rechecks: stillUnmet }],
      ['the next boot would wait', 'ready', { nextBoot: nextBoot('waits') }],
      ['the next boot would be held', 'ready', { nextBoot: nextBoot('stays-down') }],
      ['only the last run is known', 'ready', { daemons: [] }],
      [
        'an optional service is down',
        'no-run',
        { report: undefined, daemons: [corosync, pacemaker, daemon('pcsd', stopped)], optional: ['pcsd.service'] },
      ],
    ],
    CRITICAL: [
      ['a later attempt still waits', 'in-progress', { running, report: waitingAgain, daemons: allDown }],
      ['the cluster is stopped', 'down', { daemons: allDown }],
      ['pacemaker is stopped', 'stranded', { daemons: [corosync, daemon('pacemaker', stopped)] }],
      ['corosync is stopped', 'no-corosync', { daemons: [daemon('corosync', stopped), pacemaker] }],
      ['a daemon does not answer', 'not-working', { daemons: [corosync, pacemaker, daemon('pcsd', { ready: false })] }],
      ['no resource can start', 'ready', { obstacles: [obstacle(true)] }],
      [
        'the service of a failed run is only active',
        'failed',
        { report: failed, daemons: [corosync, pacemaker, daemon('pcsd', { ready: undefined, detail: '' })] },
      ],
      [
        'one daemon is dead and another cannot be asked',
        'stranded',
        { daemons: [daemon('corosync', unasked), daemon('pacemaker', { ...stopped, active: 'failed' })] },
      ],
    ],
    UNKNOWN: [
      ['systemd does not answer', 'unknown', { sawSystemd: false, daemons: [] }],
      ['a daemon cannot be asked', 'unknown', { daemons: [daemon('corosync', unasked), pacemaker] }],
    ],
  };

describe.each(Object.entries(cases))('the check is %s', (level, rows) => {
  it.each(rows)('%s', (_title, state, changes) => {
    expect(assessNodeHealth({ ...healthy, ...changes })).toMatchObject({ level, state });
  });
});

it('cuts the line for NRPE, and keeps it free of performance data', () => {
  const line = formatNagiosLine({ level: 'OK', text: 'a|b\n'.repeat(500) });
  expect(line).toMatch(/^MUSTER OK - [^|\n]{225}\.\.\.\n$/);
});

it.each([
  [
    'keeps a command whole, and cuts the text',
    'pcs resource cleanup app',
    /x\.\.\.; to do: pcs resource cleanup app\n$/,
  ],
  ['leaves out a command that would take half of the line', `pcs resource cleanup ${'a'.repeat(120)}`, /x\.\.\.\n$/],
])('the line %s', (_, command, end) => {
  const line = formatNagiosLine({ level: 'WARNING', text: 'x'.repeat(300), command });
  expect(line).toMatch(end);
  expect(line).toHaveLength(241);
});
