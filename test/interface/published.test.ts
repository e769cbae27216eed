/** What was released keeps working: released.json has it, one line for each thing that somebody may rely on. See docs/testing.md. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { parentOf, type Keys } from './documents.ts';
import { interfaceOfToday, type Interface } from './interface.ts';

const released = JSON.parse(readFileSync(`${import.meta.dirname}/released.json`, 'utf8')) as Interface;
let today: Interface;
beforeAll(async () => {
  today = await interfaceOfToday();
}, 60_000);

const lost: Readonly<Record<Exclude<keyof Interface, 'documents'>, string>> = {
  commandLine: 'scripts and people type this, and muster does not understand it any more',
  file: 'nodes have this in muster.yaml, which becomes invalid by an upgrade: their cluster does not start at the next boot',
  exitStatuses: 'scripts go by this exit status, and take the result for another one',
  codes: 'journals and reports still name this code, and muster explain does not know it: keep its entry',
  metrics: 'dashboards and alerts ask for this metric with these labels, and fall silent',
  attributes: 'location rules of clusters go by this attribute, which no node publishes any more',
  environment: 'this is set on nodes, and has no effect any more',
};

test.each(Object.entries(lost))('%s: all that was released is there', (part, harm) => {
  const now = new Set(today[part as keyof typeof lost]);
  const gone = released[part as keyof typeof lost].filter(line => !now.has(line));
  expect(gone, harm).toEqual([]);
});

test('a recording would have fallback:, and the codes parked and fell-back', () => {
  expect(today.file).toEqual(expect.arrayContaining(['fallback: "start"', 'fallback: "hold"']));
  expect(today.codes).toEqual(expect.arrayContaining(['parked', 'fell-back']));
});

describe('each JSON document has the keys and types that were released', () => {
  test.each(Object.entries(released.documents))('%s', (schema, keys) => {
    const now = today.documents[schema];
    expect(now, 'programs ask for this document, and no run prints it any more').toBeDefined();
    const broken = Object.entries(keys).flatMap(([key, types]) => harmTo(key, types, now ?? {}) ?? []);
    expect(broken, 'programs that read this document break').toEqual([]);
  });
});

/** What a reader of this key meets; undefined: what it knows. */
function harmTo(key: string, types: string, now: Keys): string | undefined {
  const found = now[key];
  const parent = parentOf(key);
  if (found === undefined) {
    // An empty list has elements of every type.
    if (key.endsWith('[]')) return undefined;
    const isSeen = parent === '' || (now[parent] ?? '').includes('object');
    return isSeen ? `${key} is gone` : `${key}: no run of runs.ts comes to it any more; make one that does`;
  }
  const strange = found.split(' ').filter(type => !types.split(' ').includes(type));
  return strange.length === 0 ? undefined : `${key} was ${types}, and can be ${strange.join(' or ')} now`;
}
