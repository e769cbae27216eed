import { describe } from 'vitest';
import { testContract } from '../../contract.ts';
import { any } from '../../explanations/combinations.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { portal, store, withUnitAndPortal } from '../../support/parts.ts';

testContract({
  spec: specOf('any', { parts: [store, portal(1)] }),
  met: withUnitAndPortal({ activeState: 'activating', subState: 'start' }, 'open'),
  unmet: withUnitAndPortal({ activeState: 'activating', subState: 'start' }, 'refused'),
  hangs: withUnitAndPortal({ activeState: 'activating', subState: 'start' }, 'silent'),
});

describe('any: explanations', () => testExplanations(any));
