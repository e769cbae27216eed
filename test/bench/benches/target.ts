import { setTimeout as sleep } from 'node:timers/promises';
import { measureAlternately, type Bench, type Measured, type Scale } from '../bench.ts';
import { pairedDifference, ratio, type Check, type Series } from '../figures.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import type { LabNode } from '../../harnesses/lab/lab-node.ts';
import type { UnitFacts } from '../../harnesses/lab/unit-facts.ts';
import { dropIn } from '../../tiers/lab/support/site.ts';
import { addStorage, site } from '../support/cluster-node.ts';
import { program } from '../support/programs.ts';

const budget = { laterMs: 1_000, timesEnabled: 1.4 };
const minimum = 'only Node.js and corosync -t';
/** Takes the place of `muster up`. It reads no file and checks no prerequisite, so no run of muster can be faster. */
const minimumScript = `systemctl show --value --property=Job muster-gate.service >/run/gate-job &
muster --version
systemd-run --quiet --wait --pipe corosync -t
wait
read -r job </run/gate-job
exec systemctl cancel "$job"
`;
/** Longer than a boot of an idle machine. A question to systemd before its end would delay it. */
const quietFor = 5_000;

/** pcsd is slow and could hide a delay of the cluster, so a boot without it counts too. */
export const target: Bench = {
  name: 'target',
  title: 'at boot, with all prerequisites there: systemd starts -> multi-user.target',
  async run(scale) {
    const all = [
      await compare('without pcsd', ['corosync', 'pacemaker'], scale),
      await compare('with pcsd', ['corosync', 'pacemaker', 'pcsd'], scale),
    ];
    return { series: all.flatMap(({ series }) => series), checks: all.flatMap(({ checks }) => checks) };
  },
};

/** Each contestant is a cluster of one node, and one node runs at a time. */
async function compare(title: string, services: readonly string[], scale: Scale): Promise<Measured> {
  await using ownLab = await Lab.create();
  await using otherLab = await Lab.create();
  await using minimumLab = services.includes('pcsd') ? undefined : await Lab.create();
  const [own, enabled, minimal] = [ownLab.node('n1'), otherLab.node('n1'), minimumLab?.node('n1')];
  await setUpMuster(own, services);
  await setUp(enabled, services);
  if (minimal) await setUpMinimum(minimal, services);

  const figure = `multi-user.target, ${title}`;
  const turns = await measureAlternately(scale.runs(10), {
    muster: async () => ({ [figure]: await timeToTarget(own) }),
    'systemctl enable': async () => ({ [figure]: await timeToTarget(enabled) }),
    ...(minimal && { [minimum]: async () => ({ [figure]: await timeToTarget(minimal) }) }),
  });
  const times = [turns.of('muster', figure), turns.of('systemctl enable', figure)] as const;
  return {
    series: turns.all(),
    checks: [
      {
        what: `later than systemctl enable, ${title}`,
        value: pairedDifference(...times),
        unit: 'ms',
        atMost: budget.laterMs,
      },
      ...ratioChecks(title, ...times, minimal && turns.of(minimum, figure)),
    ],
  };
}

/** The minimum has no budget. It shows how much of the delay muster cannot avoid. */
function ratioChecks(title: string, own: Series, enabled: Series, minimal: Series | undefined): Check[] {
  const besideEnabled: Check = {
    what: `beside systemctl enable, ${title}`,
    value: ratio(own, enabled),
    unit: 'times',
    atMost: budget.timesEnabled,
  };
  if (!minimal) return [besideEnabled];
  return [
    besideEnabled,
    { what: `${minimum}, beside systemctl enable`, value: ratio(minimal, enabled), unit: 'times' },
    { what: `beside ${minimum}`, value: ratio(own, minimal), unit: 'times' },
  ];
}

async function setUpMuster(node: LabNode, services: readonly string[]): Promise<void> {
  await node.write('/etc/muster/muster.yaml', `${site}services: [${services.join(', ')}]\n`);
  await setUp(node, services, [...program.onNode, 'install']);
}

async function setUpMinimum(node: LabNode, services: readonly string[]): Promise<void> {
  await setUpMuster(node, services);
  await node.write('/etc/minimum.sh', minimumScript);
  await dropIn(node, 'muster.service', '[Service]\nExecStart=\nExecStart=/bin/sh /etc/minimum.sh\n');
}

async function setUp(node: LabNode, services: readonly string[], install?: readonly string[]): Promise<void> {
  await addStorage(node, 0);
  await node.boot();
  await node.waitForBoot();
  await node.systemctl('enable', ...services);
  if (install) await node.execChecked(install);
  await node.poweroff();
}

/** Throws unless the cluster was up at the target, because a boot that has parked it reaches the target too. */
async function timeToTarget(node: LabNode): Promise<number> {
  await node.boot();
  await sleep(quietFor);
  await node.waitForBoot();
  const [reached, pacemaker] = (await node.units('multi-user.target', 'pacemaker.service')) as [UnitFacts, UnitFacts];
  const began = Number(await node.systemctl('show', '--value', '--property=UserspaceTimestampMonotonic')) / 1_000;
  await node.crash();
  if (pacemaker.activeEnter === 0 || pacemaker.activeEnter > reached.activeEnter)
    throw new Error('multi-user.target came before pacemaker.service');
  return reached.activeEnter - began;
}
