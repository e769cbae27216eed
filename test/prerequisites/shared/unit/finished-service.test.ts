import { expect, test } from 'vitest';
import type { Observation } from '../../../../src/prerequisites/condition.ts';
import { createCondition, type ConditionSpec } from '../../../../src/prerequisites/spec.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';
import { plainService } from '../../../support/unit-details.ts';
import { formatLoggedEnd } from '../../../system/systemd/support/logged-ends.ts';
import { specOf } from '../../support/explain.ts';
import { createWorld, polling } from '../../support/world.ts';

const unit = 'route.service';
const finished = specOf('unit', { unit, state: 'finished' });
const active = specOf('unit', { unit, state: 'active' });
const success = formatLoggedEnd('success', 9);

interface Case {
  readonly spec: ConditionSpec;
  readonly type?: string;
  readonly journal: string;
}

async function checkUnloadedUnit({ spec, type = 'oneshot', journal }: Case): Promise<Observation> {
  const world = createWorld();
  world.systemd.set('sysinit.target', {});
  world.systemd.set(unit, { service: plainService({ type }) });
  const commands = createVirtualCommands(world.clock, () => ({ stdout: journal }));
  return createCondition(spec, polling, { ...world, commands }).check(new AbortController().signal);
}

test.each<[string, Observation['status'], Case]>([
  ['a logged success', 'met', { spec: finished, journal: success }],
  ['a logged success of a oneshot that must be active', 'met', { spec: active, journal: success }],
  ['a logged success of a daemon that must be active', 'unmet', { spec: active, type: 'simple', journal: success }],
  ['a logged failure', 'unmet', { spec: finished, journal: formatLoggedEnd('failure', 9) }],
  ['an empty journal', 'unmet', { spec: finished, journal: '' }],
])('%s makes an unloaded unit %s', async (_, status, given) => {
  expect(await checkUnloadedUnit(given)).toMatchObject({ status });
});

test('a forgotten run does not keep not: unmet', async () => {
  const spec = specOf('not', { parts: [active] });
  expect(await checkUnloadedUnit({ spec, journal: success })).toMatchObject({ status: 'met' });
});
