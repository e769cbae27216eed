import { expect, test } from 'vitest';
import { parseLiveCib } from '../../../src/cluster/pacemaker/live-cib.ts';

test('a ticket counts only if it is granted and not in standby', () => {
  const cib = parseLiveCib(`<cib>
    <ticket_state id="granted" granted="true"/>
    <ticket_state id="standby" granted="true" standby="true"/>
    <ticket_state id="revoked" granted="false"/>
  </cib>`);
  expect(cib?.heldTickets).toEqual(new Set(['granted']));
});

test('a probe that found the software missing counts as failed', () => {
  const cib = parseLiveCib(`<cib><node_state uname="n1"><lrm_resource id="web:0">
    <lrm_rsc_op operation="monitor" interval="0" rc-code="5"/>
  </lrm_resource></node_state></cib>`);
  expect(cib?.failedProbes).toMatchObject([{ resource: 'web', node: 'n1', reason: 'not installed' }]);
});
