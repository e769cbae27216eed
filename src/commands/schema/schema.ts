import { exitStatus } from '../../lib/messages/exit-status.ts';
import { jsonSchemaTexts } from '../install/embedded/texts.ts';
import type { CommandContext } from '../shared/command-context.ts';

/**
 * Prints the JSON Schema of muster.yaml, or of a scenario file for `muster rehearse`, so that editors can validate
 * them.
 */
export function runSchemaCommand({ console }: CommandContext, [subject = 'file']: readonly string[]): number {
  console.out(subject === 'file' ? jsonSchemaTexts.file : jsonSchemaTexts.scenario);
  return exitStatus.success;
}
