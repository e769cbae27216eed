import { expect, test, vi } from 'vitest';
import { hour, san, stuckFor } from '../../report/support/stuck-boot.ts';
import type { CliNode, NodeOptions } from '../support/node.ts';
import { node } from '../support/node.ts';

const file = `version: 1
prerequisites:
  data: { path: /srv/data, timeout: 2min }
`;

/** `muster status --watch` that begins while a run has waited for 10 s. */
async function watching(options: NodeOptions, ...argv: string[]) {
  const testNode: CliNode = node({ file, ...options });
  const { clock } = testNode.world.host;
  const run = await testNode.begin('up');
  await clock.advance(10_000);
  const watch = await testNode.begin('status', '--watch', ...argv);
  await vi.dynamicImportSettled();
  const stop = testNode.world.stop;
  await clock.advance(1000);
  const interrupt = () => {
    stop?.request('SIGINT');
    return watch.end();
  };
  return { testNode, clock, run, watch, interrupt };
}

const terminal = { outIsTerminal: true, environment: { TERM: 'xterm' } };

test('in a pipe it prints only after a change, until the run has ended', async () => {
  const { testNode, clock, run, watch, interrupt } = await watching({});
  expect(watch.out).toMatch(/^in progress for 10s on n1/);
  await clock.advance(20_000);
  expect(watch.out.match(/in progress/g)).toHaveLength(1);
  testNode.world.host.files.put('/srv/data');
  await run.end();
  await clock.advance(5000);
  expect(watch.out).toMatch(/\n\nREADY on n1: every service works\n/);
  await expect(interrupt()).resolves.toMatchObject({ code: 0 });
});

test('it goes on into the next run', async () => {
  const { testNode, clock, run, watch, interrupt } = await watching({});
  await run.end();
  await clock.advance(3000);
  const next = await testNode.begin('up');
  await clock.advance(3000);
  expect(watch.out).toMatch(/LATE on n1: .*in progress for /s);
  testNode.world.host.files.put('/srv/data');
  await next.end();
  await interrupt();
});

test('on a terminal it is drawn in place, and counts the time', async () => {
  const { testNode, clock, run, watch, interrupt } = await watching({ console: terminal });
  await clock.advance(10_000);
  const frames = watch.out.split('\u001b[G').filter(part => part.includes('in progress'));
  expect(frames.length).toBeGreaterThan(4);
  expect(frames.at(-1)).toMatch(/^\S+in progress\S+ for (19|20|21)s/);
  testNode.world.host.files.put('/srv/data');
  await run.end();
  await interrupt();
});

test('with --plain nothing is drawn over on a terminal', async () => {
  const { testNode, clock, run, watch, interrupt } = await watching({ console: terminal }, '--plain');
  await clock.advance(10_000);
  expect(watch.out).not.toMatch(/\u001b\[\d*[A-K]/);
  expect(watch.out.match(/in progress/g)).toHaveLength(1);
  testNode.world.host.files.put('/srv/data');
  await run.end();
  await interrupt();
});

test('as JSON it is one document a line, one for each change', async () => {
  const { testNode, clock, run, interrupt } = await watching({}, '--format', 'json');
  testNode.world.host.files.put('/srv/data');
  await run.end();
  await clock.advance(5000);
  const { out } = await interrupt();
  const documents = out
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line) as { schema: string; inProgress: boolean; run: { outcome: string | null } });
  expect(new Set(documents.map(({ schema }) => schema))).toEqual(new Set(['muster.status/1']));
  expect(documents[0]).toMatchObject({ inProgress: true, run: { outcome: null } });
  expect(documents.at(-1)).toMatchObject({ inProgress: false, run: { outcome: 'ready' } });
  expect(documents.length).toBeLessThan(20);
});

test('it ends when nobody reads any more', async () => {
  let open = true;
  const testNode = node({ file, console: { outIsOpen: () => open } });
  const watch = await testNode.begin('status', '--watch');
  await testNode.world.host.clock.advance(3000);
  open = false;
  expect((await watch.end()).code).toBe(0);
});

test('a warning is printed once, and not at every refresh', async () => {
  const testNode = node({ file, system: { userId: 1000 } });
  testNode.stores.fail('/run/muster', 'EACCES: permission denied');
  const watch = await testNode.begin('status', '--watch');
  const stop = testNode.world.stop;
  await testNode.world.host.clock.advance(20_000);
  expect(watch.err.match(/run-unseen/g)).toHaveLength(1);
  stop?.request('SIGTERM');
  expect((await watch.end()).code).toBe(143);
});

test.each([
  ['--cluster', 'watch -n 2 muster status --cluster'],
  ['--quiet', '--quiet'],
])('it refuses %s', async (option, says) => {
  const { code, err } = await node({ file }).run('status', '--watch', option);
  expect(code).toBe(2);
  expect(err).toContain(says);
});

test('in a stuck boot it counts from the first invocation', async () => {
  const boot = await stuckFor(3 * hour);
  const run = await boot.begin('up');
  await boot.world.host.clock.advance(60_000);
  const watch = await boot.begin('status', '--watch');
  await vi.dynamicImportSettled();
  const { stop } = boot.world;
  await boot.world.host.clock.advance(1000);
  expect(watch.out).toMatch(/^in progress for 3h 1min on n1/);
  boot.world.host.network.set(san, 'open');
  await run.end();
  await boot.world.host.clock.advance(5000);
  expect(watch.out).toMatch(/READY on n1.*waited: +3h 1min for san/s);
  stop?.request('SIGINT');
  await watch.end();
});
