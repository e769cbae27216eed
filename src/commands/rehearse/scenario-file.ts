/**
 * Converts between YAML text and a scenario, which lists the delays and failures of a simulated `muster up`. It
 * accesses no files itself.
 */
import { isMap, isSeq } from 'yaml';
import type { Config } from '../../config/config.ts';
import type { ConfigDiagnostic } from '../../config/errors/diagnostic.ts';
import { formatDidYouMean, validateYamlMapping } from '../../config/parse/validate.ts';
import {
  createPrerequisiteNameResolver,
  pickNameAndUnit,
  type PrerequisiteNameResolver,
} from '../../config/resolve-name.ts';
import {
  describeYamlType,
  findYamlEntry,
  getScalarText,
  listYamlEntries,
  parseYaml,
  type YamlMapNode,
  type YamlNode,
} from '../../config/yaml/parse-yaml.ts';
import { SourceWithDiagnostics, startOfFileSpan, type ConfigFileText } from '../../config/yaml/source-text.ts';
import { formatExactDuration, parseDuration, type Milliseconds } from '../../lib/duration.ts';
import { findClosestMatch } from '../../lib/text/closest-match.ts';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import { scenarioFileSchema, type ScenarioFileFields } from './scenario-fields.ts';
import {
  defaultServiceBehaviour,
  faultFreeScenario,
  healthyClusterState,
  type PrerequisiteTimeline,
  type PrerequisiteTransition,
  type RehearsalScenario,
  type SimulatedServiceBehaviour,
} from './scenario.ts';
import { waitsForRunningUnit } from './virtual-node.ts';

// Parsing a scenario file gives either the scenario, or all mistakes with their positions in the file.

type ScenarioResult =
  | { readonly scenario: RehearsalScenario; readonly diagnostics?: never }
  | { readonly scenario?: never; readonly diagnostics: readonly ConfigDiagnostic[] };

/**
 * Parses the YAML of a scenario. The scenario may name only prerequisites and services of `config`, the muster.yaml
 * whose start is simulated.
 */
export function parseScenario(text: ConfigFileText, config: Config): ScenarioResult {
  const source = new SourceWithDiagnostics(text);
  const map = readMap(source);
  const fields = map && validateYamlMapping(scenarioFileSchema, map, source, { advise: () => ({}) });
  const resolve = createPrerequisiteNameResolver(config.prerequisites.map(pickNameAndUnit));
  if (map) checkNames(map, config, resolve, source);
  const diagnostics = source.diagnostics();
  return fields && diagnostics.length === 0 ? { scenario: toScenario(fields, resolve) } : { diagnostics };
}

function readMap(source: SourceWithDiagnostics): YamlMapNode | null {
  const root = parseYaml(source);
  if (!root || isMap(root)) return root;
  const message = `a scenario must be a mapping of keys to values, and this is ${root === 'empty' ? root : describeYamlType(root)}`;
  return source.report(startOfFileSpan, 'wrong-type', message, { hint: 'begin with the line `scenario: 1`' });
}

function checkNames(
  map: YamlMapNode,
  { prerequisites, services }: Config,
  resolve: PrerequisiteNameResolver,
  source: SourceWithDiagnostics,
): void {
  const names = prerequisites.map(({ name }) => name);
  const described = new Set<string>();
  for (const { key, value } of listYamlEntries(findYamlEntry(map, 'prerequisites')?.value)) {
    const meant = resolve(key.source);
    if (meant.length === 0) reportUnknown(key, 'prerequisite', names, source);
    for (const name of meant) {
      if (described.has(name))
        source.report(key, 'duplicate-key', `the prerequisite ${quoteForMessage(name)} is already listed`);
      described.add(name);
    }
    const hasUnit = prerequisites
      .filter(({ name }) => meant.includes(name))
      .every(({ spec }) => waitsForRunningUnit(spec));
    if (isSeq(value)) checkTimeline(value.items, hasUnit, source);
  }

  const units = services.map(({ unit }) => unit.replace(/\.service$/, ''));
  const listed = new Set<string>();
  for (const { key } of listYamlEntries(findYamlEntry(map, 'services')?.value)) {
    const unit = key.source.replace(/\.service$/, '');
    if (!units.includes(unit)) reportUnknown(key, 'service', units, source);
    else if (listed.has(unit))
      source.report(
        key,
        'duplicate-service',
        `${quoteForMessage(key.source)} is already listed as ${quoteForMessage(unit)}`,
      );
    listed.add(unit);
  }
}

function reportUnknown(key: YamlNode, what: string, allowed: readonly string[], source: SourceWithDiagnostics): void {
  const message = `the prerequisites file has no ${what} ${quoteForMessage(getScalarText(key))}`;
  source.report(key, 'unknown-prerequisite', message, {
    allowed,
    hint: formatDidYouMean(findClosestMatch(getScalarText(key), allowed)),
  });
}

/**
 * Validates a prerequisite's timeline in a scenario file, such as `[{ met: 1s }, { lost: 5s }]`. `met` and `lost` must
 * alternate, and the times must rise.
 */
function checkTimeline(turns: readonly YamlNode[], hasUnit: boolean, source: SourceWithDiagnostics): void {
  let before: { readonly what: string; readonly at: Milliseconds } | undefined;
  for (const turn of turns) {
    const [entry] = listYamlEntries(turn);
    const [what, at] = [getScalarText(entry?.key), parseDuration(getScalarText(entry?.value))];
    if (at === undefined) return;

    if (what === 'fails' && !hasUnit)
      source.report(turn, 'bad-value', 'only a `unit` that must run can fail, so write `lost`');
    else if (before?.what === what && what !== 'fails')
      source.report(turn, 'bad-value', `it is ${what} twice in a row, but \`met\` and \`lost\` must alternate`);
    else if (before && at <= before.at) source.report(turn, 'bad-value', 'each time must be later than the one before');
    before = { what, at };
  }
}

function toScenario(fields: ScenarioFileFields, resolve: PrerequisiteNameResolver): RehearsalScenario {
  const { prerequisites = {}, services = {}, cluster = {}, bus } = fields;
  return {
    prerequisites: new Map(
      Object.entries(prerequisites).flatMap(([word, field]) => resolve(word).map(name => [name, toTimeline(field)])),
    ),
    services: new Map(
      Object.entries(services).map(([name, field]) => [addDefaultUnitSuffix(name), toServiceBehaviour(field)]),
    ),
    cluster: {
      quorate: cluster.quorate ?? healthyClusterState.quorate,
      waitForAll: cluster.waitForAll ?? healthyClusterState.waitForAll,
      standby: cluster.standby ?? healthyClusterState.standby,
      maintenance: cluster.maintenance ?? healthyClusterState.maintenance,
      unclean: cluster.unclean ?? healthyClusterState.unclean,
    },
    shutdownAt: fields.shutdown,
    interruptAt: fields.interrupt,
    bus: bus && { lostAt: bus.lost, backAt: toMilliseconds(bus.back) },
    seed: fields.seed ?? 1,
  };
}

type TimelineField = NonNullable<ScenarioFileFields['prerequisites']>[string];
type ServiceField = NonNullable<ScenarioFileFields['services']>[string];

function toTimeline(field: TimelineField): PrerequisiteTimeline {
  if (field === 'never') return [];
  if (typeof field === 'number') return [{ at: field, met: true }];
  return field.map(turn => {
    if ('fails' in turn) return { at: turn.fails, met: false, fails: true };
    return 'met' in turn ? { at: turn.met, met: true } : { at: turn.lost, met: false };
  });
}

function toServiceBehaviour({ fails = 0, takes, ready, dies }: ServiceField): SimulatedServiceBehaviour {
  return {
    ...defaultServiceBehaviour,
    fails: fails === 'always' ? Infinity : fails,
    takes: takes === undefined ? undefined : toMilliseconds(takes),
    ready: ready === undefined ? undefined : toMilliseconds(ready),
    dies,
  };
}

function toMilliseconds(field: Milliseconds | 'never'): Milliseconds {
  return field === 'never' ? Infinity : field;
}

/**
 * Returns a scenario as YAML that `parseScenario` can parse. It lists only what differs from a run in which all goes
 * well.
 */
export function formatScenarioYaml(scenario: RehearsalScenario): string {
  const { prerequisites, services, cluster, shutdownAt, interruptAt, bus, seed } = scenario;
  const differs = Object.entries(cluster).filter(
    ([key, value]) => value !== healthyClusterState[key as keyof typeof cluster],
  );
  const lines = [
    'scenario: 1',
    ...section(
      'prerequisites',
      [...prerequisites].map(([name, course]) => `${name}: ${formatTimeline(course)}`),
    ),
    ...section(
      'services',
      [...services].map(([unit, course]) => `${unit.replace(/\.service$/, '')}: ${formatService(course)}`),
    ),
    ...section(
      'cluster',
      differs.map(([key, value]) => `${key}: ${value}`),
    ),
    shutdownAt !== undefined && `shutdown: ${formatTime(shutdownAt)}`,
    interruptAt !== undefined && `interrupt: ${formatTime(interruptAt)}`,
    bus && `bus: { lost: ${formatTime(bus.lostAt)}, back: ${formatTime(bus.backAt)} }`,
    seed !== faultFreeScenario.seed && `seed: ${seed}`,
  ];
  return `${lines.filter(line => typeof line === 'string').join('\n')}\n`;
}

function section(name: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${name}:`, ...lines.map(line => `  ${line}`)];
}

function formatTimeline(course: PrerequisiteTimeline): string {
  const [first, ...more] = course;
  if (first === undefined) return 'never';
  if (first.met && more.length === 0) return formatTime(first.at);
  return `[${course.map(formatTransition).join(', ')}]`;
}

function formatTransition({ at, met, fails }: PrerequisiteTransition): string {
  const loss = fails ? 'fails' : 'lost';
  return `{ ${met ? 'met' : loss}: ${formatTime(at)} }`;
}

function formatService({ fails, takes, ready, dies }: SimulatedServiceBehaviour): string {
  const fields = [
    fails > 0 && `fails: ${fails === Infinity ? 'always' : fails}`,
    takes !== undefined && `takes: ${formatTime(takes)}`,
    ready !== undefined && `ready: ${formatTime(ready)}`,
    dies !== undefined && `dies: ${formatTime(dies)}`,
  ];
  const present = fields.filter(field => field !== false);
  return present.length === 0 ? '{}' : `{ ${present.join(', ')} }`;
}

function formatTime(time: Milliseconds): string {
  return time === Infinity ? 'never' : formatExactDuration(Math.round(time));
}
