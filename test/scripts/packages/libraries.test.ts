import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findTooNewSymbolVersions } from '../../../scripts/packages/libraries.ts';

it.each([
  ['GLIBC_2.2.5 GLIBC_2.9 GLIBC_2.28 GLIBCXX_3.4.25 CXXABI_1.3.11 GLIBC_TUNABLES', []],
  ['GLIBC_2.28 GLIBC_2.29 GLIBC_2.34 GLIBC_2.34', ['GLIBC_2.29', 'GLIBC_2.34']],
  ['GLIBCXX_3.4.26 CXXABI_1.3.13 GLIBC_ABI_DT_RELR', ['GLIBC_ABI_DT_RELR', 'GLIBCXX_3.4.26', 'CXXABI_1.3.13']],
])('of %s, RHEL 8 lacks %j', (versions, lacking) => {
  expect(findTooNewSymbolVersions(Buffer.from(`\0${versions.replaceAll(' ', '\0')}\0`))).toEqual(lacking);
});

it('accepts the pinned Node.js', () => {
  expect(findTooNewSymbolVersions(readFileSync(process.execPath))).toEqual([]);
});
