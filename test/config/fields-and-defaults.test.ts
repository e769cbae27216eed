import { expect, test } from 'vitest';
import { applyPollingDefaults, applyServiceDefaults } from '../../src/config/fields-and-defaults.ts';

test('a short `every` also shortens the first pause', () => {
  expect(applyPollingDefaults({ every: 100 })).toMatchObject({ initial: 100, every: 100 });
});

test('a long first pause raises the default maximum', () => {
  expect(applyServiceDefaults('web.service', { backoff: { initial: 90_000 } }).backoff.max).toBe(90_000);
});

test('corosync-qdevice is optional unless the file requires it', () => {
  expect(applyServiceDefaults('corosync-qdevice.service', {}).required).toBe(false);
  expect(applyServiceDefaults('corosync-qdevice.service', { required: true }).required).toBe(true);
});
