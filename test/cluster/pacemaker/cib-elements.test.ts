import { expect, test } from 'vitest';
import { extractClusterOptions, parseCibElements } from '../../../src/cluster/pacemaker/cib-elements.ts';

test('XML without a cib element is no CIB', () => {
  expect(parseCibElements('<html/>')).toBeUndefined();
});

test('cib-bootstrap-options overrides a set of options with a higher score', () => {
  const elements = parseCibElements(`<cib>
    <cluster_property_set id="cib-bootstrap-options"><nvpair name="dc-deadtime" value="5s"/></cluster_property_set>
    <cluster_property_set id="other" score="INFINITY"><nvpair name="dc-deadtime" value="9s"/></cluster_property_set>
  </cib>`);
  expect(extractClusterOptions(elements ?? []).get('dc-deadtime')).toBe('5s');
});
