import { beforeEach, expect, it, vi } from 'vitest';
import { checkCachePath, loadCheckCache, runChecksWithCache } from '../../../src/advice/checks/cache.ts';
import { createNextBootWarning, type CheckReport } from '../../../src/advice/checks/result.ts';
import {
  inconclusiveOutcome,
  noAnswerOutcome,
  unfinishedOutcome,
} from '../../../src/advice/next-boot/check-outcome.ts';
import type { FileSystemPort } from '../../../src/system/ports.ts';
import { forecastSetup, type Setup } from '../next-boot/support/running-node.ts';
import { ChangingNode } from '../support/changing-node.ts';

let node: ChangingNode;
beforeEach(() => {
  node = new ChangingNode();
});

interface Question {
  /** How the check `a` ends. `b` always passes. */
  readonly end?: Partial<CheckReport>;
  readonly reads?: (files: FileSystemPort) => unknown;
  readonly isThorough?: boolean;
}

/** Returns the checks that have run, and their time limit. */
async function ask({ end, reads, isThorough }: Question = {}): Promise<string> {
  const boot = await node.bootNode(isThorough);
  const rows: CheckReport[] = [
    { subject: 'a', results: [], ...end },
    { subject: 'b', results: [] },
  ];
  let ran = '';
  const checked = await runChecksWithCache(
    await node.host.clock.run(loadCheckCache(boot)),
    rows,
    boot,
    async (due, { files, timeoutMs }) => {
      await reads?.(files);
      ran = `${due.map(({ subject }) => subject).join('')} ${timeoutMs / 1000}s`;
      return [...due];
    },
  );
  expect(checked.toSorted((a, b) => a.subject.localeCompare(b.subject))).toEqual(rows);
  return ran;
}

it.each<[string, () => unknown]>([
  ['other prerequisites', () => (node.file = 'prerequisites: [a.service]')],
  ['other members', () => (node.cmap = 'runtime.members.2.status (str) = left')],
  ['a new address', () => node.host.links.set('eth0', { up: true, carrier: true, addresses: ['10.0.0.1'] })],
  ['a restart', () => (node.units['pacemaker.service'] = { activeState: 'active', invocationId: 'new' })],
  ['a stop', () => (node.units['pacemaker.service'] = {})],
  ['a reload of systemd', () => node.touch('/run/systemd/generator')],
  ['damage to the memo', () => node.written.set(checkCachePath, { text: '{' })],
])('all checks run again after %s', async (_, change) => {
  expect([await ask(), await ask()]).toEqual(['ab 7s', '']);
  change();
  expect(await ask()).toBe('ab 7s');
});

it.each([
  [['read'], '/etc/a', ['file', 'file'], true],
  [['entry'], '/etc/a', ['directory', 'directory'], true],
  [['list'], '/etc/a', ['directory', 'directory'], true],
  [['type'], '/etc/a', ['file', 'file'], true],
  [['type'], '/srv/a', ['directory', 'directory'], false],
  [['type'], '/srv/a', ['directory', 'file'], true],
  [['type', 'list'], '/srv/a', ['directory', 'directory'], true],
  [['list', 'type'], '/srv/a', ['directory', 'directory'], true],
  [[], '/etc/a', ['file', 'file'], false],
  [['read'], '/proc/a', ['file', 'file'], false],
  [['read'], '/sys/a', ['file', 'file'], false],
  [['read'], '/run/a', ['file', 'file'], false],
  [['read'], '/running/sys/a', ['file', 'file'], true],
] as const)('after %j of %s, a change with the types %j counts: %s', async (methods, path, [before, after], counts) => {
  node.touch(path, { type: before });
  await ask({
    async reads(files) {
      for (const method of methods) await files[method](path);
    },
  });
  expect(await ask()).toBe('');
  node.touch(path, { type: after });
  expect(await ask()).toBe(counts ? 'ab 7s' : '');
});

it.each([
  ['has changed during the checks', {}, 'ab 7s'],
  ['has a date in the future', { changedAt: 1e12 }, ''],
])('after a file that %s', async (_, entry, ran) => {
  await ask({
    reads(files) {
      node.touch('/etc/a', entry);
      return files.read('/etc/a');
    },
  });
  expect(await ask()).toBe(ran);
});

it.each<[string, number, Partial<CheckReport>, string]>([
  ['a pass', 60, {}, 'ab 7s'],
  ['a doubt', 10, inconclusiveOutcome('wicked'), 'a 7s'],
  ['a missing tool', 10, { failure: 'no nft', cannotKnow: true }, 'a 7s'],
  ['an alarm', 0, { results: [createNextBootWarning('unmet-now', '', '')] }, 'a 7s'],
])('keeps %s for %i minutes', async (_, minutes, end, ran) => {
  await ask({ end });
  node.now += minutes * 60_000 - 1;
  expect(await ask({ end })).toBe('');
  node.now++;
  expect(await ask()).toBe(ran);
});

it.each([{ failure: 'slow' }, unfinishedOutcome('slow'), noAnswerOutcome('slow')])(
  'repeats only the check with %j, and gives it a longer timeout',
  async end => {
    for (const ran of ['ab 7s', 'a 12s', 'a 12s', '']) expect(await ask({ end })).toBe(ran);
    node.now += 600_000;
    expect([await ask(), await ask()]).toEqual(['a 12s', '']);
    node.now += 3_000_000;
    expect(await ask()).toBe('ab 7s');
  },
);

it('keeps the inputs of the checks that it does not repeat', async () => {
  await ask({ end: unfinishedOutcome('slow'), reads: files => files.read('/etc/a') });
  await ask();
  node.touch('/etc/a');
  expect(await ask()).toBe('ab 7s');
});

it('runs all checks for a thorough forecast, and caches the results for root alone', async () => {
  const end = inconclusiveOutcome('new');
  expect([await ask(), await ask({ end, isThorough: true }), await ask({ end })]).toEqual(['ab 7s', 'ab 30s', '']);
  expect(node.written.get('/run/muster/checked.json')?.mode).toBe(0o600);
});

it.each<[string, () => unknown]>([
  ['the cluster is down', () => (node.units['pacemaker.service'] = {})],
  ['the disk is full', () => vi.spyOn(node.files, 'write').mockRejectedValue(new Error('ENOSPC'))],
])('returns the results without caching them if %s', async (_, change) => {
  change();
  expect([await ask(), await ask()]).toEqual(['ab 7s', 'ab 7s']);
});

it.each<[string, boolean, Setup, Setup]>([
  ['nothing has changed', false, {}, {}],
  ['its program has changed', true, {}, { changed: ['/opt/probe'] }],
  ['it has failed', true, { commands: { '/opt/probe': { exitCode: 1 } } }, {}],
])('if %s, monitoring runs the command of a prerequisite again: %s', async (_, isRepeated, first, second) => {
  const always: Setup = {
    it: 'command: [/opt/probe]',
    commands: { '/opt/probe': {} },
    files: { '/opt/probe': '' },
    lastBoot: 'met',
    written: new Map(),
  };
  await forecastSetup({ ...always, ...first });
  const { calls } = await forecastSetup({ ...always, isQuick: true, ...second });
  expect(calls.includes('/opt/probe')).toBe(isRepeated);
});
