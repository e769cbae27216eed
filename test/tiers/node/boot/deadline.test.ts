import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import { formatAdviceForLog } from '../../../../src/report/text/remedy-steps.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { countStarts } from '../../lab/support/journal.ts';
import {
  awaitBootRun,
  cluster,
  clusterWasNeverStarted,
  deploy,
  readReport,
  stopStack,
} from '../../lab/support/site.ts';

const config = `version: 1
deadline: 20s
prerequisites:
  san:  { tcp: "127.0.0.1:3260" }
  data: { path: /srv/data }
`;

/** What the drop-in of the documentation starts. */
const hooks = { ready: 'load-balancer-in.service', trouble: 'tell-the-operator.service' };

async function addHooks(node: LabNode): Promise<void> {
  const page = readFileSync(`${import.meta.dirname}/../../../../docs/tasks.md`, 'utf8');
  const [, path = '', dropIn = ''] = /```ini\n# (\S+)\n(.*?)```/s.exec(page) ?? [];
  await node.write(path, dropIn);
  for (const unit of Object.values(hooks))
    await node.write(`/etc/systemd/system/${unit}`, '[Service]\nType=oneshot\nExecStart=/bin/true\n');
}

describe('a boot whose deadline passes', () => {
  let lab: Lab;
  let node: LabNode;
  let report: Report;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config });
    await addHooks(node);
    await node.write('/srv/data/file', '');
    await node.boot();
    await awaitBootRun(node);
    report = await readReport(node);
  });

  afterAll(() => lab.down());

  it('ends the run with exit status 124, and the boot goes on to its end', async () => {
    // Its own properties may be those of the next run by now.
    expect(await node.journal('muster.service')).toContain('code=exited, status=124');
    expect(report).toMatchObject({ outcome: 'late', exitCode: 124, trigger: 'boot' });
    await node.waitForUnit('multi-user.target');
  });

  it('starts neither corosync nor pacemaker, but pcsd', async () => {
    expect(await clusterWasNeverStarted(node)).toBe(true);
    expect((await node.unit('pcsd.service')).activeState).toBe('active');
  });

  it('reports what was unmet, what was last seen, and what to look at', async () => {
    const reason = 'prerequisite san is still not met: 127.0.0.1:3260: connection refused';
    expect(report.reason).toBe(reason);
    expect(report.advice).toMatch(
      /nothing listens on that port yet; to check it now: muster check san; to start without it: muster skip san; muster\.service keeps trying by itself until it works$/,
    );
    const states = report.prerequisites.map(({ name, state }) => [name, state]);
    expect(states).toEqual([
      ['san', 'late'],
      ['data', 'met'],
      ['corosync-config', 'met'],
    ]);
    const journal = await node.journal('muster.service');
    expect(journal).toContain('with no limit at boot, for san (127.0.0.1:3260: connection refused)');
    for (const line of formatAdviceForLog(report.advice, 'san')) expect(journal).toContain(line);
  });

  it('goes on waiting in a new run, and starts the cluster once the prerequisite is met', async () => {
    const again = await poll('muster.service runs again', 20_000, async () => {
      const facts = await node.unit('muster.service');
      return facts.restarts > 0 && facts.subState === 'start' && facts;
    });
    expect(again.activeState).toBe('activating');
    expect(await countStarts(node, 'corosync.service')).toBe(0);
    await node.execChecked(['systemd-run', '--unit=san', '--', 'nc', '-l', '-k', '127.0.0.1', '3260']);
    await node.waitForUnit('muster.service', 'active', 40_000);
    const last = await readReport(node);
    expect(last).toMatchObject({ outcome: 'ready', exitCode: 0, trigger: 'boot', attempt: { last: 'late: san' } });
    expect(last.attempt?.number).toBeGreaterThan(1);
    for (const unit of await node.units(...cluster)) expect(unit.activeState).toBe('active');
    expect(await countStarts(node, 'corosync.service')).toBe(1);
  });

  it('starts one hook of the documentation at each deadline, and the other once the node is ready', async () => {
    const { attempt } = await readReport(node);
    await poll('the hook is started', 10_000, async () => (await countStarts(node, hooks.ready)) > 0);
    const starts = await Promise.all([countStarts(node, hooks.trouble), countStarts(node, hooks.ready)]);
    expect(starts).toEqual([(attempt?.number ?? 0) - 1, 1]);
  });

  it('has a status that begins with the daemon that hangs, and not with the run that ended well', async () => {
    await node.systemctl('kill', '-s', 'STOP', 'corosync');
    const { stdout } = await node.muster(['status']);
    await node.systemctl('kill', '-s', 'CONT', 'corosync');
    expect(stdout).toMatch(/^NOT WORKING on n1: corosync: no answer within 5s/);
    expect(stdout).toMatch(/^ {2}to do: {3}[^]*muster up.*\n {2}(cluster: .*\n {2})?last start: ready, /m);
  });

  it('says at once what kept a new start of the unit from beginning a run', async () => {
    await node.write('/etc/muster/muster.yaml', config.replace('path:', 'paht:'));
    // With it the boot would use the last valid file.
    await node.execChecked(['rm', '/var/lib/muster/last-valid.json']);
    await node.exec(['systemctl', 'restart', 'muster']);
    const { stdout } = await node.muster(['status']);
    expect(stdout).toMatch(/^NO RUN at the last start on n1: muster\.service /);
    expect(stdout).toMatch(/why: {5}the file has 1 problem: \/etc\/muster\/muster\.yaml:5:/);
    const status = await node.systemctl('show', '--value', '-p', 'StatusText', 'muster.service');
    expect(status).toMatch(/^file-invalid: the file has 1 problem: .*; to do: muster check$/m);
  });

  it('starts no hook for a wait that is stopped', async () => {
    await stopStack(node);
    await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { go: { path: /run/go } }\n');
    const starts = () => Promise.all(Object.values(hooks).map(unit => countStarts(node, unit)));
    const before = await starts();
    await node.systemctl('start', '--no-block', 'muster.service');
    await poll('it waits', 10_000, async () => /^ +(unmet|go) /m.test((await node.muster(['status'])).stdout));
    await node.systemctl('stop', 'muster.service');
    expect(await readReport(node)).toMatchObject({ outcome: 'interrupted' });
    expect(await starts()).toEqual(before);
  });
});
