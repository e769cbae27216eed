/** Boots seeded sites whose units fail, crash or start slowly, once with muster and once as `systemctl enable` would. */
import { expect, test } from 'vitest';
import { corosync, pacemaker, pcsd, qdevice } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { choose, generator, type Random } from '../../../config/fuzz/random.ts';
import type { StartScript, VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, dataComes, type Boot, type BootOptions } from '../../gate/support/boot.ts';

interface Site {
  readonly options: BootOptions;
  readonly dataComesAt: Milliseconds;
  /** When the `requires` of the later services are met. */
  readonly shareComesAt: Milliseconds;
}

const lifetimes = [50, 500, 2500, 8000, 30_000];
const crashingAfter = (after: Milliseconds): StartScript => ({ takes: 300, dies: { after, exitStatus: 1 } });

function chooseStarts(random: Random): StartScript[] {
  const fails = { takes: choose([10, 600, 2000], random), ends: { exitStatus: 1 } };
  const slow = { takes: choose([1000, 20_000, 80_000], random) };
  return choose([[{}], [{}], [slow], [fails, {}], [fails], [crashingAfter(choose(lifetimes, random)), {}]], random);
}

function chooseService(name: string, links: readonly Partial<VirtualUnit>[], random: Random): VirtualUnit {
  const restart = choose([{}, { restartAfter: 100 }, { restartAfter: 5000 }], random);
  const type = choose(['simple', 'notify'] as const, random);
  return { name, type, starts: chooseStarts(random), ...restart, ...choose(links, random) };
}

/** pacemaker has Restart= in its package, and exits when it loses corosync. */
function chooseDaemons(random: Random): NonNullable<BootOptions['daemons']> {
  const lifetime = choose(lifetimes, random);
  const withStarts = (...starts: StartScript[]): Partial<VirtualUnit> => ({
    restartAfter: 1000,
    starts: [...starts, {}],
  });
  return choose(
    [
      { pacemaker: withStarts() },
      { pacemaker: withStarts(crashingAfter(lifetime)) },
      { pacemaker: withStarts(crashingAfter(lifetime), crashingAfter(lifetime)) },
      { pacemaker: withStarts({ takes: 10, ends: { exitStatus: 1 } }) },
      {
        pacemaker: withStarts(crashingAfter(lifetime)),
        corosync: { starts: [crashingAfter(lifetime), { takes: 300 }] },
      },
    ],
    random,
  );
}

function chooseSite(random: Random): Site {
  const afterCluster = [{}, { requires: [pacemaker] }, { wants: [pacemaker] }].map(link => ({
    after: [pacemaker],
    ...link,
  }));
  const onCorosync = { after: [corosync], requires: [corosync] };
  const first = chooseService('first.service', [{}, { before: [corosync] }], random);
  const middle = chooseService(
    choose([qdevice, 'middle.service'], random),
    [onCorosync, { ...onCorosync, before: [pacemaker] }],
    random,
  );
  const client = chooseService('client.service', afterCluster, random);
  const app = chooseService('app.service', [{}, ...afterCluster, { after: [client.name] }], random);
  const unlisted = chooseService(
    'unlisted.service',
    [...afterCluster, { after: [client.name] }, { after: [app.name] }],
    random,
  );

  // A required service before pacemaker may keep the cluster down, because a person has asked for that.
  const maybe = (unit: string): string[] => choose([[], [`{ unit: ${unit}, required: false }`]], random);
  const later = (unit: string): string =>
    `{ unit: ${unit}, ${choose(['', 'attempts: 1', 'required: false', 'requires: [share]'], random)} }`;
  const services = [
    ...maybe(first.name),
    corosync,
    ...maybe(middle.name),
    pacemaker,
    ...choose([[], [pcsd]], random),
    later(client.name),
    later(app.name),
  ].join(', ');
  const share = services.includes('share') ? ', share: { path: /srv/share }' : '';
  const file = [
    'version: 1',
    `deadline: ${choose(['1min', '10min'], random)}`,
    `prerequisites: { data: { path: /srv/data }${share} }`,
    `services: [${services}]`,
    `stack: { ${choose(['', '', 'stagger: 2s', 'settle: 10s', 'attempts: 2'], random)} }`,
  ].join('\n');

  const enabled = [first, middle, client, app, unlisted];
  const gated = enabled.map(({ name }) => name).filter(name => name !== qdevice && services.includes(name));
  const dataComesAt = choose([0, 20_000, 120_000], random);
  const shareComesAt = dataComesAt + choose([0, 10_000, 100_000], random);
  return { options: { file, enabled, gated, daemons: chooseDaemons(random) }, dataComesAt, shareComesAt };
}

async function bootEnabled({ options }: Site): Promise<Boot> {
  const node = await boot(options);
  const [gate] = await node.world.systemd.list([gateUnit]);
  await node.world.systemd.cancel(gate?.job?.id ?? 0);
  await node.pass(600_000);
  return node;
}

/** Returns the node and the log of its runs. systemd restarts muster after exit status 124. */
async function bootWithMuster({ options, dataComesAt, shareComesAt }: Site): Promise<[Boot, string]> {
  const node = await boot(options);
  dataComes(node, dataComesAt);
  node.at(shareComesAt, () => node.world.host.files.put('/srv/share'));
  let log = '';
  for (let runs = 0; runs < 8; runs += 1) {
    const { code, err } = await node.run('up');
    log += err;
    if (code !== 124) return [node, log];
    await node.pass(1000);
  }
  throw new Error(`the boot does not end:\n${log}`);
}

const firstSeed = Number(process.env['MUSTER_SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['MUSTER_SITES'] ?? 40) }, (_, index) => firstSeed + index);

test.each(seeds)('all that runs on the enabled node also runs with muster, with seed %i', async seed => {
  const site = chooseSite(generator(seed));
  const units = [corosync, pacemaker, ...(site.options.enabled ?? []).map(({ name }) => name)];
  const expected = (await bootEnabled(site)).world.systemd.activeUnits(units);
  const [node, log] = await bootWithMuster(site);
  const endedAt = node.ports.clock.now();
  const parked = (await readParkedUnits(node.ports)).map(({ unit }) => unit);
  await node.pass(600_000);

  // The virtual node lacks muster-unpark.service, which brings the parked units with a later restart of pacemaker.
  const leftToScript = node.startsOf(pacemaker).some(at => at > endedAt) ? parked : [];
  const running = [...node.world.systemd.activeUnits(units), ...leftToScript];
  const missing = expected.filter(unit => !running.includes(unit));
  expect(missing, `${JSON.stringify(site)}\n${log}`).toEqual([]);
});
