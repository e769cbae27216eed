import { describe, expect, it } from 'vitest';
import { buildTimeline } from '../../../../src/report/pictures/timeline.ts';
import { buildPhaseSpans } from '../../../../src/report/timing/phase-spans.ts';
import type { RunEvent } from '../../../../src/start/events/run-event.ts';
import { event } from '../../../start/support/needs.ts';
import { play } from '../../../start/support/schedule.ts';
import { chainOf } from '../../support/chain-of.ts';
import { corosync, gate, pacemaker, pcsd, prerequisite, reportOf, stream } from '../../support/stream.ts';

const watched = (...names: string[]) => names.map(name => ({ type: 'prerequisite-watched', name }) as const);
const a = prerequisite('a', 'tcp', 'tcp a:1');
const end = { type: 'run-ended', outcome: 'ready', exitCode: 0, reason: '', advice: '' } as const;

describe('services in the critical chain', () => {
  it('the wait for `requires` counts from the turn of its service', () => {
    const share = prerequisite('share', 'path', 'path /share', { requiredBy: [pcsd] });
    const run = stream([a, share])
      .emit(...watched('a', 'share'))
      .at(1000)
      .meet('a', 'open')
      .emit(gate)
      .start(corosync, 300)
      .start(pacemaker, 30)
      .at(1330)
      .emit({ type: 'service-waiting', unit: pcsd, prerequisites: ['share'] })
      .at(3000)
      .ready(corosync, '')
      .ready(pacemaker, '')
      .observe('share', 'unmet', '/share: not there')
      .at(9000)
      .meet('share', '/share: there')
      .start(pcsd, 1000)
      .at(10_500)
      .ready(pcsd, '')
      .emit(end);
    expect(chainOf(reportOf(run.events)).slice(1)).toEqual([
      '1000 start corosync.service, 300ms: starting',
      '1300 start pacemaker.service, 30ms: starting',
      '1330 prerequisite share, 7.7s: /share: not there',
      '9000 start pcsd.service, 1s: starting',
      '10000 readiness pcsd.service, 500ms: active, not ready yet',
    ]);
  });

  it('a lost prerequisite that delays the next attempt of corosync is named', () => {
    const run = stream([a])
      .emit(...watched('a'))
      .meet('a', 'open')
      .emit(gate, { type: 'service-requested', unit: corosync, attempt: 1 })
      .at(3000)
      .emit({ type: 'prerequisite-lost', name: 'a', reason: 'a:1: no route' })
      .at(4000)
      .emit(
        {
          ...{ type: 'service-attempt-ended', unit: corosync, attempt: 1, jobResult: 'failed', active: false },
          ...{ detail: '', log: [] },
        },
        { type: 'service-retry', unit: corosync, attempt: 2, delay: 2000 },
      )
      .at(6000)
      .emit({ type: 'service-waiting', unit: corosync, prerequisites: ['a'] })
      .at(60_000)
      .meet('a', 'open')
      .start(corosync, 300, 2)
      .emit(end);
    expect(chainOf(reportOf(run.events)).slice(1)).toEqual([
      '4000 backoff corosync.service, 2s: pause before the next attempt',
      '6000 prerequisite a, 54s: lost: a:1: no route',
      '60000 start corosync.service, 300ms: starting, attempt 2',
    ]);
  });

  it('the time in the job queue is separate from the start', () => {
    const run = stream([])
      .emit({ type: 'service-requested', unit: corosync, attempt: 1 })
      .emit({
        ...{ type: 'service-observed', unit: corosync, status: 'unmet' },
        ...{ reason: 'its start job is queued behind sbd.service' },
      })
      .at(35_000)
      .emit({ type: 'service-starting', unit: corosync, attempt: 1 })
      .at(35_300)
      .emit({ type: 'service-active', unit: corosync }, end);
    expect(chainOf(reportOf(run.events))).toEqual([
      '0 queued corosync.service, 35s: start queued in systemd: its start job is queued behind sbd.service',
      '35000 start corosync.service, 300ms: starting',
    ]);
  });

  it('the attempts of the stack stand one after the other, with the stop between them', async () => {
    const events: RunEvent[] = [];
    await play({
      title: '',
      cluster: { joins: Infinity },
      daemons: { pacemaker: { stopTakes: 3000 } },
      service: { readyTimeout: 10_000 },
      stack: { attempts: 2, stagger: 4000, settle: 5000 },
      onEvent: (event, world) => {
        events.push(event);
        if (event.type === 'stack-retry') world.cluster.joins = 2000;
      },
      comes: [],
    });
    expect(chainOf(reportOf(events)).map(line => line.split(':')[0])).toEqual([
      '0 stagger 2s',
      '2000 start corosync.service, 300ms',
      '2300 readiness pacemaker.service, 10s',
      '12300 stop pacemaker.service, 3s',
      '15300 stagger 2s',
      '17300 start corosync.service, 300ms',
      '17600 readiness pacemaker.service, 2s',
      '19600 settle 5s',
    ]);
  });
});

it('a retry that times out on a lost prerequisite names it, and reports no quorum', async () => {
  const events: RunEvent[] = [];
  await play({
    title: '',
    needs: { data: event('met, lost 5s') },
    deadline: '1min',
    cluster: { joins: Infinity },
    service: { readyTimeout: 10_000 },
    stack: { attempts: 2 },
    onEvent: event => void events.push(event),
    comes: [],
  });
  const report = reportOf(events);
  expect(chainOf(report).at(-1)).toMatch(/^10300 \S+ data, 1min: /);
  expect([report.outcome, report.cluster]).toEqual(['late', null]);
});

describe('a service that is no longer ready', () => {
  const wentDown = { type: 'service-observed', unit: pacemaker, status: 'unmet', reason: 'it went down' } as const;
  const failed = {
    type: 'service-failed',
    unit: pacemaker,
    detail: 'it was ready, then it went down',
    log: [],
  } as const;
  /** It was ready after 2 s. */
  const begun = () =>
    stream([]).emit(gate).start(corosync, 300).ready(corosync, '').start(pacemaker, 30).at(2000).ready(pacemaker, '');
  /** The same, and falls after 5 s while pcsd takes 30 s to start. */
  const fallen = () =>
    begun()
      .emit({ type: 'service-requested', unit: pcsd, attempt: 1 })
      .at(5000)
      .emit(wentDown)
      .at(32_000)
      .emit({ type: 'service-active', unit: pcsd })
      .ready(pcsd, '');

  it('is not taken for one that is active', () => {
    const { services } = buildPhaseSpans(reportOf(fallen().emit(failed, end).events));
    const own = services.filter(({ name }) => name === pacemaker).map(({ kind, from, to }) => [kind, from.at, to.at]);
    expect(own).toEqual([
      ['start', 300, 330],
      ['readiness', 330, 2000],
      ['lost', 5000, 32_000],
    ]);
  });

  it('holds up nothing while another one is started', () => {
    const started = '2000 start pcsd.service, 30s: starting';
    expect(chainOf(reportOf(fallen().emit(failed, end).events)).at(-1)).toBe(started);
    const inProgress = fallen().events.filter(({ at }) => at < 32_000);
    expect(chainOf(reportOf(inProgress, 20_000)).at(-1)).toBe('2000 start pcsd.service, 18s: starting');
  });

  it('delays the run once all other services are ready', () => {
    const run = fallen()
      .emit({ ...wentDown, reason: 'node n1 is pending' })
      .at(36_000)
      .ready(pacemaker, '');
    const lane = buildTimeline(reportOf(run.events, 40_000)).services[1];
    expect(lane?.bars.map(({ from, style }) => `${from} ${style}`)).toContain('36000 held');
    expect(chainOf(reportOf(run.emit(end).events)).slice(-2)).toEqual([
      '2000 start pcsd.service, 30s: starting',
      '32000 lost pacemaker.service, 4s: no longer ready: node n1 is pending',
    ]);
  });

  it('ends the settle time', () => {
    const run = begun().emit({ type: 'stack-settling', duration: 10_000 }).at(5000).emit(wentDown, failed);
    expect(chainOf(reportOf(run.at(5100).emit({ ...end, outcome: 'failed' }).events)).slice(-2)).toEqual([
      '2000 settle 3s: all services are ready and must stay so (settle)',
      '5000 finish 100ms: final checks',
    ]);
  });
});
