import { setTimeout as sleep } from 'node:timers/promises';
import { measureAlternately, type Bench } from '../bench.ts';
import { ratio } from '../figures.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import type { LabNode } from '../../harnesses/lab/lab-node.ts';
import type { UnitFacts } from '../../harnesses/lab/unit-facts.ts';
import { poll } from '../../harnesses/lab/poll.ts';
import { addUnit, cluster } from '../../tiers/lab/support/site.ts';
import { addStorage, installMuster } from '../support/cluster-node.ts';

const config = 'version: 1\nbootWait: 4s\nprerequisites: { storage: { unit: storage.service } }\n';
const ordering = '[Unit]\nRequires=storage.service\nAfter=storage.service\n';
const script = (pause: string) => `[Service]
Type=oneshot
ExecStart=/bin/bash -c 'until systemctl is-active --quiet storage.service; do sleep ${pause}; done; systemctl start corosync && systemctl start pacemaker && systemctl start pcsd'
`;
/** By then everything else of the boot is over, and the jobs of the daemons still wait behind the gate. */
const shortWait = 2_000;
/** By then muster has parked the jobs. */
const longWait = 6_000;
const reaction = 'storage active -> corosync requested';
const gap = 'corosync active -> pacemaker requested';

/** Of a node that boots; the times are systemd's. Each contestant has a node of its own, and one node runs at a time. */
export const boot: Bench = {
  name: 'boot',
  title: 'at boot: storage active -> corosync, corosync active -> pacemaker leave inactive',
  async run(scale) {
    await using lab = await Lab.create({ nodes: 4 });
    const [own, ordered, slow, fast] = lab.nodes as [LabNode, LabNode, LabNode, LabNode];
    await installMuster(own, true, config);
    await ordered.write('/etc/systemd/system/corosync.service.d/order.conf', ordering);
    // As the packages' own `systemctl enable` does it.
    await ordered.write('/etc/systemd/system/multi-user.target.d/stack.conf', `[Unit]\nWants=${cluster.join(' ')}\n`);
    await addUnit(slow, 'script.service', script('1'));
    await addUnit(fast, 'script.service', script('0.1'));
    const turns = await measureAlternately(scale.runs(8), {
      muster: () => measureBoot(own),
      'muster, after parking': () => measureBoot(own, longWait),
      'systemd, After=': () => measureBoot(ordered),
      'script with sleep 0.1': () => measureBoot(fast),
      'script with sleep 1': () => measureBoot(slow),
    });
    const beside = (what: string, contestant: string, figure: string, atMost?: number) => ({
      what: `${what}, beside systemd`,
      value: ratio(turns.of(contestant, figure), turns.of('systemd, After=', figure)),
      unit: 'times' as const,
      ...(atMost === undefined ? {} : { atMost }),
    });
    const besideScript = (what: string, contestant: string, atMost: number) => ({
      what: `${what}, beside the script with sleep 0.1`,
      value: ratio(turns.of(contestant, reaction), turns.of('script with sleep 0.1', reaction)),
      unit: 'times' as const,
      atMost,
    });
    return {
      series: turns.all(),
      checks: [
        besideScript('storage -> corosync', 'muster', 0.5),
        besideScript('parked: storage -> corosync', 'muster, after parking', 1),
        beside('storage -> corosync', 'muster', reaction),
        beside('corosync -> pacemaker', 'muster', gap, 1.2),
        beside('parked: storage -> corosync', 'muster, after parking', reaction),
        beside('parked: corosync -> pacemaker', 'muster, after parking', gap, 1.2),
      ],
    };
  },
};

/** Boots, waits until pacemaker has been requested, and pulls the plug. */
async function measureBoot(node: LabNode, storageTakes = shortWait): Promise<Readonly<Record<string, number>>> {
  // Not in step with the pauses of the scripts.
  const takes = storageTakes + Math.random() * 1_000;
  await addStorage(node, takes);
  await node.boot();
  // Nobody asks systemd anything while it is about to start what is measured.
  await sleep(takes + 1_500);
  const units = () => node.units('storage.service', 'corosync.service', 'pacemaker.service');
  const isRequested = async () => ((await units())[2]?.inactiveExit ?? 0) > 0;
  await poll(`pacemaker is requested on ${node.name}`, 60_000, isRequested, 250);
  const [storage, corosync, pacemaker] = (await units()) as [UnitFacts, UnitFacts, UnitFacts];
  await node.crash();
  return {
    [reaction]: corosync.inactiveExit - storage.activeEnter,
    [gap]: pacemaker.inactiveExit - corosync.activeEnter,
  };
}
