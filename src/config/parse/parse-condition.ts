/** Parses one condition, such as `{ tcp: … }`, and those nested in it. A mistake is reported, and yields null. */
import { isMap, isSeq } from 'yaml';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import type { ConditionSpec } from '../../prerequisites/spec.ts';
import { createGenericHint, hintForMisplacedKey, hintForUnsupportedKind } from '../errors/hints.ts';
import { guessIntendedKey } from '../errors/key-synonyms.ts';
import { describeYamlType, followYamlPath, getSpanToUnderline } from '../yaml/parse-yaml.ts';
import type { YamlEntry, YamlMapNode } from '../yaml/parse-yaml.ts';
import type { SourceWithDiagnostics, SourceSpan } from '../yaml/source-text.ts';
import { listSchemaKeys } from './inspect-schema.ts';
import type { KindParsingRules, PrerequisiteKindTable } from './kind-table.ts';
import { reservedFieldNames } from './shorthands.ts';
import { formatDidYouMean, reportUnknownKey, validateYamlMapping } from './validate.ts';

/**
 * The context for reading one condition such as `{ tcp: … }`. The condition is a prerequisite, the `ready` of a
 * service, or nested under `all`, `any`, `atLeast` or `not`.
 */
export interface ConditionParseContext {
  readonly source: SourceWithDiagnostics;
  readonly kinds: PrerequisiteKindTable;
  /**
   * The keys that apply to a whole prerequisite, such as `timeout`, and so are not allowed inside `all`, `any`,
   * `atLeast` or `not`. The caller validates their values.
   */
  readonly common: readonly string[];
  /** How many levels of `all`, `any`, `atLeast` or `not` enclose the condition. */
  readonly depth: number;
}

/**
 * `all`, `any`, `atLeast` and `not` may be nested this deep. Deeper nesting is unreadable, and slow because each level
 * scans all levels below it.
 */
const maxNestingDepth = 5;

/**
 * Returns the kind of a prerequisite, such as `tcp`, by looking at the keys of its YAML mapping. Reports an error if
 * the keys name no kind or several. The error points at the wrong key, or else at the position `owner`.
 */
export function parseConditionKind(
  map: YamlMapNode,
  owner: SourceSpan,
  scope: ConditionParseContext,
): KindParsingRules | null {
  const { source, kinds } = scope;
  const [first, second] = map.items.map(({ key }) => key).filter(key => Object.hasOwn(kinds, key.source));
  const kind = first && kinds[first.source];
  if (!kind) return reportNoKind(map, owner, scope);

  if (second) {
    const hint =
      scope.depth > 0
        ? 'write two parts, each with one kind'
        : 'write two prerequisites, each with one kind: all of them have to be met';
    return source.report(
      second,
      'two-kinds',
      `a second kind beside ${quoteForMessage(kind.key)}`,
      createGenericHint(hint),
    );
  }
  return kind;
}

/**
 * Reports a prerequisite that has no key for a known kind, such as `tcp` or `mount`. A key such as `timout` is reported
 * as a misspelled option, and the first other unknown key as an unknown kind.
 */
function reportNoKind(map: YamlMapNode, owner: SourceSpan, { source, kinds, common }: ConditionParseContext): null {
  const allowed = Object.keys(kinds);
  const advise = (word: string) => formatDidYouMean(guessIntendedKey(word, allowed)) ?? hintForUnsupportedKind(word);

  let unknownKind: YamlEntry | undefined;
  for (const entry of map.items.filter(({ key }) => !common.includes(key.source))) {
    const word = entry.key.source;
    const isRecognized = advise(word) !== undefined || reservedFieldNames.includes(word);
    const isMisspeltOption = !isRecognized && guessIntendedKey(word, common) !== undefined;
    if (isMisspeltOption) reportUnknownKey(entry, map, source, { allowed: common });
    else unknownKind ??= entry;
  }

  if (!unknownKind) {
    const hint = 'write its fields beside the kind that they belong to, as in `{ unit: …, required: false }`';
    return source.report(owner, 'no-kind', 'a kind is missing, so there is nothing to wait for', {
      allowed,
      ...createGenericHint(hint),
    });
  }
  const { key } = unknownKind;
  const advice = hintForMisplacedKey(unknownKind) ?? createGenericHint(advise(key.source));
  return source.report(key, 'unknown-kind', `unknown kind ${quoteForMessage(key.source)}`, { allowed, ...advice });
}

/**
 * Validates the settings of one condition, such as `{ tcp: … }`, and reads the conditions nested in it. `reportedKeys`
 * lists the keys that the caller has already reported as errors.
 */
export function parseConditionSpec(
  kind: KindParsingRules,
  map: YamlMapNode,
  scope: ConditionParseContext,
  reportedKeys: readonly string[] = [],
): ConditionSpec | null {
  const { source, common, depth } = scope;
  const kindKeys = listSchemaKeys(kind.schema);
  const allowed = depth === 0 ? [...kindKeys, ...common] : kindKeys;
  const unknown = map.items.filter(({ key }) => !allowed.includes(key.source) && !reportedKeys.includes(key.source));
  for (const entry of unknown) {
    if (common.includes(entry.key.source)) {
      const message = `\`${entry.key.source}\` belongs to the whole prerequisite, not to a part`;
      source.report(entry.key, 'not-of-parts', message, createGenericHint('write it beside the outermost combination'));
    } else reportUnknownKey(entry, map, source, { allowed });
  }

  const settings = validateYamlMapping(kind.schema, map, source, { only: key => kindKeys.includes(key) });
  const parts = kind.parts && parseNestedConditions(kind.parts, map, { ...scope, depth: depth + 1 });
  if (settings === null || parts === null || unknown.length > 0) return null;

  const shown = source.isPrivate && kind.conceal ? kind.conceal(settings) : settings;
  // The cast is correct because `kind.key` and `settings` belong to the same kind of prerequisite. TypeScript loses
  // that link when the kind is looked up by name.
  return { kind: kind.key, settings: parts ? { ...settings, parts } : shown } as ConditionSpec;
}

function parseNestedConditions(
  { path, form }: Required<KindParsingRules>['parts'],
  map: YamlMapNode,
  scope: ConditionParseContext,
): ConditionSpec[] | null {
  const { source, depth } = scope;
  const [node, key, missing] = followYamlPath(map, path);
  const listItems = isSeq(node) ? node.items : undefined;
  const nodes = form === 'one' ? [node] : listItems;
  // If the nested conditions of `all`, `any` and the like are missing or not a list, schema validation has already
  // reported that.
  if (missing !== undefined || !key || !nodes) return null;

  const parts = nodes.map(part => {
    if (!isMap(part)) {
      const message = `${quoteForMessage(key.source)}: a part must be a mapping with a kind, not ${describeYamlType(part)}`;
      return source.report(
        getSpanToUnderline(part, key),
        'wrong-type',
        message,
        createGenericHint('such as `{ mount: /srv/data }`'),
      );
    }
    const start = part.items[0]?.key ?? part;
    if (depth > maxNestingDepth)
      return source.report(start, 'too-deep', `combinations can be nested ${maxNestingDepth} deep, not deeper`);
    const kind = parseConditionKind(part, start, scope);
    return kind && parseConditionSpec(kind, part, scope);
  });
  return parts.every(part => part !== null) ? parts : null;
}
