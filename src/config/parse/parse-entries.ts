/**
 * Reads the entries under `prerequisites` and `services` in muster.yaml. Each reading function reports an invalid value
 * to the user and returns null for it.
 */
import { isMap, isScalar, isSeq } from 'yaml';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import { listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import { addDefaultUnitSuffix, isUnitName, parseUnitType } from '../../system/systemd/unit-name.ts';
import type { Prerequisite, Service } from '../config.ts';
import type { ConfigHint } from '../errors/diagnostic.ts';
import {
  suggestEntryRewrite,
  suggestSectionRewrite,
  type RewriteHintContext,
} from '../errors/foreign-syntax/rewrite-hint.ts';
import {
  createGenericHint,
  hintForMalformedPrerequisite,
  hintForMalformedServices,
  hintForMisindentedSection,
} from '../errors/hints.ts';
import { reportStrayFields, type ConfigSectionItem } from '../errors/stray-fields.ts';
import {
  applyPollingDefaults,
  applyServiceDefaults,
  commonPrerequisiteSchema,
  maxPrerequisiteNameLength,
  maxPrerequisites,
  pollingSchema,
  prerequisiteNamePattern,
  serviceSchema,
} from '../fields-and-defaults.ts';
import type { PrerequisiteNameAndUnit } from '../resolve-name.ts';
import {
  describeYamlType,
  findYamlEntry,
  getScalarText,
  getSpanToUnderline,
  isYamlNull,
  listYamlEntries,
  parseYaml,
} from '../yaml/parse-yaml.ts';
import type { YamlEntry, YamlMapNode, YamlNode } from '../yaml/parse-yaml.ts';
import { formatPlainValueAsYaml, toPlainMapping, type PlainMapping } from '../yaml/plain-values.ts';
import { SourceWithDiagnostics, type SourceSpan } from '../yaml/source-text.ts';
import { listSchemaKeys } from './inspect-schema.ts';
import type { KindParsingRules, PrerequisiteKindTable } from './kind-table.ts';
import { parseConditionKind, parseConditionSpec, type ConditionParseContext } from './parse-condition.ts';
import {
  getUnitField,
  listPrerequisiteEntries,
  type ConfigParseContext,
  type PrerequisiteYamlEntry,
} from './prerequisite-list.ts';
import { createYamlMap, wrapWordInList } from './shorthands.ts';
import { validateYamlMapping } from './validate.ts';

/**
 * The name of a prerequisite or unit, with the file and position where it is written. Checks that run after the files
 * are merged use the position in their error messages.
 */
export interface NameWithLocation {
  readonly name: string;
  readonly source: SourceWithDiagnostics;
  readonly at: SourceSpan;
}

/**
 * A unit that a prerequisite starts with `start: true`, with the position of that key for error messages. `negated` is
 * true under `not:`.
 */
type UnitStart = NameWithLocation & { readonly negated: boolean };

export interface DeclaredPrerequisite extends NameWithLocation, PrerequisiteNameAndUnit {
  readonly kind: string | undefined;
  readonly after: readonly NameWithLocation[];
  readonly starts: readonly UnitStart[];
  readonly prerequisite: Prerequisite | null;
}

export interface DeclaredService extends NameWithLocation {
  readonly requires: readonly NameWithLocation[];
  readonly service: Service | null;
}

const commonKeys = listSchemaKeys(commonPrerequisiteSchema);
const pollingKeys = listSchemaKeys(pollingSchema);
const sharedKeys = [...commonKeys, ...pollingKeys];

export function parsePrerequisites(section: YamlNode | undefined, context: ConfigParseContext): DeclaredPrerequisite[] {
  // An empty `prerequisites:` key is valid and means no prerequisites, because a user may comment out all its entries.
  if (!section || isYamlNull(section)) return [];

  const { source, kinds } = context;
  const hintContext = createRewriteHintContext(section, kinds);
  const listed = listPrerequisiteEntries(section, context);
  if (!listed) {
    const advice =
      suggestSectionRewrite(section, hintContext) ??
      createGenericHint('list units under it, or items such as `- mount: PATH`');
    const message = `\`prerequisites\` must be a list or a mapping, not ${describeYamlType(section)}`;
    source.report(section, 'wrong-type', message, advice);
    return [];
  }

  const extra = listed[maxPrerequisites];
  if (extra) source.report(extra.entry.key, 'too-many', `more than ${maxPrerequisites} prerequisites`);
  const kept = listed.slice(0, maxPrerequisites);
  const items = kept.map(listedEntry => toSectionItem(listedEntry, context));
  const strayIndexes = reportStrayFields(items, source, hintContext);
  return kept
    .filter((_, index) => !strayIndexes.has(index))
    .map(({ entry, item }) =>
      source.withSingleHint(
        () => parsePrerequisite({ entry, item }, source, kinds),
        () => hintForMisindentedSection(entry) ?? suggestEntryRewrite(entry, item, hintContext),
      ),
    );
}

function toSectionItem(
  { entry: { key, value }, item }: PrerequisiteYamlEntry,
  { kinds, earlier }: ConfigParseContext,
): ConfigSectionItem {
  const isComplete = listYamlEntries(value).some(field => Object.hasOwn(kinds, field.key.source));
  if (!item && isYamlNull(value)) return { at: key, name: key.source, fields: {}, isComplete };
  if (!item && !isComplete)
    return { at: key, fields: toPlainMapping(createYamlMap(key, [[key.source, value]])), isComplete };
  // In a fragment, an item with fields replaces an earlier entry only if it has a name.
  const needsName = !item || earlier.length > 0;
  return { at: key, name: needsName ? key.source : undefined, fields: toPlainMapping(value), isComplete };
}

/** Returns what a hint must know to show prerequisites that fit into `section` and are valid. */
export function createRewriteHintContext(
  section: YamlNode | undefined,
  kinds: PrerequisiteKindTable,
): RewriteHintContext {
  const isValid = (guessed: PlainMapping): boolean => {
    const source = new SourceWithDiagnostics({ file: '', text: formatPlainValueAsYaml({ name: guessed }) });
    const root = parseYaml(source);
    const [entry] = root === null || root === 'empty' ? [] : listYamlEntries(root);
    if (entry) parsePrerequisite({ entry }, source, kinds);
    return source.diagnostics().length === 0;
  };
  return { section, isValid };
}

function parsePrerequisite(
  { entry, item }: PrerequisiteYamlEntry,
  source: SourceWithDiagnostics,
  kinds: PrerequisiteKindTable,
): DeclaredPrerequisite {
  const { key: at, value: map } = entry;
  const name = at.source;
  const isNameValid = prerequisiteNamePattern.test(name);
  if (!isNameValid) reportInvalidName(name, at, source);
  if (!isMap(map)) {
    const advice = hintForMalformedPrerequisite(entry);
    if (item) source.report(item, 'wrong-type', 'this item is neither a unit nor a mapping with a kind', advice);
    else reportNotAMapping(entry, source, advice);
    return { name, source, at, kind: undefined, after: [], starts: [], prerequisite: null };
  }

  const scope = { source, kinds, common: sharedKeys, depth: 0 };
  const kind = parseConditionKind(map, at, scope);
  const spec = kind && parseOutermostCondition(kind, map, scope);
  const common = validateYamlMapping(commonPrerequisiteSchema, map, source, { only: key => commonKeys.includes(key) });
  const pollingSettings = validateYamlMapping(pollingSchema, map, source, { only: key => pollingKeys.includes(key) });

  let prerequisite: Prerequisite | null = null;
  if (isNameValid && spec && common && pollingSettings) {
    const { description, required = true, timeout, after = [], stable = 0 } = common;
    const polling = applyPollingDefaults(pollingSettings);
    prerequisite = { name, description, spec, required, timeout, after, stable, polling, implicit: false };
  }

  const after = parseNameList(map, 'after', source);
  return {
    name,
    unit: getUnitField(map),
    source,
    at,
    kind: kind?.key,
    after,
    starts: findUnitStarts(map, source),
    prerequisite,
  };
}

function reportInvalidName(name: string, at: SourceSpan, source: SourceWithDiagnostics): void {
  const hint = `use letters, digits, \`-\`, \`_\` and \`.\`, at most ${maxPrerequisiteNameLength}, and start with a letter or digit`;
  source.report(
    at,
    'bad-name',
    `${quoteForMessage(name)} cannot be the name of a prerequisite`,
    createGenericHint(hint),
  );
}

/**
 * Reads the top-level condition of a prerequisite. It refuses the polling fields `every` and `backoff` if the system
 * reports every change as an event, because they would have no effect.
 */
function parseOutermostCondition(
  kind: KindParsingRules,
  map: YamlMapNode,
  scope: ConditionParseContext,
): ConditionSpec | null {
  const refusePolling = (subject: string) => {
    const hint = 'remove it, because muster polls only kinds without events';
    for (const { key } of map.items.filter(({ key }) => pollingKeys.includes(key.source))) {
      const message = `\`${key.source}\` has no effect on ${subject}, because the system reports every change`;
      scope.source.report(key, 'not-polled', message, createGenericHint(hint));
    }
  };

  if (kind.polled === false) {
    refusePolling(`\`${kind.key}\``);
    return parseConditionSpec(kind, map, { ...scope, common: commonKeys }, pollingKeys);
  }

  const spec = parseConditionSpec(kind, map, scope);
  if (spec && !needsPolling(spec, scope.kinds)) refusePolling(`these parts of \`${kind.key}\``);
  return spec;
}

/** Checks whether muster must poll the condition, or any condition nested in it, instead of relying on events. */
export function needsPolling(spec: ConditionSpec, kinds: PrerequisiteKindTable): boolean {
  return listLeafSpecs(spec).some(({ kind }) => kinds[kind]?.polled === true);
}

function reportNotAMapping({ key, value }: YamlEntry, source: SourceWithDiagnostics, advice: ConfigHint): null {
  const message = `${quoteForMessage(key.source)} must be a mapping, not ${describeYamlType(value)}`;
  return source.report(getSpanToUnderline(value, key), 'wrong-type', message, advice);
}

/** Returns the names in the list under `key`, and reports a name that occurs twice. */
function parseNameList(map: YamlMapNode, key: string, source: SourceWithDiagnostics): NameWithLocation[] {
  const list = findYamlEntry(map, key)?.value;
  if (!isSeq(list)) return [];

  const names = list.items.filter(item => isScalar(item));
  const seen = new Set<string>();
  return names.map(at => {
    if (seen.has(at.source)) source.report(at, 'duplicate-key', `${quoteForMessage(at.source)} is already in the list`);
    seen.add(at.source);
    return { name: at.source, source, at };
  });
}

/**
 * Finds the units with `start: true`, also nested under `all`, `any` and the like. It uses plain loops, because YAML
 * aliases can nest 2,000 levels deep and callbacks would take too much stack.
 */
function findUnitStarts(
  node: YamlNode,
  source: SourceWithDiagnostics,
  negated = false,
  found: UnitStart[] = [],
): UnitStart[] {
  if (isScalar(node)) return found;

  const unit = findYamlEntry(node, 'unit')?.value;
  const start = findYamlEntry(node, 'start');
  const isStarted = isScalar(start?.value) && start.value.value === true;
  if (isStarted && isScalar(unit))
    found.push({ name: addDefaultUnitSuffix(unit.source), source, at: start.key, negated });

  if (isSeq(node)) for (const item of node.items) findUnitStarts(item, source, negated, found);
  for (const { key, value } of listYamlEntries(node))
    findUnitStarts(value, source, negated || key.source === 'not', found);
  return found;
}

/** Reads the list `services`. It leaves out the entries that name no valid unit. */
export function parseServices(
  { key, value: written }: YamlEntry,
  source: SourceWithDiagnostics,
  kinds: PrerequisiteKindTable,
): DeclaredService[] | null {
  const value = wrapWordInList(written);
  if (!isSeq(value) || value.items.length === 0) {
    const message = `\`services\` must be a list of units, not ${isSeq(value) ? 'an empty one' : describeYamlType(value)}`;
    return source.report(getSpanToUnderline(value, key), 'wrong-type', message, hintForMalformedServices(value, false));
  }

  const rows = value.items.map((at): ConfigSectionItem => {
    const settings = isScalar(at) ? { unit: at.source } : toPlainMapping(at);
    return { at, fields: settings, isComplete: settings?.['unit'] !== undefined };
  });
  const isValid = (joined: PlainMapping) => serviceSchema.safeParse(joined).success;
  const strayIndexes = reportStrayFields(rows, source, { section: value, isValid });
  const services = value.items
    .filter((_, index) => !strayIndexes.has(index))
    .flatMap(item => parseService(item, source, kinds) ?? []);
  reportDuplicateServices(services, source);
  return services;
}

function reportDuplicateServices(services: readonly NameWithLocation[], source: SourceWithDiagnostics): void {
  const firstLines = new Map<string, number>();
  for (const { name, at } of services) {
    const line = firstLines.get(name);
    if (line === undefined) firstLines.set(name, source.getLineNumber(at));
    else source.report(at, 'duplicate-service', `${quoteForMessage(name)} is listed twice: first in line ${line}`);
  }
}

function parseService(
  node: YamlNode,
  source: SourceWithDiagnostics,
  kinds: PrerequisiteKindTable,
): DeclaredService | null {
  if (getScalarText(node) !== '') {
    const unit = parseUnitName(node, source);
    return unit && { ...unit, requires: [], service: createDefaultService(unit.name) };
  }
  if (!isMap(node)) {
    const hint = 'such as `pacemaker` or `{ unit: pacemaker, attempts: 5 }`';
    return source.report(node, 'wrong-type', `a service must be a name or a mapping, not ${describeYamlType(node)}`, {
      hint,
    });
  }

  const [only, second] = node.items;
  const isSingleMapping = only !== undefined && !second && isMap(only.value);
  if (isSingleMapping && !Object.hasOwn(serviceSchema.shape, only.key.source)) {
    const advice = hintForMalformedServices(node, true);
    return source.report(
      only.key,
      'missing-key',
      `${quoteForMessage(only.key.source)} is not a field of a service`,
      advice,
    );
  }

  const settings = validateYamlMapping(serviceSchema, node, source);
  const named = findYamlEntry(node, 'unit')?.value;
  const readyEntry = findYamlEntry(node, 'ready');
  const unit = named && getScalarText(named) !== '' ? parseUnitName(named, source) : null;
  const ready = readyEntry && parseReadyCondition(readyEntry, source, kinds);
  const requires = parseNameList(node, 'requires', source);
  if (!unit) return null;

  const service = settings && ready !== null ? applyServiceDefaults(unit.name, settings, ready) : null;
  return { ...unit, requires, service };
}

export function createDefaultService(unit: string): Service {
  return applyServiceDefaults(unit, {});
}

function parseUnitName(at: YamlNode, source: SourceWithDiagnostics): NameWithLocation | null {
  const text = getScalarText(at);
  const name = addDefaultUnitSuffix(text);
  const type = parseUnitType(name) ?? 'unit';
  if (type !== 'service') {
    const hint = 'to wait for it, move it to `prerequisites`';
    const message = `${quoteForMessage(text)} is a ${type}, and muster starts services only`;
    return source.report(at, 'bad-value', message, createGenericHint(hint));
  }
  if (isUnitName(name)) return { name, source, at };

  if (/@(\.service)?$/.test(text)) {
    const hint = `such as \`${name.replace('@.', '@NAME.')}\``;
    return source.report(at, 'bad-name', `${quoteForMessage(text)} is a template and needs an instance`, { hint });
  }
  const hint = 'letters, digits and `:_.\\@-`, at most 255 with `.service`';
  return source.report(at, 'bad-name', `${quoteForMessage(text)} cannot be the name of a systemd unit`, { hint });
}

function parseReadyCondition(
  entry: YamlEntry,
  source: SourceWithDiagnostics,
  kinds: PrerequisiteKindTable,
): ConditionSpec | null {
  if (!isMap(entry.value))
    return reportNotAMapping(entry, source, createGenericHint('such as `ready: { tcp: "127.0.0.1:2224" }`'));
  const scope = { source, kinds, common: [], depth: 0 };
  const kind = parseConditionKind(entry.value, entry.key, scope);
  const spec = kind && parseConditionSpec(kind, entry.value, scope);

  const message = '`start` is only for prerequisites, because `ready` only checks';
  for (const { at } of findUnitStarts(entry.value, source))
    source.report(at, 'bad-value', message, { hint: 'remove `start`' });
  return spec;
}
