import type { FileEntry } from '../../src/system/ports.ts';

/** A plain file of root. */
export function fileEntry(modifiedAt = 0): FileEntry {
  return { type: 'file', owner: 0, mode: 0o644, target: undefined, modifiedAt, changedAt: modifiedAt };
}
