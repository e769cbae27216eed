/**
 * `muster skip` passes its requests to the running `muster up` through a file in /run/muster, which names the run that
 * they are for. Unlike a socket, a file needs no server, and only root can write there.
 */
import * as z from 'zod/mini';
import { parseJsonOrUndefined, type WithoutUnknownKeys } from '../json-report.ts';

export const skipRequestFileName = 'skip.json';

/** Identifies a run within this boot, so that an old `muster skip` request never acts on a later run. */
export interface RunKey {
  readonly pid: number;
  readonly startedAt: string;
}

type SkipRequest = WithoutUnknownKeys<z.infer<typeof skipSchema>>['requests'][number];

const skipSchema = z.looseObject({
  schema: z.literal('muster.skip/1'),
  pid: z.number(),
  startedAt: z.string(),
  requests: z.array(z.looseObject({ name: z.string(), by: z.string() })),
});

export function serializeSkipRequests({ pid, startedAt }: RunKey, requests: readonly SkipRequest[]): string {
  return `${JSON.stringify({ schema: 'muster.skip/1', pid, startedAt, requests })}\n`;
}

/**
 * Parses skip.json and returns the `muster skip` requests for this run. There are none if the file is for another run
 * or cannot be parsed.
 */
export function parseSkipRequests(text: string | undefined, { pid, startedAt }: RunKey): readonly SkipRequest[] {
  const found = text === undefined ? undefined : skipSchema.safeParse(parseJsonOrUndefined(text)).data;
  return found?.pid === pid && found.startedAt === startedAt ? found.requests : [];
}
