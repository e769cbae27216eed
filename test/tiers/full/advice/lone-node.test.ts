/** A node that is alone by mistake, on real nodes: what `muster status` says, and its remedy up to a resource that runs. */
import { describe, expect, it } from 'vitest';
import type { ClusterObstacle } from '../../../../src/lib/messages/findings/findings.ts';
import { corosyncConf, quickCib } from '../../../harnesses/lab/cluster-files.ts';
import { suites, type Suite } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab, placeCib, type LabOptions } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { service } from '../../../support/cib-configuration.ts';
import {
  awaitObstacles,
  awaitRunning,
  eventually,
  followRemedy,
  installServiceAgent,
  readStatus,
  sh,
} from '../../lab/support/cluster/resource-site.ts';
import { conf } from '../../lab/support/findings/breaks.ts';
import { deploy, upByHand } from '../../lab/support/site.ts';

const config = 'version: 1\nservices: [corosync, pacemaker]\n';
const stop = 'systemctl stop pacemaker corosync';

/** The nodes run, but no cluster does. Its configuration has the resource `app`. */
async function site(suite: Suite, nodes: number, daemons: LabOptions['daemons'] = 'dummy-pcsd'): Promise<Lab> {
  const lab = await Lab.create({ suite, nodes, daemons });
  for (const node of lab.nodes) {
    await deploy(node, { config, atBoot: false });
    await installServiceAgent(node);
    await placeCib(node, quickCib.replace('<resources/>', `<resources>${service('app')}</resources>`));
    await node.boot();
  }
  for (const node of lab.nodes) await node.waitForBoot();
  return lab;
}

async function obstacleAfterUp(node: LabNode, code: string): Promise<ClusterObstacle> {
  await sh(node, 'muster up');
  const { obstacles, headline } = await awaitObstacles(node, code);
  expect(headline?.word).toBe('READY');
  return obstacles[0]!;
}

function obstacleThatSays(node: LabNode, words: string): Promise<ClusterObstacle> {
  return eventually(async () => {
    const [obstacle] = (await readStatus(node)).obstacles;
    expect(obstacle?.message).toContain(words);
    return obstacle!;
  });
}

async function works(node: LabNode): Promise<void> {
  await awaitRunning(node, 'app');
  await awaitObstacles(node);
}

async function startPcsd(lab: Lab, ...names: readonly string[]): Promise<void> {
  for (const name of names) await sh(lab.node(name), 'echo hacluster:lab | chpasswd; systemctl start pcsd');
  await sh(lab.node('n1'), `pcs host auth ${names.join(' ')} -u hacluster -p lab`);
}

describe.each(pickSuitesForTurn(suites))('a node of %s', suite => {
  it('with the sample file of the package', async () => {
    await using lab = await site(suite, 2);
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    const sample = corosyncConf(1).replace('name: lab', 'name: debian').replace('name: n1', 'name: node1');
    await n1.write(conf, sample.replace(n1.address, '127.0.0.1'));

    const obstacle = await obstacleAfterUp(n1, 'ring-loopback');
    expect(obstacle.message).toContain('sample file');
    expect((await n1.muster(['report'])).stdout).toMatch(/^READY .*, but this node forms a cluster of its own/);
    await followRemedy(n1, obstacle, stop);
    await n1.write(conf, corosyncConf(2));
    await sh(n2, 'muster up');
    await followRemedy(n1, obstacle, 'muster up');
    await works(n1);
  });

  it('whose peer has its cluster stopped, and then another port', async () => {
    await using lab = await site(suite, 2);
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    await obstacleAfterUp(n1, 'peer-unseen');
    const stopped = await obstacleThatSays(n1, 'Its cluster is stopped');

    await n2.write(conf, corosyncConf(2).replace('totem {', 'totem {\ninterface {\nlinknumber: 0\nmcastport: 5415\n}'));
    await followRemedy(n2, stopped, 'muster up');
    const other = await obstacleThatSays(n2, 'uses another port');
    await followRemedy(n2, other, `grep -e mcastport -e _addr ${conf}`);
    await n2.write(conf, corosyncConf(2));
    await sh(n2, `${stop} && muster up`);
    await works(n1);
  });

  it('that expects the votes of nodes which are not in its file', async () => {
    await using lab = await site(suite, 1);
    const n1 = lab.node('n1');
    await n1.write(conf, corosyncConf(1).replace('quorum {', 'quorum {\nexpected_votes: 3'));

    const obstacle = await obstacleAfterUp(n1, 'votes-too-high');
    expect(obstacle.remedy).toContain('remove expected_votes');
    await n1.write(conf, corosyncConf(1));
    await followRemedy(n1, obstacle, 'corosync-cfgtool -R && corosync-quorumtool -e 1');
    await works(n1);
  });

  it('whose file lists nodes that were removed long ago', async () => {
    await using lab = await site(suite, 1, 'real');
    const n1 = lab.node('n1');
    await n1.write(conf, corosyncConf(3));
    await startPcsd(lab, 'n1');

    await obstacleAfterUp(n1, 'peer-silent');
    expect((await n1.muster(['explain', 'peer-silent'])).stdout).toMatch(/pcs\s+cluster\s+node\s+remove/);
    await sh(n1, 'stonith_admin --confirm n2; stonith_admin --confirm n3');
    const [obstacle] = (await awaitObstacles(n1, 'peer-fenced')).obstacles;
    await followRemedy(n1, obstacle!, 'corosync-quorumtool -e 1');
    const remove = /pcs cluster node remove [^;]+/.exec(obstacle!.remedy)?.[0] ?? '';
    await sh(n1, remove.replace('NODE', 'n2 n3'));
    await sh(n1, `${stop} && muster up`);
    await works(n1);
  });

  it('with an old version of the file keeps the cause of its run', async () => {
    await using lab = await site(suite, 2);
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    const ofVersion = (version: number) => corosyncConf(2).replace('totem {', `totem {\nconfig_version: ${version}`);
    await n1.write(conf, ofVersion(4));
    await n2.write(conf, ofVersion(5));
    await sh(n2, 'muster up');
    await n1.muster(['up'], { timeout: 200_000 });

    const { headline } = await readStatus(n1);
    expect(headline?.why).toContain('[config-version-differs]');
    expect(headline?.remedy).toContain(`copy ${conf} from a working node`);
    await n1.write(conf, ofVersion(5));
    await sh(
      n1,
      `${/; then: (muster up[^,;]*|systemctl[^;]*)/.exec(headline?.remedy ?? '')?.[1]?.replace('--recover', '--recover --yes') ?? 'false'}`,
    );
    await works(n1);
  });

  it('whose host name has changed, without names in its file', async () => {
    await using lab = await site(suite, 2);
    const [n1, n2] = [lab.node('n1'), lab.node('n2')];
    for (const node of lab.nodes) await node.write(conf, corosyncConf(2).replaceAll(/ name: n\d\n/g, ''));
    await Promise.all(lab.nodes.map(node => sh(node, 'muster up')));
    await awaitRunning(n1, 'app');
    await sh(n2, `${stop}; hostname ip-10-77-0-12`);

    const { report } = await upByHand(n2, 'version: 1\nservices: [corosync, { unit: pacemaker, readyTimeout: 20s }]\n');
    await sh(n2, 'hostname n2');
    expect(report.diagnosis?.cause?.code, report.reason).toBe('node-unknown');
    expect(report.advice).toContain('`name:`');
    await sh(n2, /systemctl kill -s STOP[^;]+/.exec(report.advice)?.[0] ?? 'false');
    await n2.write('/etc/muster/muster.yaml', config);
    await followRemedy(n2, { remedy: report.advice }, 'muster up');
    await works(n2);
  });

  it('whose quorum server has new certificates', async () => {
    await using lab = await site(suite, 3, 'real');
    const [n1, n2, server] = [lab.node('n1'), lab.node('n2'), lab.node('n3')];
    const add = 'pcs quorum device add model net host=n3 algorithm=ffsplit';
    for (const node of [n1, n2]) await node.write(conf, corosyncConf(2));
    await sh(server, 'systemctl start corosync-qnetd');
    await startPcsd(lab, 'n1', 'n2', 'n3');
    await sh(n1, add);
    const folder = '/etc/corosync/qnetd';
    await sh(
      server,
      `systemctl stop corosync-qnetd; rm -r ${folder}/nssdb; corosync-qnetd-certutil -i; chown -R coroqnetd: ${folder}; systemctl start corosync-qnetd`,
    );
    await n2.cut();

    const file =
      'version: 1\nservices: [corosync, { unit: corosync-qdevice, required: false, readyTimeout: 5s }, pacemaker]\n';
    await upByHand(n1, file);
    const [obstacle] = (await awaitObstacles(n1, 'qdevice-dropped', 'peer-silent')).obstacles;
    expect(await sh(server, 'journalctl -u corosync-qnetd | tail')).toMatch(/certificate/i);
    await n2.heal();
    await sh(n2, 'systemctl start corosync pacemaker');
    await followRemedy(n1, obstacle!, 'pcs quorum device remove');
    await sh(n1, add);
    await works(n1);
  });

  it('that is a remote node which the cluster has given up', async () => {
    await using lab = await site(suite, 2);
    const [member, remote] = [lab.node('n1'), lab.node('n2')];
    for (const node of lab.nodes) await node.write('/etc/pacemaker/authkey', 'secret\n'.repeat(100));
    await member.write(conf, corosyncConf(1));
    await sh(member, 'muster up');
    const connection =
      '<primitive id="n2" class="ocf" provider="pacemaker" type="remote"><operations><op id="n2-start" name="start" interval="0" timeout="5s"/></operations></primitive>';
    await sh(member, `cibadmin -C -o resources -X '${connection}'`);
    await sh(member, `cibadmin -C -o constraints -X '<rsc_location id="l" rsc="app" node="n1" score="-INFINITY"/>'`);

    const [failed] = (await awaitObstacles(member, 'resource-failed')).obstacles;
    expect(failed).toMatchObject({ resources: ['n2'], command: 'pcs resource cleanup n2' });
    expect(failed?.message).toContain('1 more resource waits');
    await upByHand(remote, 'version: 1\nservices: [pacemaker_remote]\n');
    const { obstacles, health } = await awaitObstacles(remote, 'remote-unconnected');
    expect(health).toBe('WARNING');
    await followRemedy(member, obstacles[0]!, 'pcs resource cleanup n2');
    await works(member);
    await awaitObstacles(remote);
  });
});

it('a failed prerequisite shows its last log line', async () => {
  await using lab = await site('trixie', 1);
  const n1 = lab.node('n1');
  await n1.write(
    '/etc/systemd/system/store.service',
    "[Service]\nType=oneshot\nExecStart=sh -c 'echo bad CHAP secret; exit 7'\n",
  );
  await sh(n1, 'systemctl daemon-reload; ! systemctl start store');
  await poll('the journal has it', 30_000, async () => (await n1.journal('store.service')).includes('Failed with'));

  const { report } = await upByHand(n1, `${config}prerequisites: { store: { unit: store.service } }\n`);
  expect(report.reason).toMatch(/status 7.*its last log line: bad CHAP secret$/);
});
