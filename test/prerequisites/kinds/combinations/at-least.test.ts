import { describe } from 'vitest';
import { testContract } from '../../contract.ts';
import { atLeast } from '../../explanations/combinations.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { flag, masked, store } from '../../support/parts.ts';

testContract({
  spec: specOf('atLeast', { count: 1, parts: [store, flag] }),
  met: world => {
    world.systemd.set('store.service', masked);
    world.files.put('/run/flag');
  },
  unmet: world => {
    world.systemd.set('store.service', masked);
    world.files.remove('/run/flag');
  },
});

describe('atLeast: explanations', () => testExplanations(atLeast));
