/** How a start ends, by what the unit does. */
import { expect } from 'vitest';
import type { FinishedJob, UnitDetails } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { ended } from './steps.ts';
import type { World } from './world.ts';

export interface EndCase {
  readonly title: string;
  readonly units: readonly VirtualUnit[];
  readonly result: string;
  /** What is true of the unit right after its job. */
  readonly unit: object;
}

export const failing: VirtualUnit = { name: 'failing.service', type: 'oneshot', starts: [{ ends: { exitStatus: 7 } }] };
export const unmet: VirtualUnit = { name: 'unmet.service', type: 'simple', starts: [{ ends: 'condition-unmet' }] };
export const oneshot = (name: string, more: Partial<VirtualUnit> = {}): VirtualUnit => ({
  name,
  type: 'oneshot',
  ...more,
});

/** The first unit is started. */
export const ends: readonly EndCase[] = [
  {
    title: 'a oneshot that finishes is done and inactive, though systemd forgets it at once',
    units: [oneshot('finishing.service', { starts: [{ takes: 50 }] })],
    result: 'done',
    unit: { activeState: 'inactive', conditionResult: true, service: { type: 'oneshot', result: 'success' } },
  },
  {
    title: 'a oneshot with RemainAfterExit= is active',
    units: [oneshot('remaining.service', { remainAfterExit: true })],
    result: 'done',
    unit: { activeState: 'active', subState: 'exited', job: undefined },
  },
  {
    title: 'a simple service is active at once',
    units: [{ name: 'simple.service', type: 'simple' }],
    result: 'done',
    unit: { activeState: 'active', subState: 'running', service: { type: 'simple' } },
  },
  {
    title: 'a notifying service is active when it says so',
    units: [{ name: 'notifying.service', type: 'notify', starts: [{ takes: 150 }] }],
    result: 'done',
    unit: {
      activeState: 'active',
      subState: 'running',
      job: undefined,
      service: { type: 'notify', result: 'success' },
    },
  },
  {
    title: 'an unmet condition gives done, and the condition can be named',
    units: [unmet],
    result: 'done',
    unit: {
      activeState: 'inactive',
      conditionResult: false,
      conditions: [{ type: 'ConditionPathExists', parameter: '/nonexistent', result: 'unmet' }],
    },
  },
  {
    title: 'an ExecCondition= that says no gives done, and skipped before systemd 249',
    units: [oneshot('exec-condition.service', { starts: [{ ends: 'exec-condition' }] })],
    result: expect.stringMatching(/^(done|skipped)$/) as string,
    unit: { activeState: 'inactive', service: { result: 'exec-condition' } },
  },
  {
    title: 'an unmet assertion is reported by the job',
    units: [oneshot('asserting.service', { starts: [{ ends: 'assert-unmet' }] })],
    result: 'assert',
    unit: { activeState: 'inactive', assertResult: false, asserts: [{ type: 'AssertPathExists', result: 'unmet' }] },
  },
  {
    title: 'a failure is reported with its exit status',
    units: [failing],
    result: 'failed',
    unit: { activeState: 'failed', service: { result: 'exit-code', mainExitCode: 1, mainExitStatus: 7 } },
  },
  {
    title: 'a death by signal is reported with the signal',
    units: [oneshot('killed.service', { starts: [{ ends: { signal: 9 } }] })],
    result: 'failed',
    unit: { activeState: 'failed', service: { result: 'signal', mainExitCode: 2, mainExitStatus: 9 } },
  },
  {
    title: 'what requires a unit that fails gets dependency',
    units: [oneshot('needs-failing.service', { requires: ['failing.service'], after: ['failing.service'] }), failing],
    result: 'dependency',
    unit: { activeState: 'inactive' },
  },
  {
    title: 'what requires a unit with an unmet condition is started',
    units: [
      { name: 'needs-unmet.service', type: 'simple', requires: ['unmet.service'], after: ['unmet.service'] },
      unmet,
    ],
    result: 'done',
    unit: { activeState: 'active' },
  },
  {
    title: 'what is bound to a unit with an unmet condition gets dependency',
    units: [oneshot('bound.service', { bindsTo: ['unmet.service'], after: ['unmet.service'] }), unmet],
    result: 'dependency',
    unit: { activeState: 'inactive' },
  },
  {
    title: 'an inactive requisite gives dependency',
    units: [oneshot('requisite.service', { requisite: ['idle.service'] }), oneshot('idle.service')],
    result: 'dependency',
    unit: { activeState: 'inactive' },
  },
  {
    title: 'a target is active though what it wants failed',
    units: [{ name: 'wanting.target', wants: ['failing.service'], after: ['failing.service'] }, failing],
    result: 'done',
    unit: { activeState: 'active', service: undefined },
  },
  {
    title: 'a start that takes longer than TimeoutStartSec= failed by timeout',
    units: [{ name: 'slow.service', type: 'notify', timeoutStart: 200, starts: [{ ends: 'never' }] }],
    result: 'failed',
    unit: { activeState: 'failed', service: { result: 'timeout', timeoutStartMs: 200 } },
  },
  {
    title: 'a job that takes longer than JobTimeoutSec= ends, and the unit goes on activating',
    units: [oneshot('job-timeout.service', { jobTimeout: 200, starts: [{ ends: 'never' }] })],
    result: 'timeout',
    unit: { activeState: 'activating', job: undefined, service: { timeoutStartMs: Infinity } },
  },
  {
    title: 'the job of a unit that is started again by itself ends with the first failure',
    units: [
      oneshot('retrying.service', {
        restartAfter: 3_600_000,
        starts: [{ ends: { exitStatus: 3 } }, {}],
        remainAfterExit: true,
      }),
    ],
    result: 'failed',
    unit: { service: { restart: 'on-failure', result: 'exit-code' } },
  },
];

export async function expectEnd(world: World, { units, result, unit }: EndCase): Promise<void> {
  const end = await ended(world, units[0]!.name);
  expect(end).toMatchObject<Partial<FinishedJob>>({ result, unit: unit as UnitDetails });
  expect(end.unit.name).toBe(units[0]!.name);
}
