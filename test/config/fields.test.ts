import { expect, test } from 'vitest';
import { pollingFrom, serviceFrom } from '../../src/config/fields.ts';

test('a short `every` also shortens the first pause', () => {
  expect(pollingFrom({ every: 100 })).toMatchObject({ initial: 100, every: 100 });
});

test('a long first pause raises the default maximum', () => {
  expect(serviceFrom('web.service', { backoff: { initial: 90_000 } }).backoff.max).toBe(90_000);
});

test('corosync-qdevice is optional unless the file requires it', () => {
  expect(serviceFrom('corosync-qdevice.service', {}).required).toBe(false);
  expect(serviceFrom('corosync-qdevice.service', { required: true }).required).toBe(true);
});
