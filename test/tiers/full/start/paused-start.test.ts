/** The executable goes on from a snapshot: what Node knew of its timers when that was made must not be believed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PrivateManager } from '../../systemd/support/private-manager.ts';

const executable = join(import.meta.dirname, '../../../../dist/muster');
const file = `version: 1
deadline: 1s
implicit: false
services: [app.service]
prerequisites: { nothing: { path: /no/such/thing } }
`;

let manager: PrivateManager;
let home: string;
beforeAll(async () => {
  manager = await PrivateManager.start({ units: { 'app.service': '[Service]\nExecStart=/bin/sleep infinity\n' } });
  home = await mkdtemp(join(tmpdir(), 'muster-paused-'));
  await writeFile(join(home, 'muster.yaml'), file);
});
afterAll(async () => {
  await manager.stop();
  await rm(home, { recursive: true });
});

const argv = () => ['up', '--dry-run', '--user', '--config', join(home, 'muster.yaml')];
const begin = () => {
  const run = spawn(executable, argv(), {
    env: { PATH: '/usr/bin:/bin', HOME: home, ...manager.environment },
    stdio: 'ignore',
  });
  return { run, over: once(run, 'exit').then(() => 'ended') };
};

/** Stopped for longer than the executable took to build its snapshot. */
async function pausedAfter(moment: number): Promise<string> {
  const { run, over } = begin();
  await sleep(moment);
  run.kill('SIGSTOP');
  await sleep(3000);
  run.kill('SIGCONT');
  const outcome = await Promise.race([over, sleep(10_000).then(() => `hangs, stopped after ${moment} ms`)]);
  run.kill('SIGKILL');
  return outcome;
}

it('the executable exits even after a long pause at any point of its startup', { timeout: 120_000 }, async () => {
  const began = performance.now();
  expect(await begin().over).toBe('ended');
  // All but the second of its deadline.
  const startTakes = performance.now() - began - 1000;
  const moments = Array.from({ length: 12 }, (_, index) => Math.round((startTakes * (index + 1)) / 13));
  for (let at = 0; at < moments.length; at += 3) {
    const outcomes = await Promise.all(moments.slice(at, at + 3).map(pausedAfter));
    expect(outcomes).toEqual(outcomes.map(() => 'ended'));
  }
});
