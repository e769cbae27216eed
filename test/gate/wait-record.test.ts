import { expect, test } from 'vitest';
import { readWaitRecord, writeWaitRecord } from '../../src/gate/wait-record.ts';
import { boot } from './support/boot.ts';

test('the next invocation knows since when the boot waits, although a real clock has fractions', async () => {
  const { ports } = await boot();
  await writeWaitRecord({ gateJob: 7, since: 4200.25 }, ports);
  expect(await readWaitRecord(ports)).toEqual({ gateJob: 7, since: 4200 });
});
