/** V8 compiles a function at its first call. A snapshot that is taken after a simulated start has that work done. */
import { faultFreeScenario } from '../commands/rehearse/scenario.ts';
import { simulateRun, type SimulatedRunResult } from '../commands/rehearse/simulate-run.ts';
import { parseConfig } from '../config/parse/parse-config.ts';
import { isoTimeToDate } from '../lib/iso-time.ts';

const text = `# A comment.
version: 1
prerequisites:
  ring: { address: 192.0.2.1 }
  data: { mount: /srv/data, required: false, timeout: 2min }
  storage:
    unit: storage.service
services: [corosync, pacemaker, pcsd]
`;

/** It reads nothing of this machine, so that nothing of it gets into the snapshot. */
export function warmUpWithSimulatedRun(): Promise<SimulatedRunResult> {
  const { config } = parseConfig([{ file: 'muster.yaml', text }]);
  if (config === undefined) throw new Error('the file of the warm-up is invalid');
  return simulateRun(config, faultFreeScenario, {
    host: 'n1',
    version: '',
    startedAt: isoTimeToDate('1970-01-01T00:00:00Z'),
  });
}
