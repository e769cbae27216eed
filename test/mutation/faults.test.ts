import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { isInShell, readFaults, seedFault } from './faults.ts';

const faults = readFaults();
const root = `${import.meta.dirname}/../..`;

describe('the faults that tests must notice', () => {
  test.each(faults)('$name: its code is in $file exactly once, and changes', fault => {
    const source = readFileSync(`${root}/${fault.file}`, 'utf8');
    expect(seedFault(fault, source)).not.toBe(source);
  });

  // Any test would notice a syntax error, so such a fault would prove nothing.
  test.each(faults.filter(isInShell))('$name: the shell can still read $file', fault => {
    const input = seedFault(fault, readFileSync(`${root}/${fault.file}`, 'utf8'));
    expect(spawnSync('/bin/sh', ['-n'], { input, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  });

  test('each names a file of tests that is there', () => {
    expect(faults.filter(fault => !existsSync(`${root}/${fault.test}`))).toEqual([]);
  });

  test('each has a name of its own and says what it would mean', () => {
    const names = faults.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(faults.filter(({ means }) => means.length < 20)).toEqual([]);
  });
});
