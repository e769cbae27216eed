import { describe, expect, it } from 'vitest';
import { createCondition } from '../../../../src/prerequisites/spec.ts';
import { testContract } from '../../contract.ts';
import { not } from '../../explanations/combinations.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { portal, runs, withUnitAndPortal } from '../../support/parts.ts';
import { createWorld, polling } from '../../support/world.ts';

testContract({
  spec: specOf('not', { parts: [portal(1)] }),
  met: withUnitAndPortal(runs, 'refused'),
  unmet: withUnitAndPortal(runs, 'open'),
  hangs: withUnitAndPortal(runs, 'silent'),
});

describe('not: explanations', () => testExplanations(not));

describe('not, before the network is up', () => {
  const tcp = (host: string) => ({ kind: 'tcp', settings: { tcp: { host, port: 22 } } }) as const;
  const two = { kind: 'any', settings: { parts: [tcp('10.9.0.8'), tcp('10.9.0.9')] } } as const;
  const by = { resolve: 'old.example.com', to: undefined, server: '10.0.0.53:53', type: undefined };

  it.each([
    ['several servers', two],
    ['a name server', { kind: 'resolve', settings: by } as const],
  ])('%s that could not even be asked are not absent', async (_, part) => {
    const world = createWorld();
    const unreachable = { open: false, reasonCode: 'unreachable', reason: 'network unreachable' } as const;
    for (const host of ['10.9.0.8', '10.9.0.9']) world.network.set(`${host}:22`, unreachable);
    world.network.setName('old.example.com', 'silent', '10.0.0.53:53');
    const condition = createCondition(specOf('not', { parts: [part] }), polling, world);
    expect((await world.clock.run(condition.check(new AbortController().signal))).status).toBe('unknown');
  });
});
