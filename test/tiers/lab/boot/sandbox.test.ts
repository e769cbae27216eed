/** The boot unit as it is installed, in its sandbox: it sees and does what it has to, with few of root's rights. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import { contractSuites, isFull, suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { startNameServer } from '../support/daemons.ts';
import { story } from '../support/journal.ts';
import { addUnit, awaitBootRun, deploy, dropIn, readReport } from '../support/site.ts';

/** Each kind once, and what a sandbox could hide: homes, temporary files, devices, processes. */
const config = `version: 1
prerequisites:
  unit:      { unit: backup }
  mount:     { mount: /srv/data, writable: true, fstype: tmpfs }
  late:      { mount: /srv/late, writable: true }
  home:      { path: /home/alice/ready }
  root:      { path: /root/ready }
  tmp:       { path: /tmp/ready }
  linked:    { path: /srv/to-home/ready, contains: "^yes" }
  device:    { path: /dev/flag }
  link:      { link: host0 }
  address:   { address: 10.77.0.11 }
  route:     { route: 10.77.0.0/24 }
  clock:     { clock: synchronised, daemon: chrony, required: false, timeout: 3s }
  tcp:       { tcp: "127.0.0.1:3260" }
  unix:      { unix: /tmp/server.sock }
  http:      { http: "http://127.0.0.1:8080/", status: 200 }
  resolve:   { resolve: nas.example.com, to: 10.9.0.5, server: 10.77.0.11 }
  ping:      { ping: 10.77.0.11 }
  writes:    { command: [sh, -c, "echo >/srv/data/x && echo >/var/tmp/x && rm -f /dev/made && mknod /dev/made c 1 3 && setpriv --reuid=1 --clear-groups true && pgrep -x systemd-logind"] }
  words:     { command: [sh, -c, "test \\"$0\\" = 'a $$ b' && echo \\"$HOME\\"", 'a $$ b'], contains: "^/root$" }
  signal:    { not: { command: [sh, -c, "kill -SEGV $$"] } }
  absent:    { command: [/opt/none/check], required: false, timeout: 2s }
  slow:      { command: [sleep, "60"], tryTimeout: 300ms, required: false, timeout: 2s }
  bus:       { dbus: org.freedesktop.login1 }
  together:  { all: [ { path: /tmp/ready }, { atLeast: { count: 1, of: [ { path: /none }, { path: /root } ] } } ] }
services:
  - corosync
  - pacemaker
`;

const serve = `import { createServer } from 'node:http';
createServer((_, response) => response.end('ok')).listen(8080);
createServer().listen('/tmp/server.sock');
createServer().listen(3260, '127.0.0.1');`;

/** A hook has the limits of muster itself. The variable names a folder that is not there, which must do no harm. */
const ofTheSite = `[Service]
Environment=MUSTER_VIEW=/run/muster/view
ExecStartPre=/bin/sh -c 'for d in /etc/systemd/system/other.service.d /run/muster; do mkdir -p $$d && echo >$$d/written; done'
`;

describe.each(suites)('the sandbox of the boot unit on %s', suite => {
  let lab: Lab;
  let node: LabNode;
  let report: Report;
  let main: string;

  beforeAll(async () => {
    lab = await Lab.create({ suite });
    node = lab.node('n1');
    await deploy(node, { config });
    await addUnit(node, 'backup.service', '[Service]\nExecStart=sleep infinity\n');
    await addUnit(node, 'server.service', '[Service]\nExecStart=/opt/muster-src/bin/node /root/server.mjs\n');
    await node.write('/root/server.mjs', serve);
    await dropIn(node, 'muster.service', ofTheSite);
    await node.boot();
    await poll('muster waits', 30_000, async () => (await node.exec(['pgrep', '-f', 'dist/muster up'])).exitCode === 0);
    main = (await node.execChecked(['systemctl', 'show', '--value', '--property=MainPID', 'muster.service'])).trim();
  });
  afterAll(() => lab.down());

  it('has the namespaces of the node, and so its mounts, processes and host name', async () => {
    const namespaces = async (pid: string) => await node.execChecked(['sh', '-c', `readlink /proc/${pid}/ns/*`]);
    expect(await namespaces(main)).toContain('mnt:');
    expect(await namespaces(main)).toBe(await namespaces('1'));
  });

  it('keeps only the capabilities that reading needs, and filters system calls', async () => {
    const status = await node.execChecked(['grep', '-E', '^(CapBnd|NoNewPrivs|Seccomp):', `/proc/${main}/status`]);
    // The lab withholds CAP_SYS_RAWIO from the whole node.
    expect(status.trim().replaceAll('\t', ' ')).toBe('CapBnd: 0000000400281006\nNoNewPrivs: 1\nSeccomp: 2');
  });

  it('may write drop-ins, and files in /run/muster', async () => {
    expect(await node.read('/etc/systemd/system/other.service.d/written')).toBe('\n');
    expect(await node.read('/run/muster/written')).toBe('\n');
  });

  it('sees prerequisites of all kinds become met, and starts the cluster', async () => {
    await node.execChecked(['sh', '-c', 'mkdir -p /srv/data /srv/late && mount -t tmpfs -o ro tmpfs /srv/data']);
    await poll('the mount is seen', 20_000, async () =>
      (await node.journal('muster.service')).includes('/srv/data is mounted read-only'),
    );
    await startNameServer(node, { 'nas.example.com': '10.9.0.5' });
    await node.execChecked([
      'sh',
      '-c',
      'mkdir -m 700 /home/alice && chown 1:1 /home/alice && echo yes >/home/alice/ready && ln -s /home/alice /srv/to-home && touch /root/ready /tmp/ready /dev/flag',
    ]);
    await node.execChecked(['mount', '-o', 'remount,rw', '/srv/data']);
    await node.execChecked(['mount', '-t', 'tmpfs', 'tmpfs', '/srv/late']);
    await awaitBootRun(node);
    report = await readReport(node);
    const unmet = report.prerequisites.filter(({ state }) => state !== 'met').map(({ name }) => name);
    expect(unmet.toSorted(), await node.journal('muster.service')).toEqual(['absent', 'clock', 'slow']);
    expect(report.outcome).toBe('degraded');
  });

  it('leaves neither units nor journal lines of its commands behind', async () => {
    expect(
      await node.execChecked(['systemctl', 'list-units', '--all', '--plain', '--no-legend', 'muster-look-*']),
    ).toBe('');
    expect(await node.journal()).not.toContain('muster-look-');
  });
});

/** A file system whose program answers nothing, as a network file system whose server is gone. */
const hang = `[Service]
Type=notify
NotifyAccess=all
ExecStart=/bin/sh -c 'exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 silent /%i && systemd-notify --ready && exec sleep infinity'
`;

const inHome = `version: 1
prerequisites:
  file:    { path: /home/alice/ready, required: false, timeout: 2s }
  program: { command: [/home/alice/check], tryTimeout: 200ms, required: false, timeout: 2s }
services: [corosync, pacemaker]
`;

describe.runIf(isFull).each(contractSuites)('the boot unit on a damaged node of %s', suite => {
  it('starts the cluster while /home and /root hang', async () => {
    await using lab = await Lab.create({ suite });
    const node = lab.node('n1');
    await deploy(node, { config: inHome, atBoot: false });
    await node.write('/etc/systemd/system/hang@.service', hang);
    await node.boot();
    await node.waitForBoot();
    await node.execChecked(['sh', '-c', '[ -e /dev/fuse ] || mknod /dev/fuse c 10 229']);
    // The lab searches this PATH inside the node, and a home in it would hang the test itself.
    vi.stubEnv('PATH', '/usr/sbin:/usr/bin:/sbin:/bin');
    onTestFinished(() => void vi.unstubAllEnvs());
    await node.systemctl('start', 'hang@home', 'hang@root');
    expect((await node.exec(['timeout', '--signal=KILL', '1', 'stat', '/home'])).stdout).toBe('');
    await node.systemctl('start', '--no-block', 'muster.service');
    expect(await awaitBootRun(node), await node.journal('muster.service')).toBe('active');
    expect((await readReport(node)).outcome).toBe('degraded');
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
  });

  it('starts the cluster without /var/lib/muster on a read-only /var/lib, and makes the folder when it can', async () => {
    await using lab = await Lab.create({ suite });
    const node = lab.node('n1');
    await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n', atBoot: false });
    await node.boot();
    await node.waitForBoot();
    // The daemons keep their own folders, as if these were file systems of their own.
    const daemons = 'for d in corosync pacemaker; do mount --bind /var/lib/$d /var/lib/$d; done';
    const readOnly = 'mount --rbind /var/lib /var/lib && mount -o remount,bind,ro /var/lib';
    await node.execChecked(['sh', '-c', `rm -rf /var/lib/muster && ${daemons} && ${readOnly}`]);
    await node.systemctl('start', '--no-block', 'muster.service');
    expect(await awaitBootRun(node), await node.journal('muster.service')).toBe('active');
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
    expect((await node.exec(['test', '-e', '/var/lib/muster'])).exitCode).toBe(1);

    await node.execChecked(['mount', '-o', 'remount,bind,rw', '/var/lib']);
    await node.systemctl('restart', 'muster.service');
    expect(await node.execChecked(['stat', '--format=%a %U', '/var/lib/muster'])).toBe('755 root');
    expect(await node.execChecked(['ls', '/var/lib/muster/boots'])).not.toBe('');
  });
});

/** Sites have copied this from the docs of 0.1.0 and 0.2.0. */
const switchedOff = `[Service]
ProtectSystem=no
ProtectHome=no
PrivateTmp=no
PrivateDevices=no
DeviceAllow=
ProtectClock=no
ProtectProc=default
CapabilityBoundingSet=~
SystemCallFilter=
BindReadOnlyPaths=
Environment=MUSTER_VIEW=
`;

const asChild = `version: 1
prerequisites:
  child: { command: [sh, -c, "mknod /dev/other c 10 229; true </dev/other && cat /proc/self/cgroup"], contains: /muster.service$, timeout: 10s }
services: [corosync, pacemaker]
`;

it.runIf(isFull)('with the sandbox switched off, a command is a child of muster and may open devices', async () => {
  await using lab = await Lab.create();
  const node = lab.node('n1');
  await deploy(node, { config: asChild });
  await dropIn(node, 'muster.service', switchedOff);
  await node.boot();
  expect(await awaitBootRun(node), await node.journal('muster.service')).toBe('active');
});

const failing = `version: 1
services:
  - corosync
  - { unit: pacemaker, attempts: 1, readyTimeout: 6s, ready: { path: /nowhere } }
  - { unit: pcsd, attempts: 1 }
`;
const squatter = '[Unit]\nBefore=muster.service\n[Service]\nExecStart=nc -l -k 2224\n';

describe.each(suites)('the diagnosis in the sandbox of %s', suite => {
  it('can collect all its evidence', async () => {
    await using lab = await Lab.create({ suite });
    const node = lab.node('n1');
    await deploy(node, { config: failing });
    await addUnit(node, 'squatter.service', squatter);
    // After a failed bind pcsd may hang for as long as it may; on a busy machine it comes to that after half a minute.
    await node.write('/etc/systemd/system/pcsd.service.d/50-start.conf', '[Service]\nTimeoutStartSec=1min\n');
    await node.boot();
    await awaitBootRun(node, 200_000);
    let report = await readReport(node);
    // On a busy machine a tool may be late, and only one that answers shows that the sandbox lets it ask.
    while (report.diagnosis?.outputs.some(({ problem }) => problem.startsWith('no answer within')) === true) {
      await node.exec(['systemctl', 'start', 'muster.service'], { timeout: 200_000 });
      report = await readReport(node);
    }
    const { outcome, diagnosis, services } = report;
    expect(outcome).toBe('failed');
    // The tools could ask, and the journal could be read.
    const outputs = diagnosis?.outputs.map(({ command, exitCode, problem, lines }) => [
      command.split(' ')[0],
      ...[exitCode, problem, lines.length > 0],
    ]);
    expect(outputs, JSON.stringify(diagnosis)).toEqual(
      ['corosync-quorumtool', 'corosync-cfgtool', 'crm_mon', 'ip', 'df'].map(tool => [tool, 0, '', true]),
    );
    expect(diagnosis?.units.filter(({ log }) => log.length === 0).map(({ unit }) => unit)).toEqual([]);
    expect(diagnosis?.units.map(({ unit }) => unit)).toEqual(
      expect.arrayContaining(['corosync.service', 'pcsd.service']),
    );
    // pcsd says it in a file below /var/log only.
    expect(services.at(-1)?.attempts[0]?.log.join('\n'), await story(node)).toContain('Address already in use');
  }, 240_000);
});
