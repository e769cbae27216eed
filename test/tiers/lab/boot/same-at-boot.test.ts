/** What `muster check` finds by hand, the boot unit finds too: its sandbox changes no result, for any kind. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { contractSuites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { startNameServer, startTimeClient, startTimeServer } from '../support/daemons.ts';
import { awaitBootRun, deploy, readReport } from '../support/site.ts';

/** 107 bytes, the longest path that a socket can have. */
const longSocket = `/tmp/${'s'.repeat(102)}`;

const met: Readonly<Record<string, string>> = {
  'command-in-root': 'command: [/root/check]',
  'command-in-home': 'command: [/home/alice/check]',
  'command-in-tmp': 'command: [/tmp/check]',
  'command-in-var-tmp': 'command: [/var/tmp/check]',
  'command-linked': 'command: [linked-check]',
  'command-relative': 'command: [root/check]',
  'command-bare': 'command: [/usr/local/bin/bare]',
  'command-words': `command: [printf, "[%s]", "$HOME", "%n", "", ";"], contains: '^\\[\\$HOME\\]\\[%n\\]\\[\\]\\[;\\]$'`,
  'command-variables': 'command: [printenv, http_proxy], exit: 1',
  'command-pipe': 'command: [sh, -c, "while :; do echo; done | head -1"]',
  'command-203': 'command: [sh, -c, "exit 203"], exit: 203',
  'command-rights': 'command: [unshare, --mount, setpriv, --reuid=1, --clear-groups, "true"]',
  'path-in-home': 'path: /home/alice/check, contains: exit',
  'path-pattern': 'path: /tmp/ch*, count: 1',
  'path-of-process': 'path: /proc/1/root/etc/passwd',
  'path-in-proc': 'path: /proc/1/environ, contains: container',
  'path-in-sys': 'path: /sys/class/net/host0/operstate, contains: up',
  'path-in-cgroup': 'path: /sys/fs/cgroup/init.scope/cgroup.procs, contains: "^1$"',
  'path-of-modules': 'path: /usr/lib/modules/flag',
  'path-in-dev': 'path: /dev/lun, type: block',
  device: 'device: /dev/lun',
  mount: 'mount: /home/alice/data, writable: true, fstype: tmpfs',
  space: 'space: /home/alice/data, free: 1MiB',
  unix: `unix: ${longSocket}`,
  tcp: 'tcp: "127.0.0.1:8443"',
  http: 'http: "https://localhost:8443/", ca: /root/ca.pem',
  resolve: 'resolve: localhost',
  'resolve-by-server': 'resolve: nas.example.com, server: 10.77.0.11',
  ping: 'ping: 10.77.0.11',
  peers: 'peers: 1',
  link: 'link: host0',
  address: 'address: 10.77.0.11',
  route: 'route: 10.77.0.0/24',
  clock: 'clock: synchronised, daemon: chrony',
  unit: 'unit: server',
  dbus: 'dbus: org.freedesktop.systemd1',
  'corosync-config': 'corosync-config: valid',
  combined: 'all: [{ path: /root/check }, { any: [{ not: { command: [/root/none] } }] }]',
};

const unmet: Readonly<Record<string, string>> = {
  'command-absent': 'command: [/root/none]',
  'command-not-executable': 'command: [/root/ca.pem]',
  'command-without-interpreter': 'command: [/root/foreign]',
  'path-that-is-there': 'path: /tmp/check, absent: true',
  'mount-read-only': 'mount: /root/archive, writable: true',
  'space-too-small': 'space: /home/alice/data, free: 3MiB',
};

const lines = (entries: Readonly<Record<string, string>>, rest: string): string[] =>
  Object.entries(entries).map(([name, fields]) => `  ${name}: { ${fields}, ${rest} }`);

const config = `version: 1
prerequisites:
${[...lines(met, 'required: false, timeout: 1min'), ...lines(unmet, 'required: false, timeout: 15s')].join('\n')}
services:
  - { unit: corosync, ready: { command: [/root/check] } }
  - { unit: pacemaker, ready: { resource: job } }
`;

const arrange = `set -e
mkdir -p /home/alice/data /root/archive /usr/lib/modules
for folder in /root /home/alice /tmp /var/tmp; do printf '#!/bin/sh\\nexit 0\\n' >$folder/check; chmod 700 $folder/check; done
chown -R 1:1 /home/alice; chmod 700 /home/alice
ln -s /root/check /usr/local/bin/linked-check
echo true >/usr/local/bin/bare; echo '#!/no/such/shell' >/root/foreign; chmod +x /usr/local/bin/bare /root/foreign
touch /usr/lib/modules/flag
mknod /dev/lun b 7 7
mount -t tmpfs -o size=2M tmpfs /home/alice/data; mount -t tmpfs -o ro tmpfs /root/archive
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -keyout /root/key.pem -out /root/ca.pem
systemctl set-environment http_proxy=http://127.0.0.1:1
sed -i 's/two_node: 1/&\\n  wait_for_all: 0/' /etc/corosync/corosync.conf
systemctl start server pacemaker
until cibadmin -C -o resources -X '<primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>'; do sleep 0.2; done
until crm_resource --locate --resource job | grep -q 'running on'; do sleep 0.2; done
systemctl stop pacemaker corosync`;

const serve = `import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
const keys = { key: readFileSync('/root/key.pem'), cert: readFileSync('/root/ca.pem') };
createServer(keys, (_, response) => response.end('ok')).listen(8443);
createServer(keys).listen('${longSocket}');`;

interface Checked {
  readonly name: string;
  readonly status: string;
  readonly reason: string;
}

async function checkByHand(node: LabNode): Promise<readonly Checked[]> {
  const { stdout, stderr } = await node.muster(['check', '--format', 'json'], { timeout: 60_000 });
  if (stdout === '') throw new Error(`muster check printed nothing: ${stderr}`);
  return (JSON.parse(stdout) as { readonly prerequisites: readonly Checked[] }).prerequisites;
}

describe.each(contractSuites)('by hand and in the boot unit of %s', suite => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ suite, nodes: 2 });
    node = lab.node('n1');
    await deploy(node, { config, atBoot: false });
    await node.write(
      '/etc/systemd/system/server.service',
      '[Service]\nExecStart=/opt/muster-src/bin/node /root/server.mjs\n',
    );
    await node.write('/root/server.mjs', serve);
    await Promise.all(lab.nodes.map(member => member.boot()));
    await node.waitForBoot();
    await node.execChecked(['sh', '-c', arrange], { timeout: 120_000 });
    await startNameServer(node, { 'nas.example.com': '10.9.0.5' });
    await startTimeServer(node);
    await startTimeClient(node, node);
    await poll('the servers answer', 60_000, async () => {
      const { exitCode } = await node.muster(['check', 'http', 'unix', 'clock', 'resolve-by-server']);
      return exitCode === 0;
    });
  });
  afterAll(() => lab.down());

  it('each kind has the same result, and the services become ready', async () => {
    const byHand = await checkByHand(node);
    const failing = byHand.filter(({ status }) => status !== 'met');
    expect(
      failing.map(({ name }) => name),
      JSON.stringify(failing),
    ).toEqual(Object.keys(unmet));

    await node.systemctl('start', '--no-block', 'muster.service');
    await awaitBootRun(node, 200_000);
    const { prerequisites, services, outcome } = await readReport(node);
    const journal = await node.journal('muster.service');
    const atBoot = prerequisites.filter(({ state }) => state !== 'met');
    expect(Object.fromEntries(atBoot.map(({ name, seen, detail }) => [name, [seen, detail]])), journal).toEqual(
      Object.fromEntries(failing.map(({ name, status, reason }) => [name, [status, reason]])),
    );
    expect(prerequisites.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(met)));
    expect(
      services.filter(({ readyMs }) => readyMs !== null),
      journal,
    ).toHaveLength(2);
    expect(outcome).toBe('degraded');
  });
});
