import { describe, expect, it } from 'vitest';
import { createCondition, prerequisiteKinds, type ConditionSpec } from '../../../../src/prerequisites/spec.ts';
import { createWorld, polling, type World } from '../../support/world.ts';

interface Case {
  readonly kind: 'tcp' | 'unix' | 'http' | 'resolve' | 'ping';
  readonly main: string;
  /** Nobody answers, however long it is waited. */
  readonly silence: (world: World) => void;
  readonly normally: number;
}

const ping = (seconds: string) => ['ping', '-n', '-c', '1', '-W', seconds, '10.9.0.1'];

const cases: readonly Case[] = [
  {
    kind: 'tcp',
    main: '10.9.0.1:3260',
    silence: ({ network }) => network.set('10.9.0.1:3260', 'silent'),
    normally: 5000,
  },
  { kind: 'unix', main: '/run/app', silence: ({ network }) => network.set('/run/app', 'silent'), normally: 5000 },
  {
    kind: 'http',
    main: 'http://10.9.0.1/',
    silence: ({ network }) => network.setUrl('http://10.9.0.1/', 'silent'),
    normally: 10_000,
  },
  { kind: 'resolve', main: 'nas', silence: ({ network }) => network.setName('nas', 'silent'), normally: 10_000 },
  {
    kind: 'ping',
    main: '10.9.0.1',
    silence: ({ commands }) => ['2', '30'].forEach(seconds => commands.answer(ping(seconds), { takes: Infinity })),
    normally: 15_000,
  },
];

describe('tryTimeout', () => {
  it.each(cases)('of $kind bounds one try', async ({ kind, main, silence, normally }) => {
    const look = async (more: object) => {
      const world = createWorld();
      silence(world);
      const spec = { kind, settings: prerequisiteKinds[kind].schema.parse({ [kind]: main, ...more }) } as ConditionSpec;
      const { status } = await world.clock.run(
        createCondition(spec, polling, world).check(new AbortController().signal),
      );
      return [status, world.clock.now()];
    };
    // A local socket is silent only if its path hangs, which says nothing about the daemon.
    const expected = kind === 'unix' ? 'unknown' : 'unmet';
    expect(await look({})).toEqual([expected, normally]);
    expect(await look({ tryTimeout: '30s' })).toEqual([expected, 30_000]);
  });

  it.each(cases)('of $kind is a duration', ({ kind, main }) => {
    const result = prerequisiteKinds[kind].schema.safeParse({ [kind]: main, tryTimeout: '5M' });
    expect(result.error?.issues.map(({ message }) => message)).toEqual([
      '`5M` means months for systemd: for minutes, write `5min`',
    ]);
  });
});
