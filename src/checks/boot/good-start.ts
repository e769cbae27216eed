/**
 * Records the state of the inputs that a start has proved, and names those that have changed since. The time of a file
 * shows whether its reader has started with it, so muster does nothing before a start, and this also works on a node
 * that muster has never started.
 */
import { hash } from 'node:crypto';
import { dirname } from 'node:path';
import { corosync, lastOfTheCluster } from '../../cluster/units.ts';
import type { Config } from '../../config/config.ts';
import { awaitedUnits } from '../../config/prerequisite-units.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import { changeTimeOf } from '../../outlook/daily-cache.ts';
import { isMountedBySystemd } from '../../outlook/mounts.ts';
import type { Ports } from '../../ports.ts';
import { bootOf, earlierOf } from '../../report/boot-so-far.ts';
import type { Report } from '../../report/report.ts';
import { isUp } from '../../systemd/systemd.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { look, type NodeFacts } from '../node-facts.ts';
import { cannotKnow, combine, passed, type Outcome } from '../outcome.ts';
import { describeServerWait, nothingProved, unprovedAreas } from './boot-help.ts';
import { trackAsCacheInputs, type BootNode } from './boot-node.ts';
import { areaOf, inputsOf, type Input } from './inputs.ts';
import { hasPeers, hasSeenNoPeer, runningRing } from './running-corosync.ts';
import { goodStartPath, readNote, type BootProof, type Note } from './start-note.ts';
import { withoutLayout } from './unchecked-text.ts';
import { listUnitFiles } from './unit-changes.ts';

type Node = NodeFacts & Pick<BootNode, 'ports' | 'signal'>;

/**
 * `run` has started the cluster. Does nothing while the cluster is down. Never rejects, because a missing record only
 * makes a verdict `unknown`.
 */
export function noteGoodStart(config: Config, ports: Ports, run?: Report): Promise<void> {
  const { signal } = new AbortController();
  return writeRecord({ ...look(config, ports), ports, signal }, run).catch(logError);
}

async function writeRecord(node: Node, run: Report | undefined): Promise<void> {
  const last = lastOfTheCluster(node.services);
  if (last === undefined || !isUp(await node.unit(last))) return;
  const { invocationId: start } = await node.unit(node.services.includes(corosync) ? corosync : last);
  const [earlier, bootId] = await Promise.all([readNote(node), readBootId(node)]);
  if (earlier?.start === start) return;

  // A later start does not change what its boot has proved.
  const isSameBoot = earlier?.bootId === bootId;
  const boot = run && !isSameBoot ? await deriveProofFromRun(run, node) : await readStoredProof(node);
  const states = {
    ...(await findUnprovedRemovals(boot, isSameBoot, node)),
    ...(await collectProvedStates(boot, node)),
  };
  const record: Note = { schema: 'muster.good-start/1', start, bootId, states, boot };
  await node.ports.files.write(goodStartPath, JSON.stringify(record), 0o600);
}

async function readBootId({ files }: Node): Promise<string> {
  return (await files.read('/proc/sys/kernel/random/boot_id'))?.trim() ?? '';
}

async function deriveProofFromRun(run: Report, node: Node): Promise<BootProof> {
  const boot = bootOf(run);
  if (boot === undefined || earlierOf(run)?.isOver) return readStoredProof(node);

  const waitBeganAt = boot.waits.length > 0 ? node.ports.clock.now() - boot.tookMs : undefined;
  const unproved = unprovedAreas(run);
  if (await hasSeenNoPeer(node).catch(logErrorAndUse(true))) unproved.network = 'saw no other node';
  if (unproved.mounts !== undefined && (await hasSystemdMountedAll(node))) delete unproved.mounts;
  return { unproved, serverWait: describeServerWait(run), waitBeganAt, unitFiles: await listUnitFiles(node.files) };
}

/** A line of fstab works if systemd has mounted it, however late its disk or server came. */
async function hasSystemdMountedAll(node: Node): Promise<boolean> {
  const mounts = [...awaitedUnits(node.config)].filter(name => name.endsWith('.mount'));
  return (await Promise.all(mounts.map(node.unit))).every(isMountedBySystemd);
}

const withoutGoodStart: BootProof = { unproved: nothingProved('did not end with a good start by muster') };

/** A boot from before the first record counts as proof, because muster knows nothing against it. */
async function readStoredProof(node: Node): Promise<BootProof> {
  const record = await readNote(node);
  if (record && record.bootId !== (await readBootId(node))) return withoutGoodStart;
  return record?.boot ?? { unproved: {} };
}

function explainUnproved(path: string, { unproved, serverWait }: BootProof): string | undefined {
  const area = areaOf(path);
  if (area === 'network') return unproved.network ?? serverWait;
  return area && unproved[area];
}

/** Only a boot proves that it can do without a file of the network. */
async function findUnprovedRemovals(boot: BootProof, isSameBoot: boolean, node: Node): Promise<Note['states']> {
  const states: Note['states'] = {};
  for (const [path, state] of Object.entries((await readNote(node))?.states ?? {})) {
    if (areaOf(path) === undefined || (await node.files.entry(path))) continue;
    const mayBeRepair = (await changeTimeOf(dirname(path), node.files)) > getWaitStartTime(boot, node);
    if (isSameBoot || mayBeRepair || explainUnproved(path, boot) !== undefined) states[path] = state;
  }
  return states;
}

/** A file that this start has not proved keeps the state that an earlier one has. */
async function collectProvedStates(boot: BootProof, node: Node): Promise<Note['states']> {
  const earlier = await readNote(node);
  const states: Note['states'] = {};
  for (const input of await inputsOf(node)) {
    const isRead = (await node.files.type(input.path)) === 'directory' || (await isProved(input, boot, node));
    const kept = input.isCompared ? undefined : earlier?.states[input.path];
    const state = isRead || (await isBaseline(input, earlier, node)) ? await readFingerprint(input, node) : kept;
    if (state) states[input.path] = state;
  }
  return states;
}

/** Packages bring files into these places, and sites seldom change them. */
const stockFiles = /^\/etc\/(network\/if-|NetworkManager\/(dispatcher|NetworkManager)|systemd\/networkd|default\/)/;

/** True for a file that needs no proof by this boot, although no earlier record has its state in today's form. */
async function isBaseline(input: Input, earlier: Note | undefined, node: Node): Promise<boolean> {
  const { path } = input;
  if (areaOf(path) === undefined || earlier?.boot !== undefined || !(await isOlderThanStart(input, node))) return false;
  if (earlier === undefined) return stockFiles.test(path);
  return (await changeTimeOf(path, node.files)) < (await changeTimeOf(goodStartPath, node.files));
}

async function isProved(input: Input, boot: BootProof, node: Node): Promise<boolean> {
  if (explainUnproved(input.path, boot) !== undefined || !(await isOlderThanStart(input, node))) return false;
  return input.reader !== undefined || (await changeTimeOf(input.path, node.files)) <= getWaitStartTime(boot, node);
}

function getWaitStartTime({ waitBeganAt = Infinity }: BootProof, { ports }: Node): Milliseconds {
  return wallTimeOf(waitBeganAt, ports.clock);
}

export async function checkChanges(node: BootNode): Promise<Outcome> {
  const [record, inputs, daemon] = await Promise.all([readNote(node), inputsOf(node), node.unit(node.lastDaemon)]);
  // The two folders change when a program is removed.
  await trackAsCacheInputs([...inputs.map(({ path }) => path), '/usr/bin', '/usr/sbin'], node.files);
  if (record === undefined && !node.isClusterUp && daemon.activeEnterAt === 0)
    return cannotKnow('muster has not seen the cluster run on this node');

  const { states = {} } = record ?? {};
  const boot = await readStoredProof(node);
  const canCompare = (await hasPeers(node)) ? (await runningRing(node)) !== undefined : isUp(await node.unit(corosync));
  const open = inputs.filter(({ isCompared }) => !isCompared || !canCompare);
  const changed = await collect(open, async input =>
    (await isProved(input, boot, node)) || (await matchesRecord(input, record, node)) ? [] : [input.path],
  );
  const others = Object.keys(states).filter(path => !inputs.some(input => input.path === path));
  const removed = await collect(others, async path => ((await node.files.entry(path)) ? [] : [path]));

  const byReason = Map.groupBy(new Set([...changed, ...removed]), path => explainUnproved(path, boot));
  return byReason.size === 0 ? passed : combine([...byReason].map(([reason, paths]) => describeChanges(paths, reason)));
}

function describeChanges(paths: readonly string[], whyBootIsNoProof: string | undefined): Outcome {
  const names = joinNames(paths, mostNamed);
  if (whyBootIsNoProof !== undefined)
    return cannotKnow(`no boot has proved ${names}, because the last one ${whyBootIsNoProof}`);
  return cannotKnow(`${names} ${paths.length === 1 ? 'has' : 'have'} changed since the last good start`);
}

async function matchesRecord(input: Input, record: Note | undefined, node: Node): Promise<boolean> {
  const recorded = record?.states[input.path];
  // The daemons write into their folders, so the time of a folder says nothing.
  if (recorded === undefined && (await node.files.type(input.path)) === 'directory') return true;
  if ((await readFingerprint(input, node)) === (recorded ?? '')) return true;
  // Version 0.4.0 has recorded scripts and files of the network in this form.
  return (
    record?.boot === undefined && recorded === (await readFingerprint({ ...input, unchecked: withoutLayout }, node))
  );
}

/** Compares the saved key with the one that the running corosync has read from `runningPath` at its start. */
export async function compareKey(key: Input, runningPath: string, node: Node): Promise<'same' | 'other' | 'unproved'> {
  if (key.path === runningPath && (await isOlderThanStart(key, node))) return 'same';
  const [record, { invocationId }] = await Promise.all([readNote(node), node.unit(corosync)]);
  const recorded = record?.start === invocationId ? record.states[runningPath] : undefined;
  if (recorded === undefined) return 'unproved';
  return recorded === (await readFingerprint(key, node)) ? 'same' : 'other';
}

/** Returns the owner and mode of a folder, or a digest. The state of a file without an unchecked part is empty. */
async function readFingerprint({ path, unchecked }: Input, { files, saved }: Node): Promise<string> {
  const entry = await files.entry((await files.realPath(path)) ?? path);
  if (entry?.type === 'directory') return unchecked(`${entry.owner} ${entry.mode.toString(8)}`);
  const text = entry?.type === 'file' ? await saved.read(path, undefined, bytes => bytes.toString('latin1')) : '';
  const part = unchecked(text ?? '');
  return part === '' ? '' : hash('sha256', part);
}

export async function isOlderThanStart({ path, reader }: Pick<Input, 'path' | 'reader'>, node: Node): Promise<boolean> {
  if ((await node.files.type(path)) === undefined) return false;
  return (await changeTimeOf(path, node.files)) <= (await findLastReadTime(reader, node));
}

/** Programs such as cloud-init write files during the boot, so the time of multi-user.target counts. */
async function findLastReadTime(reader: string | undefined, node: Node): Promise<Milliseconds> {
  const { clock } = node.ports;
  const multiUserReachedAt = (await node.unit('multi-user.target')).activeEnterAt || clock.now();
  if (reader === undefined) return wallTimeOf(multiUserReachedAt, clock);

  const unit = await node.unit(reader);
  const hasStarted = isUp(unit) || (unit.activeEnterAt > 0 && unit.activeState !== 'failed');
  if (node.services.includes(reader)) return hasStarted ? wallTimeOf(unit.activeEnterAt, clock) : -Infinity;
  return wallTimeOf(Math.max(multiUserReachedAt, hasStarted ? unit.activeEnterAt : 0), clock);
}
