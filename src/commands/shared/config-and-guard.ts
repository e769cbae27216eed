/**
 * Loads the prerequisites file, and the record from which muster decides whether to hold the node back after a crash.
 */
import type { Config } from '../../config/config.ts';
import { loadConfig, type LoadConfigResult } from '../../config/load/load-config.ts';
import { createRejoinGuard, type RejoinGuard } from '../../start/rejoin/crash-records.ts';
import type { ReadOnlyCommandContext } from './read-only-context.ts';

export interface CallerConfigOptions {
  /** True to accept a file that other users can write, which muster otherwise refuses when it runs as root. */
  readonly trusting?: boolean;
  /** True if messages may quote a file that other users cannot read. */
  readonly revealing?: boolean;
}

/** Reads the file given with `--config`, or else /etc/muster/muster.yaml with its fragments. */
export function loadCallerConfig(
  { givenFile, system, host }: Pick<ReadOnlyCommandContext, 'givenFile' | 'system' | 'host'>,
  options: CallerConfigOptions = {},
): Promise<LoadConfigResult> {
  const { trusting, revealing = false } = options;
  return loadConfig({ file: givenFile, asRoot: system.userId === 0 && !trusting, revealing, files: host.files });
}

/** Returns the rejoin guard, which holds this node back after a crash. With `--user` there is none. */
export function createCallerRejoinGuard(
  { bus, system, host }: Pick<ReadOnlyCommandContext, 'bus' | 'system' | 'host'>,
  { rejoin }: Config,
): RejoinGuard | undefined {
  if (bus === 'user') return undefined;
  return createRejoinGuard({ files: host.files, clock: host.clock, bootId: system.identity().bootId, rejoin });
}
