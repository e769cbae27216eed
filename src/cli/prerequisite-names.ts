/** Turns the names and units of a command line into names of prerequisites. */
import type { Prerequisite } from '../config/config.ts';
import { asNamed, createNameResolver, type Named } from '../config/names.ts';
import type { ReportedPrerequisite } from '../report/report.ts';
import { unknownNames } from './usage-errors.ts';

/** Returns each name once, in the order of `words`. Throws if a word stands for no prerequisite. */
export function resolveNames(
  words: readonly string[],
  among: readonly (Prerequisite | ReportedPrerequisite)[],
  whose?: string,
): string[] {
  const resolve = createNameResolver(among.map(entry => ('spec' in entry ? asNamed(entry) : fromReport(entry))));
  const unresolved = words.filter(word => resolve(word).length === 0);
  expectNames(unresolved, among, whose);
  return [...new Set(words.flatMap(resolve))];
}

/** The run may use another file than the saved one, or be of an earlier version. So only its report tells the unit. */
function fromReport({ name, text }: ReportedPrerequisite): Named {
  return { name, unit: /^unit ([^\s,]+)/.exec(text)?.[1] };
}

/** Throws if the user has typed a name that is not one of the prerequisites in `among`. */
function expectNames(names: readonly string[], among: readonly { name: string }[], whose = 'the file'): void {
  const known = among.map(({ name }) => name);
  const unknown = names.filter(name => !known.includes(name));
  if (unknown.length === 0) return;

  const isFile = unknown.some(name => /\.ya?ml$/i.test(name));
  const otherwise = isFile ? 'a file follows --config' : `${whose} has: ${known.join(', ') || 'none'}`;
  throw unknownNames('prerequisite', unknown, known, otherwise);
}
