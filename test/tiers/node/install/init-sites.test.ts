import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { quickCib } from '../../../harnesses/lab/cluster-files.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addSlowOneshot, addUnit, awaitBootRun, dropIn, readReport } from '../../lab/support/site.ts';

const file = '/etc/muster/muster.yaml';

function primitive(id: string, agent: string, parameters: Readonly<Record<string, string>> = {}): string {
  const [kind = '', provider = '', type = provider] = agent.split(':');
  const of = agent.split(':').length > 2 ? ` provider="${provider}"` : '';
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="${kind}"${of} type="${type}"><instance_attributes id="${id}-a">${pairs.join('')}</instance_attributes></primitive>`;
}

const resources = `<resources>
${primitive('fence-n2', 'stonith:fence_ipmilan', { ip: '10.9.0.52', username: 'admin', password: 's3cret' })}
<clone id="r0-clone">${primitive('r0', 'ocf:linbit:drbd', { drbd_resource: 'r0' })}</clone>
<group id="db">
${primitive('db-vg', 'ocf:heartbeat:LVM-activate', { vgname: 'vg-db', vg_access_mode: 'system_id' })}
${primitive('db-fs', 'ocf:heartbeat:Filesystem', { device: '/dev/vg-db/data', directory: '/srv/db', fstype: 'xfs' })}
${primitive('lun-fs', 'ocf:heartbeat:Filesystem', { device: '/dev/disk/by-id/scsi-3600a', directory: '/srv/lun', fstype: 'xfs' })}
${primitive('db-ip', 'ocf:heartbeat:IPaddr2', { ip: '10.77.0.100', cidr_netmask: '24', nic: 'host0' })}
${primitive('db-daemon', 'systemd:app')}
</group>
</resources>`;

const drbd = `resource r0 {
  device /dev/drbd0;
  on n1 { disk /dev/vg_left/r0;  address 10.77.0.11:7789; }
  on n2 { disk /dev/vg_right/r0; address 10.77.0.12:7789; }
}
`;

const fstab = `filer.example.com:/conf /srv/conf nfs4 _netdev,nofail 0 0
filer.example.com:/home /srv/home nfs4 noauto,_netdev 0 0
/var/lib /srv/site none bind 0 0
/dev/vg-db/data /srv/db xfs noauto 0 0
`;

/** What somebody wrote before there was muster. */
const dropIns: Readonly<Record<string, string>> = {
  'corosync.service.d/wait.conf':
    '[Service]\nExecStartPre=/bin/sleep 1\nExecStartPre=-/usr/local/bin/wait-for-san --all\n',
  'pacemaker.service.d/wait.conf': '[Service]\nExecStartPre=/bin/sh -c "sleep 2; true"\n',
  'pcsd.service.d/wait.conf': '[Unit]\nAfter=store.service\n[Service]\nExecStartPre=/bin/sleep 3\n',
  'resource-agents-deps.target.d/store.conf':
    '[Unit]\nRequires=store.service app.service\nAfter=store.service app.service gone.service network-online.target\nRequiresMountsFor=/srv/site\n',
};

interface Plan {
  readonly prerequisites: readonly { readonly text: string }[];
  readonly findings: readonly { readonly code: string; readonly severity: string; readonly message: string }[];
}

describe('muster init on a node where much has grown over the years', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy', nodes: 2 });
    node = lab.node('n1');
    await node.write('/var/lib/pacemaker/cib/cib.xml', quickCib.replace('<resources/>', resources), 0o600);
    await node.write('/etc/drbd.d/r0.res', drbd);
    await node.write('/etc/fstab', fstab);
    for (const [path, text] of Object.entries(dropIns)) await node.write(`/etc/systemd/system/${path}`, text);
    await node.write('/etc/systemd/system/app.service', '[Service]\nExecStart=sleep infinity\n');
    await addSlowOneshot(node, 'store.service', 0);
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('enable', 'chrony.service');
  });
  afterAll(() => lab.down());

  it('shows the file without writing it', async () => {
    const { exitCode, stdout } = await node.muster(['init', '--stdout']);
    expect(exitCode).toBe(0);
    expect(stdout).toContain('prerequisites:');
    expect((await node.exec(['test', '-e', file])).exitCode).toBe(1);
  });

  it('tells an unprivileged user what it could not read, and writes nothing', async () => {
    const program = ['/opt/muster-src/bin/node', '/opt/muster-src/dist/muster.mjs'];
    const asNobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', ...program];
    const shown = await node.exec([...asNobody, 'init', '--stdout']);
    expect(shown.exitCode, shown.stderr).toBe(0);
    expect(shown.stderr).toMatch(/cib\.xml: cannot be read/);
    expect(shown.stdout).toContain('mount: /srv/site');
    expect((await node.exec([...asNobody, 'init'])).exitCode).toBe(2);
  });

  it('proposes what the cluster depends on, and nothing that the cluster provides', async () => {
    const { exitCode, stderr } = await node.muster(['init']);
    expect(exitCode, stderr).toBe(0);
    const text = await node.read(file);
    const withoutComments = text.replaceAll(/^\s*#.*$/gm, '');
    for (const brought of [
      '10.77.0.100',
      '/srv/db',
      '/srv/lun',
      'vg-db',
      '/dev/drbd',
      'app',
      'noauto',
      '/srv/home',
      's3cret',
    ])
      expect(withoutComments).not.toContain(brought);
    expect(text).not.toContain('s3cret');
    for (const sleep of ['/bin/sleep 1', 'wait-for-san', 'sleep 2; true', '/bin/sleep 3'])
      expect(text).toContain(sleep);
  });

  it('writes a file that passes muster plan on that node', async () => {
    const { exitCode, stdout, stderr } = await node.muster(['plan', '--format', 'json']);
    expect(exitCode, stdout + stderr).toBe(0);
    const { prerequisites, findings } = JSON.parse(stdout) as Plan;
    expect(prerequisites.map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        'address 10.77.0.11',
        'device /dev/disk/by-id/scsi-3600a',
        'device /dev/vg_left/r0',
        'link host0',
        'tcp filer.example.com:2049',
        'unit srv-conf.mount, started by muster',
        'mount /srv/site',
        'unit store.service',
        'unit chrony.service',
        'clock synchronised',
      ]),
    );
    expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    expect(findings.map(({ code }) => code)).not.toContain('circular');
  });

  it('replaces it only when it is told to', async () => {
    const before = await node.read(file);
    await node.write(file, `${before}# mine\n`);
    expect((await node.muster(['init'])).exitCode).toBe(2);
    expect(await node.read(file)).toContain('# mine');
    expect((await node.muster(['init', '--force'])).exitCode).toBe(0);
    expect(await node.read(file)).toBe(before);
  });
});

describe('muster init on a node with sbd, virtual machines, containers and SAP', () => {
  const used = [
    primitive('vm', 'ocf:heartbeat:VirtualDomain', { config: '/etc/vm.xml' }),
    primitive('ascs', 'ocf:heartbeat:SAPInstance', { InstanceName: 'NW1_ASCS00_ascs' }),
    primitive('pool', 'ocf:heartbeat:ZFS', { pool: 'tank' }),
    '<bundle id="web"><docker image="web"/></bundle>',
  ];
  const runs = '[Service]\nExecStart=sleep infinity\n';
  const atBoot = '[Install]\nWantedBy=multi-user.target\n';
  const onDemand = ['libvirtd.service', 'SAPNW1_00.service'];
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    const cib = quickCib.replace('<resources/>', `<resources>${used.join('')}</resources>`);
    await node.write('/var/lib/pacemaker/cib/cib.xml', cib, 0o600);
    // A container has no disks, so files stand in for them.
    await node.write('/etc/default/sbd', 'SBD_DEVICE="/srv/sbd1;/srv/sbd2;/srv/sbd3"\n');
    for (const disk of ['/srv/sbd1', '/srv/sbd2', '/srv/sbd3']) await node.write(disk, '');
    // It comes as late as a real network mount. systemd takes it for local until mount has recorded `_netdev`, and
    // forgets a job of local-fs.target that waits for it in that instant.
    await node.write('/etc/fstab', '/var/lib /usr/sap/trans none bind,_netdev,x-systemd.after=local-fs.target 0 0\n');
    await node.write('/etc/multipath/wwids', '/3600a0980/\n');
    await node.write('/etc/systemd/system/sbd.service', `${runs}[Install]\nRequiredBy=corosync.service\n`);
    await node.write(
      '/etc/systemd/system/libvirtd.socket',
      '[Socket]\nListenStream=/run/libvirt-sock\n[Install]\nWantedBy=sockets.target\n',
    );
    for (const unit of onDemand) await node.write(`/etc/systemd/system/${unit}`, runs + atBoot);
    for (const unit of ['docker.service', 'multipathd.service']) await addUnit(node, unit, runs + atBoot);
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('enable', 'sbd.service', 'libvirtd.socket');
  });
  afterAll(() => lab.down());

  async function reboot(): Promise<void> {
    await node.poweroff();
    await node.boot();
    await awaitBootRun(node);
  }

  it('writes a file that passes muster plan, and with which the node boots', async () => {
    for (const argv of [['init'], ['install'], ['plan', '--strict']]) {
      const { exitCode, stdout, stderr } = await node.muster(argv);
      expect(exitCode, stdout + stderr).toBe(0);
    }
    await reboot();
    const { outcome, prerequisites } = await readReport(node);
    expect(outcome).toBe('ready');
    expect(prerequisites.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['sbd-disks', 'multipathd', 'usr-sap-trans', 'docker']),
    );
  });

  it('keeps the daemons until pacemaker has stopped', async () => {
    const probe = `systemctl is-active docker.service ${onDemand.join(' ')} >/var/log/at-stop`;
    await dropIn(node, 'pacemaker.service', `[Service]\nExecStop=-/bin/sh -c "${probe}"\n`);
    await node.systemctl('daemon-reload');
    await node.systemctl('start', ...onDemand);
    await reboot();
    expect(await node.read('/var/log/at-stop')).toBe('active\n'.repeat(3));
  });

  it('starts the cluster without docker and without one disk of sbd', async () => {
    await node.write(file, (await node.read(file)).replaceAll(/timeout: \w+/g, 'timeout: 1s'));
    await node.execChecked(['rm', '/srv/sbd1']);
    await dropIn(node, 'docker.service', '[Service]\nExecStartPre=/bin/false\n');
    await reboot();
    expect((await readReport(node)).outcome).toBe('degraded');
    await node.waitForUnit('pacemaker.service');
  });
});
