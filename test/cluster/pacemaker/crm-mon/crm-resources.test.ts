import { describe, expect, test } from 'vitest';
import { listResourcesActiveOnNode, parseCrmMonOutput } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { ended, fixture, notInstalled, pacemakers, timedOut } from '../../../start/daemons/fixtures.ts';

function view(version: string, name: string) {
  const read = parseCrmMonOutput(fixture(version, name));
  if ('reason' in read) throw new Error(read.reason);
  return read;
}

describe.each(pacemakers)('%s', version => {
  test('reports what is active where, through clones and groups', () => {
    const read = view(version, 'three-resources');
    expect(listResourcesActiveOnNode('n1', read).map(({ id, agent }) => `${id} ${agent}`)).toEqual([
      'dlm ocf:pacemaker:controld',
      'lvmlockd ocf:heartbeat:lvmlockd',
      'ip ocf:heartbeat:Dum',
      'www ocf:heartbeat:Dum',
      'other ocf:heartbeat:Dum',
    ]);
    expect(listResourcesActiveOnNode('n2', read).map(({ id }) => id)).toEqual(['dlm', 'lvmlockd', 'fence-all']);
    expect(read.resources.every(({ managed, stopping }) => managed && !stopping)).toBe(true);
    expect([read.toBeFenced, read.noQuorumPolicy]).toEqual([[], 'stop']);
  });

  test.each([
    ['three-unmanaged', ['other']],
    ['three-maintenance-mode', ['dlm', 'lvmlockd', 'ip', 'www', 'other']],
    ['three-node-maintenance', ['dlm', 'lvmlockd', 'ip', 'www', 'other']],
  ])('%s: unmanaged on this node', (name, unmanaged) => {
    const here = listResourcesActiveOnNode('n1', view(version, name));
    expect(here.filter(({ managed }) => !managed).map(({ id }) => id)).toEqual(unmanaged);
  });

  test('a resource that is being stopped is active nowhere', () => {
    const stopping = view(version, 'three-stopping').resources.filter(resource => resource.stopping);
    expect(stopping.map(({ id, nodes }) => [id, nodes])).toContainEqual(['www', []]);
  });

  test('a node that is unclean or being fenced is to be fenced, and named once', () => {
    expect(view(version, 'three-fencing').toBeFenced).toEqual(['n3']);
  });

  test('where fencing is disabled an unclean node is not to be fenced', () => {
    const { stdout, ...rest } = fixture(version, 'two-peer-unclean');
    const disabled = stdout.replace(/stonith-enabled="[a-z]+"/, 'stonith-enabled="false"');
    const enabled = stdout.replace(/stonith-enabled="[a-z]+"/, 'stonith-enabled="true"');
    expect(parseCrmMonOutput({ ...rest, stdout: disabled })).toMatchObject({ toBeFenced: [] });
    expect(parseCrmMonOutput({ ...rest, stdout: enabled })).toMatchObject({ toBeFenced: ['n2'] });
  });

  test('before the first DC nobody is to be fenced, though crm_mon calls all unclean', () => {
    expect(view(version, 'starting-without-dc').toBeFenced).toEqual([]);
  });

  test('a node with a single resource, or none', () => {
    expect(listResourcesActiveOnNode('alpha', view(version, 'single-online'))).toEqual([]);
    const recorded = fixture(version, 'three-resources');
    const stdout = recorded.stdout
      .replace(/<clone[\s\S]*<\/group>\n/, '')
      .replace(/<resource id="fence-all[\s\S]*?<\/resource>/, '');
    const read = parseCrmMonOutput({ ...recorded, stdout });
    expect('resources' in read && listResourcesActiveOnNode('n1', read).map(({ id }) => id)).toEqual(['other']);
  });

  test.each([
    ['down', /^pacemaker does not answer yet$/],
    ['corosync-killed', /no connection to the cluster/],
  ])('%s: says why it cannot be known', (name, reason) => {
    expect(parseCrmMonOutput(fixture(version, name))).toMatchObject({
      reason: expect.stringMatching(reason) as string,
    });
  });
});

test('an agent is called the same by a pacemaker that writes two colons before its name', () => {
  const { stdout, ...rest } = fixture('pacemaker-2.1.5', 'three-resources');
  const read = parseCrmMonOutput({ ...rest, stdout: stdout.replaceAll(/"ocf:(\w+):/g, '"ocf::$1:') });
  expect(stdout).not.toContain('ocf::');
  expect('resources' in read && listResourcesActiveOnNode('n2', read).map(({ agent }) => agent)).toEqual(
    listResourcesActiveOnNode('n2', view('pacemaker-2.1.5', 'three-resources')).map(({ agent }) => agent),
  );
});

test.each([
  ['hangs', timedOut, /did not answer within 10s/],
  ['is not installed', notInstalled, /cannot be run/],
  ['prints something else', ended(0, 'hello'), /something other/],
])('crm_mon %s: says so', (_, result, reason) => {
  expect(parseCrmMonOutput(result)).toMatchObject({ reason: expect.stringMatching(reason) as string });
});

test('an error about the configuration is not reported as a lost connection', () => {
  const { stdout, ...rest } = fixture('pacemaker-3.0.0', 'corosync-killed');
  const error = '<error>Update does not conform to the configured schema</error>';
  expect(parseCrmMonOutput({ ...rest, stdout: stdout.replace(/<error>.*?<\/error>/s, error) })).toMatchObject({
    reason: expect.stringContaining('cannot read its configuration: Update does not conform') as string,
  });
});
