import { expect, test } from 'vitest';
import { parseQuorumOptions } from '../../../src/cluster/corosync-conf.ts';
import type { Cib } from '../../../src/cluster/pacemaker/cib.ts';
import { fencesLateNodes, getMaxStartDelayWithoutFencing } from '../../../src/cluster/pacemaker/startup-fencing.ts';

function createCib(options: Record<string, string>): Cib {
  return { options: new Map(Object.entries(options)), resources: [], startsBefore: new Map(), nodes: [] };
}

test.each<[boolean, Record<string, string>, boolean]>([
  [false, {}, true],
  [false, { 'startup-fencing': 'false' }, false],
  [true, {}, false],
  [true, { 'no-quorum-policy': 'ignore' }, true],
])('with wait_for_all %s and %j, the peers fence a late node: %s', (waitForAll, options, isFenced) => {
  expect(fencesLateNodes({ ...parseQuorumOptions(''), nodes: 3, waitForAll }, createCib(options))).toBe(isFenced);
});

test.each([
  ['1s', 1000],
  ['8s', 4000],
  ['2min', 10_000],
])('with a dc-deadtime of %s, a node may start %i ms late', (deadtime, delay) => {
  expect(getMaxStartDelayWithoutFencing(createCib({ 'dc-deadtime': deadtime }))).toBe(delay);
});
