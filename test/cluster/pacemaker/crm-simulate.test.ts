import { expect, test } from 'vitest';
import { buildCrmSimulateCommand, simulateClusterTransitions } from '../../../src/cluster/pacemaker/crm-simulate.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';

const { signal } = new AbortController();

test.each([
  [{ exitCode: 1, stderr: 'a warning\ninvalid CIB\n' }, 'crm_simulate has failed: invalid CIB'],
  [{ takes: Infinity }, 'crm_simulate did not answer within 5s'],
])('says why a simulation has no result: %o', async (answer, reason) => {
  const host = createVirtualHost();
  const simulation = { cib: '<cib/>', transitions: 1, timeout: 5000 };
  host.commands.answer(buildCrmSimulateCommand(simulation), answer);
  expect(await host.clock.run(simulateClusterTransitions(simulation, host, signal))).toEqual({ reason });
});
