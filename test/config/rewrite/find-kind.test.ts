import { expect, test } from 'vitest';
import { withKind } from '../../../src/config/rewrite/find-kind.ts';

test('a host and a port become a tcp check', () => {
  expect(withKind({ host: 'nas', port: 2049 }, new Set())).toEqual({ tcp: 'nas:2049' });
});

test('`type` names the kind, unless it is a type of path', () => {
  expect(withKind({ type: 'mount', path: '/a' }, new Set())).toEqual({ mount: '/a' });
  expect(withKind({ type: 'file', path: '/a' }, new Set())).toEqual({ type: 'file', path: '/a' });
});
