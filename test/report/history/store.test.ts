import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatCodeAndMessage, formatMessageText } from '../../../src/lib/messages/catalogue.ts';
import { assignBootOffsets, findMatchingBoots } from '../../../src/report/history/boot-numbers.ts';
import {
  appendRunToHistory,
  readLastBootRun,
  readLastRun,
  readStoredBoots,
  type RunHistoryStore,
} from '../../../src/report/history/store.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { fileEntry } from '../../support/file-entry.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

const bootId = (number: number) => `3f1a9b52-6f6e-4c1d-9a55-${String(number).padStart(12, '0')}`;
const report = (boot: number, reason = 'all works'): Report => ({
  ...reportOf(runs.heldBoot()),
  bootId: bootId(boot),
  reason,
});

async function readBoot(history: RunHistoryStore, offset: number, currentBootId: string) {
  return findMatchingBoots(assignBootOffsets(await readStoredBoots(history), currentBootId), { offset })[0];
}

function setUp(failing: Partial<Record<'list' | 'read' | 'write' | 'remove', string>> = {}) {
  const files = new Map<string, { text: string; modifiedMs: number }>();
  let now = 0;
  const notices: string[] = [];
  const fail = (what: keyof typeof failing) => {
    if (failing[what] !== undefined) throw new Error(failing[what]);
  };
  const history: RunHistoryStore = {
    notice: (...said) => void notices.push(formatMessageText(...said)),
    folder: '/boots',
    files: {
      list: async () => {
        await Promise.resolve();
        fail('list');
        return [...files.keys()];
      },
      read: async name => {
        await Promise.resolve();
        fail('read');
        return files.get(basename(name))?.text;
      },
      write: async (name, text) => {
        await Promise.resolve();
        fail('write');
        files.set(basename(name), { text, modifiedMs: ++now });
      },
      entry: path => Promise.resolve(fileEntry(files.get(basename(path))?.modifiedMs)),
      remove: async name => {
        await Promise.resolve();
        fail('remove');
        files.delete(basename(name));
      },
    },
  };
  const put = (name: string, text: string) => files.set(basename(name), { text, modifiedMs: ++now });
  const setClockBack = (): void => void (now -= 1_000_000);
  return { history, files, notices, put, setClockBack };
}

describe('the history', () => {
  it('keeps the runs of one boot in one file, in their order, and knows the last', async () => {
    const { history, files } = setUp();
    await appendRunToHistory(history, report(1, 'first'));
    await appendRunToHistory(history, report(1, 'second'));
    expect([...files.keys()]).toEqual([`${bootId(1)}.json`, 'order']);
    expect((await readBoot(history, 0, bootId(1)))?.runs.map(({ reason }) => reason)).toEqual(['first', 'second']);
    expect((await readLastRun(history))?.reason).toBe('second');
  });

  it('gives a report back as it was', async () => {
    const { history } = setUp();
    const whole = { ...reportOf(runs.retriedBoot()), bootId: bootId(7) };
    await appendRunToHistory(history, whole);
    expect(await readLastRun(history)).toEqual(JSON.parse(JSON.stringify(whole)));
  });

  it('counts boots as journalctl does, whether or not muster ran in this one', async () => {
    const { history } = setUp();
    for (const boot of [1, 2, 3]) await appendRunToHistory(history, report(boot));
    const found = async (offset: number, current: number) => (await readBoot(history, offset, bootId(current)))?.bootId;
    expect(await Promise.all([0, -1, -2, -3].map(offset => found(offset, 3)))).toEqual([
      bootId(3),
      bootId(2),
      bootId(1),
      undefined,
    ]);
    expect(await Promise.all([0, -1].map(offset => found(offset, 4)))).toEqual([undefined, bootId(3)]);
  });

  it('keeps the newest 20 runs of a boot and the newest 50 boots', async () => {
    const { history, files } = setUp();
    for (let run = 1; run <= 23; run++) await appendRunToHistory(history, report(1, `run ${run}`));
    const kept = (await readBoot(history, 0, bootId(1)))?.runs.map(({ reason }) => reason);
    expect([kept?.length, kept?.[0], kept?.at(-1)]).toEqual([20, 'run 4', 'run 23']);
    for (let boot = 2; boot <= 53; boot++) await appendRunToHistory(history, report(boot));
    expect(files.size).toBe(51);
    const boots = (await readStoredBoots(history)).map(record => record.bootId);
    expect([boots[0], boots.at(-1)]).toEqual([bootId(53), bootId(4)]);
  });

  it('goes on when an old one cannot be removed, and says so', async () => {
    const { history, files } = setUp();
    for (let boot = 1; boot <= 50; boot++) await appendRunToHistory(history, report(boot));
    const told: string[] = [];
    const store = { ...history.files, remove: () => Promise.reject(new Error('EPERM: not permitted')) };
    await appendRunToHistory(
      { ...history, files: store, notice: (...said) => void told.push(formatCodeAndMessage(...said)) },
      report(51),
    );
    expect([files.size, told]).toEqual([
      52,
      [
        `record-not-removed: the old report ${bootId(1)}.json could not be removed, which does no harm: EPERM: not permitted`,
      ],
    ]);
  });

  it('removes what a killed run left half-written, and nothing of others', async () => {
    const { history, files, put } = setUp();
    put(`.${bootId(1)}.json.105.10.tmp`, '{"schema":');
    put('.order.105.11.tmp', '[');
    put('notes.tmp', 'mine');
    await appendRunToHistory(history, report(1));
    expect([...files.keys()]).toEqual(['notes.tmp', `${bootId(1)}.json`, 'order']);
  });

  it('keeps the current boot even if its file has the oldest timestamp', async () => {
    const { history, files } = setUp();
    for (let boot = 1; boot <= 50; boot++) await appendRunToHistory(history, report(boot));
    const write = history.files.write.bind(history.files);
    const backwards: RunHistoryStore = {
      ...history,
      files: {
        ...history.files,
        write: async (name, text) => {
          await write(name, text);
          files.set(basename(name), { text, modifiedMs: -1 });
        },
      },
    };
    await appendRunToHistory(backwards, report(99));
    expect([files.size, files.has(`${bootId(99)}.json`), files.has(`${bootId(1)}.json`)]).toEqual([51, true, false]);
  });

  it('never touches files that are not its own', async () => {
    const { history, files, put } = setUp();
    for (const name of ['README', 'notes.json', '.hidden', 'x.json.bak']) put(name, 'mine');
    for (let boot = 1; boot <= 55; boot++) await appendRunToHistory(history, report(boot));
    expect(['README', 'notes.json', '.hidden', 'x.json.bak'].filter(name => !files.has(name))).toEqual([]);
    expect(files.size).toBe(55);
  });

  it.each([
    ['empty', ''],
    ['cut off', '{"schema":"muster.boot/1","bootId":"x","runs":[{"sch'],
    ['of another schema', '{"schema":"muster.boot/9","bootId":"x","runs":[]}'],
    ['without a run', '{"schema":"muster.boot/1","bootId":"x","runs":[]}'],
    ['with a run that is none', '{"schema":"muster.boot/1","bootId":"x","runs":[{"schema":"muster.report/1"}]}'],
  ])('skips a file that is %s, and says so', async (_, text) => {
    const { history, notices, put } = setUp();
    await appendRunToHistory(history, report(1, 'sound'));
    put(`${bootId(2)}.json`, text);
    expect((await readLastRun(history))?.reason).toBe('sound');
    expect(notices).toEqual([
      `${bootId(2)}.json is skipped: it is not a record of muster's (schema muster.boot/1), or damaged`,
    ]);
  });

  it('keeps the sound runs of a file of which one is damaged', async () => {
    const { history, notices, put } = setUp();
    const damaged = { ...report(2), services: [{ unit: 7 }] };
    put(
      `${bootId(2)}.json`,
      JSON.stringify({ schema: 'muster.boot/1', bootId: bootId(2), runs: [damaged, report(2, 'sound')] }),
    );
    expect((await readLastRun(history))?.reason).toBe('sound');
    expect(notices).toEqual([`${bootId(2)}.json: 1 of 2 runs are damaged and are not shown`]);
  });

  it('keeps a run that it cannot read, such as that of a later version, when one more is added', async () => {
    const { history, files, notices, put } = setUp();
    const later = { schema: 'muster.report/9', of: 'a later version' };
    put(`${bootId(1)}.json`, JSON.stringify({ schema: 'muster.boot/1', bootId: bootId(1), runs: [later] }));
    expect(await appendRunToHistory(history, report(1, 'now'))).toBe(true);
    expect(JSON.parse(files.get(`${bootId(1)}.json`)?.text ?? '')).toMatchObject({ runs: [later, { reason: 'now' }] });
    expect(notices).toEqual([]);
    expect((await readLastRun(history))?.reason).toBe('now');
  });

  it('refuses an invalid boot id as a file name', async () => {
    const { history, files, notices } = setUp();
    expect(await appendRunToHistory(history, { ...report(1), bootId: '../../etc/passwd' })).toBe(false);
    expect([files.size, notices[0]]).toEqual([
      0,
      'the report could not be saved: "../../etc/passwd" is not a boot id; until the next run starts, muster report still shows it',
    ]);
  });

  it.each([
    [
      'write',
      'ENOSPC',
      false,
      `the report could not be saved: ${bootId(1)}.json cannot be written: ENOSPC; until the next run starts, muster report still shows it`,
    ],
    ['read', 'EACCES', true, `${bootId(1)}.json is skipped: EACCES`],
    ['list', 'EACCES', true, 'earlier reports are not shown, because their folder cannot be read: EACCES'],
  ] as const)('goes on when the store cannot %s', async (what, error, kept, notice) => {
    const { history, notices } = setUp({ [what]: error });
    expect(await appendRunToHistory(history, report(1))).toBe(kept);
    expect(notices).toContain(notice);
  });

  it('is empty where nothing was ever written', async () => {
    const { history, notices } = setUp();
    expect([await readLastRun(history), await readStoredBoots(history), notices]).toEqual([undefined, [], []]);
  });
});

describe('after the clock was set back', () => {
  const listBoots = async (history: RunHistoryStore) => (await readStoredBoots(history)).map(record => record.bootId);

  it('the boot that was stored last is the newest', async () => {
    const { history, setClockBack } = setUp();
    for (const boot of [1, 2, 3]) {
      await appendRunToHistory(history, { ...report(boot), trigger: 'boot' });
      setClockBack();
    }
    expect(await listBoots(history)).toEqual([3, 2, 1].map(bootId));
    expect((await readLastRun(history))?.bootId).toBe(bootId(3));
    expect((await readLastBootRun(history))?.bootId).toBe(bootId(3));
  });

  it('the oldest boots are removed, and not the newest', async () => {
    const { history, setClockBack } = setUp();
    for (let boot = 1; boot <= 50; boot++) await appendRunToHistory(history, report(boot));
    setClockBack();
    for (const boot of [51, 52]) await appendRunToHistory(history, report(boot));
    const boots = await listBoots(history);
    expect([boots.length, boots[0], boots[1], boots.at(-1)]).toEqual([50, ...[52, 51, 3].map(bootId)]);
  });

  it.each(['', '[7]', '{}'])('a damaged order (%j) hides no boot', async text => {
    const { history, notices, put } = setUp();
    for (const boot of [1, 2]) await appendRunToHistory(history, report(boot));
    put('order', text);
    expect([await listBoots(history), notices]).toEqual([[2, 1].map(bootId), []]);
  });

  it('the boots of an earlier version keep their order, also after a downgrade', async () => {
    const { history, put, setClockBack } = setUp();
    const putAsEarlierVersion = (boot: number) =>
      put(
        `${bootId(boot)}.json`,
        JSON.stringify({ schema: 'muster.boot/1', bootId: bootId(boot), runs: [report(boot)] }),
      );
    for (const boot of [1, 2]) putAsEarlierVersion(boot);
    setClockBack();
    await appendRunToHistory(history, report(3));
    for (const boot of [4, 5]) putAsEarlierVersion(boot);
    expect(await listBoots(history)).toEqual([5, 4, 3, 2, 1].map(bootId));
  });
});
