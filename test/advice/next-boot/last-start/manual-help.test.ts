import { expect, it } from 'vitest';
import {
  describeLongWaitForServer,
  findAreasUnprovedByBoot,
} from '../../../../src/advice/next-boot/last-start/manual-help.ts';
import type { Report, ReportedPrerequisite } from '../../../../src/report/json-report.ts';
import type { BootDelayPeriod } from '../../../../src/start/events/run-event.ts';
import { goodBoot } from '../../../report/support/runs.ts';
import { reportOf } from '../../../report/support/stream.ts';

const template = reportOf(goodBoot());
const entry = (changes: Partial<ReportedPrerequisite>): Partial<Report> => ({
  prerequisites: [{ ...template.prerequisites[0]!, name: 'it', kind: 'link', required: true, waitedMs: 0, ...changes }],
});
const after = (kind: BootDelayPeriod['kind'], name: string, toMs: number): Partial<Report> => ({
  earlier: { tookMs: 20_000, isOver: false, endedBy: '', waits: [{ kind, name, detail: '', fromMs: 1000, toMs }] },
});
const readyAfter = (unit: string, waited: number): Partial<Report> => ({
  services: [{ ...template.services[0]!, unit, activeMs: 500, readyMs: 500 + waited }],
});
const late = 'got it only after more than 15s';
const helped = { network: 'needed help', mounts: 'needed help' };
const skip = { at: 0, type: 'prerequisite-skipped', name: 'a', reason: '' } as const;

type Row = [string, Partial<Report>, object];
const slow = (kinds: readonly string[], areas: object): Row[] =>
  kinds.map(kind => [`a slow ${kind}`, entry({ kind, text: '', waitedMs: 15_001 }), areas]);

it.each<Row>([
  ['a wait of 15s', entry({ waitedMs: 15_000 }), {}],
  ...slow(['corosync-config', 'address', 'route', 'link', 'peers'], { network: late }),
  ...slow(['mount'], { mounts: late }),
  ...slow(['all', 'any', 'atLeast'], { network: late, mounts: late }),
  ...slow(['unit', 'tcp'], {}),
  ['a slow mount unit', entry({ kind: 'unit', text: 'unit a.mount', waitedMs: 15_001 }), { mounts: late }],
  ['a missed link', entry({ state: 'late' }), { network: 'did not get it' }],
  ['a short wait in an earlier run', after('prerequisite', 'it', 16_000), {}],
  ['a long one', after('prerequisite', 'it', 16_001), { network: late }],
  ['a long one for something else', after('prerequisite', 'a', 19_000), {}],
  [
    'that beside an optional link',
    { ...after('prerequisite', 'a', 19_000), ...entry({ required: false }) },
    { network: late },
  ],
  ['a hold', after('held', '', 2000), helped],
  ['a failed run', after('failed', '', 2000), helped],
  ['a skip by hand', { events: [{ ...skip, by: 'root' }] }, helped],
  ['a skip by muster', { events: [skip] }, {}],
  ['a start by hand', { events: [{ at: 0, type: 'stack-found', when: 'during-wait' }] }, helped],
  ['a start before muster', { events: [{ at: 0, type: 'stack-found', when: 'before-muster' }] }, {}],
  ['quorum after 15s', readyAfter('corosync.service', 15_000), {}],
  ['a later quorum', readyAfter('corosync.service', 16_000), { network: 'waited 16s for quorum' }],
  ['a slow pacemaker', readyAfter('pacemaker.service', 16_000), {}],
])('what a boot with %s leaves unproved', (_, changes, areas) => {
  expect(findAreasUnprovedByBoot({ ...template, ...entry({}), ...changes })).toEqual(areas);
});

it.each(['tcp', 'http', 'ping', 'resolve', 'iscsi', 'mount'])('a slow %s may hide a repair of the network', kind => {
  expect(describeLongWaitForServer({ ...template, ...entry({ kind, text: 'a 10.127.0.1', waitedMs: 15_001 }) })).toBe(
    late,
  );
});

it.each<Partial<ReportedPrerequisite>>([
  { waitedMs: 15_000 },
  { kind: 'clock' },
  { state: 'late' },
  ...['tcp 127.0.0.1:80', 'tcp [::1]:80', 'http http://localhost/', 'ping localhost'].map(text => ({ text })),
])('a wait with %j hides no such repair', changes => {
  expect(
    describeLongWaitForServer({ ...template, ...entry({ kind: 'tcp', waitedMs: 15_001, ...changes }) }),
  ).toBeUndefined();
});
