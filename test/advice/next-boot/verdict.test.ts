import { expect, it } from 'vitest';
import {
  createCannotRunResourceEffect,
  createHarmsPeersEffect,
  createNextBootWarning,
  createPeerWaitEffect,
  createPrerequisiteWaitEffect,
  startsWithoutMusterResult,
  staysDownEffect,
  type CheckResultItem,
  type NextBootEffect,
} from '../../../src/advice/checks/result.ts';
import { noAnswerOutcome, unfinishedOutcome } from '../../../src/advice/next-boot/check-outcome.ts';
import { deriveNextBootVerdict } from '../../../src/advice/next-boot/verdict.ts';

const reason = (effect: NextBootEffect): CheckResultItem =>
  createNextBootWarning('unmet-now', 'why', 'what to do', effect);
const [peer, data, web] = [
  reason(createPeerWaitEffect(['n2'])),
  reason(createPrerequisiteWaitEffect('data')),
  reason(createCannotRunResourceEffect('web')),
];
const doubt = { doubt: 'a file has changed' };
const ofData = { ...doubt, prerequisite: 'data' };
const ring = reason({ is: 'waits', names: ['ring'], waiter: 'corosync' });

it.each<[string, string, CheckResultItem[]]>([
  ['starts', 'this node starts', [{ code: 'no-timeout', severity: 'note', message: '', remedy: '' }]],
  ['unknown', 'this node may start, but muster cannot tell', [doubt, startsWithoutMusterResult]],
  ['stays-down', 'this node could not run web', [doubt, web]],
  ['waits', 'this node would wait for data and n2', [web, data, peer, peer]],
  ['waits', 'this node would wait for n2', [startsWithoutMusterResult, data, peer]],
  ['stays-down', 'this node would stay down', [web, peer, reason(staysDownEffect)]],
  ['disabled', 'nothing would start the cluster', [reason(staysDownEffect), reason({ is: 'disabled' })]],
  ['disabled', 'own words', [reason({ is: 'disabled', summary: 'own words' })]],
  ['stays-down', 'it harms', [reason({ is: 'disabled' }), data, reason(createHarmsPeersEffect('it harms'))]],
  ['stays-down', 'this node would stay down', [startsWithoutMusterResult, ring]],
  ['waits', 'this node would wait for ring', [ring]],
  ['starts', 'this node starts', [{ limit: 'the disk' }]],
  ['unknown', 'this node may start, but muster cannot tell', [reason({ is: 'unknown' })]],
  ['unknown', 'own words', [doubt, ofData, { ...doubt, summary: 'own words' }]],
  ['starts', 'systemd starts the cluster without muster', [startsWithoutMusterResult, data, ofData]],
  [
    'unknown',
    'this node starts if data is met, which muster cannot tell',
    [startsWithoutMusterResult, ...unfinishedOutcome(ofData).results],
  ],
  [
    'unknown',
    'this node starts if ring is met, which muster cannot tell',
    [startsWithoutMusterResult, { ...doubt, prerequisite: 'ring' }],
  ],
])('%s: %s', (outcome, summary, results) => {
  expect(deriveNextBootVerdict(results, ['ring'])).toMatchObject({ outcome, summary });
});

it('keeps the effect out of the reasons, which the JSON shows', () => {
  expect(deriveNextBootVerdict([peer]).reasons[0]).not.toHaveProperty('nextBoot');
});

it('lists doubts, unfinished checks and limits, each once', () => {
  const results = [
    ofData,
    ...unfinishedOutcome('slow').results,
    ...noAnswerOutcome('agent').results,
    { limit: 'the disk' },
  ];
  expect(deriveNextBootVerdict([...results, ...results, reason({ is: 'unknown' })])).toMatchObject({
    reasons: [],
    unknown: ['data: a file has changed', 'slow', 'agent', 'why'],
    unfinished: ['slow'],
    limits: ['the disk'],
  });
  expect(Object.keys(deriveNextBootVerdict([]))).toEqual(['outcome', 'summary', 'reasons', 'unknown']);
});

it.each(['circular', 'deadlock'] as const)('%s hides the other results of its prerequisite alone', code => {
  const circle = { ...createNextBootWarning(code, '', ''), prerequisite: 'data', part: 'x' };
  const { reasons, unknown } = deriveNextBootVerdict([circle, ofData, { doubt: 'other', prerequisite: 'b' }]);
  expect(reasons).toEqual([{ code, severity: 'warning', message: '', remedy: '', prerequisite: 'data' }]);
  expect(unknown).toEqual(['b: other']);
});
