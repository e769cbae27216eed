/**
 * Finds pipes, variables, placeholders and whole command lines in muster.yaml, which muster takes literally. They are no
 * validation errors, because a boot must not refuse a file that it accepted before.
 */
import { oneLineOf } from '../../config/plain.ts';
import { realOf } from '../../kinds/concealed.ts';
import { readHostAndPort } from '../../kinds/network.ts';
import { kinds, leavesOf, type ConditionSpec } from '../../kinds/spec.ts';
import { logError } from '../../lib/debug-log.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { redact, redactFileText, redactWords } from '../../lib/redact.ts';
import { quote } from '../../lib/terminal-text.ts';
import type { Finding } from '../../messages/findings.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { NodeFacts } from '../node-facts.ts';
import { habitInCommand, habitInName, type Habit } from './shell-habits.ts';

interface Mistake {
  readonly syntax: Pick<Habit, 'what'>;
  readonly field: string;
  /** The value as a message may show it. It is undefined if the value may hold a secret. */
  readonly shown: string | undefined;
  /** A file of exactly this name shows that the text is meant literally. */
  readonly path?: string | undefined;
  readonly remedy: string;
}

const writeValue =
  'write the value itself; if it differs between nodes, put the entry in a file of /etc/muster/muster.d on each';

export function checkLiteralText({ config, files }: NodeFacts): Promise<Finding[]> {
  const owners = [
    ...config.prerequisites.map(({ name, spec }) => ({ subject: `prerequisite ${name}`, name, spec })),
    ...config.services.flatMap(({ unit, ready }) =>
      ready ? { subject: `ready: of ${unit}`, name: '', spec: ready } : [],
    ),
  ];
  return collect(owners, ({ subject, name, spec }) =>
    collect(
      leavesOf(spec).flatMap(findMistakes),
      async ({ syntax, field, shown, path, remedy }): Promise<Finding[]> => {
        if (path?.startsWith('/') && (await files.type(path).catch(logError))) return [];
        const value = shown === undefined ? '' : ` (${quote(shown)})`;
        const message = `${subject} has ${syntax.what} in ${field}:${value}, but muster takes it literally`;
        return [{ code: 'taken-literally', severity: 'warning', message, remedy, ...(name && { prerequisite: name }) }];
      },
    ),
  );
}

function findMistakes(spec: ConditionSpec): Mistake[] {
  if (spec.kind === 'unit') return checkUnitName(spec.settings.unit);

  const settings: Readonly<Record<string, unknown>> = { ...spec.settings };
  const real = realOf(settings);
  return Object.entries(real).flatMap(([field, value]) => {
    const isPrivate = settings[field] !== value;
    if (field === 'command') return checkCommand(value as readonly string[], isPrivate);
    const texts = field === 'headers' ? Object.values(value ?? {}) : [value].flat();
    return texts.flatMap(text => (typeof text === 'string' ? checkField(field, text, isPrivate) : [])).slice(0, 1);
  });
}

function checkField(field: string, text: string, isPrivate: boolean): Mistake[] {
  const syntax = habitInName(field, text);
  if (!syntax) return [];
  // The secrets of a URL may be anywhere in it.
  const isSecret =
    isPrivate || field === 'headers' || redact(text) !== text || (field === 'http' && text.includes('@'));
  const remedy = syntax.what === 'several paths' ? 'write one prerequisite for each' : writeValue;
  return [{ syntax, field, shown: isSecret ? undefined : syntax.word, path: text, remedy }];
}

function checkCommand(words: readonly string[], isPrivate: boolean): Mistake[] {
  const syntax = habitInCommand(words);
  if (!syntax) return [];

  // A command line in one item has its secrets inside that item, where only the search in text finds them.
  const line = oneLineOf([...words]);
  const isSecret = isPrivate || redactFileText(line) !== line || String(redactWords(words)) !== String(words);
  const mistake = { syntax, field: 'command', shown: isSecret ? undefined : syntax.word, path: syntax.word };
  if (!syntax.meant)
    return [{ ...mistake, remedy: `${writeValue}. Of the variables, a command gets only PATH, HOME and LANG` }];

  const general = 'give each argument an item of its own, or let a shell run the line: `command: [sh, -c, "…"]`';
  return [{ ...mistake, remedy: isSecret ? general : `write \`command: ${oneLineOf([...syntax.meant])}\`` }];
}

/** An address is a valid name for a unit, so a list of units accepts it. */
function checkUnitName(unit: string): Mistake[] {
  const text = unit.replace(/\.service$/, '');
  const meant = suggestEntryForAddress(text);
  if (meant === undefined) return [];
  const remedy = `muster waits for ${unit}; to wait for the address, write \`${meant}\``;
  return [{ syntax: { what: 'an address' }, field: 'unit', shown: text, remedy }];
}

function suggestEntryForAddress(text: string): string | undefined {
  const [, kind = '', rest = ''] = /^(\w+):(.+)$/.exec(text) ?? [];
  if (Object.hasOwn(kinds, kind) && !/^\d+$/.test(rest)) return oneLineOf({ [kind]: rest });
  if (text.includes(':') && readHostAndPort(text)) return oneLineOf({ tcp: text });
  return canonicalAddress(text) && oneLineOf({ address: text });
}
