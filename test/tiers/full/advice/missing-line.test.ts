/** Three public reports of resources that failed at boot. Gluster, virsh and Ceph are stand-ins. */
import { describe, expect, it } from 'vitest';
import { primitive } from '../../../advice/support/cib.ts';
import { quickCib } from '../../../harnesses/lab/cluster-files.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab, placeCib } from '../../../harnesses/lab/lab.ts';
import {
  awaitIdle,
  awaitObstacles,
  awaitRunning,
  configure,
  eventually,
  followRemedy,
  readStatus,
  sh,
} from '../../lab/support/cluster/resource-site.ts';
import { addUnit, awaitBootRun, clusterWasNeverStarted, deploy, readFindings } from '../../lab/support/site.ts';

const file = '/etc/muster/muster.yaml';
const emptyFile = 'version: 1\nprerequisites:\n';
/** The late thing works once the test has made this file. */
const ready = '/run/ready';
const slowUnit = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'until [ -e ${ready} ]; do sleep 0.5; done'
[Install]
WantedBy=multi-user.target
`;

const prefersSecond = '<rsc_location id="l" rsc="app" node="n2" score="9"/>';
const guest = primitive('app', 'ocf:heartbeat:VirtualDomain', { config: '/srv/vms/vm.xml' });
const mountGluster = `#!/bin/sh
[ -e ${ready} ] || { echo 'Mount failed.' >&2; exit 1; }
mount -t tmpfs tmpfs "$2" && echo '<name>vm</name>' >"$2/vm.xml"
`;
const virsh = `#!/bin/sh
case "$*" in
  *domstate*) cat /run/guest 2>/dev/null || echo 'shut off' ;;
  *create*) echo running >/run/guest ;;
  *shutdown* | *destroy*) rm -f /run/guest ;;
esac
`;

async function addGluster(node: LabNode): Promise<void> {
  await node.write('/etc/fstab', 'n1:/vms /srv/vms glusterfs defaults,_netdev 0 0\n');
  await node.write('/usr/sbin/mount.glusterfs', mountGluster, 0o755);
  await node.write('/usr/bin/virsh', virsh, 0o755);
}

async function addDatabase(node: LabNode): Promise<void> {
  await addUnit(node, 'helper.service', slowUnit);
  const text = '[Unit]\nRequires=helper.service\nAfter=helper.service\n[Service]\nExecStart=/bin/sleep infinity\n';
  await node.write('/etc/systemd/system/app.service', text);
}

async function addCeph(node: LabNode): Promise<void> {
  await addUnit(node, 'ceph-mon@n1.service', slowUnit);
  await node.write('/usr/bin/rbd', '#!/bin/sh\nsystemctl is-active ceph-mon@n1\n', 0o755);
  await node.write(
    '/etc/systemd/system/app.service',
    '[Service]\nExecStartPre=/usr/bin/rbd map pool/app\nExecStart=/bin/sleep infinity\n',
  );
}

/** Boots with the thing late, and lets it come only after muster has been seen to wait for it. */
async function expectCleanBoot(node: LabNode, unit: string): Promise<void> {
  await node.poweroff();
  await node.boot();
  await eventually(async () => {
    const prerequisites = (await readStatus(node)).run?.prerequisites ?? [];
    expect(prerequisites.filter(({ seen }) => seen !== 'met')).toMatchObject([
      { detail: expect.stringContaining(unit) },
    ]);
  });
  expect(await clusterWasNeverStarted(node), await node.journal('muster.service')).toBe(true);

  await sh(node, `touch ${ready}`);
  await awaitBootRun(node);
  await awaitRunning(node, 'app');
  await awaitIdle(node);
  expect((await awaitObstacles(node)).health).toBe('OK');
}

describe('a resource that needs something late', { timeout: 600_000 }, () => {
  it.each([
    ['srv-vms.mount', guest, addGluster],
    ['helper.service', primitive('app', 'systemd:app'), addDatabase],
    ['ceph-mon@n1.service', primitive('app', 'systemd:app'), addCeph],
  ])('starts with the line of status, and with the file of init: %s', async (unit, resource, arrange) => {
    await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
    const node = lab.node('n1');
    await deploy(node, { config: emptyFile });
    await arrange(node);
    await placeCib(node, quickCib.replace('<resources/>', `<resources>${resource}</resources>`));
    await node.boot();
    await awaitBootRun(node);

    const { obstacles } = await awaitObstacles(node, 'dependency-missing', 'resource-failed');
    expect(obstacles[0]?.message).toContain('app failed to start without it');
    await sh(node, `touch ${ready}; systemctl start ${unit}`);
    await awaitObstacles(node, 'dependency-late', 'resource-failed');
    await followRemedy(node, obstacles[1]!, 'pcs resource cleanup app');
    await awaitRunning(node, 'app');

    const [late] = (await awaitObstacles(node, 'dependency-late')).obstacles;
    const line = /`([^`]*unit: [^`]*)`/.exec(late?.remedy ?? '')?.[1] ?? '';
    await node.write(file, `${emptyFile}  ${line}\n`);
    await awaitObstacles(node);
    await expectCleanBoot(node, unit);

    expect(await node.muster(['init', '--force'])).toMatchObject({ exitCode: 0 });
    await expectCleanBoot(node, unit);
  });

  it('does not miss a finished oneshot or an idle service, and leaves out what follows the cluster', async () => {
    await using lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    const [passive, active] = [lab.node('n1'), lab.node('n2')];
    const oneshot = '[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n';
    const units = 'once.service idle.service later.service skipped.service network-online.target';
    for (const node of lab.nodes) {
      await deploy(node, { config: emptyFile });
      await addUnit(node, 'once.service', oneshot);
      await addUnit(node, 'idle.service', oneshot.replace('oneshot', 'simple'));
      await addUnit(node, 'idle.socket', '[Socket]\nListenStream=/run/idle.socket\n');
      await addUnit(node, 'later.service', `[Unit]\nAfter=pacemaker.service\n${oneshot}`);
      await addUnit(node, 'skipped.service', `[Unit]\nConditionPathExists=/none\n${oneshot}`);
      await node.write(
        '/etc/systemd/system/app.service',
        `[Unit]\nRequires=${units}\nAfter=${units}\n[Service]\nExecStart=/bin/sleep infinity\n`,
      );
      await node.boot();
    }
    for (const node of lab.nodes) await awaitBootRun(node);
    await configure(active, { resources: primitive('app', 'systemd:app'), constraints: prefersSecond });
    await awaitRunning(active, 'app');

    await eventually(async () => {
      const { stdout } = await passive.muster(['init', '--stdout']);
      expect(stdout.match(/(?<=^ {2})\w+(?=:)/gm)?.toSorted()).toEqual(['idle', 'once']);
    });
    expect((await awaitObstacles(passive)).health).toBe('OK');
  });

  it('makes a passive node warn only while its mount is missing', async () => {
    await using lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    const [passive, active] = [lab.node('n1'), lab.node('n2')];
    for (const node of lab.nodes) {
      await deploy(node, { config: emptyFile });
      await addGluster(node);
      await node.boot();
    }
    for (const node of lab.nodes) await awaitBootRun(node);
    await sh(active, `touch ${ready}; systemctl start srv-vms.mount`);
    await configure(active, { resources: guest, constraints: prefersSecond });
    await awaitRunning(active, 'app');

    const { health, obstacles } = await awaitObstacles(passive, 'dependency-missing');
    expect(health).toBe('WARNING');
    expect((await readFindings(passive)).map(({ code }) => code)).not.toContain('resource-not-installed');

    await sh(passive, `touch ${ready}`);
    await followRemedy(passive, obstacles[0]!, 'systemctl start srv-vms.mount');
    expect((await awaitObstacles(passive)).health).toBe('OK');
    await sh(passive, 'umount /srv/vms');
    await awaitObstacles(passive, 'dependency-missing');
    await sh(passive, 'crm_resource --ban --resource app --node n1');
    await awaitObstacles(passive);
  });
});
