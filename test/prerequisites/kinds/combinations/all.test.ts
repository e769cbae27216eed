import { describe } from 'vitest';
import { testContract } from '../../contract.ts';
import { all } from '../../explanations/combinations.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { masked, portal, runs, store, withUnitAndPortal } from '../../support/parts.ts';
import type { World } from '../../support/world.ts';

const failing = (world: World) => {
  withUnitAndPortal({}, 'open')(world);
  world.systemd.failing = 'no answer within 10s';
};

testContract({
  spec: specOf('all', { parts: [store, portal(1)] }),
  met: withUnitAndPortal(runs, 'open'),
  unmet: withUnitAndPortal(runs, 'refused'),
  broken: withUnitAndPortal(masked, 'refused'),
  unknown: failing,
  hangs: withUnitAndPortal(runs, 'silent'),
});

describe('all: explanations', () => testExplanations(all));
