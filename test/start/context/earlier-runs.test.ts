/** systemd restarts muster at each deadline. The boot must go on as if it were one run. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker, pcsd, qdevice } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, type Boot } from '../gate/support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', type: 'simple', after: [pacemaker] };
const job: VirtualUnit = { name: 'job.service', type: 'oneshot', starts: [{ takes: 100 }] };
const failingJob: VirtualUnit = { ...job, starts: [{ takes: 100, ends: { exitStatus: 1 } }] };
const data = 'data: { path: /srv/data }';
const fileWith = (prerequisites: string, services = 'corosync, pacemaker, pcsd'): string =>
  `version: 1\nprerequisites: { ${prerequisites} }\nservices: [${services}]\n`;
const beforeAgent = (services: string, prerequisites = data): string =>
  fileWith(prerequisites, `${services}, { unit: agent, requires: [data] }`);

async function runAsService(node: Boot): Promise<number> {
  for (let runs = 0; runs < 6; runs += 1) {
    const { code } = await node.run('up');
    if (code !== 124) return code;
    await node.pass(1000);
  }
  return 124;
}

const countRequests = (node: Boot, name: string): number =>
  node.requests().filter(request => request.startsWith('start') && request.includes(` ${name}`)).length;

describe('an optional prerequisite that never comes', () => {
  const clock = (fields = ''): string => `clock: { path: /srv/never, required: false, ${fields} }`;

  test.for([
    { what: 'without a timeout', entries: `${data}, ${clock()}`, dataAt: 720, startAt: 720 },
    { what: 'with a timeout', entries: `${data}, ${clock('timeout: 5min')}`, dataAt: 610, startAt: 610 },
    {
      what: 'before a required one',
      entries: `data: { path: /srv/data, after: [clock] }, ${clock()}`,
      dataAt: 1,
      startAt: 603,
    },
    {
      what: 'after a required one',
      entries: `${data}, ${clock('timeout: 1min, after: [data]')}`,
      dataAt: 720,
      startAt: 780,
    },
  ])('$what gets its time once', async ({ entries, dataAt, startAt }) => {
    const node = await lateBy(dataAt * 1000, { file: fileWith(entries) });
    expect(await runAsService(node)).toBe(0);
    expect(node.startsOf(pacemaker).map(at => Math.floor(at / 1000))).toEqual([startAt]);
  });
});

describe('a stop holds', () => {
  test.for([
    { unit: pcsd, when: 'the cluster waits', file: fileWith(data) },
    { unit: pcsd, when: 'a later service waits', file: beforeAgent('corosync, pacemaker, pcsd') },
    { unit: qdevice, when: 'a later service waits', file: beforeAgent('corosync, corosync-qdevice, pacemaker') },
  ])('for $unit while $when', async ({ unit, file }) => {
    const node = await lateBy(2_000_000, {
      file,
      units: [agent, { name: qdevice }],
      daemons: { pcsd: { stopTakes: 100 } },
    });
    node.systemctl(100_000, 'stop', unit);
    await runAsService(node);
    expect([node.startsOf(unit).length, node.world.systemd.activeUnits([unit, pacemaker])]).toEqual([1, [pacemaker]]);
  });
});

describe('a job', () => {
  const independent = 'corosync, pacemaker, { unit: job, evenIfHeld: true }';

  test.for([
    { what: 'fails after pacemaker', unit: failingJob, file: beforeAgent('corosync, pacemaker, job'), runs: 3 },
    {
      what: 'is optional and fails',
      unit: failingJob,
      file: beforeAgent('{ unit: job, required: false }, corosync, pacemaker'),
      runs: 3,
    },
    { what: 'succeeds without the cluster', unit: job, file: fileWith(data, independent), runs: 1 },
    { what: 'fails without the cluster and with it', unit: failingJob, file: fileWith(data, independent), runs: 6 },
    { what: 'has evenIfHeld and fails with the cluster', unit: failingJob, file: beforeAgent(independent), runs: 3 },
  ])('that $what is requested $runs times', async ({ unit, file, runs }) => {
    const node = await lateBy(2_000_000, { file, units: [agent, unit] });
    expect(await runAsService(node)).not.toBe(124);
    expect(countRequests(node, 'job')).toBe(runs);
  });

  test.for(['boot', 'manual'] as const)('gets new attempts from a start by hand: %s', async trigger => {
    const node = await lateBy(700_000, { file: beforeAgent('corosync, pacemaker, job'), units: [agent, failingJob] });
    expect(await runAsService(node)).toBe(1);
    node.trigger = trigger;
    await node.run('up');
    expect(countRequests(node, 'job')).toBe(6);
  });

  test('that has consumed its prerequisite keeps no later service down', async () => {
    const file = beforeAgent(
      'corosync, pacemaker, { unit: job, requires: [input] }',
      `${data}, input: { path: /srv/ready }`,
    );
    const node = await lateBy(700_000, { file, enabled: [agent, job], gated: [agent.name, job.name] });
    node.at(100_000, () => node.world.host.files.remove('/srv/ready'));
    expect([await runAsService(node), node.startsOf(agent.name)]).toEqual([0, [700_000]]);
  });
});

test('a pacemaker that exits with 100 between two runs stays down', async () => {
  const daemons = { pacemaker: { successStatus: 100, starts: [{ dies: { after: 605_000, exitStatus: 100 } }, {}] } };
  const node = await lateBy(700_000, { file: beforeAgent('corosync, pacemaker'), units: [agent], daemons });
  expect((await node.run('up')).code).toBe(124);
  await node.pass(10_000);
  expect([await runAsService(node), node.startsOf(pacemaker).length]).toEqual([1, 1]);
});

test('an optional prerequisite whose wait began just before the deadline keeps its timeout', async () => {
  const clock = 'clock: { path: /srv/clock, required: false, timeout: 5min, after: [data] }';
  const node = await lateBy(590_000, { file: fileWith(`${data}, ${clock}, key: { path: /srv/key }`) });
  node.at(610_000, () => node.world.host.files.put('/srv/key'));
  node.at(650_000, () => node.world.host.files.put('/srv/clock'));
  expect([await runAsService(node), node.startsOf(pacemaker)]).toEqual([0, [650_300]]);
});

test('a finished job fails the run if somebody has repeated it in vain', async () => {
  const unit: VirtualUnit = { ...job, starts: [{ takes: 100 }, { ends: { exitStatus: 1 } }] };
  const node = await lateBy(700_000, { file: beforeAgent('corosync, pacemaker, job'), units: [agent, unit] });
  node.systemctl(300_000, 'start', job.name);
  expect([await runAsService(node), countRequests(node, 'job')]).toEqual([1, 1]);
});

test('a failed pcsd gets new attempts while the cluster waits', async () => {
  const failure = { ends: { exitStatus: 1 } };
  const node = await lateBy(5_000_000, { daemons: { pcsd: { starts: [failure, failure, failure, failure, {}] } } });
  await runAsService(node);
  expect(node.startsOf(pcsd)[0]).toBeLessThan(2_000_000);
});

describe('a wait whose required prerequisites are there comes to an end', () => {
  const dataWith = (fields: string): string => `data: { path: /srv/data, ${fields} }`;

  test('after an optional one that flaps', async () => {
    const link = 'link: { path: /srv/link, required: false, stable: 30s, timeout: 1min }';
    const node = await lateBy(1000, { file: fileWith(`${link}, ${dataWith('after: [link]')}`) });
    for (let time = 5000; time < 100_000; time += 20_000) {
      node.at(time, () => node.world.host.files.put('/srv/link'));
      node.at(time + 10_000, () => node.world.host.files.remove('/srv/link'));
    }
    expect([await runAsService(node), node.startsOf(pacemaker)]).toEqual([0, [60_300]]);
  });

  test('although the timeout of an optional one fits into no run', async () => {
    const spool = 'spool: { path: /srv/never, required: false, timeout: 29min, after: [first] }';
    const file = fileWith(`first: { path: /srv/data, stable: 2min }, ${spool}, ${dataWith('after: [spool]')}`);
    expect(await runAsService(await lateBy(1000, { file: `${file}deadline: 30min\n` }))).toBe(0);
  });

  test('within one deadline after a correction of the file', async () => {
    const services = 'corosync, pacemaker';
    const node = await lateBy(1000, { file: beforeAgent(services, 'data: { path: /srv/typo }'), units: [agent] });
    node.at(2_000_000, () => node.world.host.files.put('/etc/muster/muster.yaml', { text: beforeAgent(services) }));
    await runAsService(node);
    expect(node.startsOf(agent.name)[0]).toBeLessThan(2_600_000);
  });

  test('at the next deadline, if only an optional one delays it', async () => {
    const chain =
      'spool: { path: /srv/never, required: false, after: [data] }, key: { path: /srv/data, after: [spool] }';
    const node = await lateBy(1_900_000, { file: fileWith(`${data}, ${chain}`) });
    await runAsService(node);
    expect(node.startsOf(pacemaker)[0]).toBeLessThan(2_500_000);
  });

  test.for([
    'data: { command: [/bin/slow], timeout: 5s }',
    dataWith('stable: 15min'),
    `first: { path: /srv/data, stable: 5min }, ${dataWith('stable: 6min, after: [first]')}`,
    `first: { path: /srv/data, stable: 2min }, spool: { path: /srv/never, required: false, timeout: 9min, after: [first] }, ${dataWith('after: [spool]')}`,
  ])('for a later service that requires %s', async entries => {
    const names = entries.match(/\w+(?=: \{)/g)?.join();
    const node = await lateBy(1000, {
      file: fileWith(entries, `corosync, pacemaker, { unit: agent, requires: [${names}] }`),
      units: [agent],
    });
    node.world.host.commands.answer(['/bin/slow'], { takes: 8000 });
    expect([await runAsService(node), node.startsOf(agent.name).length]).toEqual([0, 1]);
  });

  test('if one job hangs before an optional service, and another before pacemaker', async () => {
    const hangs = { type: 'oneshot', timeoutStart: Infinity, starts: [{ ends: 'never' }] } as const;
    const node = await lateBy(1000, {
      file: fileWith(data, '{ unit: job, required: false }, corosync, pacemaker'),
      units: [{ ...job, after: ['tunnel.service'] }],
      enabled: [
        { name: 'tunnel.service', ...hangs },
        { name: 'quorum.service', before: [pacemaker], ...hangs },
      ],
    });
    await runAsService(node);
    expect(node.startsOf(corosync)[0]).toBeLessThan(1_300_000);
  });
});
