import { it } from 'vitest';
import { followAdvice } from '../support/follow-advice.ts';
import { rows } from '../support/trials.ts';

it.for(rows)('the advice for %s leads to a running cluster', ([code, arrange, steps, more]) =>
  followAdvice(code, { arrange: [arrange].flat(), steps, ...more }),
);
