/** The headline corrects the last run by what has happened on the node since. */
import { describe, expect, it } from 'vitest';
import {
  buildStatusHeadline,
  formatHeadlineState,
  type StatusHeadline,
} from '../../../../../src/commands/status/output/headline.ts';
import type { MusterServiceStatus, RecheckResult, StatusView } from '../../../../../src/commands/status/view.ts';
import type { Report } from '../../../../../src/report/json-report.ts';
import { goodBoot, lateBoot, loneCorosyncBoot } from '../../../../report/support/runs.ts';
import { reportOf } from '../../../../report/support/stream.ts';
import { daemon, fullDisk, notRunning, unknownNode, workingNode } from '../../support/view.ts';

type Row = [title: string, changes: Partial<StatusView>, expected: Partial<StatusHeadline>];

function expectHeadline(...[, changes, expected]: Row): void {
  expect(buildStatusHeadline({ ...workingNode, ...changes })).toMatchObject(expected);
}

const [corosync, pacemaker, pcsd] = [daemon('corosync'), daemon('pacemaker'), daemon('pcsd')];
const allDown = ['corosync', 'pacemaker', 'pcsd'].map(name => notRunning(name));
const stranded = [corosync, notRunning('pacemaker', 'failed'), pcsd];
const ready = reportOf(goodBoot());
const late = reportOf(lateBoot());
const cause = { code: 'library-missing', message: 'a library is missing', why: '', seen: '' };
const diagnosis = { cause, reason: '', culprit: 'pacemaker.service', units: [], outputs: [] };
const failed: Report = { ...reportOf(loneCorosyncBoot()), diagnosis, reason: 'it did not start', advice: 'reinstall' };
const laterFailed: Report = { ...failed, services: ready.services, advice: 'corosync and pacemaker work' };
const unmet = (name: string): RecheckResult => ({ name, isResolved: false, fact: '' });
const met = (name: string): RecheckResult => ({ name, isResolved: true, fact: `${name} is met now` });

describe('a node on which corosync runs without pacemaker', () => {
  const usual = 'start pacemaker: muster up; or stop corosync: muster down';

  it.each<Row>([
    ['is an alarm', {}, { state: 'stranded', tone: 'bad', reason: '', remedy: usual }],
    ['needs no run to be told what to do', { report: undefined }, { state: 'stranded', reason: '', remedy: usual }],
    [
      'has the cause of a later failure, whose repair comes first',
      { laterFailure: { reason: 'it was fenced [fenced]', remedy: 'reboot' } },
      { reason: 'it was fenced [fenced]', remedy: `reboot; then: ${usual}` },
    ],
    [
      'has the cause and the advice of the failed run',
      { report: failed },
      { reason: 'in the last run, a library is missing [library-missing]', remedy: 'reinstall' },
    ],
    ['has the usual advice if the failed run gave none', { report: { ...failed, advice: '' } }, { remedy: usual }],
    ['is not explained by a run that left pacemaker working', { report: laterFailed }, { reason: '', remedy: usual }],
    [
      'is not explained by a run of an earlier boot',
      { report: { ...failed, bootId: 'an earlier one' } },
      { reason: '', remedy: usual },
    ],
    [
      'is no alarm and needs no repair while a run is in progress',
      { report: failed, running: { pid: 412, sinceWritten: 0 } },
      { state: 'in-between', tone: 'doubtful', reason: '', remedy: '' },
    ],
  ])('%s', (title, changes, expected) => expectHeadline(title, { daemons: stranded, ...changes }, expected));
});

describe('an obstacle', () => {
  const reason = 'pacemaker cannot save [disk-full]';

  it.each<Row>([
    [
      'limits a node that is ready, and replaces the reason of its run',
      {},
      { state: 'ready', isImpeded: true, tone: 'doubtful', message: '/var is full', reason, remedy: 'free some space' },
    ],
    [
      'is added to a service that does not work',
      { daemons: [corosync, pacemaker, notRunning('pcsd')] },
      {
        isImpeded: false,
        tone: 'bad',
        message: 'pcsd is inactive; /var is full',
        remedy: 'free some space; muster up',
      },
    ],
    [
      'comes before the reason of a failed run',
      { report: { ...failed, diagnosis: null }, daemons: allDown },
      { state: 'failed', isImpeded: false, reason: `${reason}; in the last run, it did not start` },
    ],
    [
      'limits a node that lacks only an optional service',
      { report: without('pcsd'), daemons: [corosync, pacemaker, notRunning('pcsd')], optional: ['pcsd.service'] },
      { state: 'degraded', isImpeded: true, message: '/var is full' },
    ],
    [
      'does not hide an optional service that has stopped since the run',
      { daemons: [corosync, pacemaker, notRunning('pcsd')], optional: ['pcsd.service'] },
      { isImpeded: false, message: 'pcsd is inactive; /var is full' },
    ],
    [
      'limits a node whose oneshot has finished',
      { daemons: [corosync, pacemaker, notRunning('pcsd')], finished: ['pcsd.service'] },
      { state: 'ready', isImpeded: true, message: '/var is full' },
    ],
    ['is no "but" to a boot without a run', { report: undefined }, { state: 'no-run', isImpeded: false }],
  ])('%s', (title, changes, expected) => expectHeadline(title, { obstacles: [fullDisk], ...changes }, expected));
});

/** Returns the report of a run that went on without an optional service. */
function without(name: string): Report {
  const services = ready.services.map(service =>
    service.unit === `${name}.service` ? { ...service, state: 'failed' as const } : service,
  );
  return { ...ready, outcome: 'degraded', services, reason: `${name} did not start`, advice: 'see its log' };
}

describe('after a run that ended well', () => {
  const impeded: Report = { ...ready, findings: [fullDisk] };
  const degraded: Report = { ...ready, outcome: 'degraded', prerequisites: late.prerequisites };
  const pcsdDown = [corosync, pacemaker, notRunning('pcsd', 'failed')];
  const unasked = [daemon('corosync', { ready: undefined, detail: 'only root can check it' }), pacemaker, pcsd];
  const outOfDate = 'that was at the end of the last run, and the current state is unknown';
  const allWell = { state: 'ready', tone: 'good', message: 'every service works', reason: '', remedy: '' } as const;

  it.each<Row>([
    ['an obstacle that is gone is not repeated', { report: impeded }, { ...allWell, isOfRun: true }],
    [
      'an obstacle that only root could check is repeated as old',
      { report: impeded, daemons: unasked },
      {
        isImpeded: true,
        message: `/var is full; ${outOfDate}`,
        reason: 'pacemaker cannot save [disk-full]',
        remedy: 'as root: muster status',
      },
    ],
    [
      'daemons that cannot be seen make the outcome old',
      { daemons: [] },
      { isOutOfDate: true, message: `every service works; ${outOfDate}` },
    ],
    ['an optional service that works now is not missed', { report: without('pcsd') }, { ...allWell, isOfRun: false }],
    [
      'an optional service that is still down keeps the words of the run',
      { report: without('pcsd'), daemons: pcsdDown },
      { state: 'degraded', reason: 'pcsd did not start', remedy: 'see its log' },
    ],
    [
      'a service that was missing does not hide another that has failed since',
      { report: without('pcsd'), daemons: [corosync, daemon('pacemaker', { ready: false, detail: 'hangs' }), pcsd] },
      { state: 'not-working', message: 'pacemaker: hangs' },
    ],
    [
      'only the prerequisite that is still unmet is missed',
      { report: degraded, rechecks: [met('san'), unmet('clock')] },
      {
        state: 'degraded',
        message: 'every required service works; missing: clock',
        reason: 'clock is not met: not synchronised',
        remedy: 'see what is missing: muster check clock',
      },
    ],
    [
      'only the service is missed once its prerequisite is met',
      { report: without('pcsd'), daemons: pcsdDown, rechecks: [met('san')] },
      {
        state: 'degraded',
        message: 'every required service works; missing: pcsd.service',
        reason: 'pcsd.service does not work',
        remedy: 'muster up',
      },
    ],
    [
      'the command to check names at most five prerequisites',
      { report: degraded, rechecks: [met('san'), ...['a', 'b', 'c', 'd', 'e', 'f'].map(unmet)] },
      { remedy: 'see what is missing: muster check a b c d e' },
    ],
    [
      'a daemon that is being stopped is not to be started',
      { daemons: [corosync, notRunning('pacemaker', 'deactivating'), pcsd] },
      { message: 'pacemaker is deactivating', remedy: 'see what it waits for: systemctl status pacemaker.service' },
    ],
    [
      'a service below a running pacemaker needs a recovery',
      { daemons: [notRunning('login'), corosync, pacemaker, pcsd] },
      { message: 'login is inactive', remedy: 'muster up --recover' },
    ],
    ['a node without cluster daemons is never down', { daemons: [notRunning('app')] }, { state: 'not-working' }],
  ])('%s', expectHeadline);

  it('an old outcome is not written in capitals', () => {
    expect(formatHeadlineState(buildStatusHeadline({ ...workingNode, daemons: [] }))).toBe('ready');
  });
});

describe('after a run that did not end well', () => {
  const pending = daemon('pacemaker', { ready: false, detail: 'node alpha is pending' });
  const past = 'in the last run, a library is missing [library-missing]';

  it.each<Row>([
    [
      'a culprit that is still down keeps the cause',
      { report: failed, daemons: allDown },
      { state: 'failed', reason: `${past}; it did not start`, remedy: 'reinstall' },
    ],
    [
      'a culprit that is still not ready has the cause and its answer of now',
      { report: failed, daemons: [corosync, pending, pcsd] },
      { state: 'failed', reason: `${past}; pacemaker.service is still not ready: node alpha is pending` },
    ],
    [
      'a culprit without a known cause has only its answer of now',
      { report: { ...failed, diagnosis: { ...diagnosis, cause: null } }, daemons: [corosync, pending, pcsd] },
      { reason: 'pacemaker.service is still not ready: node alpha is pending' },
    ],
    [
      'a culprit that works now is no longer blamed',
      { report: failed, daemons: [corosync, pacemaker, notRunning('pcsd')] },
      { state: 'not-working', message: 'pcsd is inactive', reason: '', remedy: 'muster up' },
    ],
    [
      'a cluster that has stopped since is down',
      { report: laterFailed, daemons: allDown },
      { state: 'down', reason: `${past}; it did not start`, remedy: 'muster up' },
    ],
    [
      'a run that the stop has ended stays held',
      { report: { ...laterFailed, outcome: 'held' }, daemons: allDown },
      { state: 'held' },
    ],
    [
      'a hold is over once pacemaker works, even if a service is down',
      { report: { ...laterFailed, outcome: 'held' }, daemons: [corosync, pacemaker, notRunning('pcsd')] },
      { state: 'not-working', message: 'pcsd is inactive', remedy: 'muster up' },
    ],
    [
      'or has not been checked',
      {
        report: { ...laterFailed, outcome: 'held' },
        daemons: [corosync, pacemaker, { ...pcsd, ready: undefined, detail: 'not checked' }],
      },
      { state: 'unknown', message: 'the cluster has started, but no run of muster has checked pcsd' },
    ],
    [
      'an interruption keeps its own reason',
      { report: { ...late, outcome: 'interrupted', reason: 'told to stop (SIGTERM)' }, daemons: allDown },
      { state: 'interrupted', reason: 'told to stop (SIGTERM)' },
    ],
    [
      'a prerequisite that is still unmet is told as the run saw it',
      { report: late, daemons: allDown, rechecks: [met('san'), unmet('data')], bootUnit: undefined },
      {
        state: 'late',
        reason: 'data is not met: /srv/data: not mounted',
        remedy: 'see what is missing: muster check data; then: muster up',
      },
    ],
  ])('%s', expectHeadline);
});

describe('muster.service', () => {
  const idle = unknownNode.bootUnit as MusterServiceStatus;
  const failedWith = (exitStatus: number): MusterServiceStatus => ({
    ...idle,
    active: 'failed',
    failure: { exitStatus, how: `exited with an error (status ${exitStatus})`, at: 9000 },
  });
  const killed: Report = { ...late, outcome: null, exitCode: null };

  it.each<Row>([
    [
      'that failed with a killed run of its own is that run',
      { report: killed, writtenAtMs: 8000, bootUnit: failedWith(1) },
      { state: 'ended-without-a-report' },
    ],
    [
      'that failed after a run by hand is newer than that run, even with the same exit status',
      { report: { ...late, trigger: 'manual' }, writtenAtMs: 8000, bootUnit: failedWith(124) },
      { state: 'no-run', where: 'at the last start on alpha' },
    ],
    [
      "that does not exist for a user's own manager restarts no killed run",
      { report: killed, bootUnit: undefined },
      { state: 'ended-without-a-report', remedy: 'continue from the current state: muster up' },
    ],
    [
      'that is active without a report has run',
      { report: undefined, bootUnit: { ...idle, active: 'active' } },
      { message: 'muster.service has run, but its report is lost; every service works anyway' },
    ],
    [
      'that would find an invalid file is an alarm',
      { report: undefined, file: { is: 'invalid', problem: '1 problem' } },
      { state: 'no-run', tone: 'bad' },
    ],
    [
      'that cannot be asked leaves it open whether there was a run',
      { report: undefined, isUnseen: true, bootUnit: undefined },
      { state: 'unknown', remedy: 'as root: muster status' },
    ],
  ])('%s', expectHeadline);
});
