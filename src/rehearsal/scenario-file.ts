/**
 * Converts between YAML text and a scenario, which lists the delays and failures of a simulated `muster up`. It
 * accesses no files itself.
 */
import { isMap, isSeq } from 'yaml';
import type { Config } from '../config/config.ts';
import type { Diagnostic } from '../config/diagnostic.ts';
import { asNamed, createNameResolver, type NameResolver } from '../config/names.ts';
import { Source, startOfFile, type SourceText } from '../config/source-text.ts';
import { didYouMean, validate } from '../config/validate.ts';
import { entriesOf, entryOf, nameOf, parseYaml, textOf, type MapNode, type Node } from '../config/yaml.ts';
import { parseDuration, writeDuration, type Milliseconds } from '../lib/duration.ts';
import { nearest } from '../lib/nearest.ts';
import { quote } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import { scenarioFields, type ScenarioFields } from './scenario-fields.ts';
import { canFail } from './virtual-node.ts';
import {
  fairWeather,
  usualCluster,
  usualService,
  type Course,
  type Scenario,
  type ServiceCourse,
  type Turn,
} from './scenario.ts';

// Parsing a scenario file gives either the scenario, or all mistakes with their positions in the file.

type ScenarioResult =
  | { readonly scenario: Scenario; readonly diagnostics?: never }
  | { readonly scenario?: never; readonly diagnostics: readonly Diagnostic[] };

/**
 * Parses the YAML of a scenario. The scenario may name only prerequisites and services of `config`, the muster.yaml
 * whose start is simulated.
 */
export function readScenario(text: SourceText, config: Config): ScenarioResult {
  const source = new Source(text);
  const map = readMap(source);
  const fields = map && validate(scenarioFields, map, source, { advise: () => ({}) });
  const resolve = createNameResolver(config.prerequisites.map(asNamed));
  if (map) checkNames(map, config, resolve, source);
  const diagnostics = source.diagnostics();
  return fields && diagnostics.length === 0 ? { scenario: toScenario(fields, resolve) } : { diagnostics };
}

function readMap(source: Source): MapNode | null {
  const root = parseYaml(source);
  if (!root || isMap(root)) return root;
  const message = `a scenario must be a mapping of keys to values, and this is ${root === 'empty' ? root : nameOf(root)}`;
  return source.report(startOfFile, 'wrong-type', message, { hint: 'begin with the line `scenario: 1`' });
}

function checkNames(map: MapNode, { prerequisites, services }: Config, resolve: NameResolver, source: Source): void {
  const names = prerequisites.map(({ name }) => name);
  const described = new Set<string>();
  for (const { key, value } of entriesOf(entryOf(map, 'prerequisites')?.value)) {
    const meant = resolve(key.source);
    if (meant.length === 0) reportUnknown(key, 'prerequisite', names, source);
    for (const name of meant) {
      if (described.has(name)) source.report(key, 'duplicate-key', `the prerequisite ${quote(name)} is already listed`);
      described.add(name);
    }
    const hasUnit = prerequisites.filter(({ name }) => meant.includes(name)).every(({ spec }) => canFail(spec));
    if (isSeq(value)) checkTimeline(value.items, hasUnit, source);
  }

  const units = services.map(({ unit }) => unit.replace(/\.service$/, ''));
  const listed = new Set<string>();
  for (const { key } of entriesOf(entryOf(map, 'services')?.value)) {
    const unit = key.source.replace(/\.service$/, '');
    if (!units.includes(unit)) reportUnknown(key, 'service', units, source);
    else if (listed.has(unit))
      source.report(key, 'duplicate-service', `${quote(key.source)} is already listed as ${quote(unit)}`);
    listed.add(unit);
  }
}

function reportUnknown(key: Node, what: string, allowed: readonly string[], source: Source): void {
  const message = `the prerequisites file has no ${what} ${quote(textOf(key))}`;
  source.report(key, 'unknown-prerequisite', message, { allowed, hint: didYouMean(nearest(textOf(key), allowed)) });
}

/**
 * Validates a prerequisite's timeline in a scenario file, such as `[{ met: 1s }, { lost: 5s }]`. `met` and `lost` must
 * alternate, and the times must rise.
 */
function checkTimeline(turns: readonly Node[], hasUnit: boolean, source: Source): void {
  let before: { readonly what: string; readonly at: Milliseconds } | undefined;
  for (const turn of turns) {
    const [entry] = entriesOf(turn);
    const [what, at] = [textOf(entry?.key), parseDuration(textOf(entry?.value))];
    if (at === undefined) return;

    if (what === 'fails' && !hasUnit)
      source.report(turn, 'bad-value', 'only a `unit` that must run can fail, so write `lost`');
    else if (before?.what === what && what !== 'fails')
      source.report(turn, 'bad-value', `it is ${what} twice in a row, but \`met\` and \`lost\` must alternate`);
    else if (before && at <= before.at) source.report(turn, 'bad-value', 'each time must be later than the one before');
    before = { what, at };
  }
}

function toScenario(fields: ScenarioFields, resolve: NameResolver): Scenario {
  const { prerequisites = {}, services = {}, cluster = {}, bus } = fields;
  return {
    prerequisites: new Map(
      Object.entries(prerequisites).flatMap(([word, field]) => resolve(word).map(name => [name, toTimeline(field)])),
    ),
    services: new Map(
      Object.entries(services).map(([name, field]) => [completeUnitName(name), toServiceBehaviour(field)]),
    ),
    cluster: {
      quorate: cluster.quorate ?? usualCluster.quorate,
      waitForAll: cluster.waitForAll ?? usualCluster.waitForAll,
      standby: cluster.standby ?? usualCluster.standby,
      maintenance: cluster.maintenance ?? usualCluster.maintenance,
      unclean: cluster.unclean ?? usualCluster.unclean,
    },
    shutdownAt: fields.shutdown,
    interruptAt: fields.interrupt,
    bus: bus && { lostAt: bus.lost, backAt: toMilliseconds(bus.back) },
    seed: fields.seed ?? 1,
  };
}

type TimelineField = NonNullable<ScenarioFields['prerequisites']>[string];
type ServiceField = NonNullable<ScenarioFields['services']>[string];

function toTimeline(field: TimelineField): Course {
  if (field === 'never') return [];
  if (typeof field === 'number') return [{ at: field, met: true }];
  return field.map(turn => {
    if ('fails' in turn) return { at: turn.fails, met: false, fails: true };
    return 'met' in turn ? { at: turn.met, met: true } : { at: turn.lost, met: false };
  });
}

function toServiceBehaviour({ fails = 0, takes, ready, dies }: ServiceField): ServiceCourse {
  return {
    ...usualService,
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
 * Returns a scenario as YAML that `readScenario` can parse. It lists only what differs from a run in which all goes
 * well.
 */
export function writeScenario(scenario: Scenario): string {
  const { prerequisites, services, cluster, shutdownAt, interruptAt, bus, seed } = scenario;
  const differs = Object.entries(cluster).filter(([key, value]) => value !== usualCluster[key as keyof typeof cluster]);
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
    seed !== fairWeather.seed && `seed: ${seed}`,
  ];
  return `${lines.filter(line => typeof line === 'string').join('\n')}\n`;
}

function section(name: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${name}:`, ...lines.map(line => `  ${line}`)];
}

function formatTimeline(course: Course): string {
  const [first, ...more] = course;
  if (first === undefined) return 'never';
  if (first.met && more.length === 0) return formatTime(first.at);
  return `[${course.map(formatTransition).join(', ')}]`;
}

function formatTransition({ at, met, fails }: Turn): string {
  const loss = fails ? 'fails' : 'lost';
  return `{ ${met ? 'met' : loss}: ${formatTime(at)} }`;
}

function formatService({ fails, takes, ready, dies }: ServiceCourse): string {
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
  return time === Infinity ? 'never' : writeDuration(Math.round(time));
}
