/** The stored record of what the starts of this node have proved. */
import * as z from 'zod/mini';
import { parseJsonOrUndefined } from '../../../report/json-report.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';

/** It has digests of keys, so only root may read it. */
export const goodStartRecordPath = '/var/lib/muster/good-start.json';

const bootSchema = z.object({
  /** Says why the boot proves nothing about an area, in words that follow "the last boot". */
  unproved: z.object({ network: z.optional(z.string()), mounts: z.optional(z.string()) }),
  /** Describes a late server. The network files are then unproved, but an address that came in time counts. */
  serverWait: z.optional(z.string()),
  /** In milliseconds since the boot. A file that changed later may be a repair, which no boot has read. */
  waitBeganAt: z.optional(z.number()),
  /** The files and links in /etc/systemd/system. */
  unitFiles: z.optional(z.array(z.string())),
});

const recordSchema = z.object({
  schema: z.literal('muster.good-start/1'),
  /** The invocation id of the corosync, or else pacemaker_remote, that has started with these files. */
  start: z.string(),
  bootId: z.string(),
  states: z.record(z.string(), z.string()),
  /** Version 0.4.0 did not write this. */
  boot: z.optional(bootSchema),
});

export type GoodStartRecord = z.infer<typeof recordSchema>;
export type LastBootEvidence = z.infer<typeof bootSchema>;
export type BootConfigArea = keyof LastBootEvidence['unproved'];

/** A damaged record counts as none. */
export function readGoodStartRecord(node: NodeFacts): Promise<GoodStartRecord | undefined> {
  return node.cached('good start', async () => {
    const text = await node.saved.read(goodStartRecordPath);
    return text === undefined ? undefined : recordSchema.safeParse(parseJsonOrUndefined(text)).data;
  });
}
