import { expect, it } from 'vitest';
import { checkUnexpandedWildcards } from '../../../../src/advice/file/text/encoding-and-wildcards.ts';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import { factsWith } from '../../support/node-facts.ts';

const starsIn = async (file: string): Promise<readonly Finding[]> =>
  checkUnexpandedWildcards(factsWith({ file }), 'error');
const addCount = 'add `count:` with the number of matches that must be there';

it.each([
  ['path: "/srv/*"', addCount],
  ['device: "/dev/mapper/lun*"', addCount],
  ['path: "/run/*.lock", absent: true', 'write `not: { path: PATTERN, count: 1 }`'],
  ['command: [ls, "/srv/*"]', 'use `path:` with `count:`, or let a shell run the command: [sh, -c, "…"]'],
  ['mount: "/srv/*"', 'write the full name; for several names use `all`, `any` or `atLeast`'],
])('a star in `%s` gets the advice that fits its kind', async (fields, remedy) => {
  expect(await starsIn(`prerequisites: { it: { ${fields} } }`)).toMatchObject([{ prerequisite: 'it', remedy }]);
});

it('a star in an argument that is no path is left alone', async () => {
  expect(await starsIn('prerequisites: { it: { command: [ls, "--hide=*.tmp", /srv] } }')).toEqual([]);
});

it('a star in the readiness check of a service is blamed on no prerequisite', async () => {
  const found = await starsIn('services: [{ unit: app, ready: { path: "/run/app/*" } }]');
  expect(found.map(({ code, prerequisite }) => [code, prerequisite])).toEqual([['not-a-pattern', undefined]]);
});
