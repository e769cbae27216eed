import { describe, expect, it } from 'vitest';
import type { Observation } from '../../src/prerequisites/condition.ts';
import { pingHost } from '../../src/prerequisites/kinds/network/ping.ts';
import { treatLocalFaultAsUnknown } from '../../src/prerequisites/spec.ts';
import { toNetworkFailure } from '../../src/system/host/network/network.ts';
import { createWorld } from './support/world.ts';

function statusBeneathNot(reasonCode: Observation['reasonCode']): string {
  return treatLocalFaultAsUnknown({ status: 'unmet', reason: 'in whatever words', reasonCode }).status;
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
  ])('a connection that ends with %s is %s', (code, status) =>
    expect(statusBeneathNot(toNetworkFailure(Object.assign(new Error(code), { code })).reasonCode)).toBe(status),
  );

  it.each([
    ['ping: connect: Network is unreachable', 'unknown'],
    ['ping: old.example.com: Temporary failure in name resolution', 'unknown'],
    ['ping: old.example.com: Name or service not known', 'unmet'],
  ])('`%s` is %s', async (stderr, status) => {
    const world = createWorld();
    world.commands.answer(['ping', '-n', '-c', '1', '-W', '2', 'old.example.com'], { exitCode: 2, stderr });
    const answer = await world.clock.run(pingHost(world, 'old.example.com', new AbortController().signal));
    if (answer.status !== 'unmet') throw new Error('it was asked');
    expect(statusBeneathNot(answer.reasonCode)).toBe(status);
  });
});
