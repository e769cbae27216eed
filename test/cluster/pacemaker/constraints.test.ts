import { expect, test } from 'vitest';
import { parseCibElements } from '../../../src/cluster/pacemaker/cib-elements.ts';
import { extractResourceConstraints } from '../../../src/cluster/pacemaker/constraints.ts';

test.each([
  ['a group', '<group id="g"><primitive id="ip"/><primitive id="web"/></group>', [{ on: 'ip', needsSameNode: true }]],
  ['a mandatory order', '<rsc_order first="ip" then="web"/>', [{ on: 'ip', needsSameNode: false }]],
  ['an optional order', '<rsc_order first="ip" then="web" kind="Optional"/>', []],
  ['a finite colocation', '<rsc_colocation rsc="web" with-rsc="ip" score="100"/>', []],
])('finds what a resource depends on with %s', (_, xml, expected) => {
  const { dependencies } = extractResourceConstraints(parseCibElements(`<cib>${xml}</cib>`) ?? []);
  expect(dependencies.get('web') ?? []).toMatchObject(expected);
});
