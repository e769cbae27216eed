/**
 * Reads the entries under `prerequisites` and `services` in muster.yaml. Each reading function reports an invalid value
 * to the user and returns null for it.
 */
import { isMap, isScalar, isSeq } from 'yaml';
import { leavesOf, type ConditionSpec } from '../kinds/spec.ts';
import { quote } from '../lib/terminal-text.ts';
import { completeUnitName, isUnitName, unitType } from '../systemd/unit-name.ts';
import type { Prerequisite, Service } from './config.ts';
import type { Advice } from './diagnostic.ts';
import {
  commonFields,
  longestName,
  mostPrerequisites,
  pollingFields,
  pollingFrom,
  prerequisiteName,
  serviceFields,
  serviceFrom,
} from './fields.ts';
import type { KindTable, TableKind } from './kind-table.ts';
import { asList, mapAt } from './habits.ts';
import { adviceForName, adviceForPrerequisite, adviceForServices, general } from './hints.ts';
import type { Named } from './names.ts';
import { parseConditionKind, parseConditionSpec, type ConditionParseContext } from './parse-condition.ts';
import { fieldsOf, oneLineOf, type Fields } from './plain.ts';
import { listPrerequisites, unitOf, type ListContext, type Listed } from './prerequisite-list.ts';
import { rewriteEntry, rewriteSection, type Surrounding } from './rewrite/hint.ts';
import { reportStrayFields, type Row } from './rewrite/stray-fields.ts';
import { allowedKeys } from './schema-paths.ts';
import { Source, type SourceSpan } from './source-text.ts';
import { validate } from './validate.ts';
import { entriesOf, entryOf, isNothing, nameOf, parseYaml, placeOf, textOf } from './yaml.ts';
import type { Entry, MapNode, Node } from './yaml.ts';

/**
 * The name of a prerequisite or unit, with the file and position where it is written. Checks that run after the files
 * are merged use the position in their error messages.
 */
export interface Mention {
  readonly name: string;
  readonly source: Source;
  readonly at: SourceSpan;
}

/**
 * A unit that a prerequisite starts with `start: true`, with the position of that key for error messages. `negated` is
 * true under `not:`.
 */
type UnitStart = Mention & { readonly negated: boolean };

export interface DeclaredPrerequisite extends Mention, Named {
  readonly kind: string | undefined;
  readonly after: readonly Mention[];
  readonly starts: readonly UnitStart[];
  readonly prerequisite: Prerequisite | null;
}

export interface DeclaredService extends Mention {
  readonly requires: readonly Mention[];
  readonly service: Service | null;
}

const commonKeys = allowedKeys(commonFields);
const pollingKeys = allowedKeys(pollingFields);
const sharedKeys = [...commonKeys, ...pollingKeys];

export function readPrerequisites(section: Node | undefined, context: ListContext): DeclaredPrerequisite[] {
  // An empty `prerequisites:` key is valid and means no prerequisites, because a user may comment out all its entries.
  if (!section || isNothing(section)) return [];

  const { source, kinds } = context;
  const hintContext = surroundingOf(section, kinds);
  const listed = listPrerequisites(section, context);
  if (!listed) {
    const advice =
      rewriteSection(section, hintContext) ?? general('list units under it, or items such as `- mount: PATH`');
    const message = `\`prerequisites\` must be a list or a mapping, not ${nameOf(section)}`;
    source.report(section, 'wrong-type', message, advice);
    return [];
  }

  const extra = listed[mostPrerequisites];
  if (extra) source.report(extra.entry.key, 'too-many', `more than ${mostPrerequisites} prerequisites`);
  const kept = listed.slice(0, mostPrerequisites);
  const items = kept.map(listedEntry => toSectionItem(listedEntry, context));
  const strayIndexes = reportStrayFields(items, source, hintContext);
  return kept
    .filter((_, index) => !strayIndexes.has(index))
    .map(({ entry, item }) =>
      source.withSingleHint(
        () => parsePrerequisite({ entry, item }, source, kinds),
        () => adviceForName(entry) ?? rewriteEntry(entry, item, hintContext),
      ),
    );
}

function toSectionItem({ entry: { key, value }, item }: Listed, { kinds, earlier }: ListContext): Row {
  const isComplete = entriesOf(value).some(field => Object.hasOwn(kinds, field.key.source));
  if (!item && isNothing(value)) return { at: key, name: key.source, fields: {}, isComplete };
  if (!item && !isComplete) return { at: key, fields: fieldsOf(mapAt(key, [[key.source, value]])), isComplete };
  // In a fragment, an item with fields replaces an earlier entry only if it has a name.
  const needsName = !item || earlier.length > 0;
  return { at: key, name: needsName ? key.source : undefined, fields: fieldsOf(value), isComplete };
}

/** Returns what a hint must know to show prerequisites that fit into `section` and are valid. */
export function surroundingOf(section: Node | undefined, kinds: KindTable): Surrounding {
  const isValid = (guessed: Fields): boolean => {
    const source = new Source({ file: '', text: oneLineOf({ name: guessed }) });
    const root = parseYaml(source);
    const [entry] = root === null || root === 'empty' ? [] : entriesOf(root);
    if (entry) parsePrerequisite({ entry }, source, kinds);
    return source.diagnostics().length === 0;
  };
  return { section, isValid };
}

function parsePrerequisite({ entry, item }: Listed, source: Source, kinds: KindTable): DeclaredPrerequisite {
  const { key: at, value: map } = entry;
  const name = at.source;
  const isNameValid = prerequisiteName.test(name);
  if (!isNameValid) reportInvalidName(name, at, source);
  if (!isMap(map)) {
    const advice = adviceForPrerequisite(entry);
    if (item) source.report(item, 'wrong-type', 'this item is neither a unit nor a mapping with a kind', advice);
    else reportNotAMapping(entry, source, advice);
    return { name, source, at, kind: undefined, after: [], starts: [], prerequisite: null };
  }

  const scope = { source, kinds, common: sharedKeys, depth: 0 };
  const kind = parseConditionKind(map, at, scope);
  const spec = kind && parseOutermostCondition(kind, map, scope);
  const common = validate(commonFields, map, source, { only: key => commonKeys.includes(key) });
  const pollingSettings = validate(pollingFields, map, source, { only: key => pollingKeys.includes(key) });

  let prerequisite: Prerequisite | null = null;
  if (isNameValid && spec && common && pollingSettings) {
    const { description, required = true, timeout, after = [], stable = 0 } = common;
    const polling = pollingFrom(pollingSettings);
    prerequisite = { name, description, spec, required, timeout, after, stable, polling, implicit: false };
  }

  const after = parseNameList(map, 'after', source);
  return {
    name,
    unit: unitOf(map),
    source,
    at,
    kind: kind?.key,
    after,
    starts: findUnitStarts(map, source),
    prerequisite,
  };
}

function reportInvalidName(name: string, at: SourceSpan, source: Source): void {
  const hint = `use letters, digits, \`-\`, \`_\` and \`.\`, at most ${longestName}, and start with a letter or digit`;
  source.report(at, 'bad-name', `${quote(name)} cannot be the name of a prerequisite`, general(hint));
}

/**
 * Reads the top-level condition of a prerequisite. It refuses the polling fields `every` and `backoff` if the system
 * reports every change as an event, because they would have no effect.
 */
function parseOutermostCondition(kind: TableKind, map: MapNode, scope: ConditionParseContext): ConditionSpec | null {
  const refusePolling = (subject: string) => {
    const hint = 'remove it, because muster polls only kinds without events';
    for (const { key } of map.items.filter(({ key }) => pollingKeys.includes(key.source))) {
      const message = `\`${key.source}\` has no effect on ${subject}, because the system reports every change`;
      scope.source.report(key, 'not-polled', message, general(hint));
    }
  };

  if (kind.polled === false) {
    refusePolling(`\`${kind.key}\``);
    return parseConditionSpec(kind, map, { ...scope, common: commonKeys }, pollingKeys);
  }

  const spec = parseConditionSpec(kind, map, scope);
  if (spec && !isPolled(spec, scope.kinds)) refusePolling(`these parts of \`${kind.key}\``);
  return spec;
}

/** Checks whether muster must poll the condition, or any condition nested in it, instead of relying on events. */
export function isPolled(spec: ConditionSpec, kinds: KindTable): boolean {
  return leavesOf(spec).some(({ kind }) => kinds[kind]?.polled === true);
}

function reportNotAMapping({ key, value }: Entry, source: Source, advice: Advice): null {
  const message = `${quote(key.source)} must be a mapping, not ${nameOf(value)}`;
  return source.report(placeOf(value, key), 'wrong-type', message, advice);
}

/** Returns the names in the list under `key`, and reports a name that occurs twice. */
function parseNameList(map: MapNode, key: string, source: Source): Mention[] {
  const list = entryOf(map, key)?.value;
  if (!isSeq(list)) return [];

  const names = list.items.filter(item => isScalar(item));
  const seen = new Set<string>();
  return names.map(at => {
    if (seen.has(at.source)) source.report(at, 'duplicate-key', `${quote(at.source)} is already in the list`);
    seen.add(at.source);
    return { name: at.source, source, at };
  });
}

/**
 * Finds the units with `start: true`, also nested under `all`, `any` and the like. It uses plain loops, because YAML
 * aliases can nest 2,000 levels deep and callbacks would take too much stack.
 */
function findUnitStarts(node: Node, source: Source, negated = false, found: UnitStart[] = []): UnitStart[] {
  if (isScalar(node)) return found;

  const unit = entryOf(node, 'unit')?.value;
  const start = entryOf(node, 'start');
  const isStarted = isScalar(start?.value) && start.value.value === true;
  if (isStarted && isScalar(unit)) found.push({ name: completeUnitName(unit.source), source, at: start.key, negated });

  if (isSeq(node)) for (const item of node.items) findUnitStarts(item, source, negated, found);
  for (const { key, value } of entriesOf(node)) findUnitStarts(value, source, negated || key.source === 'not', found);
  return found;
}

/** Reads the list `services`. It leaves out the entries that name no valid unit. */
export function readServices(
  { key, value: written }: Entry,
  source: Source,
  kinds: KindTable,
): DeclaredService[] | null {
  const value = asList(written);
  if (!isSeq(value) || value.items.length === 0) {
    const message = `\`services\` must be a list of units, not ${isSeq(value) ? 'an empty one' : nameOf(value)}`;
    return source.report(placeOf(value, key), 'wrong-type', message, adviceForServices(value, false));
  }

  const rows = value.items.map((at): Row => {
    const settings = isScalar(at) ? { unit: at.source } : fieldsOf(at);
    return { at, fields: settings, isComplete: settings?.['unit'] !== undefined };
  });
  const isValid = (joined: Fields) => serviceFields.safeParse(joined).success;
  const strayIndexes = reportStrayFields(rows, source, { section: value, isValid });
  const services = value.items
    .filter((_, index) => !strayIndexes.has(index))
    .flatMap(item => parseService(item, source, kinds) ?? []);
  reportDuplicateServices(services, source);
  return services;
}

function reportDuplicateServices(services: readonly Mention[], source: Source): void {
  const firstLines = new Map<string, number>();
  for (const { name, at } of services) {
    const line = firstLines.get(name);
    if (line === undefined) firstLines.set(name, source.lineOf(at));
    else source.report(at, 'duplicate-service', `${quote(name)} is listed twice: first in line ${line}`);
  }
}

function parseService(node: Node, source: Source, kinds: KindTable): DeclaredService | null {
  if (textOf(node) !== '') {
    const unit = parseUnitName(node, source);
    return unit && { ...unit, requires: [], service: defaultService(unit.name) };
  }
  if (!isMap(node)) {
    const hint = 'such as `pacemaker` or `{ unit: pacemaker, attempts: 5 }`';
    return source.report(node, 'wrong-type', `a service must be a name or a mapping, not ${nameOf(node)}`, { hint });
  }

  const [only, second] = node.items;
  const isSingleMapping = only !== undefined && !second && isMap(only.value);
  if (isSingleMapping && !Object.hasOwn(serviceFields.shape, only.key.source)) {
    const advice = adviceForServices(node, true);
    return source.report(only.key, 'missing-key', `${quote(only.key.source)} is not a field of a service`, advice);
  }

  const settings = validate(serviceFields, node, source);
  const named = entryOf(node, 'unit')?.value;
  const readyEntry = entryOf(node, 'ready');
  const unit = named && textOf(named) !== '' ? parseUnitName(named, source) : null;
  const ready = readyEntry && parseReadyCondition(readyEntry, source, kinds);
  const requires = parseNameList(node, 'requires', source);
  if (!unit) return null;

  const service = settings && ready !== null ? serviceFrom(unit.name, settings, ready) : null;
  return { ...unit, requires, service };
}

export function defaultService(unit: string): Service {
  return serviceFrom(unit, {});
}

function parseUnitName(at: Node, source: Source): Mention | null {
  const text = textOf(at);
  const name = completeUnitName(text);
  const type = unitType(name) ?? 'unit';
  if (type !== 'service') {
    const hint = 'to wait for it, move it to `prerequisites`';
    const message = `${quote(text)} is a ${type}, and muster starts services only`;
    return source.report(at, 'bad-value', message, general(hint));
  }
  if (isUnitName(name)) return { name, source, at };

  if (/@(\.service)?$/.test(text)) {
    const hint = `such as \`${name.replace('@.', '@NAME.')}\``;
    return source.report(at, 'bad-name', `${quote(text)} is a template and needs an instance`, { hint });
  }
  const hint = 'letters, digits and `:_.\\@-`, at most 255 with `.service`';
  return source.report(at, 'bad-name', `${quote(text)} cannot be the name of a systemd unit`, { hint });
}

function parseReadyCondition(entry: Entry, source: Source, kinds: KindTable): ConditionSpec | null {
  if (!isMap(entry.value))
    return reportNotAMapping(entry, source, general('such as `ready: { tcp: "127.0.0.1:2224" }`'));
  const scope = { source, kinds, common: [], depth: 0 };
  const kind = parseConditionKind(entry.value, entry.key, scope);
  const spec = kind && parseConditionSpec(kind, entry.value, scope);

  const message = '`start` is only for prerequisites, because `ready` only checks';
  for (const { at } of findUnitStarts(entry.value, source))
    source.report(at, 'bad-value', message, { hint: 'remove `start`' });
  return spec;
}
