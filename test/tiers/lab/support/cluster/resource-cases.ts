/** The ways in which Pacemaker leaves a resource stopped. In each, `app` runs again after the remedy. */
import type { Suite } from '../../../../harnesses/lab/debian-tree.ts';
import {
  avoids,
  bannedIf,
  clone,
  colocation,
  group,
  order,
  service,
  set,
  type Configuration,
} from '../../../../support/cib-configuration.ts';
import { fenceDevice } from './fence-agent.ts';

export interface Quiet extends Configuration {
  readonly title: string;
  /** `npm test` plays it too. */
  readonly isMain?: boolean;
  /** Files for the agent, on both nodes. */
  readonly marks?: readonly string[];
  /** On n1, once the configuration is there. */
  readonly then?: string;
  /** The same on n2. */
  readonly thenOnPeer?: string;
}

export interface Stop extends Quiet {
  readonly code: string;
  readonly level: 'WARNING' | 'CRITICAL';
  /** The resources that muster blames. Default: app. */
  readonly blames?: readonly string[];
  readonly says: RegExp;
  /** Its crm_mon does not show the reason. */
  readonly notOn?: Suite;
  /** What an administrator does by the words of the remedy, on n1. Its command follows in any case. */
  readonly repair?: string;
  /** In the place of the command, if that has to be filled in or run elsewhere. */
  readonly instead?: readonly [node: string, script: string];
}

const app = service('app');
const other = service('other');
const standby = { standby: 'on' };
const database = clone('db-clone', service('db'), { promotable: 'true' });
const withPromoted = colocation('app', 'db-clone', 'score="INFINITY" with-rsc-role="Master"');
const untilRuns = (id: string) =>
  `until crm_resource -r ${id} --locate 2>&1 | grep -q 'running on'; do sleep 0.3; done`;
const forty = Array.from({ length: 39 }, (_, place) => service(`part${place}`));
const setMeta = (id: string, name: string, value: string) => `crm_resource -r ${id} --meta -p ${name} -v ${value}`;

// prettier-ignore
export const stops: readonly Stop[] = [
  { title: 'fencing without a device', isMain: true, code: 'no-fence-device', level: 'CRITICAL', says: /no fence device/,
    properties: { 'stonith-enabled': 'true' }, resources: app,
    instead: ['n1', 'pcs stonith create fencing fence_lab pcmk_host_list="n1 n2"'] },
  { title: 'stop-all-resources', code: 'stop-all-resources', level: 'CRITICAL', says: /stop-all-resources is set/,
    properties: { 'stop-all-resources': 'true' }, resources: app },
  { title: 'all nodes in standby', code: 'all-nodes-standby', level: 'CRITICAL', says: /in standby: n1 and n2/,
    nodes: { n1: standby, n2: standby }, resources: app },
  { title: 'the last node in a standby until its reboot', code: 'all-nodes-standby', level: 'CRITICAL', says: /in standby: n1$/,
    resources: app, then: 'crm_standby --node n1 --update on --lifetime reboot', thenOnPeer: 'systemctl stop corosync' },
  { title: 'maintenance left on', code: 'maintenance-left-on', level: 'WARNING', says: /maintenance mode/,
    properties: { 'maintenance-mode': 'true' }, resources: app },
  { title: 'all nodes in maintenance', code: 'maintenance-left-on', level: 'WARNING', says: /n1.* maintenance/,
    nodes: { n1: { maintenance: 'on' }, n2: { maintenance: 'on' } }, resources: app, repair: 'pcs node unmaintenance n2' },
  { title: 'an unmanaged resource', code: 'maintenance-left-on', level: 'WARNING', says: /^app is unmanaged/,
    resources: service('app', { 'is-managed': 'false' }) },
  { title: 'a resource in maintenance', code: 'maintenance-left-on', level: 'WARNING', says: /^app is in maintenance/,
    resources: service('app', { maintenance: 'true' }) },
  { title: 'a start that fails everywhere', isMain: true, code: 'resource-failed', level: 'WARNING',
    says: /^the start of app failed on n. and n.: the data folder is missing$/, resources: app + other, marks: ['app.fails'] },
  { title: 'a failed start before 40 resources', code: 'resource-failed', level: 'CRITICAL', blames: ['disk'],
    says: /^the start of disk failed .*; 40 more resources wait/, resources: group('all', service('disk'), app, ...forty), marks: ['disk.fails'] },
  { title: 'a failed start in a circle of constraints', code: 'resource-failed', level: 'CRITICAL', blames: ['disk'],
    says: /^the start of disk failed/, resources: app + service('disk'), marks: ['disk.fails'],
    constraints: order('disk', 'app') + colocation('disk', 'app') },
  { title: 'a wrong parameter, which ends it on all nodes', code: 'resource-failed', level: 'CRITICAL',
    says: /^the start of app failed on n.: not configured/i, resources: app, marks: ['app.wrong'] },
  { title: 'software that is not installed', code: 'resource-failed', level: 'CRITICAL',
    says: /^the probe of app failed on n. and n.: not installed/i, resources: app, marks: ['app.missing'], then: 'crm_resource --refresh' },
  { title: 'a failed stop without fencing', code: 'resource-blocked', level: 'CRITICAL', blames: [], says: /the stop of app failed .*blocked/,
    resources: app, marks: ['app.stuck'], then: `${untilRuns('app')}; crm_resource -r app --move; until crm_mon -1 | grep -q blocked; do sleep 0.3; done; crm_resource -r app --clear` },
  { title: 'a ban that was left, and a node in standby', code: 'resource-banned', level: 'CRITICAL', says: /move or ban .* app from n2/,
    nodes: { n1: standby }, resources: app, constraints: avoids('app', 'n2', 'cli-ban-app-on-n2') },
  { title: 'constraints that forbid every node', code: 'resource-banned', level: 'CRITICAL', says: /keep app from n1 and n2/,
    resources: app, constraints: avoids('app', 'n1') + avoids('app', 'n2') },
  { title: 'a rule on an attribute that is missing', code: 'resource-banned', level: 'CRITICAL', says: /rule of app-where .* attribute pingd/,
    resources: app, constraints: bannedIf('app', '<expression id="e" attribute="pingd" operation="not_defined"/>'),
    repair: 'crm_attribute --node n1 --name pingd --update 1' },
  { title: 'an opt-in cluster', code: 'resource-banned', level: 'CRITICAL', says: /symmetric-cluster is off/,
    properties: { 'symmetric-cluster': 'false' }, resources: app },
  { title: 'a colocation that keeps it from the only node', code: 'resource-banned', level: 'WARNING', says: /keeps app from other, which runs on n1/,
    resources: app + other, constraints: avoids('app', 'n2') + avoids('other', 'n2') + colocation('app', 'other', 'score="-INFINITY"'),
    repair: 'pcs constraint delete app-with-other' },
  { title: 'its only node is off', code: 'resource-no-node', level: 'CRITICAL', says: /does not run on n2/,
    resources: app, constraints: avoids('app', 'n1'), thenOnPeer: 'systemctl stop corosync', instead: ['n2', 'muster up'] },
  { title: 'shutdown-lock', code: 'resource-no-node', level: 'CRITICAL', says: /shutdown-lock keeps app for n2/,
    properties: { 'shutdown-lock': 'true' }, resources: app, constraints: '<rsc_location id="l" rsc="app" node="n2" score="9"/>',
    then: untilRuns('app'), thenOnPeer: 'systemctl stop corosync' },
  { title: 'too little capacity', code: 'resource-no-node', level: 'CRITICAL', says: /enough capacity/,
    properties: { 'placement-strategy': 'balanced' }, resources: service('app', {}, set('utilization', 'needs', { cpu: '2' })),
    repair: 'crm_attribute --utilization --node n1 --name cpu --update 2' },
  { title: 'red health on all nodes', code: 'resource-no-node', level: 'CRITICAL', says: /health of n1 and n2 is red/, notOn: 'bullseye',
    properties: { 'node-health-strategy': 'migrate-on-red' }, resources: app,
    nodes: { n1: { '#health-disk': 'red' }, n2: { '#health-disk': 'red' } }, repair: "crm_attribute --node n1 --name '#health-disk' --update green" },
  { title: 'a clone that is not promoted', code: 'resource-not-promoted', level: 'CRITICAL', says: /^db is promoted on no node/,
    resources: database + app, constraints: withPromoted, repair: 'crm_attribute --node n1 --name master-db --update 5' },
  { title: 'a reason that pacemaker does not give', code: 'resource-stopped', level: 'CRITICAL', says: /gives no reason/,
    properties: { 'node-health-strategy': 'progressive', 'node-health-yellow': '-5' }, resources: app,
    nodes: { n1: { '#health-disk': '-5' }, n2: { '#health-disk': '-5' } }, repair: "crm_attribute --node n1 --name '#health-disk' --update 0" },
];

// prettier-ignore
export const quiet: readonly Quiet[] = [
  { title: 'a disabled resource with all that follows it', isMain: true,
    resources: group('all', service('disk', { 'target-role': 'Stopped' }), other) + app, constraints: order('all', 'app') },
  { title: 'a resource that is starting, and one that waits for it', resources: group('all', service('disk'), app), marks: ['disk.slow'],
    then: 'until crm_mon -1 | grep -q Starting; do sleep 0.3; done' },
  { title: 'a resource that moves after a failed start', resources: group('all', service('disk'), app), marks: ['disk.slow'],
    then: 'until crm_mon -1 | grep -q Starting; do sleep 0.3; done; crm_resource -r app --fail -N n1' },
  { title: 'one node in standby, with a resource and a fence device of its own', properties: { 'stonith-enabled': 'true' },
    nodes: { n2: standby }, resources: app + other + fenceDevice('n1'), constraints: avoids('other', 'n1') + avoids('fencing', 'n1') },
  { title: 'maintenance over running resources', resources: app, then: `${untilRuns('app')}; crm_attribute -n maintenance-mode -v true` },
  { title: 'a site without the ticket', resources: group('all', service('disk'), app),
    constraints: '<rsc_ticket id="t" ticket="site" rsc="disk" loss-policy="stop"/>' },
  { title: 'a site without the ticket for the promotion', resources: database + app,
    constraints: `${withPromoted}<rsc_ticket id="t" ticket="site" rsc="db-clone" rsc-role="Master" loss-policy="demote"/>` },
  { title: 'a clone that is kept unpromoted', resources: database + app, constraints: withPromoted, then: setMeta('db-clone', 'target-role', 'Slave') },
  { title: 'a resource outside of its hours', resources: app,
    constraints: bannedIf('app', '<date_expression id="e" operation="gt" start="2020-01-01"/>') },
];
