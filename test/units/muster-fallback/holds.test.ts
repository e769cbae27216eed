/** muster and its fallback decide a hold alike, from the same files. */
import { utimesSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { EarlierRuns } from '../../../src/start/context/earlier-runs.ts';
import {
  createRejoinGuard,
  rejoinGuardFolder,
  rejoinGuardUnit,
  type RejoinGuard,
} from '../../../src/start/rejoin/crash-records.ts';
import { config } from '../../advice/support/node.ts';
import type { Machine } from './support/machine.ts';
import { configure, filesOf } from './support/muster-side.ts';
import { active, bootId, daemons, fallBack, parkedNode } from './support/scenes.ts';

const hold = 'rejoin: { afterUncleanShutdown: hold }';
const limit = 'rejoin: { maxUncleanBoots: 1 }';
const both = 'rejoin: { afterUncleanShutdown: hold, maxUncleanBoots: 1 }';
const within = 'rejoin: { maxUncleanBoots: 1, within: 1h }';
const loop = 'crash, boot, muster, crash, boot, muster';

/** Plays the events of a history, and returns true if muster then holds the node. Only units/muster-guard writes marks. */
async function isHeldAfter(node: Machine, file: string, history: string): Promise<boolean> {
  let [thisBoot, run] = [bootId, 0];
  const unit = { isLeftUp: false };
  // The script reads the real clock, so a history ends now.
  let timeToPass = history.includes('a day passes') ? 86_400_000 : 0;
  const clock = { wallTime: (): Date => new Date(Date.now() - timeToPass) };
  const guard = (): RejoinGuard =>
    createRejoinGuard({ files: filesOf(node), clock, bootId: thisBoot, rejoin: config(file).rejoin });
  const mark = (name: string, text = `run-${++run}\n`): void => {
    for (const old of ['running', 'clean']) node.remove(`${rejoinGuardFolder}/${old}`);
    node.write(`${rejoinGuardFolder}/${name}`, text);
    utimesSync(`${node.root}${rejoinGuardFolder}/${name}`, clock.wallTime(), clock.wallTime());
  };
  const events: Readonly<Record<string, () => unknown>> = {
    boot: () => node.write('/proc/sys/kernel/random/boot_id', `${(thisBoot += '1')}\n`),
    muster: () => guard().decideAndRecordWait(unit),
    'failed start': () => {
      const crash = node.read(`${rejoinGuardFolder}/running`);
      if (crash !== undefined) node.write(`${rejoinGuardFolder}/running.earlier`, crash);
      mark('running');
      node.set(rejoinGuardUnit, active);
      unit.isLeftUp = true;
    },
    crash: () => mark('running'),
    'crash on a full disk': () => mark('running', ''),
    'orderly stop': () => mark('clean'),
    'orderly stop on a full disk': () => mark('clean', ''),
    'damaged record': () => node.write(`${rejoinGuardFolder}/record.json`, '{'),
    'empty record': () => node.write(`${rejoinGuardFolder}/record.json`, ''),
    'the folder is a file': () => node.write(rejoinGuardFolder, ''),
    'a day passes': () => (timeToPass = 0),
    release: () => guard().release(false, unit),
    'release --once': () => guard().release(true, unit),
  };
  for (const name of history.split(', ')) await (events[name] ?? expect.unreachable(name))();
  return (await guard().previewDecision(unit)).held !== undefined;
}

test.each<[string, string, boolean]>([
  ['fallback: start', 'crash, boot', false],
  [both, 'boot', false],
  [hold, 'orderly stop, boot, muster', false],
  [hold, 'crash, boot', true],
  [hold, 'crash on a full disk, boot, muster', true],
  [hold, 'crash, boot, muster, release', false],
  [hold, 'crash, boot, release, crash, boot', true],
  [hold, 'crash, boot, release, damaged record', true],
  [hold, 'crash, boot, release --once', false],
  [hold, 'crash, boot, release --once, boot', true],
  [limit, 'crash, boot, muster', false],
  [limit, loop, true],
  [limit, `${loop}, release`, false],
  [limit, `${loop}, release --once`, false],
  [limit, `${loop}, release --once, crash, boot`, true],
  [hold, 'crash, boot, release --once, crash', true],
  [hold, 'crash on a full disk, boot, release', false],
  [hold, 'orderly stop, boot, damaged record', true],
  [limit, `${loop}, release --once, orderly stop, boot`, false],
  [both, 'muster, boot, muster, boot, muster', true],
  [hold, 'orderly stop, boot, failed start', false],
  [hold, 'crash, boot, failed start', true],
  [hold, 'crash, boot, release, failed start', false],
  [hold, 'crash, boot, failed start, release --once', false],
  [limit, 'crash, boot, muster, failed start, muster', false],
  [hold, 'orderly stop, boot, empty record', true],
  [hold, 'boot, the folder is a file', true],
  [limit, 'boot, the folder is a file', false],
  [limit, 'orderly stop on a full disk, muster, boot, muster, boot, muster', true],
  [within, `${loop}, a day passes, boot`, true],
  [within, `${loop}, crash, boot`, true],
  [within, `${loop}, crash, a day passes, boot`, false],
  [limit, `${loop}, crash, a day passes, boot`, true],
])('%s after %s: %s', async (file, history, isHeld) => {
  const node = parkedNode();
  configure(node, file);
  expect(await isHeldAfter(node, file, history)).toBe(isHeld);
  expect(fallBack(node)).toMatchObject({ status: 1, started: isHeld ? [] : daemons });
});

const failed = { ActiveState: 'failed', ConditionTimestampMonotonic: 40_000 };
const stopped = { ...failed, ActiveState: 'inactive', ActiveEnterTimestampMonotonic: 50_000 };
const afterCleanBoot = { file: hold, history: 'orderly stop, boot, muster' };

interface AdmittedCase {
  readonly what: string;
  readonly file: string;
  readonly history: string;
  readonly state: Parameters<Machine['set']>[1];
  readonly pacemakerAt?: number;
  readonly started: readonly string[];
}

test.each<AdmittedCase>([
  { what: 'has failed to start', ...afterCleanBoot, state: failed, started: daemons },
  {
    what: 'has failed after a release',
    file: hold,
    history: 'crash, boot, release, muster',
    state: failed,
    started: daemons,
  },
  {
    what: 'has failed after --once',
    file: limit,
    history: `${loop}, release --once, muster`,
    state: failed,
    started: daemons,
  },
  { what: 'has crashed', ...afterCleanBoot, state: { ...failed, ActiveEnterTimestampMonotonic: 50_000 }, started: [] },
  { what: 'has run alone until a stop', ...afterCleanBoot, state: stopped, started: daemons },
  { what: 'has stopped after pacemaker has run', ...afterCleanBoot, state: stopped, pacemakerAt: 51_000, started: [] },
  { what: 'has crashed before a soft-reboot', ...afterCleanBoot, state: {}, started: [] },
])('muster has admitted the node, and corosync $what', async ({ file, history, state, pacemakerAt = 0, started }) => {
  const node = parkedNode();
  configure(node, file);
  expect(await isHeldAfter(node, file, history)).toBe(false);
  const runs = new EarlierRuns();
  await runs.open(filesOf(node), false);
  runs.record('admitted', corosync);
  await runs.flush();

  node.write(`${rejoinGuardFolder}/running`, 'the-attempt\n');
  node.set(corosync, state);
  node.set(pacemaker, { InactiveExitTimestampMonotonic: pacemakerAt });
  expect(fallBack(node).started).toEqual(started);
});

test('a corosync that is the whole cluster is held once it has run', async () => {
  const node = parkedNode();
  configure(node, hold);
  node.environment['MUSTER_CLUSTER'] = corosync;
  await isHeldAfter(node, hold, afterCleanBoot.history);
  node.write('/run/muster/results', `admitted ${corosync}`);
  node.write(`${rejoinGuardFolder}/running`, 'the-crash\n');
  node.set(corosync, stopped);
  expect(fallBack(node).started).toEqual([]);
});

test('a warning of the loader is no part of the records', async () => {
  const node = parkedNode();
  configure(node, hold);
  await isHeldAfter(node, hold, 'orderly stop, boot, muster');
  node.setProgram('cat', 'case $1 in */guard/*) echo "ERROR: ld.so: ignored" >&2 ;; esac; exec /bin/cat "$@"');
  expect(fallBack(node).started).toEqual(daemons);
});
