import { scenarioSchema } from '../rehearsal/scenario-file.ts';
import { schemas } from '../setup/embedded.ts';
import type { Call } from './context.ts';

/** Prints the JSON Schema of the prerequisites file, or of a scenario, for editors. */
export function schema({ console }: Call, [of = 'file']: readonly string[]): number {
  console.out(of === 'file' ? schemas.file : `${JSON.stringify(scenarioSchema(), null, 2)}\n`);
  return 0;
}
