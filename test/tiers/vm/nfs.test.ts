/** A node that mounts from an NFS server outside the cluster. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { entries } from '../full/support/dead-server.ts';
import { readReport } from '../lab/support/site.ts';
import type { Server } from '../../harnesses/vm/outside.ts';
import { startNfsServer } from '../../harnesses/vm/nfs-server.ts';
import { VmLab } from '../../harnesses/vm/vm-lab.ts';
import type { VmNode } from '../../harnesses/vm/vm-node.ts';
import { example, recipes } from './support/manual.ts';
import {
  configPath,
  expectStartSoonAfter,
  installMuster,
  keepAs,
  setUpCluster,
  untilBootRunHasEnded,
  untilMounted,
  untilMusterWaitsFor,
} from './support/site.ts';

const fstabLine = (path: string): string => `nas.example.com:/export ${path} nfs4 hard,actimeo=1,_netdev,nofail 0 0\n`;

let lab: VmLab;
let node: VmNode;
let server: Server | undefined;

beforeAll(async () => {
  lab = await VmLab.create();
  node = lab.node('n1');
  await setUpCluster(node);
  await node.write('/etc/fstab', fstabLine('/srv/shared'));
  await node.sh(`echo '10.9.0.1 nas.example.com' >>/etc/hosts; mkdir /srv/shared`);
  await installMuster(node, recipes('NFS server outside the cluster'));
  await keepAs(node, 'muster');
});
afterAll(() => lab.down());

async function begin(prepare?: () => Promise<unknown>): Promise<void> {
  await server?.kill();
  await node.restore('muster');
  if (prepare) await node.change(prepare);
}

async function serve(share?: string): Promise<void> {
  await server?.kill();
  server = await startNfsServer(lab.outside, share);
}

it('a server that answers before it has the export is used at once with the recipe', async () => {
  await begin();
  await serve('other');
  await node.boot();
  await node.until(`[ "$(journalctl --boot --unit srv-shared.mount | grep -c 'Failed to mount')" -ge 4 ]`);
  await expectStartSoonAfter(node, () => serve());
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
});

it('a server that comes after the mount of the boot has given up is used at once with the example', async () => {
  await begin(() => node.write(configPath, example('nfs-chrony')));
  await node.cut('san0');
  await serve();
  await node.boot();
  await node.waitForUnit('srv-shared.mount', 'failed');
  // The lab has no time server, so the clock costs its timeout.
  await node.until(`journalctl --boot --unit muster | grep -q 'clock: not met '`);
  await expectStartSoonAfter(node, () => node.heal('san0'));
  expect(await readReport(node)).toMatchObject({
    outcome: 'degraded',
    reason: expect.stringMatching(/optional: clock$/) as string,
  });
});

it('a /home that hangs keeps no later invocation from starting the cluster', async () => {
  await begin(async () => {
    await node.write('/etc/fstab', fstabLine('/home'));
    await node.write(configPath, 'version: 1\ndeadline: 20s\nprerequisites:\n  storage: { path: /run/storage }\n');
  });
  await serve();
  await node.boot();
  await untilMounted(node, '/home');
  await node.cut('san0');
  const { restarts } = await node.unit('muster.service');
  await node.until(`[ "$(systemctl show --value -p NRestarts muster)" -gt ${restarts} ]`);
  await untilMusterWaitsFor(node, 'storage');
  expect(await node.exec(['timeout', '-s', 'KILL', '3', 'stat', '/home/any'])).not.toMatchObject({ exitCode: 1 });
  await expectStartSoonAfter(node, () => node.write('/run/storage', ''));
  expect(await readReport(node)).toMatchObject({ outcome: 'ready', trigger: 'boot' });
});

it('optional prerequisites on a mount that hangs cost their timeout, and status still answers', async () => {
  await begin();
  await serve();
  await node.boot();
  await untilBootRunHasEnded(node);
  const optional = 'required: false, timeout: 15s';
  await node.write(
    configPath,
    `version: 1
prerequisites:
  marker: { path: /srv/shared/a, contains: x, ${optional} }
  many: { path: "/srv/shared/b/*", count: 2, ${optional} }
  room: { space: /srv/shared, free: 1%, ${optional} }
  list: { command: [ls, /srv/shared/c], ${optional} }
`,
  );
  await node.sh('muster down');
  await node.cut('san0');
  await node.sh('sleep 2');
  const before = await node.now();
  await node.systemctl('restart', 'muster');
  expect((await node.unit('pacemaker.service')).activeEnter - before).toBeLessThan(30_000);
  expect(await readReport(node)).toMatchObject({ outcome: 'degraded' });
  expect(await node.muster(['status', '--check'])).toMatchObject({ exitCode: 1 });
});

it.each([
  ['path', '/srv/auto/.exported'],
  ['command', '[ls, /srv/auto/.exported]'],
])('the checks of a %s leave an automount alive while the server refuses the mount', async (kind, value) => {
  await begin(async () => {
    await node.write('/etc/fstab', fstabLine('/srv/auto').replace('nofail', 'x-systemd.automount'));
    await node.write(configPath, `version: 1\nprerequisites:\n  share: { ${kind}: ${value} }\n`);
  });
  await serve('other');
  await node.boot();
  const failures = `"$(journalctl --boot --unit srv-auto.mount | grep -c 'Failed to mount')"`;
  await node.until(`[ ${failures} -ge 8 ] || systemctl -q is-failed srv-auto.automount`);
  expect(await node.unit('srv-auto.automount')).toMatchObject({ activeState: 'active' });
  await serve();
  expect(await untilBootRunHasEnded(node)).toBe('active');
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
});

it('a dead server holds up only its own entries, however many, and they are met when it is back', async () => {
  const automount = fstabLine('/srv/auto').replace('nofail', 'x-systemd.automount');
  await begin(() => node.write('/etc/fstab', fstabLine('/srv/shared') + automount));
  await serve();
  await node.boot();
  await untilBootRunHasEnded(node);
  const optional = 'required: false, timeout: 15s';
  const prerequisites = [
    entries(20, `share#: { path: /srv/shared/share#, ${optional} }`),
    entries(20, `linked#: { path: /srv/link/linked#, ${optional} }`),
    entries(2, `check#: { command: [/srv/shared/check#], ${optional} }`),
    `  socket: { unix: /srv/shared/socket, ${optional} }\n`,
    '  data: { path: /srv/shared/data }\n',
    '  unlocked: { path: /srv/shared/lock, absent: true }\n',
    '  automount: { path: /srv/auto }\n',
    '  local: { path: /run/local }\n',
  ];
  await node.write(configPath, `version: 1\nprerequisites:\n${prerequisites.join('')}`);
  await node.sh('ln -s shared /srv/link; muster down');
  await node.cut('san0');
  await node.systemctl('restart', '--no-block', 'muster');
  await node.until(`journalctl --boot --unit muster | grep -q 'linked19: not met '`);

  await node.sh('touch /run/local; muster skip data');
  await node.until(`journalctl --boot --unit muster | grep -q '/run/local exists'`);
  const { stdout } = await node.muster(['status']);
  expect(stdout).toContain('/srv/shared/lock did not answer');
  expect(stdout).toMatch(/\/srv\/auto (did not answer|cannot be checked)/);
  const waits = await node.sh('cat /proc/"$(systemctl show --value -p MainPID muster)"/task/*/stack');
  expect(waits, 'no thread of muster waits for the server').not.toMatch(/nfs|sunrpc/);
  expect(await node.unit('corosync.service')).toMatchObject({ activeState: 'inactive' });

  await node.heal('san0');
  expect(await untilBootRunHasEnded(node)).toBe('active');
  expect(await readReport(node)).toMatchObject({ outcome: 'degraded' });
  expect(await node.unit('pacemaker.service')).toMatchObject({ activeState: 'active' });
});
