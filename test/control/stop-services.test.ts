import { expect, test, vi } from 'vitest';
import { printObjections } from '../../src/control/stop-services.ts';

test('an objection without a remedy gets no arrow', () => {
  const complain = vi.fn();
  const caller = { errStyle: { columns: 80 }, complain } as unknown as Parameters<typeof printObjections>[0];
  printObjections(caller, 'nothing was stopped', [{ code: 'resources', message: 'db would stop', remedy: '' }]);
  expect(complain).toHaveBeenCalledWith('muster: nothing was stopped\n  resources: db would stop');
});
