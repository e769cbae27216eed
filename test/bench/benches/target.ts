import { setTimeout as sleep } from 'node:timers/promises';
import { inTurn, type Bench, type Measured, type Scale } from '../bench.ts';
import { pairedDifference, ratio } from '../figures.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import type { LabNode } from '../../harnesses/lab/lab-node.ts';
import type { UnitFacts } from '../../harnesses/lab/unit-facts.ts';
import { addStorage, site } from '../support/cluster-node.ts';
import { program } from '../support/programs.ts';

const budget = { laterMs: 1_000, times: 1.4 };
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
  const [own, enabled] = [ownLab.node('n1'), otherLab.node('n1')];
  await own.write('/etc/muster/muster.yaml', `${site}services: [${services.join(', ')}]\n`);
  await setUp(own, services, [...program.onNode, 'install']);
  await setUp(enabled, services);

  const figure = `multi-user.target, ${title}`;
  const turns = await inTurn(scale.runs(10), {
    muster: async () => ({ [figure]: await timeToTarget(own) }),
    'systemctl enable': async () => ({ [figure]: await timeToTarget(enabled) }),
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
      { what: `beside systemctl enable, ${title}`, value: ratio(...times), unit: 'times', atMost: budget.times },
    ],
  };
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
