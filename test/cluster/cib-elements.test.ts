import { expect, test } from 'vitest';
import { cibElements, optionsOf } from '../../src/cluster/cib-elements.ts';

test('XML without a cib element is no CIB', () => {
  expect(cibElements('<html/>')).toBeUndefined();
});

test('cib-bootstrap-options overrides a set of options with a higher score', () => {
  const elements = cibElements(`<cib>
    <cluster_property_set id="cib-bootstrap-options"><nvpair name="dc-deadtime" value="5s"/></cluster_property_set>
    <cluster_property_set id="other" score="INFINITY"><nvpair name="dc-deadtime" value="9s"/></cluster_property_set>
  </cib>`);
  expect(optionsOf(elements ?? []).get('dc-deadtime')).toBe('5s');
});
