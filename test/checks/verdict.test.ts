import { expect, it } from 'vitest';
import { noAnswer, unfinished } from '../../src/checks/outcome.ts';
import {
  alarm,
  down,
  harmsPeers,
  waitsForPeers,
  waitsForPrerequisite,
  withoutMuster,
  withoutResource,
  type Effect,
  type Result,
} from '../../src/checks/result.ts';
import { verdictOf } from '../../src/checks/verdict.ts';

const reason = (effect: Effect): Result => alarm('unmet-now', 'why', 'what to do', effect);
const [peer, data, web] = [
  reason(waitsForPeers(['n2'])),
  reason(waitsForPrerequisite('data')),
  reason(withoutResource('web')),
];
const doubt = { doubt: 'a file has changed' };
const ofData = { ...doubt, prerequisite: 'data' };
const ring = reason({ is: 'waits', names: ['ring'], waiter: 'corosync' });

it.each<[string, string, Result[]]>([
  ['starts', 'this node starts', [{ code: 'no-timeout', severity: 'note', message: '', remedy: '' }]],
  ['unknown', 'this node may start, but muster cannot tell', [doubt, withoutMuster]],
  ['stays-down', 'this node could not run web', [doubt, web]],
  ['waits', 'this node would wait for data and n2', [web, data, peer, peer]],
  ['waits', 'this node would wait for n2', [withoutMuster, data, peer]],
  ['stays-down', 'this node would stay down', [web, peer, reason(down)]],
  ['disabled', 'nothing would start the cluster', [reason(down), reason({ is: 'disabled' })]],
  ['disabled', 'own words', [reason({ is: 'disabled', summary: 'own words' })]],
  ['stays-down', 'it harms', [reason({ is: 'disabled' }), data, reason(harmsPeers('it harms'))]],
  ['stays-down', 'this node would stay down', [withoutMuster, ring]],
  ['waits', 'this node would wait for ring', [ring]],
  ['starts', 'this node starts', [{ limit: 'the disk' }]],
  ['unknown', 'this node may start, but muster cannot tell', [reason({ is: 'unknown' })]],
  ['unknown', 'own words', [doubt, ofData, { ...doubt, summary: 'own words' }]],
  ['starts', 'systemd starts the cluster without muster', [withoutMuster, data, ofData]],
  [
    'unknown',
    'this node starts if data is met, which muster cannot tell',
    [withoutMuster, ...unfinished(ofData).results],
  ],
  [
    'unknown',
    'this node starts if ring is met, which muster cannot tell',
    [withoutMuster, { ...doubt, prerequisite: 'ring' }],
  ],
])('%s: %s', (outcome, summary, results) => {
  expect(verdictOf(results, ['ring'])).toMatchObject({ outcome, summary });
});

it('keeps the effect out of the reasons, which the JSON shows', () => {
  expect(verdictOf([peer]).reasons[0]).not.toHaveProperty('nextBoot');
});

it('lists doubts, unfinished checks and limits, each once', () => {
  const results = [ofData, ...unfinished('slow').results, ...noAnswer('agent').results, { limit: 'the disk' }];
  expect(verdictOf([...results, ...results, reason({ is: 'unknown' })])).toMatchObject({
    reasons: [],
    unknown: ['data: a file has changed', 'slow', 'agent', 'why'],
    unfinished: ['slow'],
    limits: ['the disk'],
  });
  expect(Object.keys(verdictOf([]))).toEqual(['outcome', 'summary', 'reasons', 'unknown']);
});

it.each(['circular', 'deadlock'] as const)('%s hides the other results of its prerequisite alone', code => {
  const circle = { ...alarm(code, '', ''), prerequisite: 'data', part: 'x' };
  const { reasons, unknown } = verdictOf([circle, ofData, { doubt: 'other', prerequisite: 'b' }]);
  expect(reasons).toEqual([{ code, severity: 'warning', message: '', remedy: '', prerequisite: 'data' }]);
  expect(unknown).toEqual(['b: other']);
});
