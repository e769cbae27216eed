import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { startNameServer } from '../../lab/support/daemons.ts';
import { story } from '../../lab/support/journal.ts';
import { deploy } from '../../lab/support/site.ts';

const silent = '10.77.0.200';
const names = ['a', 'b', 'c'].map(name => `${name}.cluster.example`);

/** What a power cut leaves behind: the host of the first name server is not back yet. The C library waits 5 s for it, at each name anew. */
describe('a node whose corosync.conf has names, with one dead name server of two', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy-pcsd' });
    node = lab.node('n1');
    await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n', atBoot: false });
    const members = names.map((name, i) => `  node {\n    nodeid: ${i + 1}\n    ring0_addr: ${name}\n  }\n`);
    const path = '/etc/corosync/corosync.conf';
    await node.write(path, (await node.read(path)).replace(/^nodelist \{.*?^\}/ms, `nodelist {\n${members.join('')}}`));
    await node.boot();
    await node.waitForBoot();
    await startNameServer(node, Object.fromEntries(names.map((name, i) => [name, `10.77.0.${11 + i}`])));
    // It takes what is sent to it, and nobody is there.
    await node.execChecked(['ip', 'neighbour', 'add', silent, 'lladdr', '02:00:00:00:00:99', 'dev', 'host0']);
    await node.write('/etc/resolv.conf', `nameserver ${silent}\nnameserver ${node.address}\n`);
  });
  afterAll(() => lab.down());

  it('starts its cluster, as systemctl start does', { timeout: 240_000 }, async () => {
    const { exitCode, stdout, stderr } = await node.muster(['up', '--format', 'json'], { timeout: 200_000 });
    expect(exitCode, `${stderr}\n${await story(node)}`).toBe(0);
    const [config] = (JSON.parse(stdout) as Report).prerequisites;
    expect(config).toMatchObject({ state: 'met', detail: '/etc/corosync/corosync.conf is valid' });
    expect(config?.waitedMs).toBeGreaterThan(30_000);
  });
});
