/** Texts to one valid, frozen Config, or all problems with their place. Pure. */
import { behindTheCluster } from '../cluster/units.ts';
import { kinds as registry, type ConditionSpec } from '../kinds/registry.ts';
import { writeDuration } from '../lib/duration.ts';
import { checkAfter, checkNeeded, checkOrder, checkResources, checkRole, checkSbd, checkTwice } from './checks.ts';
import { byCommonCause } from './common-cause.ts';
import type { Config, Prerequisite, Service } from './config.ts';
import { collectProblems, inOrder, startOf, type Diagnostic, type Problems } from './diagnostic.ts';
import { defaults, mostPrerequisites, qdeviceUnit, topFields, type TopFields } from './fields.ts';
import {
  defaultService,
  readPrerequisite,
  readService,
  type DeclaredPrerequisite,
  type DeclaredService,
  type KindReader,
  type KindTable,
  type NamedSpan,
} from './read-entries.ts';
import { foreignComments, openSource, type SourceText } from './source-text.ts';
import { checkStarts } from './start-checks.ts';
import { adviceForTop, placeOf, validate } from './validate.ts';
import { entryOf, nameOf, nothing, parseYaml, type Entry, type MapNode } from './yaml.ts';

export type ReadResult =
  | { readonly config: Config; readonly diagnostics?: never }
  | { readonly config?: never; readonly diagnostics: readonly Diagnostic[] };

const usualSurroundings: Surroundings = { quorumDevice: false, pcsd: true };

/** The first text is the file itself, the others are drop-ins in the order in which they win. */
export function readConfig(
  sources: readonly SourceText[],
  kinds: KindTable = registry,
  surroundings: Surroundings = usualSurroundings,
): ReadResult {
  const problems = collectProblems();
  const files = sources.map(({ file }) => file);
  const parts = sources.map((source, index) => readFile(source, index === 0, { kinds, problems }));
  const merged = mergeFiles(
    parts.filter(part => part !== undefined),
    surroundings,
  );
  const implicit = implicitPrerequisites(merged, { kinds, problems });
  // A file that could not be read may hold the names that seem to be missing.
  if (!parts.includes(undefined)) {
    checkAfter(
      merged.prerequisites,
      implicit.map(({ name }) => name),
      merged.required,
      problems,
    );
    checkOrder(merged.units, problems);
    checkSbd(merged.units, problems);
    checkResources(merged, problems);
    checkRole(merged, problems);
    checkNeeded(merged, problems);
    checkStable(merged, problems);
    checkStarts(
      merged.prerequisites.flatMap(({ starts }) => starts),
      merged.services.map(({ unit }) => unit),
      problems,
    );
  }
  if (problems.found.length > 0) return { diagnostics: inOrder(byCommonCause(problems.found, sources), files) };
  const { top, services } = merged;
  const foreign = foreignComments(sources);
  return {
    config: deepFreeze({
      sources: files,
      ...(foreign.length > 0 && { foreignComments: foreign }),
      deadline: top.deadline ?? defaults.deadline,
      onUnmet: top.onUnmet ?? defaults.onUnmet,
      prerequisites: [...merged.prerequisites.flatMap(({ prerequisite }) => prerequisite ?? []), ...implicit],
      services,
      // A drop-in adds to the list, because a unit that drops out unnoticed gets the node fenced.
      stopAfterPacemaker: [...new Set(parts.flatMap(part => part?.top.stopAfterPacemaker ?? []))],
      stack: {
        stopLoneCorosync: top.stack?.stopLoneCorosync ?? defaults.stack.stopLoneCorosync,
        requireQuorum: top.stack?.requireQuorum ?? defaults.stack.requireQuorum,
        attempts: top.stack?.attempts ?? defaults.stack.attempts,
        onFailure: top.stack?.onFailure ?? defaults.stack.onFailure,
        stagger: top.stack?.stagger ?? defaults.stack.stagger,
        settle: top.stack?.settle ?? defaults.stack.settle,
        standby: top.stack?.standby ?? defaults.stack.standby,
      },
      publish: top.publish ?? defaults.publish,
      rejoin: {
        afterUncleanShutdown: top.rejoin?.afterUncleanShutdown ?? defaults.rejoin.afterUncleanShutdown,
        maxUncleanBoots: top.rejoin?.maxUncleanBoots,
        within: top.rejoin?.within,
        pause: top.rejoin?.pause ?? defaults.rejoin.pause,
      },
    }),
  };
}

// One file by itself: its top-level keys, prerequisites and services.

/** What one file says. */
interface FilePart {
  readonly top: TopFields;
  readonly prerequisites: readonly DeclaredPrerequisite[];
  /** Undefined when the file does not say. */
  readonly services: readonly DeclaredService[] | undefined;
}

const emptyPart: FilePart = { top: {}, prerequisites: [], services: undefined };

/** Undefined when the file is not even a mapping, so that nothing can be said about what it holds. */
function readFile(text: SourceText, main: boolean, reader: KindReader): FilePart | undefined {
  const { problems } = reader;
  const source = openSource(text, problems);
  const root = source && parseYaml(source, problems);
  if (!source || !root || root === 'invalid') return undefined;
  if (root === 'empty') {
    // A drop-in whose lines are all commented out is a way to switch it off.
    if (main)
      problems.add(startOf(source.file), 'empty-file', 'the file is empty', {
        hint: 'it needs at least the line `version: 1`',
      });
    return emptyPart;
  }
  if (root.type !== 'map') {
    problems.add(root, 'wrong-type', `the file must be a mapping of keys to values, not ${nameOf(root)}`, {
      hint: 'begin with the line `version: 1`',
    });
    return undefined;
  }
  if (main && !entryOf(root, 'version')) {
    problems.add(startOf(source.file), 'missing-key', '`version` is missing', {
      hint: 'begin the file with the line `version: 1`',
    });
  }
  return {
    top: validate(topFields, topOf(root), problems, each => adviceForTop(each, entryOf(root, 'prerequisites'))) ?? {},
    prerequisites: readPrerequisites(entryOf(root, 'prerequisites'), reader),
    services: readServices(entryOf(root, 'services'), reader),
  };
}

/** With nothing in the place of what has readers of its own. */
function topOf(root: MapNode): MapNode {
  const ownReaders = new Set(['prerequisites', 'services']);
  const entries = root.entries.map(entry =>
    ownReaders.has(entry.key) ? { ...entry, value: nothing(entry.value) } : entry,
  );
  return { ...root, entries };
}

function readPrerequisites(entry: Entry | undefined, reader: KindReader): readonly DeclaredPrerequisite[] {
  // The key alone, with all its entries commented out, is none at all.
  if (!entry || isNothing(entry)) return [];
  if (entry.value.type !== 'map') {
    reader.problems.add(
      entry.value,
      'wrong-type',
      `\`prerequisites\` must be a mapping of names, not ${nameOf(entry.value)}`,
      {
        hint: 'such as `data: { mount: /srv/data }` under it',
      },
    );
    return [];
  }
  const { entries } = entry.value;
  const extra = entries[mostPrerequisites];
  if (extra) reader.problems.add(extra.keySpan, 'too-many', `more than ${mostPrerequisites} prerequisites`);
  return entries.slice(0, mostPrerequisites).map(each => readPrerequisite(each, reader));
}

function readServices(entry: Entry | undefined, reader: KindReader): readonly DeclaredService[] | undefined {
  if (!entry) return undefined;
  if (entry.value.type !== 'list' || entry.value.items.length === 0) {
    const found = entry.value.type === 'list' ? 'an empty one' : nameOf(entry.value);
    reader.problems.add(
      placeOf(entry.value, entry),
      'wrong-type',
      `\`services\` must be a list of units, not ${found}`,
      {
        hint: 'such as `- pcsd` or `- { unit: pacemaker, attempts: 5 }` under it; the default is corosync, pacemaker and pcsd',
      },
    );
    return undefined;
  }
  const services = entry.value.items.map(item => readService(item, reader));
  checkTwice(
    services.flatMap(({ unit }) => unit ?? []),
    reader.problems,
  );
  return services;
}

function isNothing({ value }: Entry): boolean {
  return value.type === 'scalar' && value.value === null;
}

// The file and its drop-ins as one: later wins by prerequisite, by service and by top-level key.

/** What of the node decides about the default services. */
export interface Surroundings {
  /** In corosync.conf. */
  readonly quorumDevice: boolean;
  /** Many a cluster is run without pcs: by crmsh, or by hand. */
  readonly pcsd: boolean;
}

interface Merged {
  readonly top: TopFields;
  readonly prerequisites: readonly DeclaredPrerequisite[];
  /** Complete and in start order when no problem was found. */
  readonly services: readonly Service[];
  /** Those of them that a file names, valid or not, in start order. */
  readonly units: readonly NamedSpan[];
  /** The prerequisites that services name. */
  readonly required: readonly NamedSpan[];
}

/**
 * What wins takes the place of what it replaces; what is new goes to the end. The file's own `services` stand for the
 * default list; a drop-in's change the list or add to it. With a quorum device the default list has corosync-qdevice, where
 * pcs starts it too; where pcsd is not installed it has none.
 */
function mergeFiles([main, ...dropIns]: readonly FilePart[], surroundings: Surroundings): Merged {
  const parts = main ? [main, ...dropIns] : [];
  const prerequisites = new Map<string, DeclaredPrerequisite>();
  for (const each of parts.flatMap(part => part.prerequisites)) prerequisites.set(each.name, each);
  const services = new Map<string, DeclaredService>(
    main?.services
      ? []
      : defaultServices(surroundings).map(name => [
          name,
          { unit: undefined, requires: [], service: defaultService(name) },
        ]),
  );
  for (const each of parts.flatMap(part => part.services ?? [])) if (each.unit) services.set(each.unit.name, each);
  return {
    top: Object.assign({}, ...parts.map(part => part.top)) as TopFields,
    prerequisites: [...prerequisites.values()],
    services: [...services.values()].flatMap(({ service }) => service ?? []),
    required: [...services.values()].flatMap(({ requires }) => requires),
    units: [...services.values()].flatMap(({ unit }) => unit ?? []),
  };
}

function defaultServices({ quorumDevice, pcsd }: Surroundings): readonly string[] {
  return defaults.services.flatMap(unit => {
    if (unit === 'pacemaker.service' && quorumDevice) return [qdeviceUnit, unit];
    return unit === 'pcsd.service' && !pcsd ? [] : [unit];
  });
}

// What muster waits for without being told.

/** Its name and its kind. */
const corosyncConfig = 'corosync-config';

/** A corosync that starts on a broken configuration only fails; one that starts before its ring address exists, too. */
function implicitPrerequisites(merged: Merged, { kinds, problems }: KindReader): readonly Prerequisite[] {
  const kind = kinds[corosyncConfig];
  const wanted = merged.top.implicit !== false && merged.services.some(({ unit }) => unit === 'corosync.service');
  if (!kind || !wanted || merged.prerequisites.some(each => each.kind === corosyncConfig)) return [];
  const namesake = merged.prerequisites.find(({ name }) => name === corosyncConfig);
  if (namesake) {
    problems.add(
      namesake.nameSpan,
      'reserved-name',
      `\`${corosyncConfig}\` is the name of the prerequisite that muster adds by itself`,
      {
        hint: 'choose another name, or write `implicit: false` at the top level',
      },
    );
    return [];
  }
  const settings = { [corosyncConfig]: 'valid', mayStayUnproved: true };
  return [
    {
      name: corosyncConfig,
      description: 'corosync.conf is valid and its addresses exist',
      spec: { kind: corosyncConfig, settings } as ConditionSpec,
      required: true,
      timeout: undefined,
      after: [],
      stable: 0,
      // Addresses and the file come as events; only names that do not resolve yet are asked for again and again, and each
      // look leaves a line of corosync's in the journal.
      polling: { ...defaults.polling, every: 10_000 },
      implicit: true,
    },
  ];
}

// `stable`: what must hold for longer than the run waits is never met, and the cluster never started.

function checkStable(
  { top, prerequisites, services }: Pick<Merged, 'top' | 'prerequisites' | 'services'>,
  problems: Problems,
): void {
  const { deadline = defaults.deadline } = top;
  // Watched from the beginning, and waited for only when the turn of the services behind the cluster has come.
  const later = behindTheCluster(services);
  const named = (some: Merged['services']) => new Set(some.flatMap(({ requires }) => requires));
  const [ahead, behind] = [named(services.filter(each => !later.includes(each))), named(later)];
  for (const { name, nameSpan, prerequisite } of prerequisites) {
    const { stable = 0, required: isRequired = false } = prerequisite ?? {};
    if (stable < deadline || !isRequired || (behind.has(name) && !ahead.has(name))) continue;
    const message = `it must be \`stable\` for ${writeDuration(stable)}, but the \`deadline\` is ${writeDuration(deadline)}, so it cannot be met in time`;
    problems.add(nameSpan, 'bad-value', message, { hint: 'use a shorter `stable` or a longer `deadline`' });
  }
}

/** Freezes plain data all the way down, so that nothing downstream can change what was read. */
function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    Object.values(value).forEach(deepFreeze);
  }
  return value;
}
