/** The Ansible role reboots two nodes with a database. The first one comes back with a fault, or sound. */
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { avoids } from '../../../support/cib-configuration.ts';
import { awaitIdle, awaitObstacles, configure, eventually, sh } from '../../lab/support/cluster/resource-site.ts';
import { packageFile, rollOut, type Rollout } from '../../lab/support/packages/control-node.ts';
import { dpkg } from '../../lab/support/packages/package-manager.ts';
import { database, databaseSite, expectService, unitResource } from '../support/database-site.ts';

interface Fault {
  readonly title: string;
  /** Changes the disk of n1 while it is off, so that nothing can show before the reboot. */
  readonly onDisk?: string;
  /** Runs on n2 while n1 is off. */
  readonly onPeer?: string;
  /** Runs on n1 afterwards. */
  readonly repair?: string;
  readonly says: RegExp;
}

const drop = (hook: string, match: string): string =>
  `echo 'table inet site { chain rules { type filter hook ${hook} priority 0; ${match} drop; }; }' >/etc/nftables.conf`;
const openFirewall = ': >/etc/nftables.conf; nft flush ruleset';
const web = '/etc/systemd/system/web.service';

// prettier-ignore
const faults: readonly Fault[] = [
  { title: 'a saved firewall without the ring port', onDisk: drop('input', 'udp dport 5405'), repair: openFirewall, says: /does not see n2/ },
  { title: 'a saved firewall without the replication', onDisk: drop('output', 'tcp dport 6379'), repair: openFirewall, says: /the start of db failed on n1/ },
  { title: 'a lock file', onDisk: 'touch /var/lib/proxy.lock', repair: 'rm /var/lib/proxy.lock', says: /proxy cannot run on this node.*proxy.lock exists/ },
  { title: 'a typo for the database', onDisk: 'echo maxmemroy 1gb >>/etc/redis/redis.conf', repair: 'sed -i /maxmemroy/d /etc/redis/redis.conf', says: /db cannot run on this node: the start of db failed/ },
  { title: 'a database that is not installed', onDisk: 'mv /usr/bin/redis-server /root', repair: 'mv /root/redis-server /usr/bin', says: /db cannot run on this node.*(not installed|redis-server)/i },
  { title: 'a missing unit', onDisk: `mv ${web} /root`, repair: `mv /root/web.service ${web}; systemctl daemon-reload`, says: /web cannot run on this node.*not installed/i },
  { title: 'a ban', onPeer: 'crm_resource --resource front --ban --node n1', says: /cli-ban-front-on-n1 keeps front from this node/ },
  { title: 'a constraint', onPeer: `cibadmin --create --scope constraints --xml-text '${avoids('db-clone', 'n1')}'`, says: /would run nowhere: db, vip,? (and )?web.*db-clone-avoids-n1/ },
  { title: 'standby', onDisk: 'echo PCMK_node_start_state=standby >/etc/default/pacemaker', repair: ': >/etc/default/pacemaker', says: /has come back in standby/ },
  { title: 'maintenance', onPeer: 'crm_attribute --node n1 --name maintenance --update on', says: /has come back in maintenance/ },
  { title: 'red health', onPeer: "crm_attribute --node n1 --name '#health-disk' --update red", says: /health of n1 is red/ },
  { title: 'a prerequisite that stays away', onDisk: 'rmdir /mnt', repair: 'mkdir /mnt; systemctl start muster', says: /\/mnt does not exist/ },
];

const slow = { timeout: 1_800_000 };
let lab: Lab;
let n1: LabNode;
let n2: LabNode;
let round = 0;

beforeAll(async () => {
  lab = await databaseSite();
  [n1, n2] = [lab.node('n1'), lab.node('n2')];
  const { exitCode, stdout } = await play({}, { muster_reboot: false });
  expect(exitCode, stdout).toBe(0);
});

beforeEach(async () => {
  round += 1;
  await configure(n2, database);
  await sh(n2, 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 0.3; done');
  // Resources may still be starting after the last test. A start that fails during the refresh would keep its fail count.
  await awaitIdle(n2);
  await sh(n2, 'crm_resource --refresh');
  await awaitIdle(n2);
  for (const node of lab.nodes) await awaitObstacles(node);
  await eventually(() => expectService(n2));
});

afterAll(() => lab.down());

/** Rolls the file of this test out, and powers each node on again that the role has shut down. */
async function play(fault: Partial<Fault>, more: object = {}): Promise<Rollout & { rebooted: string[] }> {
  const { onDisk = '', onPeer = '' } = fault;
  const prerequisites = { [`data${round}`]: { path: '/mnt' } };
  const variables = {
    muster_package: packageFile(dpkg),
    muster_config: { version: 1, services: ['corosync', 'pacemaker'], prerequisites },
    ...{ muster_reboot: true, muster_ready_timeout: 60, muster_share_timeout: 15, ...more },
  };

  let isOver = false;
  const rebooted: string[] = [];
  const powerOnAgain = async (node: LabNode): Promise<void> => {
    await poll(`the reboot of ${node.name}`, slow.timeout, async () => isOver || !(await node.isRunning()), 200);
    if (isOver) return;
    rebooted.push(node.name);
    await node.waitForOff();
    if (node === n1) await lab.box.runChecked(['chroot', '/run/box/nodes/n1/root', 'sh', '-ec', onDisk]);
    if (node === n1) await sh(n2, onPeer);
    await node.boot();
  };
  const rollout = rollOut(lab, { n1: variables, n2: variables }).finally(() => (isOver = true));
  const [result] = await Promise.all([rollout, ...lab.nodes.map(powerOnAgain)]);
  return { ...result, rebooted };
}

const failureIn = (stdout: string): string => stdout.slice(stdout.lastIndexOf('fatal:'));

test('reboots both nodes of a sound cluster', slow, async () => {
  const { exitCode, stdout, rebooted } = await play({});
  expect({ exitCode, rebooted }, stdout).toEqual({ exitCode: 0, rebooted: ['n1', 'n2'] });
  await expectService(n1);
});

test.for(faults)('stops after a node that comes back with $title', slow, async fault => {
  onTestFinished(async () => void (await sh(n1, fault.repair ?? '')));
  const before = await n2.unit('pacemaker.service');

  const { stdout, rebooted } = await play(fault);

  expect(rebooted, stdout).toEqual(['n1']);
  expect(failureIn(stdout)).toMatch(fault.says);
  expect((await n2.unit('pacemaker.service')).invocationId).toBe(before.invocationId);
  await expectService(n2);
});

test('starts a node again if its resource fails on the other one', slow, async () => {
  onTestFinished(async () => void (await sh(n1, 'rm -f /var/lib/web.lock')));

  const { stdout, rebooted } = await play({ onDisk: 'touch /var/lib/web.lock' });

  expect(rebooted, stdout).toEqual(['n1']);
  expect(failureIn(stdout)).toMatch(/Without this node, web runs nowhere: the start of web failed on n1/);
  await eventually(() => expectService(n2));
});

test('starts a node again if the other one cannot be asked after the stop', slow, async () => {
  onTestFinished(async () => void (await n2.systemctl('start', 'ssh.service')));
  const loseSsh = async (): Promise<void> => {
    await n1.waitForUnit('pacemaker.service', 'inactive', slow.timeout);
    await sh(n2, 'systemctl stop ssh.service; pkill ^sshd');
  };

  const [{ stdout, rebooted }] = await Promise.all([play({}), loseSsh()]);

  expect(rebooted, stdout).toEqual([]);
  expect(failureIn(stdout)).toContain('n2 did not answer. The node was started again');
  expect(await n1.unit('pacemaker.service')).toMatchObject({ activeState: 'active' });
});

test('starts a node again if it refuses the reboot', slow, async () => {
  await sh(n1, 'mv /usr/sbin/shutdown /root; ln -s /bin/false /usr/sbin/shutdown');
  onTestFinished(async () => void (await sh(n1, 'mv /root/shutdown /usr/sbin')));

  const { stdout, rebooted } = await play({});

  expect(rebooted, stdout).toEqual([]);
  expect(failureIn(stdout)).toContain('Reboot command failed');
  expect(await n1.unit('pacemaker.service')).toMatchObject({ activeState: 'active' });
});

test('stops for a resource of one node only unless it may stop, and passes over an old warning', slow, async () => {
  await configure(n2, {
    ...database,
    resources: database.resources + unitResource('backup') + unitResource('retired'),
    constraints: database.constraints + avoids('backup', 'n2'),
  });
  await awaitObstacles(n1, 'resource-failed');

  const refused = await play({});
  expect(refused.rebooted, refused.stdout).toEqual([]);
  expect(failureIn(refused.stdout)).toContain('would run nowhere: backup');

  const { exitCode, stdout, rebooted } = await play({}, { muster_may_stop: ['backup'] });
  expect({ exitCode, rebooted }, stdout).toEqual({ exitCode: 0, rebooted: ['n1', 'n2'] });
  await expectService(n1);
});
