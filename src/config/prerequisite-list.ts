/** Turns the value of `prerequisites`, which may be a list, into entries with names. */
import { isMap, isScalar, isSeq } from 'yaml';
import { quote } from '../lib/terminal-text.ts';
import { completeUnitName, isUnitName } from '../systemd/unit-name.ts';
import { nameOfCondition, nameOfUnit, uniqueNames } from './derived-name.ts';
import { entryAt, fieldNames, hasSuffix, mapAt, withUnitKind } from './habits.ts';
import { synonymOf } from './other-words.ts';
import { plainOf } from './plain.ts';
import type { KindTable } from './kind-table.ts';
import { adviceForColon } from './known-keys.ts';
import { isThing } from './rewrite/things.ts';
import type { Source } from './source-text.ts';
import { entriesOf, entryOf, textOf, type Entry, type Node } from './yaml.ts';

/** One prerequisite with its name. `item` is the list item, if the file gives it no name. */
export interface Listed {
  readonly entry: Entry;
  readonly item?: Node | undefined;
}

export interface ListContext {
  readonly source: Source;
  readonly kinds: KindTable;
  /** The names in earlier files. An item without a name must not replace one of them by chance. */
  readonly earlier: readonly string[];
}

/** Returns the prerequisites in the order of the file, or undefined if `node` is neither a list nor a mapping. */
export function listPrerequisites(node: Node, context: ListContext): Listed[] | undefined {
  if (isMap(node)) return node.items.map(entry => ({ entry: withUnitKind(entry) }));
  if (isSeq(node)) return nameListItems(node.items, context);
  return hasSuffix(node) ? nameListItems([node], context) : undefined;
}

export function unitOf(fields: Node): string | undefined {
  const unit = textOf(entryOf(fields, 'unit')?.value);
  return unit === '' ? undefined : completeUnitName(unit);
}

function nameListItems(items: readonly Node[], { source, kinds, earlier }: ListContext): Listed[] {
  const unitNames = nameUnitItems(items.filter(isUnit));
  const named = new Set(items.filter(item => isNamed(item, kinds)));
  const explicitNames = [...named].flatMap(entriesOf).map(({ key }) => key.source);
  const makeUnique = uniqueNames([...earlier, ...unitNames.values(), ...explicitNames]);

  const listed = items.flatMap((item): Listed[] => {
    if (named.has(item)) return entriesOf(item).map(entry => ({ entry: withUnitKind(entry) }));
    if (!isUnit(item)) {
      const derivedName = makeUnique(deriveItemName(item, kinds));
      return [{ entry: entryAt(derivedName, item), item }];
    }

    const name = unitNames.get(item);
    // An alias repeats the same node, and a unit counts once.
    unitNames.delete(item);
    return name === undefined ? [] : [{ entry: entryAt(name, mapAt(item, [['unit', item]])), item }];
  });
  reportDuplicates(listed, source);
  return listed;
}

/** A unit's name may have a colon, but `- start:true` is a field that lacks its space. */
function isUnit(item: Node): boolean {
  const text = textOf(item);
  if (hasSuffix(item)) return !text.startsWith('unit:');
  return isUnitName(completeUnitName(text)) && !adviceForColon(text);
}

/**
 * Names the first item of each unit. Two units can yield the same name, such as `a@b` and `a-b`, so the second gets its
 * place among the units appended.
 */
function nameUnitItems(unitItems: readonly Node[]): Map<Node, string> {
  const byName = new Map<string, Node>();
  for (const [unit] of Map.groupBy(unitItems, node => completeUnitName(textOf(node))).values()) {
    const name = nameOfUnit(textOf(unit));
    if (unit) byName.set(byName.has(name) ? `${name}-${byName.size + 1}` : name, unit);
  }
  return new Map(Array.from(byName, ([name, unit]) => [unit, name]));
}

/** Before a unit, these keys are another word for the kind or say how systemd relates to it. So they are no names. */
const unitKeyPattern = /^(name|service|systemd|daemon|before|conflicts|requires|wants)$/i;

/** Tells `- data: { mount: … }` from `- mount: …`. A name may be that of a kind, as in `- clock: { clock: … }`. */
function isNamed(item: Node, kinds: KindTable): boolean {
  const isNamedEntry = ({ key: { source: key }, value }: Entry): boolean => {
    const kind = Object.hasOwn(kinds, key) ? kinds[key] : undefined;
    if (kind?.parts) return false;
    if (isMap(value)) return true;
    if (unitKeyPattern.test(key) || fieldNames.includes(key)) return false;
    if (kind) return hasSuffix(value) && !kind.schema.safeParse({ [key]: textOf(value) }).success;
    if (hasSuffix(value)) return true;

    // `- file: /etc/key` has another word for a kind, and no name.
    const isKindWord = synonymOf(key, Object.keys(kinds)) !== undefined || isThing(key) || key === 'sleep';
    if (isKindWord && isScalar(value)) return false;
    return entriesOf(item).length === 1;
  };
  return entriesOf(item).length > 0 && entriesOf(item).every(isNamedEntry);
}

function deriveItemName(item: Node, kinds: KindTable): string {
  const kind = entriesOf(item).find(({ key }) => Object.hasOwn(kinds, key.source));
  if (!kind) return 'item';
  const [subject = kind.value] = isSeq(kind.value) ? kind.value.items : [];
  return nameOfCondition(kind.key.source, plainOf(subject));
}

function reportDuplicates(listed: readonly Listed[], source: Source): void {
  const firstLines = new Map<string, number>();
  for (const { key } of listed.map(({ entry }) => entry)) {
    const line = firstLines.get(key.source);
    const advice = { hint: 'give one of the two another name', isGeneric: true } as const;
    if (line === undefined) firstLines.set(key.source, source.lineOf(key));
    else source.report(key, 'duplicate-key', `${quote(key.source)} is given twice: first in line ${line}`, advice);
  }
}
