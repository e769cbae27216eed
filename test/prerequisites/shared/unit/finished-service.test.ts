import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Observation } from '../../../../src/prerequisites/condition.ts';
import { createCondition, type ConditionSpec } from '../../../../src/prerequisites/spec.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';
import { lateBy } from '../../../start/gate/support/boot.ts';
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

test.each(['condition-unmet', 'exec-condition'] as const)(
  'a success outlasts a repeat that ends with %s',
  async ends => {
    const file = `version: 1\nprerequisites: [${unit}, { path: /srv/data }]\n`;
    const node = await lateBy(30_000, {
      file,
      enabled: [{ name: unit, type: 'oneshot', starts: [{ takes: 10 }, { ends }] }],
    });
    node.systemctl(10_000, 'start', unit);
    expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
  },
);
