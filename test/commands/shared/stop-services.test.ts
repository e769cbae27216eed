import { expect, test, vi } from 'vitest';
import { printStopObjections } from '../../../src/commands/shared/stop-services.ts';

test('an objection without a remedy gets no arrow', () => {
  const printError = vi.fn();
  const caller = { errStyle: { columns: 80 }, printError } as unknown as Parameters<typeof printStopObjections>[0];
  printStopObjections(caller, 'nothing was stopped', [{ code: 'resources', message: 'db would stop', remedy: '' }]);
  expect(printError).toHaveBeenCalledWith('muster: nothing was stopped\n  resources: db would stop');
});
