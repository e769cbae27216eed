import { expect, test } from 'vitest';
import { readBootWaitRecord, writeBootWaitRecord } from '../../../src/start/gate/wait-record.ts';
import { boot } from './support/boot.ts';

test('the next invocation knows since when the boot waits, although a real clock has fractions', async () => {
  const { ports } = await boot();
  await writeBootWaitRecord({ gateJob: 7, since: 4200.25 }, ports);
  expect(await readBootWaitRecord(ports)).toEqual({ gateJob: 7, since: 4200 });
});
