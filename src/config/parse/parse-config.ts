/**
 * Turns the texts of the files into one valid, frozen Config, or into a list of all problems. It has no side effects.
 */
import { isMap, isSeq } from 'yaml';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbdRemote } from '../../cluster/unit-names.ts';
import { findClosestMatch } from '../../lib/text/closest-match.ts';
import { prerequisiteKinds, type ConditionSpec } from '../../prerequisites/spec.ts';
import type { Config, Prerequisite, RejoinSettings, Service, StackSettings } from '../config.ts';
import type { ConfigDiagnostic, ConfigHint } from '../errors/diagnostic.ts';
import { suggestTopLevelKeyRewrite } from '../errors/foreign-syntax/rewrite-hint.ts';
import { createGenericHint, hintForUnknownTopLevelKey, topLevelTimeoutHint } from '../errors/hints.ts';
import { guessIntendedKey } from '../errors/key-synonyms.ts';
import { configDefaults, topLevelSchema, withDefaults, type TopLevelSettings } from '../fields-and-defaults.ts';
import { describeYamlType, findYamlEntry, parseYaml, type YamlEntry, type YamlNode } from '../yaml/parse-yaml.ts';
import { formatPlainValueAsYaml, toPlainValue } from '../yaml/plain-values.ts';
import {
  findNonUtf8Comments,
  SourceWithDiagnostics,
  startOfFileSpan,
  type ConfigFileText,
} from '../yaml/source-text.ts';
import { validateCrossEntryRules, type MergedConfigFiles } from './cross-entry-rules.ts';
import type { PrerequisiteKindTable } from './kind-table.ts';
import { createDefaultService, createRewriteHintContext, parsePrerequisites, parseServices } from './parse-entries.ts';
import type { ConfigParseContext } from './prerequisite-list.ts';
import { resolvePrerequisiteReferences } from './references.ts';
import { validateYamlMapping } from './validate.ts';

export type ParseConfigResult =
  | { readonly config: Config; readonly diagnostics?: never }
  | { readonly config?: never; readonly diagnostics: readonly ConfigDiagnostic[] };

/** The facts about the node that decide the default services. */
export interface DetectedOptionalServices {
  /** True if corosync.conf has a quorum device. */
  readonly quorumDevice: boolean;
  /** True on a node that has corosync but has never had pacemaker, such as one of Proxmox VE. */
  readonly lacksPacemaker?: boolean;
  /**
   * True if pcsd belongs to the default services. It is false if pcsd is masked or not installed, as on clusters that
   * are managed with crmsh.
   */
  readonly pcsd: boolean;
}

/**
 * Parses, merges and validates the configuration. The first text is muster.yaml and the others are its fragments, where
 * a later one overrides an earlier one.
 */
export function parseConfig(
  texts: readonly ConfigFileText[],
  kinds: PrerequisiteKindTable = prerequisiteKinds,
  optionalServices: DetectedOptionalServices = { quorumDevice: false, pcsd: true },
): ParseConfigResult {
  const sources = texts.map(text => new SourceWithDiagnostics(text));
  const parsedFiles = parseFiles(sources, kinds);
  const written = mergeFiles(parsedFiles, optionalServices);
  const implicit = declareImplicitPrerequisites(written, kinds);

  // Check references between entries only if every file could be parsed. An unparsed file may define the prerequisites
  // that would seem to be missing.
  const isComplete = parsedFiles.length === sources.length;
  const merged = isComplete ? resolvePrerequisiteReferences(written, implicit) : written;
  if (isComplete) validateCrossEntryRules(merged);

  // If any file is unreadable for other users, no message quotes any file. A "did you mean" hint for a public file
  // could otherwise reveal a name from the private one.
  const concealed = sources.some(source => source.isPrivate);
  const diagnostics = sources.flatMap(source => source.diagnostics({ concealed }));
  if (diagnostics.length > 0) return { diagnostics };

  return { config: deepFreeze(buildConfig(merged, implicit, texts)) };
}

/** Leaves out the files whose settings are unknown, such as those with syntax errors. */
function parseFiles(sources: readonly SourceWithDiagnostics[], kinds: PrerequisiteKindTable): ParsedFile[] {
  const parsedFiles: ParsedFile[] = [];
  for (const [index, source] of sources.entries()) {
    const earlier = parsedFiles.flatMap(parsed => parsed.prerequisites.map(({ name }) => name));
    const parsed = parseFile({ source, kinds, earlier }, index === 0);
    if (parsed) parsedFiles.push(parsed);
  }
  return parsedFiles;
}

function buildConfig(
  merged: MergedConfigFiles,
  implicit: readonly Prerequisite[],
  texts: readonly ConfigFileText[],
): Config {
  const { top, services } = merged;
  const declared = merged.prerequisites.flatMap(({ prerequisite }) => prerequisite ?? []);
  const nonUtf8Comments = findNonUtf8Comments(texts);
  return {
    sources: texts.map(({ file }) => file),
    ...(nonUtf8Comments.length > 0 && { foreignComments: nonUtf8Comments }),
    deadline: top.deadline ?? configDefaults.deadline,
    bootWait: top.bootWait ?? configDefaults.bootWait,
    onUnmet: top.onUnmet ?? configDefaults.onUnmet,
    prerequisites: [...declared, ...implicit],
    services,
    stopAfterPacemaker: top.stopAfterPacemaker ?? [],
    stack: withDefaults<StackSettings>(configDefaults.stack, top.stack),
    fallback: top.fallback ?? configDefaults.fallback,
    publish: top.publish ?? configDefaults.publish,
    rejoin: withDefaults<RejoinSettings>(configDefaults.rejoin, top.rejoin),
  };
}

const bareListHint = 'put the lines `version: 1` and `prerequisites:` above the list';

/** The settings of one file. `units` is null if the file does not list services. */
type ParsedFile = Pick<MergedConfigFiles, 'top' | 'prerequisites'> & {
  readonly units: MergedConfigFiles['units'] | null;
};

/**
 * Parses and validates one configuration file. Returns null if it has syntax errors or is not a YAML mapping, because
 * its settings are then unknown.
 */
function parseFile(context: ConfigParseContext, isMain: boolean): ParsedFile | null {
  const { source, kinds } = context;
  const root = parseYaml(source);
  if (!root) return null;
  if (root === 'empty') {
    const hint = 'it needs at least the line `version: 1`';
    // Commenting out all lines of a fragment is a way to switch it off.
    if (isMain) source.report(startOfFileSpan, 'empty-file', 'the file is empty', createGenericHint(hint));
    return { top: {}, prerequisites: [], units: null };
  }

  if (!isMap(root)) {
    const message = `the file must be a mapping of keys to values, not ${describeYamlType(root)}`;
    const hint = isSeq(root) ? bareListHint : 'begin with the line `version: 1`';
    return source.report(root, 'wrong-type', message, createGenericHint(hint));
  }
  if (isMain && !findYamlEntry(root, 'version')) reportMissingVersion(source);

  const prerequisites = findYamlEntry(root, 'prerequisites')?.value;
  const services = findYamlEntry(root, 'services');
  const only = (key: string) => key !== 'prerequisites' && key !== 'services';
  const advise = (entry: YamlEntry, map: YamlNode) =>
    map === root ? hintForUnknownKey(entry, root, kinds) : undefined;
  return {
    top: validateYamlMapping(topLevelSchema, root, source, { only, advise }) ?? {},
    prerequisites: parsePrerequisites(prerequisites, context),
    units: services ? parseServices(services, source, kinds) : null,
  };
}

function reportMissingVersion(source: SourceWithDiagnostics): void {
  const hasDocumentMarker = /^---/m.test(source.text);
  const hint = hasDocumentMarker
    ? 'add the line `version: 1` below `---`'
    : 'begin the file with the line `version: 1`';
  source.report(startOfFileSpan, 'missing-key', '`version` is missing', createGenericHint(hint));
}

/** Returns an empty hint for a key that is only misspelt, so that the caller adds "did you mean". */
function hintForUnknownKey(entry: YamlEntry, root: YamlNode, kinds: PrerequisiteKindTable): ConfigHint | undefined {
  if (entry.key.source === 'timeout' && !findYamlEntry(root, 'deadline')) return createGenericHint(topLevelTimeoutHint);
  const unused = Object.keys(topLevelSchema.shape).filter(key => !findYamlEntry(root, key));
  const misspelt = findClosestMatch(entry.key.source, unused);
  // Under `service`, goss lists what must be running, and not what to start.
  const namesCluster = /corosync|pacemaker/.test(formatPlainValueAsYaml(toPlainValue(entry.value) ?? ''));
  if (namesCluster && guessIntendedKey(entry.key.source, unused) === 'services') return {};
  if (misspelt !== undefined && misspelt !== 'services') return {};

  const prerequisites = findYamlEntry(root, 'prerequisites')?.value;
  return (
    suggestTopLevelKeyRewrite(entry, createRewriteHintContext(prerequisites, kinds)) ?? hintForUnknownTopLevelKey(entry)
  );
}

/**
 * Merges muster.yaml and its fragments. A later file replaces a prerequisite, service or top-level key of the same name
 * in place, and appends new ones. `services` in muster.yaml replaces the default list, whereas in a fragment it only
 * changes or extends the list.
 */
function mergeFiles(parsedFiles: readonly ParsedFile[], optionalServices: DetectedOptionalServices): MergedConfigFiles {
  const prerequisites = indexByName(parsedFiles.flatMap(parsed => parsed.prerequisites));
  const units = indexByName(parsedFiles.flatMap(parsed => parsed.units ?? []));
  const [mainFile] = parsedFiles;
  const defaultUnits = mainFile?.units ? [] : listDefaultUnits(optionalServices);
  const startOrder = [...new Set([...defaultUnits, ...units.keys()])];
  const services = startOrder.flatMap(unit => {
    const declared = units.get(unit);
    if (!declared) return createDefaultService(unit);
    return declared.service ?? [];
  });

  return {
    top: mergeTopLevel(parsedFiles.map(({ top }) => top)),
    prerequisites: [...prerequisites.values()],
    services: omitSbdRemote(services),
    units: startOrder.flatMap(unit => units.get(unit) ?? []),
  };
}

/** Only systemd can start sbd_remote, together with pacemaker_remote. Released versions accept the entry, so it is no error. */
function omitSbdRemote(services: readonly Service[]): readonly Service[] {
  const isRemoteNode = services.some(({ unit }) => unit === pacemakerRemote);
  return isRemoteNode ? services.filter(({ unit }) => unit !== sbdRemote) : services;
}

function indexByName<Item extends { readonly name: string }>(items: readonly Item[]): Map<string, Item> {
  return new Map(items.map(item => [item.name, item]));
}

function mergeTopLevel(settingsPerFile: readonly TopLevelSettings[]): TopLevelSettings {
  const merged = settingsPerFile.reduce<TopLevelSettings>((earlier, later) => ({ ...earlier, ...later }), {});
  // A fragment adds to `stopAfterPacemaker` instead of replacing it. A unit that silently left the list could stop
  // before pacemaker and get the node fenced.
  const units = settingsPerFile.flatMap(({ stopAfterPacemaker }) => stopAfterPacemaker ?? []);
  return { ...merged, stopAfterPacemaker: [...new Set(units)] };
}

/**
 * Returns the services to start if muster.yaml lists none. With a quorum device, corosync-qdevice is added to cast its
 * vote. It starts between corosync and pacemaker, as with `pcs cluster start`.
 */
function listDefaultUnits({ quorumDevice, pcsd, lacksPacemaker }: DetectedOptionalServices): readonly string[] {
  const installed = configDefaults.services.filter(unit => pcsd || unit !== 'pcsd.service');
  const units = installed.flatMap(unit => (unit === pacemaker && quorumDevice ? [qdevice, unit] : unit));
  return units.filter(unit => unit !== pacemaker || !lacksPacemaker);
}

/**
 * Returns the prerequisite `corosync-config`, which muster adds by itself. corosync would fail if it started with a
 * broken corosync.conf or before its ring address exists. Reports another entry that has taken the name.
 */
function declareImplicitPrerequisites(
  { top, services, prerequisites }: MergedConfigFiles,
  kinds: PrerequisiteKindTable,
): Prerequisite[] {
  const name = 'corosync-config';
  const isWanted = top.implicit !== false && services.some(({ unit }) => unit === corosync);
  const isDeclared = prerequisites.some(({ kind }) => kind === name);
  if (!kinds[name] || !isWanted || isDeclared) return [];

  const namesake = prerequisites.find(entry => entry.name === name);
  if (namesake) {
    const message = `\`${name}\` is the name of the prerequisite that muster adds by itself`;
    const hint = 'choose another name, or write `implicit: false` at the top level';
    namesake.source.report(namesake.at, 'reserved-name', message, { hint });
    return [];
  }

  const description = 'corosync.conf is valid and its addresses exist';
  const spec = { kind: name, settings: { [name]: 'valid', mayStayUnproved: true } } as ConditionSpec;
  // Check corosync.conf only every 10 s, because each check makes corosync write a line to the journal. Polling matters
  // only for host names that do not resolve yet, because changes of addresses and of corosync.conf arrive as events.
  const polling = { ...configDefaults.polling, every: 10_000 };
  return [
    { name, description, spec, required: true, timeout: undefined, after: [], stable: 0, polling, implicit: true },
  ];
}

/** Freezes plain data all the way down, so that nothing downstream can change what was read. */
function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    Object.values(value).forEach(deepFreeze);
  }
  return value;
}
