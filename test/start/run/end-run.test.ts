import { describe, expect, test, vi } from 'vitest';
import type { Report } from '../../../src/report/json-report.ts';
import { node, type NodeOptions } from '../../commands/support/node.ts';
import { event, polled, unit } from '../support/needs.ts';
import { schedules } from '../support/schedule.ts';
import { bringsUp } from '../support/stories.ts';
import type { World } from '../support/world.ts';

const starts = ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd'];
const loseBus = ({ systemd }: World) => systemd.loseBus();
const restoreBus = ({ systemd }: World) => systemd.restoreBus();

describe('the bus goes away', () => {
  schedules([
    {
      title: 'while waiting, and comes back',
      needs: { a: unit('met 5s') },
      happens: { '3s': loseBus, '8s': restoreBus },
      comes: bringsUp('8s'),
    },
    {
      title: 'while waiting for something else',
      needs: { a: event('met 5s'), b: unit('met') },
      happens: { '3s': loseBus, '8s': restoreBus },
      comes: ['5s start corosync', '8.3s start pacemaker', '8.3s start pcsd', '10.3s ready 0'],
    },
    {
      title: 'while corosync starts, and comes back when it is up',
      happens: { '0.1s': loseBus, '5s': restoreBus },
      comes: ['0s start corosync', '5s start pacemaker', '5s start pcsd', '7s ready 0'],
    },
    {
      title: 'while corosync starts, and comes back before it is up',
      happens: { '0.1s': loseBus, '0.2s': restoreBus },
      comes: bringsUp('0s'),
    },
    {
      title: 'while corosync starts and fails: tried again',
      daemons: { corosync: { starts: [{ takes: 300, ends: { exitStatus: 8 } }, { takes: 300 }] } },
      happens: { '0.1s': loseBus, '5s': restoreBus },
      comes: ['0s start corosync', '7s reset corosync', ...bringsUp('7s')],
    },
    {
      title: 'while pacemaker joins',
      happens: { '1s': loseBus, '1.5s': restoreBus },
      comes: [...starts, '2.3s ready 0'],
    },
    {
      title: 'for good, while waiting: the deadline counts',
      needs: { a: unit('met 5s') },
      deadline: '20s',
      happens: { '3s': loseBus },
      comes: ['20s start pcsd', '45s late 124'],
      tells: ['service-failed pcsd 45s'],
    },
    {
      title: 'for good, before corosync is requested: the run ends late and says so',
      needs: { a: event('met 5s') },
      happens: { '3s': loseBus },
      comes: ['5s start corosync', '55s start pcsd', '80s late 124'],
      says: /^systemd cannot be reached for start/,
      tells: ['service-failed corosync 30s', 'service-failed pcsd 80s'],
    },
    {
      title: 'for good, while corosync starts: nobody waits for the end of its start timeout to say so',
      happens: { '0.1s': loseBus },
      comes: ['0s start corosync', '35s start pacemaker', '60s start pcsd', '85s late 124'],
      says: /^systemd cannot be reached for list/,
      tells: ['service-failed corosync 35s', 'service-failed pcsd 85s'],
    },
    {
      title: 'while corosync starts, for longer than the interval of the pings to systemd',
      happens: { '0.1s': loseBus, '20s': restoreBus },
      comes: ['0s start corosync', '20s start pacemaker', '20s start pcsd', '22s ready 0'],
    },
    {
      title: 'not at all, while a slow corosync starts: asking for it changes nothing',
      daemons: { corosync: { starts: [{ takes: 45_000 }] } },
      comes: ['0s start corosync', '45s start pacemaker', '45s start pcsd', '47s ready 0'],
    },
    {
      title: 'a stop request while it is away',
      needs: { a: event('met 5s') },
      happens: { '3s': loseBus, '4s': world => world.signal('SIGTERM') },
      comes: ['4.25s interrupted 143'],
    },
    {
      title: 'signals come late',
      signalDelay: '20ms',
      needs: { a: unit('met 3s') },
      comes: ['3.02s start corosync', '3.34s start pacemaker', '3.34s start pcsd', '5.34s ready 0'],
    },
  ]);
});

describe('many prerequisites', () => {
  const needOf = (index: number) => {
    const story = `met ${index * 10}ms`;
    if (index % 3 === 0) return polled(story);
    return index % 3 === 1 ? unit(story) : event(story);
  };
  const many = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index}`, needOf(index)]));
  schedules([{ title: 'three hundred of all kinds', needs: many(300), comes: bringsUp('3s') }]);
});

describe.each([-2, 2])('the clock is set by %i hours during the wait', hours => {
  async function runWithStep(
    daemons: NodeOptions['daemons'] = {},
  ): Promise<{ report: Report; beganAt: number; words: string[] }> {
    const testNode = node({ file: 'version: 1\nprerequisites: { san: { path: /srv/san } }\n', daemons });
    const { clock, files } = testNode.world.host;
    const wallTime = clock.wallTime.bind(clock);
    const beganAt = wallTime().getTime() + hours * 3_600_000;
    const programs = vi.spyOn(testNode.world.ports.commands, 'run');
    const run = await testNode.begin('up', '--format', 'json');
    await clock.advance(1000);
    vi.spyOn(clock, 'wallTime').mockImplementation(() => new Date(wallTime().getTime() + hours * 3_600_000));
    files.put('/srv/san');
    const report = JSON.parse((await run.end()).out) as Report;
    return { report, beganAt, words: programs.mock.calls.flatMap(([argv]) => argv) };
  }

  test('the report has the start by the new time', async () => {
    const { report, beganAt } = await runWithStep();
    expect(Date.parse(report.startedAt)).toBe(beganAt);
  });

  test('muster looks for the cause of a failure from that time on', async () => {
    const { words, beganAt } = await runWithStep({ corosync: { starts: [{ ends: { exitStatus: 8 } }] } });
    expect(words).toContain(`--since=@${beganAt / 1000}`);
  });
});
