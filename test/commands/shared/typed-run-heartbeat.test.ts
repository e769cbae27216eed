/** muster.service waits for the lock of a typed `muster up`. */
import { expect, test } from 'vitest';
import type { LockResult } from '../../../src/commands/shared/process.ts';
import { bootId, node } from '../support/node.ts';

const file = 'version: 1\nprerequisites: { san: { path: /srv/san } }\n';
const free: LockResult = { acquired: true, update: () => undefined, release: () => undefined };

function heldBy(pid: number, heartbeats: number | undefined, processStart?: number): LockResult {
  const since = '2025-01-01T00:00:00Z';
  const holder = JSON.stringify({ pid, verb: 'up', trigger: 'manual', since, processStart, heartbeats });
  return { acquired: false, holder };
}

test('a typed run counts one heartbeat for each request, and none by itself', async () => {
  let request: (() => void) | undefined;
  const onHeartbeatRequest = (handler: () => void): (() => void) => {
    request = handler;
    return () => (request = undefined);
  };
  const testNode = node({ file, system: { onHeartbeatRequest } });
  const { clock, files } = testNode.world.host;
  const run = await testNode.begin('up');
  const counts: unknown[] = [];
  for (const isRequested of [false, true, false, true]) {
    if (isRequested) request?.();
    await clock.advance(30_000);
    counts.push(/"heartbeats":(\d+)/.exec(testNode.locks.get('/run/muster/lock') ?? '')?.[1]);
  }
  files.put('/srv/san');
  await run.end();
  expect(counts).toEqual(['0', '1', '1', '2']);
  expect([testNode.locks.size, request]).toEqual([0, undefined]);
});

test.each<[string, (requests: number) => number | undefined, number[]]>([
  ['has stopped its heartbeats', () => 9, [77]],
  ['has frozen before its first heartbeat', () => 0, [77]],
  ['answers each request', requests => requests, []],
  ['is of a version without heartbeats', () => undefined, []],
])('whether muster.service kills a typed run that %s', async (_, heartbeatsAfter, expected) => {
  const killed: number[] = [];
  let requests = 0;
  const testNode: ReturnType<typeof node> = node({
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }),
      kill: pid => void killed.push(pid),
      requestHeartbeat: () => void (requests += 1),
      lock: () => {
        const now = testNode.world.host.clock.now();
        const isFree = killed.length > 0 || now > 600_000;
        return Promise.resolve(isFree ? free : heldBy(77, heartbeatsAfter(requests)));
      },
    },
  });
  const { code, err } = await testNode.run('up');
  expect([code, killed, err.includes('hung-run-killed')]).toEqual([0, expected, expected.length > 0]);
});

test.each([
  ['the silent run', 500, true],
  ['another process', 7, false],
])('whether muster.service sends signals if the number in the lock is that of %s', async (_, ticks, doesSend) => {
  const signals = new Set<string>();
  let lastHeartbeatAt = 0;
  const testNode: ReturnType<typeof node> = node({
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }),
      kill: () => void signals.add('kill'),
      requestHeartbeat: () => void signals.add('request'),
      writeHeartbeat: () => {
        const now = testNode.world.host.clock.now();
        if (now < 600_000) lastHeartbeatAt = now;
      },
      lock: () => Promise.resolve(testNode.world.host.clock.now() > 600_000 ? free : heldBy(77, 0, 5000)),
    },
  });
  testNode.world.host.files.put('/proc/77/stat', { text: `77 (muster) S ${'0 '.repeat(18)}${ticks} 0` });
  await testNode.run('up');
  expect([...signals]).toEqual(doesSend ? ['request', 'kill'] : []);
  // Either way the lock stays taken, so the fallback has to step in.
  expect(lastHeartbeatAt).toBeLessThan(200_000);
});

test.each<[string, (now: number) => LockResult, boolean]>([
  ['the same process, which cannot die', () => heldBy(77, 9), false],
  ['a new typed run', now => heldBy(78, now), true],
])('whether heartbeats go on if after the kill the lock belongs to %s', async (_, holderAfterKill, goesOn) => {
  let holderAt = (_now: number): LockResult => heldBy(77, 9);
  let lastHeartbeatAt = 0;
  const testNode: ReturnType<typeof node> = node({
    system: {
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }),
      kill: () => void (holderAt = holderAfterKill),
      writeHeartbeat: () => {
        const now = testNode.world.host.clock.now();
        if (now < 600_000) lastHeartbeatAt = now;
      },
      lock: () => {
        const now = testNode.world.host.clock.now();
        return Promise.resolve(now > 600_000 ? free : holderAt(now));
      },
    },
  });
  await testNode.run('up');
  expect(lastHeartbeatAt > 500_000).toBe(goesOn);
});
