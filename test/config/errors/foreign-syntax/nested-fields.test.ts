import { expect, test } from 'vitest';
import { flattenNestedFields } from '../../../../src/config/errors/foreign-syntax/nested-fields.ts';

test('a Kubernetes probe becomes a URL', () => {
  expect(flattenNestedFields({ readinessProbe: { httpGet: { port: 8080, path: '/up' } } })).toEqual({
    http: 'http://127.0.0.1:8080/up',
  });
});

test('the timeout of a health check limits a single check', () => {
  expect(flattenNestedFields({ healthcheck: { timeout: '5s' } })).toEqual({ tryTimeout: '5s' });
});
