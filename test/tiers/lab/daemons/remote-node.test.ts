import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { crmMonCommand, parseCrmMonOutput, type CrmMonStatus } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { corosyncConf } from '../../../harnesses/lab/cluster-files.ts';
import { isFull, suites } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { oneshot } from '../support/beside-enable/unit-texts.ts';
import { breaks } from '../support/findings/breaks.ts';
import { story } from '../support/journal.ts';
import { ManualRun } from '../support/processes/manual-run.ts';
import { awaitBootRun, deploy, readReport } from '../support/site.ts';

const config = 'version: 1\nservices: [pacemaker_remote, pcsd]\n';
const file = '/etc/muster/muster.yaml';
const key = '/etc/pacemaker/authkey';
const remote = `<primitive id="n2" class="ocf" provider="pacemaker" type="remote">
  <instance_attributes id="n2-attributes"><nvpair id="n2-server" name="server" value="10.77.0.12"/></instance_attributes>
  <operations><op id="n2-monitor" name="monitor" interval="5s" timeout="15s"/></operations>
</primitive>`;
const dummy = `<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>`;
const disabledDb = `<primitive id="db" class="systemd" type="db">
  <meta_attributes id="db-meta"><nvpair id="db-role" name="target-role" value="Stopped"/></meta_attributes>
</primitive>`;
const probeOfDb = ['cibadmin', '--query', '--xpath', '//node_state[@uname="n2"]//lrm_resource[@id="db"]'];
const location = `<rsc_location id="web-on-n2" rsc="web" node="n2" score="100"/>`;

describe.each(pickSuitesForTurn(suites))('a remote node of a one-node cluster, %s', suite => {
  let lab: Lab;
  let member: LabNode;
  let node: LabNode;
  const units = ['pacemaker_remote.service', 'pcsd.service', 'corosync.service', 'pacemaker.service'];
  const states = async () => (await node.units(...units)).map(({ activeState }) => activeState);
  const crmMon = () => member.exec(crmMonCommand);
  const view = (): Promise<CrmMonStatus> =>
    poll('pacemaker answers', 30_000, async () => {
      const read = parseCrmMonOutput({ ...(await crmMon()), spawnError: undefined });
      return 'reason' in read ? undefined : read;
    });
  const webRunsOn = (name: string) =>
    poll(`web runs on ${name}`, 60_000, async () =>
      (await view()).resources.some(({ id, nodes }) => id === 'web' && nodes.includes(name)),
    );
  const connected = () =>
    poll('the cluster has connected', 60_000, async () =>
      (await view()).nodes.some(({ name, online }) => name === 'n2' && online),
    );
  const create = (scope: string, xml: string) =>
    member.execChecked(['cibadmin', '--create', '--scope', scope, '--xml-text', xml]);

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2, suite, daemons: 'dummy-pcsd' });
    member = lab.node('n1');
    node = lab.node('n2');
    await member.write('/etc/corosync/corosync.conf', corosyncConf(1));
    await member.write(key, 'secret\n'.repeat(100));
    await deploy(node, { config, atBoot: false });
    await Promise.all(lab.nodes.map(member => member.boot()));
    await member.systemctl('start', 'corosync', 'pacemaker');
  });
  afterAll(() => lab.down());

  it.runIf(isFull)('says that the cluster cannot connect without the key', async () => {
    // Debian makes a key of its own on each node.
    await node.execChecked(['rm', key]);
    await node.write(file, config.replace('pacemaker_remote', '{ unit: pacemaker_remote, readyTimeout: 20s }'));
    const { exitCode } = await node.muster(['up']);
    await node.write(file, config);
    const { reason, outcome } = await readReport(node);
    expect([exitCode, outcome]).toEqual([1, 'failed']);
    expect(reason).toMatch(/pacemaker_remote\.service does not work, because .*\/etc\/pacemaker\/authkey is missing/);
    await node.systemctl('stop', 'pacemaker_remote', 'pcsd');
  });

  it('is not ready while another program has its port, and names that cause', async () => {
    await node.execChecked(['sh', '-c', breaks['remote-port-taken']]);
    const { exitCode } = await node.muster(['up']);
    await node.systemctl('stop', 'taker');
    const { diagnosis } = await readReport(node);
    expect([exitCode, diagnosis?.cause?.code], await story(node)).toEqual([1, 'remote-port-taken']);
    await node.systemctl('stop', 'pcsd');
  });

  it('is ready before the cluster has connected, and tells when it has', async () => {
    await node.write(key, 'secret\n'.repeat(100));
    // It stops when the test lets it.
    await node.write(
      '/etc/systemd/system/pcsd-ruby.service.d/50-stop.conf',
      "[Service]\nExecStop=/bin/sh -c 'until [ -e /root/may-stop ]; do sleep 0.1; done'\nKillSignal=SIGKILL\nTimeoutStopSec=2min\n",
    );
    await node.systemctl('daemon-reload');
    await node.systemctl('start', 'pcsd-ruby');
    await node.systemctl('stop', '--no-block', 'pcsd-ruby');
    const run = await ManualRun.start(node);
    await run.until('service-observed', { unit: 'pcsd.service', status: 'unmet' });
    await node.write('/root/may-stop', '');
    const first = await run.ended;
    expect(first.exitCode, `${first.stderr}\n${await story(node)}`).toBe(0);
    // systemd refuses it until then: one attempt, which waits.
    expect(first.stderr).toMatch(
      /pcsd\.service: waits for pcsd-ruby\.service, which still stops \(it has 2min for that\): systemd refuses the start until then/,
    );
    const report = await readReport(node);
    expect(report.services.map(({ attempts }) => attempts.length)).toEqual([1, 1]);
    expect(report.services.map(({ unit, state }) => [unit, state])).toEqual([
      ['pacemaker_remote.service', 'ready'],
      ['pcsd.service', 'ready'],
    ]);
    expect(report.services[0]?.detail).toBe('listens on port 3121; the cluster has not connected yet');
    expect(report.prerequisites).toEqual([]);
    expect(report.findings.map(({ message }) => message).join('\n')).not.toMatch(/corosync|pacemaker\.service/);
    expect(await states()).toEqual(['active', 'active', 'inactive', 'inactive']);

    await create('resources', remote);
    await connected();
    expect((await node.muster(['up'])).exitCode).toBe(0);
    expect((await readReport(node)).services[0]?.detail).toBe('listens on port 3121; the cluster is connected');
  });

  it.runIf(isFull)('is brought up at boot, without corosync, and the cluster connects to it', async () => {
    const { exitCode: installed, stderr } = await node.installMuster();
    expect(installed, stderr).toBe(0);
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node), await story(node)).toBe('active');
    expect(await readReport(node), await story(node)).toMatchObject({
      trigger: 'boot',
      outcome: 'ready',
      services: [
        { unit: 'pacemaker_remote.service', state: 'ready' },
        { unit: 'pcsd.service', state: 'ready' },
      ],
    });
    expect(await states()).toEqual(['active', 'active', 'inactive', 'inactive']);
    // While it was off the cluster has given up to connect.
    await member.execChecked(['crm_resource', '--refresh', '--resource', 'n2']);
    await connected().catch(async (error: unknown) => {
      throw new Error(`${String(error)}\n${(await crmMon()).stdout}\n${await member.journal('pacemaker.service')}`, {
        cause: error,
      });
    });
    expect((await node.muster(['up'])).exitCode).toBe(0);
    expect((await readReport(node)).services[0]?.detail).toBe('listens on port 3121; the cluster is connected');
  });

  it.runIf(isFull)('starts no unit of a resource that the cluster has probed there', async () => {
    await node.write('/etc/systemd/system/db.service', oneshot({ install: '' }));
    await node.write('/etc/systemd/system/exporter.service', oneshot({ unit: ['Wants=db.service'] }));
    await node.systemctl('daemon-reload');
    await create('resources', disabledDb);
    await poll('the cluster has probed db', 60_000, async () => (await member.exec(probeOfDb)).exitCode === 0);
    await node.write(file, config.replace('pcsd', 'pcsd, exporter'));
    const { exitCode, stderr } = await node.muster(['up']);
    await node.write(file, config);
    expect(exitCode, stderr).toBe(0);
    const [db, exporter] = await node.units('db.service', 'exporter.service');
    expect([db?.activeState, exporter?.activeState]).toEqual(['inactive', 'active']);
    expect((await readReport(node)).findings.map(({ code }) => code)).toContain('left-to-resource');
  });

  it.runIf(isFull)('down lets the cluster take its resources first', async () => {
    await create('resources', dummy);
    await create('constraints', location);
    await webRunsOn('n2');
    // pacemaker 2.1.5 has a mistake: its remote daemon ends at once, and leaves its resources to be recovered (docs/file.md).
    if (suite === 'bookworm') {
      await member.execChecked(['crm_standby', '--node', 'n2', '--update', 'on']);
      await webRunsOn('n1');
    }
    const { exitCode, stderr } = await node.muster(['down'], { timeout: 120_000 });
    expect(exitCode, `${stderr}\n${await story(node)}`).toBe(0);
    const [remote, pcsd, ...others] = await states();
    expect([remote, ...others]).toEqual(['inactive', 'inactive', 'inactive']);
    // It may not hear of a stop right after its start, and is killed then.
    expect(pcsd).toMatch(/^(inactive|failed)$/);
    // Stopped here in order: nothing had to be recovered.
    expect((await view()).failures.filter(({ operation }) => operation.startsWith('web_'))).toEqual([]);
    await webRunsOn('n1');
  });
});
