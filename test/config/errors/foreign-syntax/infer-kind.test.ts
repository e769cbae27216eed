import { expect, test } from 'vitest';
import { addInferredKind } from '../../../../src/config/errors/foreign-syntax/infer-kind.ts';

test('a host and a port become a tcp check', () => {
  expect(addInferredKind({ host: 'nas', port: 2049 }, new Set())).toEqual({ tcp: 'nas:2049' });
});

test('`type` names the kind, unless it is a type of path', () => {
  expect(addInferredKind({ type: 'mount', path: '/a' }, new Set())).toEqual({ mount: '/a' });
  expect(addInferredKind({ type: 'file', path: '/a' }, new Set())).toEqual({ type: 'file', path: '/a' });
});
