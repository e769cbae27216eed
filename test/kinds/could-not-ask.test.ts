import { describe, expect, it } from 'vitest';
import { failureOf } from '../../src/host/network-reason.ts';
import type { Observation } from '../../src/kinds/condition.ts';
import { echo } from '../../src/kinds/ping.ts';
import { unlessBlind } from '../../src/kinds/registry.ts';
import { createWorld } from './support/world.ts';

async function statusBeneathNot(why: Observation['why']): Promise<string> {
  const look = () => Promise.resolve({ status: 'unmet' as const, reason: 'in whatever words', why });
  const condition = unlessBlind({ look, watch: () => undefined, freshFor: 2000 });
  return (await condition.look(new AbortController().signal)).status;
}

describe('beneath a `not`', () => {
  it.each([
    ['ENETUNREACH', 'unknown'],
    ['ENETDOWN', 'unknown'],
    ['EADDRNOTAVAIL', 'unknown'],
    ['EAI_AGAIN', 'unknown'],
    ['ECONNREFUSED', 'unmet'],
    ['EHOSTUNREACH', 'unmet'],
    ['ETIMEDOUT', 'unmet'],
    ['ENOTFOUND', 'unmet'],
    ['EWHATEVER', 'unmet'],
  ])('a connection that ends with %s is %s', async (code, status) =>
    expect(await statusBeneathNot(failureOf(Object.assign(new Error(code), { code })).why)).toBe(status),
  );

  it.each([
    ['ping: connect: Network is unreachable', 'unknown'],
    ['ping: old.example.com: Temporary failure in name resolution', 'unknown'],
    ['ping: old.example.com: Name or service not known', 'unmet'],
  ])('`%s` is %s', async (stderr, status) => {
    const world = createWorld();
    world.commands.answer(['ping', '-n', '-c', '1', '-W', '2', 'old.example.com'], { exitCode: 2, stderr });
    const answer = await world.clock.run(echo(world, 'old.example.com', new AbortController().signal));
    if (answer.answered || answer.why === 'cannot' || answer.why === 'missing') throw new Error('it was asked');
    expect(await statusBeneathNot(answer.why)).toBe(status);
  });
});
