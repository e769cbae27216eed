/**
 * Notes the state of the inputs after a good start, and names those that have changed since. A file that is older than
 * the start of its reader needs no note, so this also works on a node that muster has never started.
 */
import { hash } from 'node:crypto';
import * as z from 'zod/mini';
import { corosync, lastOfTheCluster } from '../../cluster/units.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import type { Ports } from '../../ports.ts';
import { isUp } from '../../systemd/systemd.ts';
import { collect, look, type NodeFacts } from '../node-facts.ts';
import type { Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { inputsOf, isOfTheBoot, usualKey, type Input } from './inputs.ts';

/** It has digests of keys, so only root may read it. */
export const goodStartPath = '/var/lib/muster/good-start.json';

const noteSchema = z.object({
  schema: z.literal('muster.good-start/1'),
  /** The invocation id of the corosync, or else pacemaker_remote, that has started with these files. */
  start: z.string(),
  bootId: z.string(),
  states: z.record(z.string(), z.string()),
});
type Note = z.infer<typeof noteSchema>;
type Node = NodeFacts & Pick<BootNode, 'ports'>;

/** Does nothing while the cluster is down. Never rejects, because a missing note only makes a verdict `unknown`. */
export function noteGoodStart(config: Config, ports: Ports): Promise<void> {
  return writeNote({ ...look(config, ports), ports }).catch(logError);
}

async function writeNote(node: Node): Promise<void> {
  const last = lastOfTheCluster(node.services);
  if (last === undefined || !isUp(await node.unit(last))) return;
  const { invocationId: start } = await node.unit(node.services.includes(corosync) ? corosync : last);
  const earlier = await readNote(node);
  if (earlier?.start === start) return;

  const bootId = (await node.files.read('/proc/sys/kernel/random/boot_id'))?.trim() ?? '';
  const note: Note = {
    schema: 'muster.good-start/1',
    start,
    bootId,
    states: await provenStates(earlier, bootId, node),
  };
  await node.ports.files.write(goodStartPath, JSON.stringify(note), 0o600);
}

async function provenStates(earlier: Note | undefined, bootId: string, node: Node): Promise<Note['states']> {
  // Only a boot proves that it can do without a file that was removed.
  const ofThisBoot = earlier?.bootId === bootId ? Object.entries(earlier.states) : [];
  const states = Object.fromEntries(ofThisBoot.filter(([path]) => isOfTheBoot(path)));
  for (const input of await inputsOf(node)) {
    const isRead = (await node.files.type(input.path)) === 'directory' || (await isOlderThanStart(input, node));
    const kept = input.isCompared ? undefined : earlier?.states[input.path];
    const state = isRead ? await stateOf(input, node) : kept;
    if (state) states[input.path] = state;
  }
  return states;
}

function readNote(node: Node): Promise<Note | undefined> {
  const read = async () => noteSchema.parse(JSON.parse((await node.saved.read(goodStartPath)) ?? ''));
  return node.once('good start', () => read().catch(logError));
}

export async function checkChanges(node: BootNode): Promise<Result[]> {
  const [note, inputs, daemon] = await Promise.all([readNote(node), inputsOf(node), node.unit(node.lastDaemon)]);
  // Monitoring repeats the checks if one of these changes. The folders do when a program is removed.
  await Promise.all([...inputs.map(({ path }) => path), '/usr/bin', '/usr/sbin'].map(path => node.files.entry(path)));
  if (note === undefined && !node.isClusterUp && daemon.activeEnterAt === 0)
    return [{ doubt: 'muster has not seen the cluster run on this node' }];

  const { states = {} } = note ?? {};
  const isRunning = isUp(await node.unit(corosync));
  const open = inputs.filter(({ isCompared }) => !isCompared || !isRunning);
  const changed = await collect(open, async input =>
    (await hasChanged(input, states[input.path], node)) ? [input.path] : [],
  );
  const others = Object.keys(states).filter(path => !inputs.some(input => input.path === path));
  const removed = await collect(others, async path => ((await node.files.entry(path)) ? [] : [path]));

  const paths = [...new Set([...changed, ...removed])];
  if (paths.length === 0) return [];
  return [
    {
      doubt: `${joinNames(paths, mostNamed)} ${paths.length === 1 ? 'has' : 'have'} changed since the last good start`,
    },
  ];
}

async function hasChanged(input: Input, noted: string | undefined, node: Node): Promise<boolean> {
  if (await isOlderThanStart(input, node)) return false;
  // The daemons write into their folders, so the time of a folder says nothing.
  if (noted === undefined && (await node.files.type(input.path)) === 'directory') return false;
  return (await stateOf(input, node)) !== (noted ?? '');
}

/** Compares the saved key with the one that the running corosync has read from `runningPath` at its start. */
export async function compareKey(
  key: Input,
  runningPath: string | undefined,
  node: Node,
): Promise<'same' | 'other' | 'unproved'> {
  const path = runningPath ?? usualKey;
  if (key.path === path && (await isOlderThanStart(key, node))) return 'same';
  const [note, { invocationId }] = await Promise.all([readNote(node), node.unit(corosync)]);
  const noted = note?.start === invocationId ? note.states[path] : undefined;
  if (noted === undefined) return 'unproved';
  return noted === (await stateOf(key, node)) ? 'same' : 'other';
}

/** Returns the owner and mode of a folder, or a digest. The state of a file without an unchecked part is empty. */
async function stateOf({ path, unchecked }: Input, { files, saved }: Node): Promise<string> {
  const entry = await files.entry((await files.realPath(path)) ?? path);
  if (entry?.type === 'directory') return unchecked(`${entry.owner} ${entry.mode.toString(8)}`);
  const text = entry?.type === 'file' ? await saved.read(path, undefined, bytes => bytes.toString('latin1')) : '';
  const part = unchecked(text ?? '');
  return part === '' ? '' : hash('sha256', part);
}

async function isOlderThanStart({ path, reader }: Input, node: Node): Promise<boolean> {
  const { files } = node;
  const entry = await files.entry(path);
  const target = entry?.type === 'symlink' ? await files.entry((await files.realPath(path)) ?? path) : entry;
  return entry !== undefined && Math.max(entry.changedAt, target?.changedAt ?? 0) <= (await readAt(reader, node));
}

/** Programs such as cloud-init write files during the boot, so its end counts. */
async function readAt(reader: string | undefined, node: Node): Promise<Milliseconds> {
  const { clock } = node.ports;
  const bootEnd = (await node.unit('multi-user.target')).activeEnterAt || clock.now();
  if (reader === undefined) return wallTimeOf(bootEnd, clock);

  const unit = await node.unit(reader);
  const hasStarted = isUp(unit) || (unit.activeEnterAt > 0 && unit.activeState !== 'failed');
  if (node.services.includes(reader)) return hasStarted ? wallTimeOf(unit.activeEnterAt, clock) : -Infinity;
  return wallTimeOf(Math.max(bootEnd, hasStarted ? unit.activeEnterAt : 0), clock);
}
