/** Plays each verb on nodes in memory, in the situations that its JSON document tells apart. Recorded runs: what is in them only grows. */
import { runCli } from '../../src/cli/program.ts';
import type { CliContext, HostSystemAccess as System } from '../../src/commands/shared/process.ts';
import { SystemdError } from '../../src/system/systemd/systemd.ts';
import { machine } from '../commands/install/support/machine.ts';
import { bootId, configFile, node, type CliNode, type Ended, type NodeOptions } from '../commands/support/node.ts';
import { createVirtualHost } from '../harnesses/simulation/host.ts';

export interface Played extends Ended {
  /** The command line, and what it met. */
  readonly title: string;
}

const up = { initially: 'active' } as const;
const allUp = { daemons: { corosync: up, pacemaker: up, pcsd: up } } satisfies NodeOptions;
const fails = { takes: 100, ends: { exitStatus: 8 } } as const;
const waits = (fields: string) => `version: 1\nprerequisites:\n  data: { ${fields} }\n`;
const twoWaits = `version: 1
prerequisites:
  data: { path: /srv/data, timeout: 1min }
  san: { path: /srv/san, after: [data], required: false }
`;
const withReady = `${twoWaits}services:
  - corosync
  - pacemaker
  - { unit: pcsd, ready: { path: /run/pcsd.socket }, requires: [data] }
`;
const withStopOrder = 'version: 1\nstopAfterPacemaker: [sapinit.service]\n';
const hold = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n';
const guard = { name: 'muster-guard.service', unitFileState: 'enabled' } as const;
const boot = { name: 'muster.service', unitFileState: 'enabled' } as const;

/** Each way in which `muster up` ends. */
const endings: readonly (readonly [title: string, options: NodeOptions, after?: 'SIGINT' | 'SIGTERM'])[] = [
  ['all is well', {}],
  ['all is up already', allUp],
  ['something optional is missing', { file: waits('path: /srv/data, required: false, timeout: 5s') }],
  ['corosync does not start', { daemons: { corosync: { starts: [fails, fails, fails, fails, fails] } } }],
  ['pacemaker never joins', { cluster: { joins: Infinity } }],
  ['nocluster', { cmdline: 'quiet nocluster' }],
  ['a required unit does not exist', { file: waits('unit: storage.service') }],
  ['a service is masked', { daemons: { pacemaker: { loadState: 'masked' } } }],
  ['a timeout passes', { file: twoWaits }],
  ['SIGINT', { file: twoWaits }, 'SIGINT'],
  ['SIGTERM', { file: twoWaits }, 'SIGTERM'],
];

export async function playAll(): Promise<Played[]> {
  const played: Played[] = [];
  // One after the other: each node has a clock of its own, and real time is nobody's.
  for (const group of [ends, looks, monitoring, orders, rehearsals, afterwards, setUp, refusals])
    played.push(...(await group()));
  return played;
}

async function play(one: CliNode, met: string, ...argv: readonly string[]): Promise<Played> {
  return { title: `muster ${argv.join(' ')}: ${met}`, ...(await one.run(...argv, '--format', 'json')) };
}

async function ends(): Promise<Played[]> {
  const played: Played[] = [];
  for (const [title, options, signal] of endings) {
    const one = node(options);
    if (signal) one.world.host.clock.schedule(3000, () => one.world.signal(signal));
    played.push(await play(one, title, 'up'));
  }
  return played;
}

async function looks(): Promise<Played[]> {
  const waiting = node({ file: twoWaits });
  const run = await waiting.begin('up');
  await waiting.world.host.clock.advance(3000);
  const during = await play(waiting, 'a run is in progress', 'status');
  const second = await play(waiting, 'a run is in progress', 'up');
  const skipped = await play(waiting, 'a run waits for it', 'skip', 'data');
  await run.end();
  const stranded = node({ daemons: { corosync: up } });
  return [
    during,
    second,
    skipped,
    await play(stranded, 'corosync runs alone', 'status'),
    await play(node(), 'no run was ever', 'status'),
    await play(node(allUp), 'pacemaker runs', 'status', '--cluster'),
    await play(node(), 'pacemaker is down', 'status', '--cluster'),
    await play(node(), 'all is met', 'check'),
    await play(node({ file: twoWaits }), 'something required is not met', 'check'),
    await play(node({ file: waits('unit: storage.service') }), 'a unit is not there', 'check'),
    await play(node({ file: withReady }), 'a usual node', 'plan'),
    await play(node({ daemons: { corosync: { loadState: 'masked' } } }), 'a daemon is masked', 'plan'),
    await play(node({ file: withStopOrder, units: [{ name: 'sapinit.service' }] }), 'a unit stops last', 'plan'),
    await play(node(), 'all codes', 'explain'),
  ];
}

/** A node at each level of `muster status --check`, and one with each kind of obstacle. */
export async function monitoredNodes(): Promise<[met: string, one: CliNode][]> {
  const ready = node();
  const degraded = node({ file: waits('path: /srv/data, required: false, timeout: 5s') });
  const full = node();
  full.world.host.files.setSpace('/var/lib/pacemaker', { free: 2 ** 30, size: 2 ** 31, hasInodes: false });
  const inquorate = node({ cluster: { quorate: false } });
  for (const one of [ready, degraded, full, inquorate]) await one.run('up');
  return [
    ['every service works', ready],
    ['something optional is missing', degraded],
    ['the disk is full', full],
    ['there is no quorum', inquorate],
    ['corosync runs alone', node({ daemons: { corosync: up } })],
    ['systemd does not answer', node({ system: { connect: () => Promise.reject(new SystemdError('systemd-late')) } })],
  ];
}

async function monitoring(): Promise<Played[]> {
  const played: Played[] = [];
  for (const [met, one] of await monitoredNodes()) {
    played.push(await play(one, met, 'status', '--check'));
    // What it prints is no JSON document, and is recorded among the metrics.
    const metrics = await one.run('status', '--format', 'prometheus');
    played.push({ ...metrics, title: `muster status --format prometheus: ${met}`, out: '' });
  }
  const wrong = await node().run('status', '--check', '--fast');
  return [...played, { ...wrong, title: 'muster status --check --fast: there is no such option', out: '' }];
}

async function orders(): Promise<Played[]> {
  const held = node({ file: hold, units: [guard, boot] });
  held.stores.put('/var/lib/muster/guard/running', 'run-1\n');
  return [
    await play(held, 'this node crashed', 'up'),
    await play(held, 'the node is held', 'release'),
    await play(node(allUp), 'all is up', 'down'),
    await play(node({ ...allUp, cluster: { hangs: true } }), 'the cluster does not answer', 'down'),
    await play(node(allUp), 'all is up', 'down', '--dry-run'),
  ];
}

async function rehearsals(): Promise<Played[]> {
  return [
    await rehearse('something comes late', '--delay', 'data=10s'),
    await rehearse('a few at random', '--explore', '20', '--seed', '1'),
  ];
}

/** In virtual time of its own. */
async function rehearse(met: string, ...argv: readonly string[]): Promise<Played> {
  const host = createVirtualHost();
  host.files.put(configFile, { text: twoWaits });
  host.files.remove('/etc/muster/muster.d');
  const output = { out: '', err: '' };
  const console: Partial<CliContext['console']> = {
    out: text => void (output.out += text),
    err: text => void (output.err += text),
    columns: () => 80,
    environment: {},
  };
  const identity = () => ({ host: 'n1', bootId, trigger: 'manual' as const, pid: 1, version: '0.1.0' });
  const system: Partial<System> = { host, userId: 0, absolute: path => path, identity };
  const words = ['rehearse', ...argv, '--format', 'json'];
  const code = await runCli(words, { console, system } as CliContext, '0.1.0');
  return { title: `muster ${words.slice(0, -2).join(' ')}: ${met}`, code, ...output };
}

/** Some boots, and what is kept of them. */
async function afterwards(): Promise<Played[]> {
  const one = node({ file: twoWaits });
  const { files, clock } = one.world.host;
  clock.schedule(20_000, () => files.put('/srv/data'));
  await one.run('up', '--without', 'san');
  const record = one.stores.text(`/var/lib/muster/boots/${bootId}.json`) ?? '';
  for (const number of [1, 2, 3, 4, 5, 6]) {
    const earlier = `0000000${number}${bootId.slice(8)}`;
    one.stores.put(`/var/lib/muster/boots/${earlier}.json`, record.replaceAll(bootId, earlier));
  }
  await one.run('down');
  files.put('/srv/san');
  await one.run('up');
  return [
    await play(one, 'the last run', 'report'),
    await play(one, 'some boots', 'report', '--list'),
    await play(one, 'some boots', 'report', '--compare'),
    await play(one, 'some boots', 'report', '--compare', 'all'),
    await play(one, 'a run has ended', 'status'),
    await play(node(), 'nothing is kept', 'report'),
  ];
}

async function setUp(): Promise<Played[]> {
  const { tree } = machine();
  const distribution = { unitFileState: 'enabled' } as const;
  const one = node({
    tree,
    daemons: { corosync: distribution, pacemaker: distribution, pcsd: distribution },
    units: [
      { ...guard, unitFileState: 'disabled' },
      { ...boot, unitFileState: 'disabled' },
    ],
  });
  return [
    await play(node({ file: undefined }), 'there is no file', 'init', '--stdout'),
    await play(one, 'a usual node', 'install', '--dry-run'),
    await play(one, 'a usual node', 'uninstall', '--dry-run'),
  ];
}

async function refusals(): Promise<Played[]> {
  return [
    await play(node(), 'there is no such option', 'up', '--fast'),
    await play(node({ system: { userId: 1000 } }), 'not root', 'up'),
    await play(node({ file: 'version: 2\n' }), 'the file is invalid', 'up'),
    await play(node({ file: 'version: 2\n' }), 'the file is invalid', 'check'),
  ];
}
