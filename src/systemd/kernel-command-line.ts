import type { Files } from '../ports.ts';
import type { UnitCondition, UnitFacts } from './systemd.ts';

/**
 * The ConditionKernelCommandLine= that keeps a unit from starting in this boot, evaluated as systemd does. Undefined if
 * none does. Throws if the command line cannot be read.
 */
export async function unmetKernelCondition(
  details: Pick<UnitFacts, 'conditions'>,
  files: Pick<Files, 'read' | 'type'>,
): Promise<UnitCondition | undefined> {
  const { conditions } = details;
  if (!conditions.some(isKernelCondition)) return undefined;
  const words = await kernelWords(files);
  const holds = (condition: UnitCondition) =>
    words.some(word => matches(word, condition.parameter)) !== condition.negated;
  const plain = conditions.find(
    condition => isKernelCondition(condition) && !condition.triggering && !holds(condition),
  );
  if (plain) return plain;
  // One of the conditions with `|` has to be true. If another kind is among them, the result cannot be known here.
  const triggering = conditions.filter(condition => condition.triggering);
  const hopeless = triggering.every(condition => isKernelCondition(condition) && !holds(condition));
  return hopeless ? triggering[0] : undefined;
}

function isKernelCondition(condition: UnitCondition): boolean {
  return condition.type === 'ConditionKernelCommandLine';
}

/** `nocluster` matches `nocluster` and `nocluster=1`. A condition with an equals sign matches only the same word. */
function matches(word: string, parameter: string): boolean {
  return word === parameter || (!parameter.includes('=') && word.startsWith(`${parameter}=`));
}

/** In a container, systemd uses the arguments of process 1 instead (its proc_cmdline()). */
async function kernelWords(files: Pick<Files, 'read' | 'type'>): Promise<string[]> {
  const inContainer = (await files.type('/run/systemd/container')) !== undefined;
  if (inContainer) return ((await files.read('/proc/1/cmdline')) ?? '').split('\0').filter(word => word !== '');
  return unquotedWords((await files.read('/proc/cmdline')) ?? '');
}

function unquotedWords(text: string): string[] {
  const words = text.match(/(?:"[^"]*"?|'[^']*'?|[^\s"'])+/g) ?? [];
  return words.map(word => word.replaceAll(/["']/g, ''));
}
