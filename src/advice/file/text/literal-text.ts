/**
 * Finds pipes, variables, placeholders and whole command lines in muster.yaml, which muster takes literally. They are no
 * validation errors, because a boot must not refuse a file that it accepted before.
 */
import { formatPlainValueAsYaml } from '../../../config/yaml/plain-values.ts';
import { logError } from '../../../lib/debug-log.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import type { Finding } from '../../../lib/messages/findings/findings.ts';
import { redactArguments, redactConfigText, redactSecrets } from '../../../lib/text/redact.ts';
import { quoteForMessage } from '../../../lib/text/terminal-text.ts';
import { parseHostAndPort } from '../../../prerequisites/shared/hosts.ts';
import { revealSecretSettings } from '../../../prerequisites/shared/secrets.ts';
import { listLeafSpecs, prerequisiteKinds, type ConditionSpec } from '../../../prerequisites/spec.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { findShellSyntaxInCommand, findShellSyntaxInField, type UnexpandedShellSyntax } from './unexpanded-syntax.ts';

interface Mistake {
  readonly syntax: Pick<UnexpandedShellSyntax, 'what'>;
  readonly field: string;
  /** The value as a message may show it. It is undefined if the value may hold a secret. */
  readonly shown: string | undefined;
  /** A file of exactly this name shows that the text is meant literally. */
  readonly path?: string | undefined;
  readonly remedy: string;
}

const writeValue =
  'write the value itself; if it differs between nodes, put the entry in a file of /etc/muster/muster.d on each';

export function checkUnexpandedShellSyntax({ config, files }: NodeFacts): Promise<Finding[]> {
  const owners = [
    ...config.prerequisites.map(({ name, spec }) => ({ subject: `prerequisite ${name}`, name, spec })),
    ...config.services.flatMap(({ unit, ready }) =>
      ready ? { subject: `ready: of ${unit}`, name: '', spec: ready } : [],
    ),
  ];
  return flatMapAsync(owners, ({ subject, name, spec }) =>
    flatMapAsync(
      listLeafSpecs(spec).flatMap(findMistakes),
      async ({ syntax, field, shown, path, remedy }): Promise<Finding[]> => {
        if (path?.startsWith('/') && (await files.type(path).catch(logError))) return [];
        const value = shown === undefined ? '' : ` (${quoteForMessage(shown)})`;
        const message = `${subject} has ${syntax.what} in ${field}:${value}, but muster takes it literally`;
        return [{ code: 'taken-literally', severity: 'warning', message, remedy, ...(name && { prerequisite: name }) }];
      },
    ),
  );
}

function findMistakes(spec: ConditionSpec): Mistake[] {
  if (spec.kind === 'unit') return checkUnitName(spec.settings.unit);

  const settings: Readonly<Record<string, unknown>> = { ...spec.settings };
  const real = revealSecretSettings(settings);
  return Object.entries(real).flatMap(([field, value]) => {
    const isPrivate = settings[field] !== value;
    if (field === 'command') return checkCommand(value as readonly string[], isPrivate);
    const texts = field === 'headers' ? Object.values(value ?? {}) : [value].flat();
    return texts.flatMap(text => (typeof text === 'string' ? checkField(field, text, isPrivate) : [])).slice(0, 1);
  });
}

function checkField(field: string, text: string, isPrivate: boolean): Mistake[] {
  const syntax = findShellSyntaxInField(field, text);
  if (!syntax) return [];
  // The secrets of a URL may be anywhere in it.
  const isSecret =
    isPrivate || field === 'headers' || redactSecrets(text) !== text || (field === 'http' && text.includes('@'));
  const remedy = syntax.what === 'several paths' ? 'write one prerequisite for each' : writeValue;
  return [{ syntax, field, shown: isSecret ? undefined : syntax.word, path: text, remedy }];
}

function checkCommand(words: readonly string[], isPrivate: boolean): Mistake[] {
  const syntax = findShellSyntaxInCommand(words);
  if (!syntax) return [];

  // A command line in one item has its secrets inside that item, where only the search in text finds them.
  const line = formatPlainValueAsYaml([...words]);
  const isSecret = isPrivate || redactConfigText(line) !== line || String(redactArguments(words)) !== String(words);
  const mistake = { syntax, field: 'command', shown: isSecret ? undefined : syntax.word, path: syntax.word };
  if (!syntax.meant)
    return [{ ...mistake, remedy: `${writeValue}. Of the variables, a command gets only PATH, HOME and LANG` }];

  const general = 'give each argument an item of its own, or let a shell run the line: `command: [sh, -c, "…"]`';
  return [
    { ...mistake, remedy: isSecret ? general : `write \`command: ${formatPlainValueAsYaml([...syntax.meant])}\`` },
  ];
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
  if (Object.hasOwn(prerequisiteKinds, kind) && !/^\d+$/.test(rest)) return formatPlainValueAsYaml({ [kind]: rest });
  if (text.includes(':') && parseHostAndPort(text)) return formatPlainValueAsYaml({ tcp: text });
  return canonicalizeIpAddress(text) && formatPlainValueAsYaml({ address: text });
}
