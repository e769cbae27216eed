/** muster.service waits for the lock of a typed `muster up`. */
import { expect, test } from 'vitest';
import { bootId, node } from '../support/node.ts';

const heartbeatPath = '/run/muster/typed-life';
const file = 'version: 1\nprerequisites: { san: { path: /srv/san } }\n';

test('the typed run sends heartbeats for as long as it waits', async () => {
  const testNode = node({
    file,
    units: [{ name: 'muster.service', type: 'oneshot', initially: 'starting', starts: [{ takes: 1e9 }] }],
  });
  const { clock, files } = testNode.world.host;
  const run = await testNode.begin('up');
  const heartbeats = new Set<string | undefined>();
  for (let minute = 0; minute < 3; minute += 1) {
    await clock.advance(60_000);
    heartbeats.add(await files.read(heartbeatPath));
  }
  files.put('/srv/san');
  await run.end();
  expect([...heartbeats]).toEqual(Array.from({ length: 3 }, () => expect.stringMatching(/^401 \d+\n$/) as string));
});

test.each<[string, (now: number) => string | undefined, number[]]>([
  ['has stopped its heartbeats', () => '77 9\n', [77]],
  ['sends heartbeats', now => `77 ${now}\n`, []],
  ['is of a version without heartbeats', () => undefined, []],
  ['has found the heartbeat of an earlier run', () => '76 9\n', []],
])('whether muster.service kills a typed run that %s', async (_, heartbeatAt, expected) => {
  const killed: number[] = [];
  const holder = JSON.stringify({ pid: 77, verb: 'up', trigger: 'manual', since: '2025-01-01T00:00:00Z' });
  const testNode: ReturnType<typeof node> = node({
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }),
      kill: pid => void killed.push(pid),
      lock: async () => {
        const { clock } = testNode.world.host;
        const text = heartbeatAt(clock.now());
        if (text !== undefined) await testNode.stores.files.write(heartbeatPath, text);
        const isFree = killed.length > 0 || clock.now() > 600_000;
        return isFree ? { acquired: true, release: () => undefined } : { acquired: false, holder };
      },
    },
  });
  const { code, err } = await testNode.run('up');
  expect([code, killed, err.includes('hung-run-killed')]).toEqual([0, expected, expected.length > 0]);
});

test.each([
  ['the same process, which cannot die', 77, false],
  ['a new typed run', 78, true],
])('if after the kill the lock belongs to %s, pid %i, heartbeats go on: %s', async (_, nextPid, goesOn) => {
  let pid = 77;
  let lastHeartbeatAt = 0;
  const testNode: ReturnType<typeof node> = node({
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }),
      kill: () => void (pid = nextPid),
      writeHeartbeat: () => {
        const now = testNode.world.host.clock.now();
        if (now < 600_000) lastHeartbeatAt = now;
      },
      lock: () => {
        const holder = JSON.stringify({ pid, verb: 'up', trigger: 'manual', since: '2025-01-01T00:00:00Z' });
        const isFree = testNode.world.host.clock.now() > 600_000;
        return Promise.resolve(isFree ? { acquired: true, release: () => undefined } : { acquired: false, holder });
      },
    },
  });
  await testNode.stores.files.write(heartbeatPath, '77 9\n');
  await testNode.run('up');
  expect(lastHeartbeatAt > 500_000).toBe(goesOn);
});
