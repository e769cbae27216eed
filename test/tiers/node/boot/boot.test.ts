import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import type { UnitFacts } from '../../../harnesses/lab/unit-facts.ts';
import {
  addLateMount,
  addLatePort,
  addSlowOneshot,
  awaitBootRun,
  cluster,
  deploy,
  orderBy,
  readReport,
} from '../../lab/support/site.ts';

const config = `version: 1
prerequisites:
  storage: { unit: storage.service }
  data:    { mount: /srv/data }
  san:     { tcp: "127.0.0.1:3260" }
`;

describe('a node that boots with late prerequisites', () => {
  let lab: Lab;
  let node: LabNode;
  let report: Report;
  let units: Record<(typeof cluster)[number] | 'muster.service' | 'storage.service', UnitFacts>;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config });
    await addSlowOneshot(node, 'storage.service', 2);
    await addLateMount(node, '/srv/data', 1);
    await addLatePort(node, 3260, 3);
    await node.boot();
    await awaitBootRun(node);
    report = await readReport(node);
    const names = [...cluster, 'muster.service', 'storage.service'];
    units = Object.fromEntries((await node.units(...names)).map(facts => [facts.id, facts])) as typeof units;
  });

  afterAll(() => lab.down());

  it('ends ready', async () => {
    expect(report.outcome).toBe('ready');
    expect(units['muster.service']).toMatchObject({ activeState: 'active', result: 'success' });
  });

  it('requests corosync after the last prerequisite is met, by the clock of systemd', async () => {
    const opened = Number((await node.read('/run/port-opened')).split(' ')[0]) * 1000;
    const corosync = units['corosync.service'].inactiveExit;
    expect(corosync).toBeGreaterThan(units['storage.service'].activeEnter);
    expect(corosync).toBeGreaterThan(opened);
    expect(corosync).toBeLessThan(opened + 30_000);
    expect(new Set(report.prerequisites.map(({ state }) => state))).toEqual(new Set(['met']));
  });

  it('starts pacemaker after corosync is active, and pcsd after pacemaker', () => {
    const [corosync, pacemaker, pcsd] = cluster.map(unit => units[unit]) as [UnitFacts, UnitFacts, UnitFacts];
    expect(pacemaker.inactiveExit).toBeGreaterThanOrEqual(corosync.activeEnter);
    expect(pcsd.inactiveExit).toBeGreaterThanOrEqual(pacemaker.activeEnter);
  });

  it('reports the same order as systemd', () => {
    const bySystemd = cluster.toSorted((a, b) => units[a].inactiveExit - units[b].inactiveExit);
    expect(orderBy(report, 'requestedMs')).toEqual(bySystemd);
    expect(orderBy(report, 'activeMs')).toEqual(
      cluster.toSorted((a, b) => units[a].activeEnter - units[b].activeEnter),
    );
  });

  it('starts every daemon once and without a failure', () => {
    for (const service of report.services) {
      expect(service).toMatchObject({ state: 'ready' });
      expect(service.attempts).toHaveLength(1);
    }
  });

  it('completes the boot with nothing failed', async () => {
    expect(await node.waitForBoot()).toBe('running');
    expect((await node.unit('multi-user.target')).activeState).toBe('active');
  });

  it('finds all up when muster up is run by hand, and restarts nothing', async () => {
    const before = await node.units(...cluster);
    const result = await node.muster(['up']);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(result.stdout).toContain('already running');
    expect((await node.units(...cluster)).map(unit => unit.invocationId)).toEqual(
      before.map(unit => unit.invocationId),
    );
  });

  it('writes its metrics after each run with the drop-in of the documentation, and compares the boots', async () => {
    const page = readFileSync(`${import.meta.dirname}/../../../../docs/report.md`, 'utf8');
    const [, path = '', dropIn = ''] = /```ini\n# (\S+)\n(.*?)```/s.exec(page) ?? [];
    await node.write(path, dropIn);
    await node.execChecked(['mkdir', '-p', '/var/lib/prometheus/node-exporter']);
    await node.execChecked(['sh', '-ec', /```\n(install -d .*?)```/s.exec(page)?.[1] ?? 'false']);
    await node.poweroff();
    await node.boot();
    await awaitBootRun(node);
    expect(await node.read('/var/lib/prometheus/node-exporter/muster.prom')).toMatch(
      /^muster_run_outcome\{outcome="ready"\} 1$/m,
    );
    const list = await node.muster(['report', '--list']);
    expect(list.stdout, list.stderr).toMatch(/^ +0 .* boot +ready .*\n(?: +-1 .* hand .*\n)? +-1 .* boot +ready /m);
    const compared = await node.muster(['report', '--compare']);
    expect([compared.exitCode, compared.stdout], compared.stderr).toEqual([
      0,
      expect.stringMatching(/^READY on n1: this boot .*\s+against: boot -1 /s),
    ]);
    expect((await node.muster(['report', '--boot', '-1', '--run', '1'])).stdout).toContain('\nWaited for, ');
  });

  it('is not kept down at the next boot by a typo in the file', async () => {
    expect(await node.execChecked(['stat', '-c', '%a %U', '/var/lib/muster/last-valid.json'])).toMatch(/^600 root/);
    await node.write('/etc/muster/muster.yaml', config.replace('mount:', 'muont:'));
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
    expect((await node.unit('pacemaker.service')).activeState).toBe('active');
    const { outcome, findings } = await readReport(node);
    expect([outcome, findings.map(({ code }) => code)]).toEqual([
      'ready',
      expect.arrayContaining(['last-valid-file']) as string[],
    ]);
    expect(await node.journal('muster.service')).toContain('last-valid-used');
  });
});
