import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { countStarts } from '../../lab/support/journal.ts';
import { ManualRun, type HandRunEnd } from '../../lab/support/processes/manual-run.ts';
import { deploy, findService, readReport } from '../../lab/support/site.ts';

/** Without the look at corosync.conf beforehand, so that corosync itself finds the mistake. */
const config = `version: 1
implicit: false
services:
  - { unit: corosync, attempts: 3, backoff: { initial: 500ms, factor: 2, jitter: false } }
  - pacemaker
  - pcsd
`;
const corosyncConf = '/etc/corosync/corosync.conf';
const mistake = 'parse error in config: This totem parser can only parse version 2 configurations.';

describe('a corosync whose configuration is broken, and mended by hand after two attempts', () => {
  let lab: Lab;
  let node: LabNode;
  let end: HandRunEnd;
  let report: Report;
  const attempts = () => findService(report, 'corosync.service').attempts;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config, atBoot: false });
    const valid = await node.read(corosyncConf);
    await node.write(corosyncConf, valid.replace('version: 2', 'version: 9'));
    await node.boot();
    await node.waitForBoot();
    const run = await ManualRun.start(node);
    await run.until('service-retry', { unit: 'corosync.service', attempt: 3 }, 60_000);
    await node.write(corosyncConf, valid);
    end = await run.ended;
    report = await readReport(node);
  });

  afterAll(() => lab.down());

  it('is started at the third attempt, and the node becomes ready', () => {
    expect(end.exitCode).toBe(0);
    expect(report).toMatchObject({ outcome: 'ready', exitCode: 0 });
    expect(findService(report, 'corosync.service')).toMatchObject({ state: 'ready', foundActive: false });
  });

  it('is reported with each attempt, its reason and its own journal lines', () => {
    expect(attempts()).toHaveLength(3);
    for (const attempt of attempts().slice(0, 2)) {
      expect(attempt).toMatchObject({
        jobResult: 'failed',
        detail: `it exited with an error (status 8): ${mistake}`,
      });
      expect(attempt.log.filter(line => line.includes(mistake))).toHaveLength(1);
      expect(attempt.log.join('\n')).toContain('Failed to start corosync.service');
    }
    expect(attempts()[2]).toMatchObject({ jobResult: 'done', detail: '', log: [] });
  });

  it('waits the backoff between the attempts', () => {
    const pauses = attempts()
      .slice(1)
      .map((attempt, index) => attempt.requestedMs - (attempts()[index]?.endedMs ?? Infinity));
    expect(pauses[0]).toBeGreaterThanOrEqual(499);
    expect(pauses[0]).toBeLessThan(1_500);
    expect(pauses[1]).toBeGreaterThanOrEqual(999);
  });

  it('is asked for no more often than the report says, and pacemaker only once it is up', async () => {
    expect(await countStarts(node, 'corosync.service')).toBe(3);
    expect(await countStarts(node, 'pacemaker.service')).toBe(1);
    expect((await node.unit('corosync.service')).restarts).toBe(0);
    const [pacemaker] = findService(report, 'pacemaker.service').attempts;
    expect(pacemaker?.requestedMs).toBeGreaterThanOrEqual(attempts()[2]?.endedMs ?? Infinity);
  });

  it('is reported on the terminal', () => {
    expect(end.stdout).toMatch(/attempt 1, at [^]*?\(status\s+8\)/);
    expect(end.stdout).toContain(`| ${mistake}`.slice(2));
    expect(end.stderr).toContain('next attempt in 500ms');
    expect(end.stderr).toContain('next attempt in 1s');
  });
});
