/**
 * Plays seeded starts and stops of the cluster around muster's own start. Unlike the sequences on a real systemd, these
 * vary the services of the file, the settings of the stack and the failures of the daemons.
 */
import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice } from '../../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../../src/lib/duration.ts';
import { gateUnit, startRequestedTarget } from '../../../../../src/system/muster-units.ts';
import { isUp } from '../../../../../src/system/systemd/systemd.ts';
import { below, choose, generator, type Random } from '../../../../config/fuzz/random.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import {
  delayQueries,
  failsAtFirst,
  follows,
  lateBy,
  needs,
  waitsForData,
  wants,
  type Boot,
  type BootOptions,
} from '../../support/boot.ts';

const slowly = { starts: [{ takes: 1000 }] };
const onCorosync = { requires: [corosync], after: [corosync], ...slowly };
const units: VirtualUnit[] = [
  { name: 'slow.service', ...slowly },
  { name: 'dlm.service', ...onCorosync, before: [pacemaker] },
  { name: qdevice, ...onCorosync },
  { ...needs, name: 'app.service' },
  { ...needs, name: 'flaky.service', ...failsAtFirst },
  wants,
];

const serviceLists = [
  'corosync, pacemaker',
  'slow, corosync, pacemaker',
  'corosync, dlm, pacemaker',
  'corosync, { unit: corosync-qdevice, required: false }, pacemaker',
  'corosync, pacemaker, slow, app',
  'corosync, pacemaker, slow, wants',
  'corosync, pacemaker, flaky',
];
const stacks = ['', 'attempts: 3', 'attempts: 2, onFailure: stop', 'stagger: 2s', 'settle: 2s'];

type Daemons = NonNullable<BootOptions['daemons']>;
const healthyDaemons: Daemons[] = [{}, { pacemaker: { stopTakes: 1500 } }];
const failingDaemons: Daemons[] = [
  { corosync: failsAtFirst },
  { corosync: { starts: [{ takes: 300, dies: { after: 500, exitStatus: 8 } }, { takes: 300 }] } },
  { pacemaker: { type: 'notify', ...failsAtFirst } },
];

const dataComesAt: Milliseconds = 10_000;
/** The gate opens before the run, or the run waits for the data. The requests begin at `from`. */
const beginnings = [
  { gateOpensAt: 10, from: 1000 },
  { gateOpensAt: 900, from: 1000 },
  { from: 6000 },
  { from: dataComesAt },
  { from: dataComesAt + 1000 },
];

interface Request {
  readonly at: Milliseconds;
  readonly verb: 'start' | 'stop';
  readonly daemons: readonly string[];
}

const commands: Omit<Request, 'at'>[] = [
  { verb: 'stop', daemons: [pacemaker] },
  { verb: 'stop', daemons: [corosync] },
  { verb: 'stop', daemons: [pacemaker, corosync] },
  { verb: 'start', daemons: [pacemaker] },
  { verb: 'start', daemons: [corosync, pacemaker] },
];

function chooseRequests(from: Milliseconds, lastVerb: Request['verb'], random: Random): Request[] {
  const earlier = Array.from({ length: below(4, random) }, () => commands);
  let at = from;
  return [...earlier, commands.filter(({ verb }) => verb === lastVerb)].map(choices => {
    at += 1 + below(choose([100, 700, 2000], random), random);
    return { at, ...choose(choices, random) };
  });
}

async function play(lastVerb: Request['verb'], kinds: readonly Daemons[], random: Random): Promise<Boot> {
  const daemons = choose(kinds, random);
  const fields = [
    `bootWait: ${choose(['4s', '1h'], random)}`,
    `services: [${choose(serviceLists, random)}]`,
    `stack: { ${choose(stacks, random)} }`,
  ];
  const enabled = [{ ...needs, stopTakes: choose([0, 500], random) }];
  const node = await lateBy(dataComesAt, { file: waitsForData(fields.join('\n')), daemons, enabled, units });
  const { gateOpensAt, from } = choose(beginnings, random);
  if (gateOpensAt !== undefined) node.systemctl(gateOpensAt, 'stop', gateUnit);
  await node.pass(1000);

  delayQueries(node, choose([1, 10], random));
  for (const request of chooseRequests(from, lastVerb, random))
    node.systemctl(request.at, request.verb, ...request.daemons);
  await node.run('up');
  await node.pass(30_000);
  return node;
}

const isRunning = ({ world }: Boot): boolean => world.systemd.activeUnits([pacemaker]).length > 0;
const seeds = Array.from({ length: Number(process.env['MUSTER_SEQUENCES'] ?? 50) }, (_, index) => index + 1);

test.each(seeds)('a last stop wins with seed %i', async seed => {
  const node = await play('stop', [...healthyDaemons, ...failingDaemons], generator(seed));
  expect(isRunning(node)).toBe(false);
});

test.each(seeds)('a last start wins with seed %i', async seed => {
  const node = await play('start', healthyDaemons, generator(seed));
  expect(isRunning(node)).toBe(true);
});

const slowPhase = { starts: [{ takes: 20_000 }] };
const longPause = 'backoff: { initial: 20s, max: 20s, jitter: false }';

/** One unit starts slowly, or pauses before its second attempt. The cluster is stopped and started meanwhile. */
async function stopAndStartInSlowPhase(random: Random): Promise<Boot> {
  const listed = ['early.service', corosync, 'dlm.service', pacemaker, 'app.service', 'last.service'];
  const slowUnit = choose(listed.slice(0, -1), random);
  const script = { ...choose([slowPhase, failsAtFirst], random), stopTakes: choose([0, 15_000], random) };
  const scriptOf = (unit: string) => ({ type: 'notify' as const, ...(unit === slowUnit && script) });
  const own = [
    { name: 'early.service', before: [corosync] },
    { name: 'dlm.service', requires: [corosync], after: [corosync], before: [pacemaker] },
    { name: 'app.service', after: [pacemaker] },
    { name: 'last.service', after: [pacemaker] },
  ].map(unit => ({ ...unit, ...scriptOf(unit.name) }));
  const services = listed.map(unit => `{ unit: ${unit}, ${longPause} }`).join(', ');
  const node = await lateBy(dataComesAt, {
    file: waitsForData(`bootWait: ${choose(['4s', '1h'], random)}\nservices: [${services}]`),
    daemons: { corosync: scriptOf(corosync), pacemaker: scriptOf(pacemaker) },
    gated: own.map(({ name }) => name),
    ...choose([{ enabled: [...own, follows] }, { enabled: [follows], units: own }], random),
  });
  delayQueries(node, 1);
  const stoppedAt = dataComesAt + 1000 + below(10_000, random);
  node.systemctl(stoppedAt, 'stop', choose([corosync, pacemaker], random));
  node.systemctl(stoppedAt + 1 + below(6000, random), 'start', pacemaker);
  return node;
}

test.each(seeds)('a last start during the run brings the later units with seed %i', async seed => {
  const node = await stopAndStartInSlowPhase(generator(seed));
  let { code } = await node.run('up');
  if (code === 124) ({ code } = await node.run('up'));
  // The virtual node lacks muster-unpark.service, which serves a start that comes after the run.
  const [requested] = await node.world.host.clock.run(node.world.systemd.list([startRequestedTarget]));
  if (!isUp(requested)) return;

  await node.pass(60_000);
  const later = [pacemaker, 'app.service', 'last.service', follows.name];
  expect([code === 3, node.world.systemd.activeUnits(later).length]).toEqual([false, later.length]);
});
