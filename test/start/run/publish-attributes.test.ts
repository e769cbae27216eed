import { describe, expect, test } from 'vitest';
import { event } from '../support/needs.ts';
import { allUp, playWithAttributes, type Answer } from '../support/node-attributes.ts';
import { configOf, type Schedule } from '../support/schedule.ts';

describe('publish: true', () => {
  test('reports at once that the node is starting and what is unmet, and at the end how it went', async () => {
    const needs = { a: event('met'), nas: event('lost', { required: false, timeout: '1s' }) };
    const { values, result, codes } = await playWithAttributes({ needs });
    expect(values).toEqual([
      '1300 muster-degraded --update 1',
      '1300 muster-unmet --update nas',
      '1300 muster-outcome --update starting',
      '3300 muster-degraded --update 1',
      '3300 muster-unmet --update nas',
      '3300 muster-outcome --update degraded',
    ]);
    expect([result.outcome, codes]).toEqual(['degraded', []]);
  });

  test('with nothing unmet muster-degraded is 0 and there is no list', async () => {
    const { values } = await playWithAttributes({ needs: { a: event('met') } });
    expect(values.slice(-3)).toEqual([
      '2300 muster-degraded --update 0',
      '2300 muster-unmet --delete',
      '2300 muster-outcome --update ready',
    ]);
  });

  test('an unmet prerequisite of a later service is listed, but does not mark the node as degraded', async () => {
    const { values } = await playWithAttributes({
      needs: { data: event('met 10s') },
      services: ['corosync.service', 'pacemaker.service', { unit: 'pcsd.service', requires: ['data'] }],
    });
    expect(values.map(line => line.replace(/^\d+ /, '')).slice(0, 2)).toEqual([
      'muster-degraded --update 0',
      'muster-unmet --update data',
    ]);
  });

  test('a failed service marks the node as degraded', async () => {
    const { values } = await playWithAttributes({
      needs: { data: event('lost', { required: false, timeout: '1s' }) },
      services: [
        'corosync.service',
        'pacemaker.service',
        { unit: 'app.service', required: false, attempts: 1 },
        { unit: 'pcsd.service', requires: ['data'] },
      ],
      units: [{ name: 'app.service', starts: [{ ends: { exitStatus: 1 } }] }],
    });
    expect(values.slice(-3).map(line => line.replace(/^\d+ /, ''))).toEqual([
      'muster-degraded --update 1',
      'muster-unmet --update data',
      'muster-outcome --update degraded',
    ]);
  });

  const failsAtOnce = { starts: [{ ends: { exitStatus: 1 } }] };
  const withoutSan = configOf({ needs: { data: event('met') }, publish: true });
  const confCheck = { kind: 'corosync-config', settings: { 'corosync-config': 'valid' } } as const;

  test.each<[string, string, Partial<Schedule>]>([
    [
      'a failed pcsd',
      'degraded',
      {
        services: ['corosync.service', 'pacemaker.service', { unit: 'pcsd.service', required: false, attempts: 1 }],
        daemons: { pcsd: failsAtOnce },
      },
    ],
    [
      'a failed corosync-qdevice',
      'degraded',
      {
        services: [
          'corosync.service',
          { unit: 'corosync-qdevice.service', required: false, attempts: 1 },
          'pacemaker.service',
        ],
        units: [{ name: 'corosync-qdevice.service', ...failsAtOnce }],
      },
    ],
    [
      'a prerequisite that a reload has removed',
      'ready',
      {
        needs: { data: event('met'), san: event('lost') },
        happens: { '5s': world => world.adminRequests?.submit({ is: 'reload', config: withoutSan }) },
      },
    ],
    [
      'a mistake in corosync.conf under a running cluster',
      'ready',
      {
        daemons: allUp,
        needs: { config: { spec: () => confCheck, story: [], unit: undefined, polled: true, options: {} } },
        happens: { '0s': ({ host }) => host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr: 'no totem' }) },
      },
    ],
  ])('%s does not mark the node as degraded', async (_, outcome, schedule) => {
    const { values, result } = await playWithAttributes(schedule);
    const written = values.filter(line => line.includes('muster-degraded')).map(line => line.at(-1));
    expect([result.outcome, new Set(written)]).toEqual([outcome, new Set(['0'])]);
  });

  test('the attribute daemon comes later than pacemaker: tried again until it answers', async () => {
    const late: Answer = (_, { host }) => (host.clock.now() < 1400 ? { exitCode: 102 } : {});
    const { values, codes } = await playWithAttributes({}, late);
    expect(values[0]).toBe('1550 muster-degraded --update 0');
    expect(codes).toEqual([]);
  });

  test('for a stack that was already running, only the outcome is published', async () => {
    const { values } = await playWithAttributes({ daemons: allUp, needs: { a: event('lost') } });
    expect(values.map(line => line.replace(/^\d+ /, ''))).toEqual([
      'muster-degraded --update 1',
      'muster-unmet --update a',
      'muster-outcome --update degraded',
    ]);
  });

  test.each<[string, Answer, RegExp]>([
    ['hangs', () => 'hangs', /did not accept them within 5s/],
    ['refuses', () => ({ exitCode: 102 }), /did not accept them within 5s/],
    ['is not installed', () => ({ exitCode: undefined, spawnError: 'ENOENT' }), /cannot be run \(ENOENT\)/],
  ])('attrd_updater %s: a finding, and the run ends as it would', async (_, answer, says) => {
    const { result, state, codes } = await playWithAttributes({}, answer);
    expect([result.outcome, codes]).toEqual(['ready', ['not-published']]);
    expect(state.findings[0]?.message).toMatch(says);
    expect(state.end?.at).toBeLessThanOrEqual(2300 + 5000);
  });

  test.each<[string, Partial<Schedule>]>([
    ['in a dry run', { dryRun: true }],
    ['when it is not asked for', { publish: false }],
    [
      'when pacemaker never ran',
      { daemons: { corosync: { starts: [{ ends: { exitStatus: 1 } }] } }, service: { attempts: 1 } },
    ],
  ])('nothing is written %s', async (_, schedule) => {
    const { written, codes } = await playWithAttributes(schedule);
    expect([written, codes]).toEqual([[], []]);
  });

  test.each(['SIGTERM', 'shutdown'] as const)('an interruption by %s is not published', async cause => {
    const { values, result } = await playWithAttributes({ happens: { '1500ms': world => world.signal(cause) } });
    expect(result.outcome).toBe('interrupted');
    expect(values.filter(line => line.includes('muster-outcome'))).toEqual(['300 muster-outcome --update starting']);
  });
});
