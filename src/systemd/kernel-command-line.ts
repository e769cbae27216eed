import type { Files } from '../ports.ts';
import type { UnitCondition, UnitFacts } from './systemd.ts';
import { kernelCondition } from './why.ts';

/**
 * The ConditionKernelCommandLine= that keeps a unit from starting in this boot, evaluated as systemd does. Undefined if
 * none does. Throws if the command line cannot be read.
 */
export async function unmetKernelCondition(
  { conditions }: Pick<UnitFacts, 'conditions'>,
  files: Pick<Files, 'read' | 'type'>,
): Promise<UnitCondition | undefined> {
  if (!conditions.some(({ type }) => type === kernelCondition)) return undefined;
  const words = await kernelWords(files);
  const fails = ({ type, parameter, negated }: UnitCondition) =>
    type === kernelCondition && words.some(word => matches(word, parameter)) === negated;
  const plain = conditions.find(condition => !condition.triggering && fails(condition));
  // One of the conditions with `|` has to be true. If another kind is among them, the result cannot be known here.
  const triggering = conditions.filter(condition => condition.triggering);
  return plain ?? (triggering.every(fails) ? triggering[0] : undefined);
}

/** `nocluster` matches `nocluster` and `nocluster=1`. A condition with an equals sign matches only the same word. */
function matches(word: string, parameter: string): boolean {
  return word === parameter || (!parameter.includes('=') && word.startsWith(`${parameter}=`));
}

/** In a container, systemd uses the arguments of process 1 instead (its proc_cmdline()). */
async function kernelWords(files: Pick<Files, 'read' | 'type'>): Promise<string[]> {
  const inContainer = (await files.type('/run/systemd/container')) !== undefined;
  if (inContainer) return ((await files.read('/proc/1/cmdline')) ?? '').split('\0').filter(word => word !== '');
  const words = (await files.read('/proc/cmdline'))?.match(/(?:"[^"]*"?|'[^']*'?|[^\s"'])+/g) ?? [];
  return words.map(word => word.replaceAll(/["']/g, ''));
}
