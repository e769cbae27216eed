import { describe, expect, test } from 'vitest';
import {
  decideGateAction,
  type GateAction,
  type GateState,
  type InitialGateFacts,
  type ParkingDecisionFacts,
} from '../../../src/start/gate/decide-gate.ts';

const plainWait: ParkingDecisionFacts & InitialGateFacts = {
  isPointless: false,
  hasDaemonLostJob: false,
  blocksNeededUnit: false,
  wouldStopPrerequisite: false,
  isPastDeadline: false,
  isPaused: false,
  isJobTimeoutNear: false,
  isPastBootWait: false,
  isDelayedByPrerequisite: false,
  isRequestedByPrerequisite: false,
  hasWaitedBefore: false,
  canHearRequests: true,
  hasJobsAhead: false,
};

test.each<[GateState, GateAction]>([
  [{ is: 'quiet', isProlonged: false }, 'none'],
  [{ is: 'quiet', isProlonged: true }, 'watch-for-stops'],
  [{ is: 'requested-early' }, 'accept-request'],
  [{ is: 'judging-stop' }, 'none'],
  [{ is: 'requested' }, 'wake-run'],
  [{ is: 'blocked' }, 'park'],
  [{ is: 'starting', hasHandledService: false }, 'none'],
  [{ is: 'starting', hasHandledService: true }, 'reopen'],
  [{ is: 'passed', areDaemonsUp: false }, 'review-parked'],
  [{ is: 'passed', areDaemonsUp: true }, 'stop-gate'],
  [{ is: 'ending' }, 'none'],
  [{ is: 'open' }, 'review-parked'],
])('in the state %j, the action is %s', (state, action) => {
  expect(decideGateAction(state)).toBe(action);
});

describe.each([
  ['deciding', 'listen'],
  ['listening', 'keep-queued'],
] as const)('in the state %s', (is, goOn) => {
  test.each<[Partial<ParkingDecisionFacts>, GateAction]>([
    [{}, goOn],
    [{ isPastBootWait: true }, 'park'],
    [{ isDelayedByPrerequisite: true, isPastBootWait: true }, goOn],
    [{ isDelayedByPrerequisite: true, isPastDeadline: true }, 'park'],
    [{ isDelayedByPrerequisite: true, isPaused: true }, 'park'],
    [{ isDelayedByPrerequisite: true, isJobTimeoutNear: true }, 'park'],
    [{ wouldStopPrerequisite: true, isJobTimeoutNear: true }, goOn],
    [{ wouldStopPrerequisite: true, isPastBootWait: true, isPastDeadline: true, isPaused: true }, goOn],
    [{ wouldStopPrerequisite: true, isPointless: true }, 'park'],
    [{ wouldStopPrerequisite: true, hasDaemonLostJob: true }, 'park'],
    [{ wouldStopPrerequisite: true, blocksNeededUnit: true }, 'park'],
  ])('with %j, the action is %s', (facts, action) => {
    expect(decideGateAction({ is, ...plainWait, ...facts })).toBe(action);
  });
});

test.each<[Partial<ParkingDecisionFacts & InitialGateFacts>, GateAction]>([
  [{ hasWaitedBefore: true }, 'park'],
  [{ canHearRequests: false }, 'park'],
  [{ isRequestedByPrerequisite: true, canHearRequests: false, isPastBootWait: true }, 'accept-request'],
  [{ hasJobsAhead: true }, 'keep-queued'],
  [{ hasJobsAhead: true, isPastDeadline: true }, 'park'],
])('before muster listens, with %j, the action is %s', (facts, action) => {
  expect(decideGateAction({ is: 'deciding', ...plainWait, ...facts })).toBe(action);
});
