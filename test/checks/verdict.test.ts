import { expect, it } from 'vitest';
import {
  alarm,
  down,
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

it.each<[string, string, Result[]]>([
  ['starts', 'this node starts', [{ code: 'no-timeout', severity: 'note', message: '', remedy: '' }]],
  ['unknown', 'this node may start, but muster cannot tell', [doubt, withoutMuster]],
  ['stays-down', 'this node could not run web', [doubt, web]],
  ['waits', 'this node would wait for data and n2', [web, data, peer, peer]],
  ['waits', 'this node would wait for n2', [withoutMuster, data, peer]],
  ['stays-down', 'this node would stay down', [web, peer, reason(down)]],
  ['disabled', 'nothing would start the cluster', [reason(down), reason({ is: 'disabled' })]],
])('%s: %s', (outcome, summary, results) => {
  expect(verdictOf(results)).toMatchObject({ outcome, summary });
});

it('keeps the effect out of the reasons, which the JSON shows', () => {
  expect(verdictOf([peer]).reasons[0]).not.toHaveProperty('nextBoot');
});
