/**
 * Spares monitoring the dear checks while nothing that they have read has changed. Each path that a check touches
 * through its node is an input, so a check declares only what its programs read.
 */
import { hash } from 'node:crypto';
import { linksNow } from '../kinds/ip.ts';
import { logError, logErrorAndUse } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Files } from '../ports.ts';
import { bootNodeOf, type BootNode } from './boot/boot-node.ts';
import { runningSettings } from './boot/running-corosync.ts';
import type { Row } from './list.ts';
import { isReason, type Checked } from './result.ts';

/** The findings quote files that only root can read, so this file is for root too. */
export const memoPath = '/run/muster/checked.json';

/** No file shows a change in the name service or in the running firewall. A doubt may stem from a busy moment. */
const lasts: Readonly<Record<'clear' | 'doubtful', Milliseconds>> = { clear: 3_600_000, doubtful: 600_000 };

interface Memo {
  readonly situation: string;
  readonly until: Milliseconds;
  readonly paths: readonly string[];
  /** The time of the last change of each path, or 0 if it is missing. */
  readonly changes: readonly Milliseconds[];
  readonly checked: readonly Checked[];
}

/** A thorough question runs the checks in any case, and so brings monitoring up to date. */
export async function remembered(
  node: BootNode,
  rows: readonly Row[],
  run: (rows: readonly Row[], node: BootNode) => Promise<Checked[]>,
): Promise<readonly Checked[]> {
  const { files, clock } = node.ports;
  const asking = node.isThorough ? undefined : recall(node).catch(logError);
  const [situation, earlier] = await Promise.all([situationOf(node), asking]);
  if (earlier?.situation === situation) {
    // A check that has raised an alarm runs each time, so that any repair ends the alarm.
    const calm = earlier.checked.filter(({ results }) => !results.some(isReason));
    return [
      ...calm,
      ...(await run(
        rows.filter(row => !calm.some(({ subject }) => subject === row.subject)),
        node,
      )),
    ];
  }

  const began = clock.wallTime().getTime();
  const touched = new Set<string>();
  const checked = await run(
    rows,
    await bootNodeOf({ ...node, ports: { ...node.ports, files: watched(files, touched) } }),
  );
  node.signal.throwIfAborted();
  if (node.isClusterUp) await keep({ situation, checked, paths: [...touched] }, began, node).catch(logError);
  return checked;
}

async function keep(memo: Omit<Memo, 'until' | 'changes'>, began: Milliseconds, { ports }: BootNode): Promise<void> {
  const { files, clock } = ports;
  const changes = await changesOf(memo.paths, files);
  const results = memo.checked.flatMap(one => one.results);
  const hasMoved = changes.some(at => at > began && at <= clock.wallTime().getTime());
  if (hasMoved) return files.remove(memoPath);

  const isDoubtful = results.some(one => 'doubt' in one) || memo.checked.some(({ failure }) => failure);
  const until = clock.now() + (isDoubtful ? lasts.doubtful : lasts.clear);
  await files.write(memoPath, JSON.stringify({ ...memo, until, changes } satisfies Memo), 0o600);
}

async function recall({ ports: { files, clock } }: BootNode): Promise<Memo | undefined> {
  const memo = JSON.parse((await files.read(memoPath)) ?? '') as Memo;
  if (clock.now() >= memo.until) return undefined;
  return (await changesOf(memo.paths, files)).join() === memo.changes.join() ? memo : undefined;
}

/** Returns a digest of the inputs that are no files. */
async function situationOf(node: BootNode): Promise<string> {
  const [daemon, links, settings] = await Promise.all([
    node.unit(node.lastDaemon),
    linksNow(node).catch(logErrorAndUse([])),
    runningSettings(node).catch(logError),
  ]);
  const addresses = links.map(link => link.addresses.map(({ local }) => local));
  return hash(
    'sha256',
    JSON.stringify([node.config, daemon.invocationId, node.isClusterUp, addresses, [...(settings ?? [])]]),
  );
}

function changesOf(paths: readonly string[], files: Files): Promise<Milliseconds[]> {
  async function changeOf(path: string): Promise<Milliseconds> {
    const entry = await files.entry(path);
    if (entry?.type !== 'symlink') return entry?.changedAt ?? 0;
    const real = await files.realPath(path);
    return real === undefined ? 0 : Math.max(entry.changedAt, (await files.entry(real))?.changedAt ?? 0);
  }
  return Promise.all(paths.map(changeOf));
}

function watched(files: Files, touched: Set<string>): Files {
  const note = (path: string) => {
    // The times in these file systems say nothing about the next boot.
    if (!/^\/(proc|sys|run)\//.test(path)) touched.add(path);
    return path;
  };
  return {
    ...files,
    read: (path, ...rest) => files.read(note(path), ...rest),
    type: path => files.type(note(path)),
    list: path => files.list(note(path)),
    entry: path => files.entry(note(path)),
  };
}
