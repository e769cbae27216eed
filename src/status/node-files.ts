/** Opens the prerequisites file and the record of the rejoin guard, as they apply to a caller. */
import type { Config } from '../config/config.ts';
import { loadConfig, type LoadResult } from '../config/load-config.ts';
import { createRejoinGuard, type RejoinGuard } from '../engine/guard.ts';
import type { Observer } from './observer.ts';

export interface LoadOptions {
  /** True if root reads the file even if others can write it. */
  readonly trusting?: boolean;
  /** True if messages may quote a file that other users cannot read. */
  readonly revealing?: boolean;
}

/** Reads the file that the options name, or the default one with its drop-ins. */
export function load({ givenFile, system, host }: Observer, options: LoadOptions = {}): Promise<LoadResult> {
  const { trusting, revealing = false } = options;
  return loadConfig({ file: givenFile, asRoot: system.userId === 0 && !trusting, revealing, files: host.files });
}

/** Returns the rejoin guard of this node. A user's own systemd manager has none. */
export function guardOf({ bus, system, host }: Observer, { rejoin }: Config): RejoinGuard | undefined {
  if (bus === 'user') return undefined;
  return createRejoinGuard({ files: host.files, clock: host.clock, bootId: system.identity().bootId, rejoin });
}
