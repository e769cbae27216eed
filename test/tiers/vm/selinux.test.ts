/** A node whose kernel enforces Debian's SELinux policy. Only the domains of corosync and pacemaker are permissive. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { readReport } from '../lab/support/site.ts';
import { expectStartSoonAfter, installMuster, keepAs, setUpCluster, untilBootRunHasEnded } from './support/site.ts';

const config = `version: 1
rejoin: { afterUncleanShutdown: hold }
prerequisites:
  ring: { address: 10.77.0.11 }
  storage: { path: /run/storage }
  content: { command: [cat, /run/storage], contains: mounted }
`;

/** Has the effect of `setsebool -P`, which would build the policy anew for minutes. */
const allowExecmem = `[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'cd /sys/fs/selinux && echo 1 >booleans/allow_execmem && echo 1 >commit_pending_bools'
`;

let lab: VmLab;
let node: VmNode;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  await setUpCluster(node);
  await installMuster(node, config);
  await node.write('/etc/systemd/system/allow-execmem.service', allowExecmem);
  const written = '/etc /var /root /usr/sbin/muster /usr/lib/muster /usr/lib/systemd/system /usr/lib/tmpfiles.d';
  await node.sh(`setfiles -F /etc/selinux/default/contexts/files/file_contexts ${written}`);
  await keepAs(node, 'muster');
});
afterAll(() => lab.down());

async function bootEnforcing({ mayRunNode }: { readonly mayRunNode: boolean }): Promise<void> {
  const boolean = mayRunNode ? ['systemd.wants=allow-execmem.service'] : [];
  await node.boot({ cmdline: ['lsm=selinux', 'enforcing=1', ...boolean] });
  expect(await node.read('/sys/fs/selinux/enforce')).toBe('1');
}

async function crash(): Promise<void> {
  await node.sh('sync');
  await node.crash();
}

const provideStorage = (): Promise<void> => node.write('/run/storage', 'mounted\n');

it('a boot waits for a late prerequisite and a command, and a crash holds the node until it is released', async () => {
  await node.restore('muster');
  await bootEnforcing({ mayRunNode: true });
  await node.until(`grep -qs 'exited with 1' /run/muster/state.json`);
  await expectStartSoonAfter(node, provideStorage);
  expect(await readReport(node)).toMatchObject({ outcome: 'ready', trigger: 'boot' });
  expect((await node.muster(['status'])).stdout).toMatch(/^READY/);

  await crash();
  await bootEnforcing({ mayRunNode: true });
  await provideStorage();
  await untilBootRunHasEnded(node);
  expect(await readReport(node)).toMatchObject({ outcome: 'held' });
  expect(await node.unit('corosync.service')).toMatchObject({ inactiveExit: 0 });

  await node.sh('muster release');
  await node.waitForUnit('pacemaker.service');
});

it('the fallback starts the cluster if the policy forbids Node.js, but not after a crash', async () => {
  await node.restore('muster');
  await bootEnforcing({ mayRunNode: false });
  await node.waitForUnit('pacemaker.service');
  expect(await node.unit('muster.service')).toMatchObject({ result: 'core-dump' });

  await crash();
  await bootEnforcing({ mayRunNode: false });
  await node.waitForUnit('muster-fallback.service', 'failed');
  await node.sh('systemctl is-system-running --wait || true');
  expect(await node.unit('corosync.service')).toMatchObject({ inactiveExit: 0 });
});
