/** The entries of `prerequisites` and `services`, each with its kind. */
import type { CombinedSettings } from '../kinds/combinations.ts';
import type { Kind, PartSpec } from '../kinds/condition.ts';
import type { ConditionSpec } from '../kinds/registry.ts';
import { nearest } from '../lib/nearest.ts';
import { quote } from '../lib/terminal-text.ts';
import { completeUnitName, isUnitName, unitType } from '../systemd/unit-name.ts';
import type { Prerequisite, Service } from './config.ts';
import type { Problems, Span } from './diagnostic.ts';
import {
  backoffFrom,
  commonFields,
  defaults,
  longestName,
  pollingFields,
  pollingFrom,
  prerequisiteName,
  qdeviceUnit,
  serviceFields,
  type ServiceFields,
} from './fields.ts';
import { refuseStarts, unitStarts, type UnitStart } from './start-checks.ts';
import {
  adviceForKind,
  adviceForPrerequisite,
  allowedKeys,
  expectMap,
  meantBy,
  placeOf,
  reportUnknownKey,
  validate,
} from './validate.ts';
import { entryOf, follow, nameOf, pick, type Entry, type MapNode, type Node } from './yaml.ts';

// One entry under `prerequisites`.

/** What the checks across prerequisites need, of valid and invalid ones alike. */
export interface DeclaredPrerequisite {
  readonly name: string;
  readonly nameSpan: Span;
  readonly kind: string | undefined;
  readonly after: readonly NamedSpan[];
  readonly starts: readonly UnitStart[];
  /** Undefined when something about it is wrong, which has been told. */
  readonly prerequisite: Prerequisite | undefined;
}

const commonKeys = Object.keys(commonFields._zod.def.shape);
const pollingKeys = Object.keys(pollingFields._zod.def.shape);

export function readPrerequisite(entry: Entry, reader: KindReader): DeclaredPrerequisite {
  const { problems } = reader;
  const nameIsFine = checkName(entry, problems);
  const map = expectMap(entry, problems, adviceForPrerequisite(entry, nameIsFine));
  const declared = { name: entry.key, nameSpan: entry.keySpan };
  if (!map) return { ...declared, kind: undefined, after: [], starts: [], prerequisite: undefined };
  const kind = chooseKind(map, entry.keySpan, [...commonKeys, ...pollingKeys], reader);
  const spec = kind && readSpec(kind, withoutPolling(map, kind, problems), keysBeside(kind), reader);
  if (spec && kind.polled === 'as-parts' && !isPolled(spec, reader.kinds)) reportPolling(map, kind, problems);
  const common = validate(
    commonFields,
    pick(map, key => commonKeys.includes(key)),
    problems,
  );
  const polling = validate(
    pollingFields,
    pick(map, key => pollingKeys.includes(key)),
    problems,
  );
  const after = namesIn(entryOf(map, 'after')?.value, problems);
  const prerequisite: Prerequisite | undefined =
    nameIsFine && spec && common && polling
      ? {
          name: entry.key,
          description: common.description,
          spec,
          required: common.required ?? true,
          timeout: common.timeout,
          after: common.after ?? [],
          stable: common.stable ?? 0,
          polling: pollingFrom(polling),
          implicit: false,
        }
      : undefined;
  return { ...declared, kind: kind?.key, after, starts: unitStarts(map), prerequisite };
}

function checkName({ key, keySpan }: Entry, problems: Problems): boolean {
  if (prerequisiteName.test(key)) return true;
  problems.add(keySpan, 'bad-name', `${quote(key)} cannot be the name of a prerequisite`, {
    hint: `use letters, digits, \`-\`, \`_\` and \`.\`, at most ${longestName}, and start with a letter or digit`,
  });
  return false;
}

function keysBeside(kind: TableKind): readonly string[] {
  return kind.polled !== false ? [...commonKeys, ...pollingKeys] : commonKeys;
}

/** On a kind that lives on events they would be read and never used. */
function withoutPolling(map: MapNode, kind: TableKind, problems: Problems): MapNode {
  if (kind.polled !== false) return map;
  reportPolling(map, kind, problems);
  return pick(map, key => !pollingKeys.includes(key));
}

function reportPolling(map: MapNode, kind: TableKind, problems: Problems): void {
  const whose = kind.polled === false ? `\`${kind.key}\`` : `these parts of \`${kind.key}\``;
  for (const { key, keySpan } of map.entries.filter(entry => pollingKeys.includes(entry.key))) {
    problems.add(
      keySpan,
      'not-polled',
      `\`${key}\` has no effect on ${whose}, because the system reports every change`,
      {
        hint: 'remove it, because muster polls only kinds without events',
      },
    );
  }
}

// One entry of `services`: a name or a mapping.

export interface DeclaredService {
  /** The unit, complete, and where it is named. Undefined when no unit can be made out. */
  readonly unit: NamedSpan | undefined;
  /** The prerequisites that it names. */
  readonly requires: readonly NamedSpan[];
  /** Undefined when something about it is wrong, which has been told. */
  readonly service: Service | undefined;
}

export function readService(node: Node, reader: KindReader): DeclaredService {
  const { problems } = reader;
  if (node.type === 'scalar' && node.text !== '') {
    const unit = readUnit(node.text, node, problems);
    return { unit, requires: [], service: unit && serviceFrom({ unit: unit.name }, unit.name, undefined) };
  }
  if (node.type === 'map') return readMap(node, reader);
  problems.add(node, 'wrong-type', `a service must be a name or a mapping, not ${nameOf(node)}`, {
    hint: 'such as `pacemaker` or `{ unit: pacemaker, attempts: 5 }`',
  });
  return { unit: undefined, requires: [], service: undefined };
}

export function defaultService(unit: string): Service {
  return serviceFrom({ unit }, unit, undefined);
}

function readMap(map: MapNode, reader: KindReader): DeclaredService {
  const [only, ...others] = map.entries;
  if (only?.value.type === 'map' && others.length === 0 && !Object.hasOwn(serviceFields._zod.def.shape, only.key)) {
    reader.problems.add(only.keySpan, 'missing-key', `${quote(only.key)} is not a field of a service`, {
      hint: `such as \`{ unit: ${only.key}, attempts: 5 }\``,
    });
    return { unit: undefined, requires: [], service: undefined };
  }
  const fields = validate(serviceFields, map, reader.problems);
  const named = entryOf(map, 'unit')?.value;
  const unit = named?.type === 'scalar' && named.text !== '' ? readUnit(named.text, named, reader.problems) : undefined;
  const readyEntry = entryOf(map, 'ready');
  const ready = readyEntry && readReady(readyEntry, reader);
  const valid = fields && unit && (!readyEntry || ready);
  const requires = namesIn(entryOf(map, 'requires')?.value, reader.problems);
  return { unit, requires, service: valid ? serviceFrom(fields, unit.name, ready) : undefined };
}

function readUnit(text: string, node: Node, problems: Problems): NamedSpan | undefined {
  const name = completeUnitName(text);
  const type = unitType(name);
  if (type !== 'service') {
    problems.add(node, 'bad-value', `${quote(text)} is a ${type ?? 'unit'}, and muster starts services only`, {
      hint: 'to wait for it, write a prerequisite `{ unit: … }`',
    });
    return undefined;
  }
  if (!isUnitName(name)) {
    const template = /@(\.service)?$/.test(text);
    const message = template ? 'is a template and needs an instance' : 'cannot be the name of a systemd unit';
    problems.add(node, 'bad-name', `${quote(text)} ${message}`, {
      hint: template
        ? `such as \`${name.replace('@.', '@NAME.')}\``
        : 'letters, digits and `:_.\\@-`, at most 255 with `.service`',
    });
    return undefined;
  }
  return { name, span: node };
}

function readReady(entry: Entry, { kinds, problems }: KindReader): ConditionSpec | undefined {
  const reader: KindReader = { kinds, problems, ready: true };
  const map = expectMap(entry, reader.problems, 'such as `ready: { tcp: "127.0.0.1:2224" }`');
  const kind = map && chooseKind(map, entry.keySpan, [], reader);
  if (map) refuseStarts(map, reader.problems);
  return kind && readSpec(kind, map, [], reader);
}

function serviceFrom(fields: ServiceFields, unit: string, ready: ConditionSpec | undefined): Service {
  const own = unit === qdeviceUnit ? defaults.qdevice : undefined;
  return {
    unit,
    attempts: fields.attempts ?? own?.attempts ?? defaults.attempts,
    backoff: backoffFrom(fields.backoff),
    startTimeout: fields.startTimeout ?? own?.startTimeout,
    ready,
    readyTimeout: fields.readyTimeout ?? own?.readyTimeout ?? defaults.readyTimeout,
    requires: fields.requires ?? [],
    required: fields.required ?? defaults.required(unit),
    evenIfHeld: fields.evenIfHeld ?? defaults.evenIfHeld(unit),
  };
}

// Which kind a mapping is of, and its settings. Shared by prerequisites, a service's `ready` and the parts of combinations.

/** The kinds by their key. How they watch is of no interest here. */
export type KindTable = Readonly<Record<string, TableKind>>;
type TableKind = Pick<Kind<unknown>, 'key' | 'polled' | 'schema' | 'parts' | 'onlyReady'>;

export interface KindReader {
  readonly kinds: KindTable;
  readonly problems: Problems;
  /** What is read is part of a combination. */
  readonly nested?: boolean;
  /** What is read is `ready` of a service. */
  readonly ready?: boolean;
}

/** Combinations in combinations: nobody understands more, and each level costs a look through all below it. */
const deepestNesting = 5;

/** The one kind that the mapping names; none or several are told, at `owner` when nothing in it is to blame. */
function chooseKind(map: MapNode, owner: Span, common: readonly string[], reader: KindReader): TableKind | undefined {
  const { kinds, problems, nested = false, ready = false } = reader;
  const isKind = ({ key }: Entry) => Object.hasOwn(kinds, key);
  const [first, second] = map.entries.filter(isKind);
  if (first && second) {
    problems.add(second.keySpan, 'two-kinds', `a second kind beside ${quote(first.key)}`, {
      hint: nested
        ? 'write two parts, each with one kind'
        : 'write two prerequisites, each with one kind: all of them have to be met',
    });
    return undefined;
  }
  if (first && kinds[first.key]?.onlyReady === true && !ready) {
    problems.add(first.keySpan, 'only-ready', `${quote(first.key)} cannot be met before the cluster has started`, {
      hint: 'use it in `ready` of a service after pacemaker, such as `{ unit: my-app, ready: { resource: vip } }`',
    });
    return undefined;
  }
  if (first) return kinds[first.key];
  reportNoKind(map, owner, common, reader);
  return undefined;
}

/** Validates the mapping without its `common` keys, which are only named to the user as allowed. */
function readSpec(
  kind: TableKind,
  map: MapNode,
  common: readonly string[],
  reader: KindReader,
): ConditionSpec | undefined {
  return readNested(kind, map, { common, reader, depth: 0 });
}

/** Whether anything in it is looked at again and again. */
export function isPolled(spec: PartSpec, kinds: KindTable): boolean {
  const polled = kinds[spec.kind]?.polled ?? false;
  if (polled !== 'as-parts') return polled;
  return (spec.settings as CombinedSettings).parts.some(part => isPolled(part, kinds));
}

interface Nesting {
  readonly common: readonly string[];
  readonly reader: KindReader;
  readonly depth: number;
}

function readNested(kind: TableKind, map: MapNode, nesting: Nesting): ConditionSpec | undefined {
  const { common, reader, depth } = nesting;
  const own = allowedKeys(kind.schema, []);
  const allowed = depth === 0 ? [...own, ...common] : own;
  const unknown = map.entries.filter(({ key }) => !allowed.includes(key));
  for (const entry of unknown) reportUnknown(entry, { allowed, map }, nesting);
  const settings = validate(
    kind.schema,
    pick(map, key => own.includes(key) && !common.includes(key)),
    reader.problems,
  );
  const parts = kind.parts && readParts(kind.parts, map, nesting);
  if (settings === undefined || unknown.length > 0 || (kind.parts && !parts)) return undefined;
  // The key and the settings come from the same line of the registry, which TypeScript cannot see through a table.
  return { kind: kind.key, settings: parts ? { ...settings, parts } : settings } as ConditionSpec;
}

function reportUnknown(
  entry: Entry,
  { allowed, map }: { allowed: readonly string[]; map: MapNode },
  { common, reader, depth }: Nesting,
): void {
  if (depth === 0 || !common.includes(entry.key)) reportUnknownKey(entry, { allowed, map, problems: reader.problems });
  else {
    reader.problems.add(
      entry.keySpan,
      'not-of-parts',
      `\`${entry.key}\` belongs to the whole prerequisite, not to a part`,
      {
        hint: 'write it beside the outermost combination',
      },
    );
  }
}

/** Undefined when one of them, or where they should stand, is wrong. */
function readParts(
  { path, form }: NonNullable<TableKind['parts']>,
  map: MapNode,
  nesting: Nesting,
): readonly ConditionSpec[] | undefined {
  const { node, entry, missing } = follow(map, path);
  // The schema has told.
  if (missing !== undefined || !entry || (form === 'list' && node.type !== 'list')) return undefined;
  const nodes = form === 'list' && node.type === 'list' ? node.items : [node];
  const parts = nodes.map(each => readPart(each, entry, { ...nesting, depth: nesting.depth + 1 }));
  const valid = parts.filter(part => part !== undefined);
  return valid.length === parts.length ? valid : undefined;
}

function readPart(node: Node, entry: Entry, nesting: Nesting): ConditionSpec | undefined {
  const { common, reader, depth } = nesting;
  const { problems } = reader;
  if (node.type !== 'map') {
    const message = `${quote(entry.key)}: a part must be a mapping with a kind, not ${nameOf(node)}`;
    problems.add(placeOf(node, entry), 'wrong-type', message, { hint: 'such as `{ mount: /srv/data }`' });
    return undefined;
  }
  const owner = node.entries[0]?.keySpan ?? node;
  if (depth > deepestNesting) {
    problems.add(owner, 'too-deep', `combinations can be nested ${deepestNesting} deep, not deeper`);
    return undefined;
  }
  const kind = chooseKind(node, owner, common, { ...reader, nested: true });
  return kind && readNested(kind, node, nesting);
}

/** A stranger that looks like a common key is that key misspelt; the first other one was meant to be the kind. */
function reportNoKind(map: MapNode, owner: Span, common: readonly string[], reader: KindReader): void {
  const strangers = map.entries.filter(({ key }) => !common.includes(key));
  const { problems } = reader;
  const kindKeys = Object.values(reader.kinds).flatMap(({ key, onlyReady = false }) =>
    onlyReady && reader.ready !== true ? [] : [key],
  );
  const misspelt = strangers.filter(
    ({ key }) => !meantBy(key, kindKeys) && !adviceForKind(key) && meantBy(key, common),
  );
  for (const entry of misspelt) reportUnknownKey(entry, { allowed: common, map, problems });
  const meant = strangers.find(entry => !misspelt.includes(entry));
  if (!meant) {
    problems.add(owner, 'no-kind', 'a kind is missing, so there is nothing to wait for', { allowed: kindKeys });
    return;
  }
  const guess = meantBy(meant.key, kindKeys);
  const hint = guess === undefined ? adviceForKind(meant.key) : `did you mean \`${guess}\`?`;
  problems.add(meant.keySpan, 'unknown-kind', `unknown kind ${quote(meant.key)}`, {
    allowed: kindKeys,
    ...(hint === undefined ? {} : { hint }),
  });
}

// Names of prerequisites, where others refer to them: `after` and `requires`.

export interface NamedSpan {
  readonly name: string;
  readonly span: Span;
}

const mostListed = 20;

/** The names in a list; one that stands there twice is a problem. */
function namesIn(list: Node | undefined, problems: Problems): readonly NamedSpan[] {
  const names =
    list?.type === 'list'
      ? list.items.flatMap(item => (item.type === 'scalar' ? [{ name: item.text, span: item }] : []))
      : [];
  const seen = new Set<string>();
  for (const { name, span } of names) {
    if (seen.has(name)) problems.add(span, 'duplicate-key', `${quote(name)} is already in the list`);
    seen.add(name);
  }
  return names;
}

/** Every name must be one of `known`. */
export function checkNames(names: readonly NamedSpan[], known: ReadonlySet<string>, problems: Problems): void {
  for (const { name, span } of names) {
    if (known.has(name)) continue;
    problems.add(span, 'unknown-prerequisite', `there is no prerequisite ${quote(name)}`, () => {
      const meant = nearest(name, [...known]);
      return {
        ...(known.size <= mostListed ? { allowed: [...known] } : {}),
        ...(meant === undefined ? {} : { hint: `did you mean \`${meant}\`?` }),
      };
    });
  }
}
