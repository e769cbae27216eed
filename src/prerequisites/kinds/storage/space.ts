/**
 * `space: PATH` is met when the file system that holds the path has as much space as `free:` asks for. muster polls it.
 */
import * as z from 'zod/mini';
import { annotateSchema } from '../../../lib/zod-helpers.ts';
import type { FileSystemPort } from '../../../system/ports.ts';
import { createErrorToUnknownHandler, met, unmet, type Observation } from '../../condition.ts';
import { defineAbsolutePathField } from '../../shared/fields.ts';
import { definePolledKind } from '../../shared/polling.ts';

const amount = /^(\d{1,9}(?:\.\d{1,9})?) ?(?:%|([KMGTkmgt])([iI]?)([Bb]?))$/;
const badAmount = 'must be a size such as `500MiB` or `2GB`, or a share below 100 such as `10%`';
const isAmount = (text: string) => amount.test(text) && !(text.endsWith('%') && Number.parseFloat(text) >= 100);

export const spaceKind = definePolledKind({
  key: 'space',
  metWhen: 'the file system of the path has `free` space left for ordinary users, and a free inode',
  schema: z.strictObject({
    space: defineAbsolutePathField('/var/lib/pacemaker'),
    free: annotateSchema(z.string({ error: badAmount }).check(z.refine(isAmount, badAmount)), {
      description: 'a size, or a share such as `10%`; as in df, `M` and `MiB` count in 1024s, and `MB` in 1000s',
      pattern: amount.source,
      examples: ['500MiB', '10%'],
    }),
  }),
  describe: ({ space, free }) => `space ${space} with ${free} free`,
  simulateResults: ({ space, free }) => [
    `${space} has at least ${free} free`,
    unmet(`${space} has less than ${free} free`),
  ],
  poll: ({ space, free }, { files }) => ({
    tryTimeout: 5000,
    check: () => observe(space, free, files).catch(createErrorToUnknownHandler(`${space} cannot be checked`)),
  }),
});

/**
 * Converts the value of `free:`, such as `500MiB` or `10%`, to bytes. A percentage refers to `size`, the size of the
 * file system.
 */
export function parseFreeSpaceBytes(free: string, size: number): number {
  const [, number, prefix, binary, byte] = amount.exec(free) ?? [];
  if (prefix === undefined) return (Number(number) / 100) * size;
  const isDecimal = binary === '' && byte !== '';
  const exponent = ' KMGT'.indexOf(prefix.toUpperCase());
  return Number(number) * (isDecimal ? 1000 : 1024) ** exponent;
}

async function observe(path: string, free: string, files: FileSystemPort): Promise<Observation> {
  const found = await files.space(path);
  if (found === undefined) return unmet(`${path} does not exist`);
  if (!found.hasInodes) return unmet(`${path} has no free inodes`, 'delete some files there; see: df -i');
  // When there is enough space, the message omits the actual amount. It changes all the time, and muster logs each
  // changed message to the journal.
  if (found.free >= parseFreeSpaceBytes(free, found.size)) return met(`${path} has at least ${free} free`);
  const reason = `${path} has ${formatSize(found.free)} of ${formatSize(found.size)} free, ${free} needed`;
  return unmet(reason, 'free some space there; see: df -h');
}

/** Formats a size. It rounds down, so that too little never looks like enough. */
function formatSize(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = units.findLastIndex((_, index) => index === 0 || bytes >= 1024 ** index);
  const value = bytes / 1024 ** power;
  return `${value < 10 ? Math.floor(value * 10) / 10 : Math.floor(value)}${units[power] ?? ''}`;
}
