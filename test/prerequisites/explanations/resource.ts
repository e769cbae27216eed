import type { ScriptedAnswer } from '../../harnesses/simulation/commands.ts';
import { specOf, type Explanation } from '../support/explain.ts';

const crmMon = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'];
const crmNode = ['crm_node', '--name'];

interface Said {
  readonly resources?: string;
  readonly failures?: string;
  readonly standby?: boolean;
  /** More of this node. */
  readonly node?: string;
  /** Of the whole cluster. */
  readonly options?: string;
  readonly dc?: boolean;
}

/** As n1 sees a cluster of n1 and n2. */
export function monOf({
  resources = '',
  failures = '',
  standby = false,
  dc = true,
  node = '',
  options = '',
}: Said): string {
  const settings = options === '' ? '' : `<cluster_options ${options}/>`;
  const nodes = `<node name="n1" id="1" online="true" standby="${String(standby)}" ${node}/><node name="n2" id="2" online="true"/>`;
  return `<pacemaker-result><summary><current_dc present="${String(dc)}" name="n2"/>${settings}</summary><nodes>${nodes}</nodes><resources>${resources}</resources><failures>${failures}</failures><status code="0"/></pacemaker-result>`;
}

/** An element of crm_mon. */
export function primitive(id: string, nodes: readonly string[], more = '', agent = 'ocf:heartbeat:Dummy'): string {
  const role = nodes.length > 0 ? 'Started' : 'Stopped';
  const standard = `active="${String(nodes.length > 0)}" ${more.includes('managed=') ? '' : 'managed="true"'}`;
  const own = more.includes('role=') && !more.includes('target_role=') ? more : `role="${role}" ${more}`;
  const places = nodes.map(name => `<node name="${name}"/>`).join('');
  return `<resource id="${id}" resource_agent="${agent}" ${standard} ${own}>${places}</resource>`;
}

interface Row extends Omit<Explanation, 'spec' | 'world'> {
  readonly said?: Said;
  readonly name?: string;
  readonly anywhere?: boolean;
  readonly mon?: ScriptedAnswer;
  readonly node?: ScriptedAnswer;
}

const group = (first: readonly string[], second: readonly string[]) =>
  `<group id="web">${primitive('fs', first)}${primitive('vip', second)}</group>`;
const clone = (...nodes: readonly string[]) =>
  `<clone id="dlm-clone">${nodes.map(node => primitive('dlm', [node])).join('')}${primitive('dlm', [])}</clone>`;
const container = (number: number, node: string, inside = '') =>
  `<replica id="${number}">${primitive(`b-podman-${number}`, [node])}${inside}</replica>`;
/** `app`: more of the application in it; false: it does not run. */
const replica = (number: number, node: string, app: string | false = '') => {
  const application = primitive('app', app === false ? [] : [`b-${number}`], app || '');
  return container(number, node, `${application}${primitive(`b-${number}`, [node], '', 'ocf:pacemaker:remote')}`);
};

export const resources: readonly Explanation[] = (
  [
    {
      title: 'it runs here',
      said: { resources: primitive('vip', ['n1']) },
      status: 'met',
      reason: 'vip is active here (n1)',
    },
    {
      title: 'it runs on another node, and `anywhere: true`',
      anywhere: true,
      said: { resources: primitive('vip', ['n2']) },
      status: 'met',
      reason: 'vip is active on n2',
    },
    {
      title: 'a group, all of which runs here',
      name: 'web',
      said: { resources: group(['n1'], ['n1']) },
      status: 'met',
      reason: 'web is active here (n1)',
    },
    {
      title: 'a clone with an instance here, or the primitive in it',
      name: 'dlm',
      said: { resources: clone('n2', 'n1') },
      status: 'met',
      reason: 'dlm is active here (n1)',
    },
    {
      title: 'a bundle with a replica here',
      name: 'b',
      said: { resources: `<bundle id="b">${replica(0, 'n2', false)}${replica(1, 'n1')}</bundle>` },
      status: 'met',
      reason: 'b is active here (n1)',
    },
    {
      title: 'a bundle of containers only, one of them here',
      name: 'b',
      said: { resources: `<bundle id="b">${container(0, 'n2')}${container(1, 'n1')}</bundle>` },
      status: 'met',
      reason: 'b is active here (n1)',
    },
    {
      title: 'what runs in a bundle, with a replica here',
      name: 'app',
      said: { resources: `<bundle id="b">${replica(0, 'n2')}${replica(1, 'n1')}</bundle>` },
      status: 'met',
      reason: 'app is active here (n1)',
    },
    {
      title: 'an instance of a clone is blocked on another node',
      name: 'dlm',
      said: {
        resources: `<clone id="dlm-clone">${primitive('dlm', ['n2'], 'failed="true" blocked="true"')}${primitive('dlm', ['n1'])}</clone>`,
      },
      status: 'met',
      reason: 'dlm is active here (n1)',
    },
    {
      title: 'no such resource',
      status: 'unmet',
      reason: 'the resource vip does not exist',
      hint: 'list the names: crm_resource --list',
    },
    { title: 'stopped', said: { resources: primitive('vip', []) }, status: 'unmet', reason: 'vip is stopped' },
    {
      title: 'it is not to run',
      said: { resources: primitive('vip', [], 'target_role="Stopped"') },
      status: 'unmet',
      reason: 'vip is stopped, because its target-role is Stopped',
      hint: 'start it: pcs resource enable vip',
    },
    {
      title: 'starting',
      said: { resources: primitive('vip', [], 'role="Starting"') },
      status: 'unmet',
      reason: 'vip is starting',
    },
    {
      title: 'starting, and told as active',
      said: { resources: primitive('vip', ['n1'], 'role="Starting"') },
      status: 'unmet',
      reason: 'vip is starting',
    },
    {
      title: 'starting on another node',
      said: { resources: primitive('vip', ['n2'], 'role="Starting"') },
      status: 'unmet',
      reason: 'vip is starting on n2, not here (n1)',
    },
    {
      title: 'starting, and `anywhere: true`',
      anywhere: true,
      said: { resources: primitive('vip', ['n2'], 'role="Starting"') },
      status: 'unmet',
      reason: 'vip is starting',
    },
    {
      title: 'on another node',
      said: { resources: primitive('vip', ['n2']) },
      status: 'unmet',
      reason: 'vip is active on n2, not here (n1)',
    },
    {
      title: 'a member of a group is missing',
      name: 'web',
      said: { resources: group(['n1'], []) },
      status: 'unmet',
      reason: 'vip in web is stopped',
    },
    {
      title: 'the replica of a bundle here lacks its application',
      name: 'b',
      said: { resources: `<bundle id="b">${replica(0, 'n2')}${replica(1, 'n1', false)}</bundle>` },
      status: 'unmet',
      reason: 'app in b is stopped',
    },
    {
      title: 'the application of the replica here is starting',
      name: 'b',
      said: { resources: `<bundle id="b">${replica(0, 'n2')}${replica(1, 'n1', 'role="Starting"')}</bundle>` },
      status: 'unmet',
      reason: 'app in b is starting',
    },
    {
      title: 'the application of the replica here has failed',
      name: 'b',
      said: { resources: `<bundle id="b">${replica(0, 'n2')}${replica(1, 'n1', 'failed="true"')}</bundle>` },
      status: 'unmet',
      reason: 'app in b has failed on b-1',
      hint: 'see why: crm_mon -1 --failcounts; journalctl -b -u pacemaker',
    },
    {
      title: 'no container of a bundle is here',
      name: 'b',
      said: { resources: `<bundle id="b">${container(0, 'n2')}${container(1, 'n3')}</bundle>` },
      status: 'unmet',
      reason: 'b-podman-0 in b is active on n2, not here (n1)',
    },
    {
      title: 'this node is in standby',
      said: { resources: primitive('vip', []), standby: true },
      status: 'unmet',
      reason: 'vip is stopped, because this node (n1) is in standby',
      hint: 'end the standby: pcs node unstandby n1',
    },
    {
      title: 'the cluster is in maintenance',
      said: { resources: primitive('vip', [], 'managed="false"'), options: 'maintenance-mode="true"' },
      status: 'unmet',
      reason: 'vip is stopped, because the cluster is in maintenance',
      hint: 'end the maintenance: pcs property set maintenance-mode=false',
    },
    {
      title: 'this node is in maintenance',
      said: { resources: primitive('vip', []), node: 'maintenance="true"' },
      status: 'unmet',
      reason: 'vip is stopped, because this node (n1) is in maintenance',
      hint: 'end the maintenance: pcs node unmaintenance n1',
    },
    {
      title: 'it is unmanaged',
      said: { resources: primitive('vip', [], 'managed="false"') },
      status: 'unmet',
      reason: 'vip is stopped, because it is unmanaged',
      hint: 'let the cluster manage it: pcs resource manage vip',
    },
    {
      title: 'the cluster stops all resources',
      said: { resources: primitive('vip', []), options: 'stop-all-resources="true"' },
      status: 'unmet',
      reason: 'vip is stopped, because stop-all-resources is set',
      hint: 'end it: crm_attribute --name stop-all-resources --delete',
    },
    {
      title: 'it waits for the node that was shut down',
      said: { resources: primitive('vip', [], 'locked_to="n2"') },
      status: 'unmet',
      reason: 'vip is stopped, because it waits for n2, where it ran before that node was shut down (shutdown-lock)',
      hint: 'start n2, or let it run elsewhere: crm_resource --refresh --resource vip --node n2',
    },
    {
      title: 'its monitor fails',
      said: { resources: primitive('vip', ['n1'], 'failed="true"') },
      status: 'unmet',
      reason: 'vip has failed on n1',
      hint: 'see why: crm_mon -1 --failcounts; journalctl -b -u pacemaker',
    },
    {
      title: 'its start failed',
      said: {
        resources: primitive('vip', []),
        failures: '<failure op_key="vip_start_0" node="n1" exitstatus="error" exitreason="no such interface"/>',
      },
      status: 'unmet',
      reason: 'vip is stopped, because vip_start_0 failed on n1: no such interface',
      hint: 'fix that, then: crm_resource --cleanup --resource vip',
    },
    {
      title: 'its stop failed, and there is no fencing',
      said: { resources: primitive('vip', ['n2'], 'failed="true" blocked="true"') },
      status: 'unmet',
      reason: 'vip is blocked on n2, so pacemaker does nothing more about it',
      hint: 'see what failed: crm_mon -1 --failcounts; fix it, then: crm_resource --cleanup --resource vip',
    },
    {
      title: 'no DC yet',
      said: { resources: primitive('vip', []), dc: false },
      status: 'unmet',
      reason: 'vip is not started, because this node has not found a DC yet',
    },
    {
      title: 'pacemaker does not answer',
      mon: { exitCode: 102 },
      status: 'unmet',
      reason: 'vip: pacemaker does not answer yet',
    },
    {
      title: 'its controller does not answer',
      said: { resources: primitive('vip', ['n1']) },
      node: { exitCode: 102 },
      status: 'unmet',
      reason: 'vip cannot be checked, because pacemaker does not say which node this is',
    },
    {
      title: '`crm_mon` is missing',
      mon: { exitCode: undefined, spawnError: 'ENOENT' },
      status: 'unknown',
      reason: 'vip: crm_mon cannot be run (ENOENT)',
      hint: 'install the package pacemaker-cli-utils (Debian, Ubuntu) or pacemaker-cli',
    },
  ] satisfies readonly Row[]
).map(({ said = {}, name = 'vip', anywhere = false, mon, node, ...row }: Row) => ({
  ...row,
  spec: specOf('resource', { resource: name, anywhere }),
  world: ({ commands }) => {
    commands.answer(crmMon, mon ?? { stdout: monOf(said) });
    commands.answer(crmNode, node ?? { stdout: 'n1\n' });
  },
}));
