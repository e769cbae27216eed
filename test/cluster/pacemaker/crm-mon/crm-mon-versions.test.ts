import { expect, it } from 'vitest';
import { parseCrmMonOutput } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { judgeClusterResource } from '../../../../src/prerequisites/kinds/cluster/resource.ts';
import { evaluateNodeReadiness } from '../../../../src/start/daemons/pacemaker.ts';
import { ended } from '../../../start/daemons/fixtures.ts';

/** What differs between the versions, by the schemas and sources of pacemaker. */
interface Form {
  readonly api: string;
  readonly options: string;
  readonly node: string;
  readonly separator: string;
  readonly promoted: string;
  readonly resource: string;
}

const forms: Readonly<Record<string, Form>> = {
  '2.0.5': {
    api: '2.3',
    options: 'stonith-enabled="true"',
    node: '',
    separator: '::',
    promoted: 'Master',
    resource: 'orphaned="false"',
  },
  '2.1.2 on RHEL 8': {
    api: '2.15',
    options: 'stonith-enabled="true"',
    node: '',
    separator: '::',
    promoted: 'Master',
    resource: 'orphaned="false"',
  },
  '2.1.9': {
    api: '2.38',
    options: 'stonith-enabled="true" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"',
    node: 'health="green" feature_set="3.19.6"',
    separator: ':',
    promoted: 'Promoted',
    resource: 'orphaned="false" maintenance="false"',
  },
  '3.0.2': {
    api: '2.42',
    options: 'fencing-enabled="true" fencing-timeout-ms="60000" stonith-enabled="true" stonith-timeout-ms="60000"',
    node: 'health="green" feature_set="3.20.5"',
    separator: ':',
    promoted: 'Promoted',
    resource: 'orphaned="false" removed="false" maintenance="false"',
  },
};

function crmMon({ api, options, node, separator, promoted, resource }: Form): string {
  const nodeOf = (name: string, id: number, isDc: boolean) =>
    `<node name="${name}" id="${id}" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" ${node} shutdown="false" expected_up="true" is_dc="${String(isDc)}" resources_running="2" type="member"/>`;
  const resourceOf = (id: string, agent: string, role: string, place: string) =>
    `<resource id="${id}" resource_agent="${agent.replace(':', separator)}" role="${role}" active="${String(place !== '')}" ${resource} blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="${place === '' ? 0 : 1}">${place}</resource>`;
  return `<?xml version="1.0"?>
<pacemaker-result api-version="${api}" request="crm_mon --one-shot --inactive --output-as=xml">
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="x" name="n2" id="2" with_quorum="true"/>
    <nodes_configured number="2"/>
    <resources_configured number="3" disabled="0" blocked="0"/>
    <cluster_options ${options} symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false"/>
  </summary>
  <nodes>${nodeOf('n1', 1, false)}${nodeOf('n2', 2, true)}</nodes>
  <resources>
    ${resourceOf('dlm', 'ocf:pacemaker:controld', 'Started', '<node name="n1" id="1" cached="true"/>')}
    <clone id="db-clone" multi_state="true" unique="false" managed="true" failed="false" failure_ignored="false">
      ${resourceOf('db', 'ocf:heartbeat:pgsql', promoted, '<node name="n1" id="1" cached="true"/>')}
    </clone>
    ${resourceOf('vip', 'ocf:heartbeat:IPaddr2', 'Stopped', '')}
  </resources>
  <failures>
    <failure op_key="vip_start_0" node="n1" exitstatus="error" exitreason="no such interface" exitcode="1" call="9" status="complete"/>
  </failures>
  <status code="0" message="OK"/>
</pacemaker-result>`;
}

it.each(Object.entries(forms))('the output of Pacemaker %s gives the same cluster state', (_, form) => {
  const view = parseCrmMonOutput(ended(0, crmMon(form)));
  if ('reason' in view) throw new Error(view.reason);
  expect(evaluateNodeReadiness(view, 'n1')).toMatchObject({ status: 'met', reason: 'node n1 is online; DC is n2' });
  expect(view.resources.find(({ id }) => id === 'dlm')?.agent).toBe('ocf:pacemaker:controld');
  expect(judgeClusterResource('db-clone', view, 'n1')).toEqual({
    status: 'met',
    reason: 'db-clone is active here (n1)',
  });
  expect(judgeClusterResource('vip', view, 'n1')).toMatchObject({
    reason: 'vip is stopped, because vip_start_0 failed on n1: no such interface',
  });
  expect([view.toBeFenced, view.stopsAll, view.noQuorumPolicy]).toEqual([[], false, 'stop']);
});
