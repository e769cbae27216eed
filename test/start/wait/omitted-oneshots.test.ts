/** The boot has requested the unit of a prerequisite before muster does. */
import { expect, test } from 'vitest';
import { bootId, node, type CliNode } from '../../commands/support/node.ts';
import type { StartScript, VirtualUnit } from '../../harnesses/simulation/unit.ts';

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

const [scan, slow] = ['scan.service', 'slow.service'];

/** The boot starts store before the SAN comes. Returns the exit status of the first run. */
async function bootWithEarlyScan(
  storeUnit: Partial<VirtualUnit>,
  findLun: (machine: CliNode) => void,
): Promise<number> {
  const machine = node({
    file: file.replace(/ {2}late:.*\n/, ''),
    units: [
      { name: 'site.target', wants: [store] },
      ...[scan, prep].map((name): VirtualUnit => ({ name, type: 'oneshot', starts: [{ takes: 10 }] })),
      { name: slow, type: 'oneshot', remainAfterExit: true, starts: [{ takes: 20_000 }] },
      { name: store, type: 'oneshot', remainAfterExit: true, ...storeUnit },
    ],
    system: { identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }) },
  });
  const { systemd, host } = machine.world;
  const { signal } = new AbortController();
  const bringSan = (): void => {
    host.files.put('/srv/san');
    systemd.watch(scan, ({ activeState }) => activeState === 'activating' && findLun(machine), signal);
  };
  void host.clock.sleep(1000, signal).then(() => systemd.administrator.start(store));
  void host.clock.sleep(5000, signal).then(bringSan);
  return (await machine.run('up')).code;
}

test('a starting unit gets a new run of the scan that it wants, although it requires another oneshot', async () => {
  const waitsForLun = { heldWhile: 'activating', wants: [scan], requires: [prep], after: [scan, prep] } as const;
  expect(await bootWithEarlyScan(waitsForLun, ({ world }) => world.systemd.release(store))).toBe(0);
});

test.each(['condition-unmet', 'assert-unmet', 'exec-condition'] as const)(
  'a queued unit gets a new run of the scan that it requires once it has ended with %s',
  async ends => {
    const starts: StartScript[] = [{ ends }];
    const queued = { starts, requires: [scan], wants: [slow], after: [scan, slow] };
    expect(await bootWithEarlyScan(queued, () => starts.splice(0, 1, { takes: 0 }))).toBe(0);
  },
);

test.each([
  { entry: 'an optional entry', fields: ', required: false', services: '' },
  {
    entry: 'the entry of a later service',
    fields: '',
    services: 'services: [corosync, pacemaker, { unit: app.service, requires: [store] }]',
  },
])('the retry for $entry repeats no oneshot that the cluster waits for', async ({ fields, services }) => {
  const machine = node({
    file: `version: 1
${services}
prerequisites:
  san: { path: /srv/san }
  prep: { unit: prep.service, start: true }
  store: { unit: store.service, start: true, after: [prep]${fields} }
`,
    units: [
      { name: 'site.target', wants: [store] },
      { name: 'app.service' },
      { name: prep, type: 'oneshot', starts: [{ takes: 10 }, { ends: { exitStatus: 1 } }] },
      { name: store, starts: [{ ends: { exitStatus: 1 } }, { takes: 10 }], wants: [prep], after: [prep] },
    ],
    system: { identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }) },
  });
  const { host, systemd } = machine.world;
  void host.clock.sleep(20_000, new AbortController().signal).then(() => host.files.put('/srv/san'));
  expect((await machine.run('up')).code).toBe(0);
  expect((await systemd.unit(prep)).activeState).toBe('inactive');
});
