/** Turns the value of `prerequisites`, which may be a list, into entries with names. */
import { isMap, isScalar, isSeq } from 'yaml';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import { addDefaultUnitSuffix, isUnitName } from '../../system/systemd/unit-name.ts';
import { createUniqueNameGenerator, deriveNameFromCondition, deriveNameFromUnit } from '../derive-name.ts';
import { hasSubstituteKind } from '../errors/foreign-syntax/unsupported-kinds.ts';
import { findKeyBySynonym } from '../errors/key-synonyms.ts';
import { hintForMissingColonSpace } from '../errors/known-keys.ts';
import { findYamlEntry, getScalarText, listYamlEntries, type YamlEntry, type YamlNode } from '../yaml/parse-yaml.ts';
import { toPlainValue } from '../yaml/plain-values.ts';
import type { SourceWithDiagnostics } from '../yaml/source-text.ts';
import type { PrerequisiteKindTable } from './kind-table.ts';
import {
  createYamlEntry,
  createYamlMap,
  expandUnitShorthand,
  isUnitNameWithSuffix,
  reservedFieldNames,
} from './shorthands.ts';

/** One prerequisite with its name. `item` is the list item, if the file gives it no name. */
export interface PrerequisiteYamlEntry {
  readonly entry: YamlEntry;
  readonly item?: YamlNode | undefined;
}

export interface ConfigParseContext {
  readonly source: SourceWithDiagnostics;
  readonly kinds: PrerequisiteKindTable;
  /** The names in earlier files. An item without a name must not replace one of them by chance. */
  readonly earlier: readonly string[];
}

/** Returns the prerequisites in the order of the file, or undefined if `node` is neither a list nor a mapping. */
export function listPrerequisiteEntries(
  node: YamlNode,
  context: ConfigParseContext,
): PrerequisiteYamlEntry[] | undefined {
  if (isMap(node)) return node.items.map(entry => ({ entry: expandUnitShorthand(entry) }));
  if (isSeq(node)) return nameListItems(node.items, context);
  return isUnitNameWithSuffix(node) ? nameListItems([node], context) : undefined;
}

export function getUnitField(fields: YamlNode): string | undefined {
  const unit = getScalarText(findYamlEntry(fields, 'unit')?.value);
  return unit === '' ? undefined : addDefaultUnitSuffix(unit);
}

function nameListItems(
  items: readonly YamlNode[],
  { source, kinds, earlier }: ConfigParseContext,
): PrerequisiteYamlEntry[] {
  const unitNames = nameUnitItems(items.filter(isUnit));
  const named = new Set(items.filter(item => isNamed(item, kinds)));
  const explicitNames = [...named].flatMap(listYamlEntries).map(({ key }) => key.source);
  const makeUnique = createUniqueNameGenerator([...earlier, ...unitNames.values(), ...explicitNames]);

  const listed = items.flatMap((item): PrerequisiteYamlEntry[] => {
    if (named.has(item)) return listYamlEntries(item).map(entry => ({ entry: expandUnitShorthand(entry) }));
    if (!isUnit(item)) {
      const derivedName = makeUnique(deriveItemName(item, kinds));
      return [{ entry: createYamlEntry(derivedName, item), item }];
    }

    const name = unitNames.get(item);
    // An alias repeats the same node, and a unit counts once.
    unitNames.delete(item);
    return name === undefined ? [] : [{ entry: createYamlEntry(name, createYamlMap(item, [['unit', item]])), item }];
  });
  reportDuplicates(listed, source);
  return listed;
}

/** A unit's name may have a colon, but `- start:true` is a field that lacks its space. */
function isUnit(item: YamlNode): boolean {
  const text = getScalarText(item);
  if (isUnitNameWithSuffix(item)) return !text.startsWith('unit:');
  return isUnitName(addDefaultUnitSuffix(text)) && !hintForMissingColonSpace(text);
}

/**
 * Names the first item of each unit. Two units can yield the same name, such as `a@b` and `a-b`, so the second gets its
 * place among the units appended.
 */
function nameUnitItems(unitItems: readonly YamlNode[]): Map<YamlNode, string> {
  const byName = new Map<string, YamlNode>();
  for (const [unit] of Map.groupBy(unitItems, node => addDefaultUnitSuffix(getScalarText(node))).values()) {
    const name = deriveNameFromUnit(getScalarText(unit));
    if (unit) byName.set(byName.has(name) ? `${name}-${byName.size + 1}` : name, unit);
  }
  return new Map(Array.from(byName, ([name, unit]) => [unit, name]));
}

/** Before a unit, these keys are another word for the kind or say how systemd relates to it. So they are no names. */
const unitKeyPattern = /^(name|service|systemd|daemon|before|conflicts|requires|wants)$/i;

/** Tells `- data: { mount: … }` from `- mount: …`. A name may be that of a kind, as in `- clock: { clock: … }`. */
function isNamed(item: YamlNode, kinds: PrerequisiteKindTable): boolean {
  const isNamedEntry = ({ key: { source: key }, value }: YamlEntry): boolean => {
    const kind = Object.hasOwn(kinds, key) ? kinds[key] : undefined;
    if (kind?.parts) return false;
    if (isMap(value)) return true;
    if (unitKeyPattern.test(key) || reservedFieldNames.includes(key)) return false;
    if (kind) return isUnitNameWithSuffix(value) && !kind.schema.safeParse({ [key]: getScalarText(value) }).success;
    if (isUnitNameWithSuffix(value)) return true;

    // `- file: /etc/key` has another word for a kind, and no name.
    const isKindWord =
      findKeyBySynonym(key, Object.keys(kinds)) !== undefined || hasSubstituteKind(key) || key === 'sleep';
    if (isKindWord && isScalar(value)) return false;
    return listYamlEntries(item).length === 1;
  };
  return listYamlEntries(item).length > 0 && listYamlEntries(item).every(isNamedEntry);
}

function deriveItemName(item: YamlNode, kinds: PrerequisiteKindTable): string {
  const kind = listYamlEntries(item).find(({ key }) => Object.hasOwn(kinds, key.source));
  if (!kind) return 'item';
  const [subject = kind.value] = isSeq(kind.value) ? kind.value.items : [];
  return deriveNameFromCondition(kind.key.source, toPlainValue(subject));
}

function reportDuplicates(listed: readonly PrerequisiteYamlEntry[], source: SourceWithDiagnostics): void {
  const firstLines = new Map<string, number>();
  for (const { key } of listed.map(({ entry }) => entry)) {
    const line = firstLines.get(key.source);
    const advice = { hint: 'give one of the two another name', isGeneric: true } as const;
    if (line === undefined) firstLines.set(key.source, source.getLineNumber(key));
    else
      source.report(
        key,
        'duplicate-key',
        `${quoteForMessage(key.source)} is given twice: first in line ${line}`,
        advice,
      );
  }
}
