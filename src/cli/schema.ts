import { scenarioSchema } from '../rehearsal/scenario-file.ts';
import { schemas } from '../setup/embedded.ts';
import type { CliContext } from './context.ts';

/** Prints the JSON Schema of the prerequisites file, or of a scenario, for editors. */
export function schema(of: 'file' | 'scenario', { console }: CliContext): Promise<number> {
  console.out(of === 'file' ? schemas.file : `${JSON.stringify(scenarioSchema(), null, 2)}\n`);
  return Promise.resolve(0);
}
