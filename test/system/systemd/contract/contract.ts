import { describe } from 'vitest';
import type { World } from '../support/world.ts';
import { describeExpectedStarts } from './expected-start-contract.ts';
import { describeGate } from './gate-contract.ts';
import { describeStandingAgainst } from './job-conflict-contract.ts';
import { describeNames } from './name-contract.ts';
import { describeReading } from './read-contract.ts';
import { describeRestarts } from './restart-contract.ts';
import { describeShutdown } from './shutdown-contract.ts';
import { describeSlowBus } from './slow-bus-contract.ts';
import { describeStarts } from './start-contract.ts';
import { describeStartsTogether } from './together-contract.ts';
import { describeWatches } from './watch-contract.ts';

/** What muster relies on, of a systemd that is virtual or real: the two must never differ. */
export function describeSystemd(name: string, open: () => Promise<World>): void {
  describe(name, () => {
    describeStarts(open);
    describeExpectedStarts(open);
    describeStartsTogether(open);
    describeStandingAgainst(open);
    describeGate(open);
    describeRestarts(open);
    describeWatches(open);
    describeReading(open);
    describeNames(open);
    describeSlowBus(open);
    describeShutdown(open);
  });
}
