import { exitStatus } from '../messages/exit-status.ts';
import { schemas } from '../setup/embedded.ts';
import type { Call } from './call.ts';

/**
 * Prints the JSON Schema of muster.yaml, or of a scenario file for `muster rehearse`, so that editors can validate
 * them.
 */
export function runSchemaCommand({ console }: Call, [subject = 'file']: readonly string[]): number {
  console.out(subject === 'file' ? schemas.file : schemas.scenario);
  return exitStatus.success;
}
