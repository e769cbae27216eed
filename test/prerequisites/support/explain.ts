/** Tables of explanations. Each row has a state of the node and the words that muster gives for it. */
import { expect, it } from 'vitest';
import type { ObservationStatus } from '../../../src/prerequisites/condition.ts';
import { createCondition, type ConditionSpec } from '../../../src/prerequisites/spec.ts';
import { createWorld, polling, type World } from './world.ts';

export interface Explanation {
  readonly title: string;
  readonly spec: ConditionSpec;
  readonly world: (world: World) => void;
  readonly status: ObservationStatus;
  readonly reason: string;
  readonly hint?: string;
}

export function testExplanations(rows: readonly Explanation[]): void {
  it.each(rows)('$title: $status', async ({ spec, world: arrange, status, reason, hint }) => {
    const world = createWorld();
    arrange(world);
    const seen = await world.clock.run(createCondition(spec, polling, world).check(new AbortController().signal));
    expect({ status: seen.status, reason: seen.reason, hint: seen.hint }).toEqual({ status, reason, hint });
  });
}

export type SettingsOf<Key> = Extract<ConditionSpec, { kind: Key }>['settings'];

/** Reads a spec as the file would. */
export function specOf<Key extends ConditionSpec['kind']>(kind: Key, settings: SettingsOf<Key>): ConditionSpec {
  return { kind, settings } as ConditionSpec;
}
