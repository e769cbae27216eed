import { describe, expect, test, vi } from 'vitest';
import { node } from '../support/node.ts';

const hour = 3_600_000;
const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 2min, stable: 3s } }\n';

function omitStartTime(report: string): unknown {
  return JSON.parse(report, (key, value: unknown) => (key === 'startedAt' ? undefined : value));
}

/** A run in which /srv/data comes after 40 s, and the wall clock is set 20 s before; its `muster status` 10 s after that. */
async function runWithJump(jump: number) {
  const testNode = node({ file: waiting });
  const { clock, files } = testNode.world.host;
  const run = await testNode.begin('up', '--format', 'json');
  await clock.advance(20_000);
  const wallTime = clock.wallTime.bind(clock);
  vi.spyOn(clock, 'wallTime').mockImplementation(() => new Date(wallTime().getTime() + jump));
  await clock.advance(10_000);
  const status = (await testNode.run('status')).out;
  await clock.advance(10_000);
  files.put('/srv/data');
  const { code, out, err } = await run.end();
  const metrics = (await testNode.run('report', '--format', 'prometheus')).out;
  const began = Number(/^muster_run_start_time_seconds (.*)$/m.exec(metrics)?.[1]) * 1000;
  const report = await testNode.run('report', '--format', 'json');
  return {
    code,
    out: omitStartTime(out),
    err,
    status,
    requests: testNode.requests(),
    report: omitStartTime(report.out),
    bootedFor: began - clock.wallTime().getTime(),
  };
}

describe('a wall clock that is set while a run waits', () => {
  test.each([
    ['an hour ahead', hour],
    ['an hour back', -hour],
    ['ten years back, as at a start without a battery', -10 * 365 * 24 * hour],
  ])('%s changes only the start time: the same waits, starts, report and exit status', async (_, jump) => {
    const undisturbed = await runWithJump(0);
    expect(undisturbed.code).toBe(0);
    expect(await runWithJump(jump)).toEqual(undisturbed);
  });
});
