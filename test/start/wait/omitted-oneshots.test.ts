/** The job of the boot may end while muster prepares its own request for the same unit. */
import { expect, test } from 'vitest';
import { node, type CliNode } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';

const [route, prep, store] = ['route.service', 'prep.service', 'store.service'];
const file = `version: 1
prerequisites:
  san: { path: /srv/san }
  late: { path: /srv/late }
  store: { unit: store.service, start: true, after: [san] }
`;
const storeEndsAtMs = 5000;

function nodeWithStore(dependency: string, remainAfterExit: boolean): CliNode {
  const wanting = (unit: string): Partial<VirtualUnit> => ({ wants: [unit], after: [unit] });
  const units: VirtualUnit[] = [
    // Without this reference, systemd would forget the finished unit.
    { name: 'site.target', wants: [store] },
    { name: route, type: 'oneshot', starts: [{ takes: 10 }] },
    { name: prep, type: 'oneshot', starts: [{ takes: 10 }], ...wanting(route) },
    { name: store, type: 'oneshot', remainAfterExit, starts: [{ takes: 3900 }], ...wanting(dependency) },
  ];
  return node({ file, units, daemons: { corosync: { requires: [route], after: [route] } } });
}

/** Returns the units that start while the cluster waits, if the job of store ends during that read of it. */
async function listStarts(machine: CliNode, slowRead: number): Promise<string[]> {
  const { systemd, host } = machine.world;
  const { signal } = new AbortController();
  const beganAt = host.clock.now();
  const elapsed = (): number => host.clock.now() - beganAt;
  const starts: string[] = [];
  for (const unit of [route, store]) {
    let last = '';
    const noteStart = ({ activeState }: { activeState: string }): void => {
      if (activeState === 'activating' && last !== activeState && elapsed() < 20_000) starts.push(unit);
      last = activeState;
    };
    systemd.watch(unit, noteStart, signal);
  }
  void host.clock.sleep(1000, signal).then(() => systemd.administrator.start(store));
  void host.clock.sleep(2000, signal).then(() => host.files.put('/srv/san'));
  void host.clock.sleep(20_000, signal).then(() => host.files.put('/srv/late'));

  let reads = 0;
  const readUnit = systemd.unit.bind(systemd);
  systemd.unit = async name => {
    if (name === store && elapsed() >= 2000) reads += 1;
    if (name === store && reads === slowRead) await host.clock.sleep(Math.max(0, storeEndsAtMs - elapsed()), signal);
    return readUnit(name);
  };
  await machine.run('up');
  return starts;
}

test.each([
  [route, true],
  [prep, true],
  [route, false],
])('nothing runs twice if the unit wants %s and remains after its exit: %s', async (dependency, remains) => {
  for (const slowRead of [1, 2, 3, 4, 5, 6, 7, 8]) {
    const starts = await listStarts(nodeWithStore(dependency, remains), slowRead);
    expect(starts, `read ${slowRead}`).toEqual([route, store]);
  }
});
