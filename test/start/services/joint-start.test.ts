/** What systemd is really asked for: a schedule shows the one request for both as `start corosync`. */
import { describe, expect, test } from 'vitest';
import type { Report } from '../../../src/report/json-report.ts';
import { node } from '../../commands/support/node.ts';
import { event } from '../support/needs.ts';
import { play, type Schedule } from '../support/schedule.ts';

async function startsOf(schedule: Partial<Schedule>): Promise<string[]> {
  const { world } = await play({ title: '', comes: [], ...schedule });
  return world.systemd.requests.filter(({ method }) => method === 'start').map(({ subject }) => subject);
}

const [corosync, pacemaker, pcsd] = ['corosync.service', 'pacemaker.service', 'pcsd.service'];
const qdevice = 'corosync-qdevice.service';
const condition = { type: 'ConditionPathExists', parameter: '/etc/x' };
const nocluster = { type: 'ConditionKernelCommandLine', parameter: 'nocluster', negated: true };

describe('corosync and pacemaker are asked for', () => {
  test.each<[string, Partial<Schedule>, string[]]>([
    ['by one request', {}, [pacemaker, pcsd]],
    [
      'by the same one again when corosync has failed',
      { daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }, {}] } } },
      [pacemaker, pacemaker, pcsd],
    ],
    [
      'by one request with an optional quorum device in between, which pacemaker does not wait for',
      { services: [corosync, qdevice, pacemaker], units: [{ name: qdevice, requires: [corosync] }] },
      [pacemaker, qdevice],
    ],
  ])('%s', async (_, schedule, requests) => {
    expect(await startsOf(schedule)).toEqual(requests);
  });

  test.each<[string, Partial<Schedule>]>([
    [
      'a required quorum device stands in between',
      { services: [corosync, { unit: qdevice, required: true }, pacemaker], units: [{ name: qdevice }] },
    ],
    [
      'a service of the site stands in between',
      { services: [corosync, 'app.service', pacemaker], units: [{ name: 'app.service' }] },
    ],
    ['pacemaker does not require corosync', { daemons: { pacemaker: { requires: [] } } }],
    ['pacemaker is not ordered after corosync', { daemons: { pacemaker: { after: [] } } }],
    ['corosync has a condition of the site', { daemons: { corosync: { conditions: [nocluster, condition] } } }],
  ])('one after the other where %s', async (_, schedule) => {
    const starts = await startsOf(schedule);
    expect([starts.at(0), starts.indexOf(pacemaker) > 0]).toEqual([corosync, true]);
  });
});

test('a quorum device that pacemaker brings with it was started by this run', async () => {
  const { state } = await play({
    title: '',
    comes: [],
    services: [corosync, qdevice, pacemaker],
    units: [{ name: qdevice, requires: [corosync], after: [corosync] }],
    daemons: { pacemaker: { wants: [qdevice] } },
  });
  expect(state.services.rows().map(({ status, foundActive }) => [status, foundActive])).toEqual(
    Array.from({ length: 3 }, () => ['ready', false]),
  );
});

test('pacemaker counts as requested once corosync is active, as its own time begins then', async () => {
  const { state } = await play({ title: '', comes: [], needs: { data: event('met 1s') } });
  const requestedAt = [corosync, pacemaker].map(
    unit => state.services.rows().find(row => row.unit === unit)?.requestedAt,
  );
  expect(requestedAt).toEqual([1000, 1300]);
});

const exitsAtOnce = [{ takes: 10, ends: { exitStatus: 8 } }, {}];

test.each([
  ['done', { starts: [{ takes: 10 }] }, /^$/],
  ['failed', { starts: exitsAtOnce }, /exited with an error/],
  ['dependency', { requires: ['sbd.service'], after: ['sbd.service'] }, /did not start: sbd\.service \(failed\)$/],
])('a job of corosync that has ended before muster asks for it has the result %s', async (result, daemon, detail) => {
  const machine = node({ daemons: { corosync: daemon }, units: [{ name: 'sbd.service', starts: exitsAtOnce }] });
  const { systemd, host } = machine.world;
  const follow = systemd.follow.bind(systemd);
  systemd.follow = unit => host.clock.sleep(50, new AbortController().signal).then(() => follow(unit));
  const { services } = JSON.parse((await machine.run('up', '--format', 'json')).out) as Report;
  expect(services[0]?.attempts[0]?.jobResult).toBe(result);
  expect(services[0]?.attempts[0]?.detail).toMatch(detail);
});
