import { expect, test } from 'vitest';
import { runHeartbeatLoop } from '../../../src/start/gate/heartbeat.ts';
import { seconds } from '../support/times.ts';
import { createWorld } from '../support/world.ts';
import { boot } from './support/boot.ts';

/** How long each file call and each step of the gate takes. */
type Delays = Readonly<{ files?: number; gate?: number }>;

/** The heartbeats until `end`, with a bus that is away between the two times. */
async function signsUntil(end: number, [from, to]: readonly number[] = [], delays: Delays = {}): Promise<string[]> {
  const { ports, systemd, host } = createWorld({ needs: {}, daemons: {}, units: [], cluster: {}, cmdline: '' });
  const { clock } = host;
  const signs: string[] = [];
  const over = new AbortController();
  if (from === 0) systemd.loseBus();
  else if (from !== undefined) clock.schedule(from, () => systemd.loseBus());
  if (to !== undefined) clock.schedule(to, () => systemd.restoreBus());
  clock.schedule(end, () => over.abort(new Error('the run is over')));
  const pause = async (duration?: number): Promise<undefined> => {
    if (duration !== undefined) await clock.sleep(duration, over.signal);
  };
  const files = { ...ports.files, type: () => pause(delays.files) };
  await clock.run(
    runHeartbeatLoop(sign => void signs.push(`${seconds(clock.now())} ${sign}`), { ...ports, files }, over.signal, {
      probeGate: () => pause(delays.gate),
      lacksVerdict: () => false,
    }),
  );
  return signs;
}

test('a muster that ends within 3s writes no heartbeat', async () => {
  expect(await signsUntil(2999)).toEqual([]);
});

test('the first heartbeat comes after 3s, and then one every 5s', async () => {
  expect(await signsUntil(14_000)).toEqual(['3s alive', '8s alive', '13s alive']);
});

test('a bus that has never answered makes muster unable at once, until it answers', async () => {
  expect(await signsUntil(12_000, [0, 10_000])).toEqual(['3.001s unable', '10s alive']);
});

test('a bus that has answered gets its usual time to come back', async () => {
  expect(await signsUntil(12_000, [4000, 10_000])).toEqual(['3s alive', '10s alive']);
  expect(await signsUntil(34_000, [4000])).toEqual(['3s alive', '33s unable']);
});

test('an answer that comes after the end writes no heartbeat, which would replace the last one', async () => {
  expect(await signsUntil(9000, [4000, 10_000])).toEqual(['3s alive']);
});

test('no heartbeat comes while the file calls of muster are stuck', async () => {
  expect(await signsUntil(300_000, [], { files: 200_000 })).toHaveLength(1);
});

test('slow file calls only delay the heartbeats', async () => {
  expect(await signsUntil(30_000, [], { files: 10_000 })).toEqual(['13s alive', '28s alive']);
});

test('the heartbeats stop a minute after the gate got stuck, and return with it', async () => {
  const signs = await signsUntil(205_000, [], { gate: 199_000 });
  expect(signs.slice(-2)).toEqual([`${seconds(63_000)} alive`, `${seconds(203_000)} alive`]);
});

test('slow steps of the gate cost no heartbeat', async () => {
  expect(await signsUntil(300_000, [], { gate: 59_000 })).toEqual(await signsUntil(300_000));
});

test.each([
  { free: 0, spawnError: 'no transient unit', more: '', isAlive: false },
  { free: 4096, spawnError: 'no transient unit', more: '', isAlive: true },
  { free: 0, spawnError: undefined, more: '', isAlive: true },
  { free: 0, spawnError: 'no transient unit', more: 'fallback: hold', isAlive: true },
])('only a check that a full /run prevents leaves the start to the fallback: %j', async given => {
  const node = await boot({
    file: `version: 1\ndeadline: 20s\nprerequisites: { san: { command: [probe] } }\n${given.more}`,
  });
  node.world.host.commands.answer(['probe'], { exitCode: 1, spawnError: given.spawnError });
  node.world.host.files.setSpace('/run/muster', { free: given.free, size: 8192, hasInodes: true });
  await node.run('up');
  expect(node.signs.includes('18s alive')).toBe(given.isAlive);
});
