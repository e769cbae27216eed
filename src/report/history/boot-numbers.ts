/** Numbers the stored boots and runs, and finds the boot that a user names. */
import type { Report } from '../json-report.ts';
import type { BootRecord } from './store.ts';

export interface StoredBoot extends Omit<BootRecord, 'schema'> {
  /** The boot's place among the stored boots. As in journalctl, 0 is the current boot and -1 the one before. */
  readonly offset: number;
}

export interface StoredRun {
  readonly boot: Pick<StoredBoot, 'offset' | 'bootId'>;
  /** The run's place in its boot, counted from 1. */
  readonly number: number;
  readonly report: Report;
}

/** A user names a boot by its offset, or by the beginning of its id. */
type BootSelector = { readonly offset: number } | { readonly prefix: string };

/** Gives each boot its offset. `records` must have the newest boot first. */
export function assignBootOffsets(records: readonly BootRecord[], currentBootId: string): StoredBoot[] {
  const isCurrent = ({ bootId }: BootRecord) => normalizeBootId(bootId) === normalizeBootId(currentBootId);
  const earlier = records.filter(record => !isCurrent(record));
  return [
    ...records.filter(isCurrent).map(({ bootId, runs }) => ({ offset: 0, bootId, runs })),
    ...earlier.map(({ bootId, runs }, index) => ({ offset: -1 - index, bootId, runs })),
  ];
}

/** Parses the name of a boot. Returns undefined if the text is neither an offset nor the beginning of an id. */
export function parseBootSelector(text: string): BootSelector | undefined {
  if (/^(-\d{1,9}|[-+]?0)$/.test(text)) return { offset: Number(text) };
  const prefix = normalizeBootId(text);
  return /^[0-9a-f]{4,32}$/.test(prefix) ? { prefix } : undefined;
}

/** Returns the stored boots that fit the name. The beginning of an id may fit several. */
export function findMatchingBoots(boots: readonly StoredBoot[], name: BootSelector): StoredBoot[] {
  // The offset -0 means the same as 0.
  if ('offset' in name) return boots.filter(({ offset }) => offset - name.offset === 0);
  return boots.filter(({ bootId }) => normalizeBootId(bootId).startsWith(name.prefix));
}

export function listNumberedRuns({ offset, bootId, runs }: StoredBoot): StoredRun[] {
  return runs.map((report, index) => ({ boot: { offset, bootId }, number: index + 1, report }));
}

/** Names a boot for a message, as in `this boot` or `boot -2`. */
export function describeBootOffset({ offset }: Pick<StoredBoot, 'offset'>): string {
  return offset === 0 ? 'this boot' : `boot ${offset}`;
}

/** Shortens a boot id so that it fits on a line. In practice it is still unique. */
export function shortenBootId(bootId: string): string {
  return bootId.slice(0, 8);
}

/** Normalises a boot id, because ids are written both with and without dashes. */
function normalizeBootId(bootId: string): string {
  return bootId.replaceAll('-', '').toLowerCase();
}
