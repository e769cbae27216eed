/** A scenario as YAML, read and written. */
import { isMap, isSeq } from 'yaml';
import * as z from 'zod/mini';
import type { Config } from '../config/config.ts';
import type { Diagnostic } from '../config/diagnostic.ts';
import { prerequisiteName } from '../config/fields.ts';
import { Source, startOfFile, type SourceText } from '../config/source-text.ts';
import { didYouMean, validate } from '../config/validate.ts';
import { entriesOf, entryOf, nameOf, parseYaml, textOf, type MapNode, type Node } from '../config/yaml.ts';
import { parseDuration, writeDuration, type Milliseconds } from '../lib/duration.ts';
import { nearest } from '../lib/nearest.ts';
import { duration, noted } from '../lib/schema.ts';
import { quote } from '../lib/terminal-text.ts';
import { completeUnitName } from '../systemd/unit-name.ts';
import { canFail } from './virtual-node.ts';
import { fairWeather, usualCluster, usualService, type Course, type Scenario, type ServiceCourse } from './scenario.ts';

// The fields of a scenario file.

const always = 'always';
const never = 'never';

const time = duration(0);
/** A time, or that it never comes. */
const timeOrNever = z.union([z.literal(never), time], { error: 'must be a time such as `30s`, or `never`' });

const turn = z.union([z.strictObject({ met: time }), z.strictObject({ lost: time }), z.strictObject({ fails: time })], {
  error: 'must be `{ met: TIME }`, `{ lost: TIME }` or `{ fails: TIME }`',
});

const course = noted(
  z.union([timeOrNever, z.array(turn).check(z.minLength(1))], {
    error: 'must be a time such as `30s`, `never`, or a list such as `[{ met: 1s }, { lost: 5s }, { met: 8s }]`',
  }),
  {
    description: 'when it is met, counted from the start of the run; a list if it comes and goes, or if its unit fails',
    examples: ['30s', never, [{ met: '1s' }, { lost: '5s' }, { met: '8s' }]],
  },
);

const flag = (description: string, usual: boolean) =>
  noted(z.optional(z.boolean({ error: 'must be `true` or `false`' })), { description, default: usual });

const service = z.strictObject({
  fails: noted(
    z.optional(
      z.union([z.literal(always), z.int().check(z.gte(0), z.lte(1000))], {
        error: 'must be a number of starts, or `always`',
      }),
    ),
    { description: 'how many starts fail before one succeeds', default: 0, examples: [2, always] },
  ),
  takes: noted(z.optional(timeOrNever), { description: 'how long each start takes' }),
  ready: noted(z.optional(timeOrNever), { description: 'from active until it works' }),
  dies: noted(z.optional(time), { description: 'its process is killed this long after it became active, each time' }),
});

export const scenarioFields = z.strictObject({
  scenario: noted(z.literal(1, { error: 'must be `1`: this muster knows no other version of scenarios' }), {
    description: 'the version of this format',
  }),
  prerequisites: noted(z.optional(z.record(z.string().check(z.regex(prerequisiteName)), course)), {
    description: 'by name; those that are not listed are met at once',
  }),
  services: noted(z.optional(z.record(z.string(), service)), {
    description: 'by name; those that are not listed start and work as usual',
  }),
  cluster: noted(
    z.optional(
      z.strictObject({
        quorate: flag('this node has quorum', true),
        waitForAll: flag('corosync waits until it has seen all nodes once', false),
        standby: flag('this node is in standby', false),
        maintenance: flag('the cluster is in maintenance mode', false),
        unclean: flag('its peers want this node fenced', false),
      }),
    ),
    { description: 'the state of the cluster' },
  ),
  shutdown: noted(z.optional(time), { description: 'when the system starts to shut down' }),
  interrupt: noted(z.optional(time), { description: 'when muster is told to stop, as by `systemctl stop muster`' }),
  bus: noted(
    z.optional(
      z.strictObject({ lost: time, back: timeOrNever }).check(
        z.refine(({ lost, back }) => back === never || back > lost, {
          error: 'must be later than `lost`',
          path: ['back'],
        }),
      ),
    ),
    { description: 'D-Bus goes away and comes back', examples: [{ lost: '5s', back: '9s' }] },
  ),
  seed: noted(z.optional(z.int().check(z.gte(0), z.lte(4_294_967_295))), {
    description: 'random seed; the same seed repeats the run',
    default: 1,
  }),
});
type ScenarioFields = z.infer<typeof scenarioFields>;

// A scenario file: text to a Scenario, or all problems with their place. Pure.

export type ScenarioResult =
  | { readonly scenario: Scenario; readonly diagnostics?: never }
  | { readonly scenario?: never; readonly diagnostics: readonly Diagnostic[] };

/** `config`: the file that is rehearsed; a scenario may only name what is in it. */
export function readScenario(text: SourceText, config: Config): ScenarioResult {
  const source = new Source(text);
  const map = readMap(source);
  const fields = map && validate(scenarioFields, map, source);
  if (map) checkNames(map, config, source);
  const diagnostics = source.diagnostics();
  return fields && diagnostics.length === 0 ? { scenario: scenarioFrom(fields) } : { diagnostics };
}

function readMap(source: Source): MapNode | null {
  const root = parseYaml(source);
  if (!root || isMap(root)) return root;
  const message = `a scenario must be a mapping of keys to values, and this is ${root === 'empty' ? root : nameOf(root)}`;
  return source.report(startOfFile, 'wrong-type', message, { hint: 'begin with the line `scenario: 1`' });
}

function checkNames(map: MapNode, { prerequisites, services }: Config, source: Source): void {
  const names = prerequisites.map(({ name }) => name);
  for (const { key, value } of entriesOf(entryOf(map, 'prerequisites')?.value)) {
    const spec = prerequisites.find(({ name }) => name === key.source)?.spec;
    if (!spec) tellUnknown(key, 'prerequisite', names, source);
    if (isSeq(value)) checkTurns(value.items, spec === undefined || canFail(spec), source);
  }
  const units = services.map(({ unit }) => unit.replace(/\.service$/, ''));
  const told = new Set<string>();
  for (const { key } of entriesOf(entryOf(map, 'services')?.value)) {
    const unit = key.source.replace(/\.service$/, '');
    if (!units.includes(unit)) tellUnknown(key, 'service', units, source);
    else if (told.has(unit))
      source.report(key, 'duplicate-service', `${quote(key.source)} is already listed as ${quote(unit)}`);
    told.add(unit);
  }
}

function tellUnknown(key: Node, what: string, allowed: readonly string[], source: Source): void {
  const message = `the prerequisites file has no ${what} ${quote(textOf(key))}`;
  source.report(key, 'unknown-prerequisite', message, { allowed, hint: didYouMean(nearest(textOf(key), allowed)) });
}

/** Turns alternate, in the order of time: anything else is not what was meant. */
function checkTurns(turns: readonly Node[], hasUnit: boolean, source: Source): void {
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

function scenarioFrom(fields: ScenarioFields): Scenario {
  const { prerequisites = {}, services = {}, cluster = {}, bus } = fields;
  return {
    prerequisites: new Map(Object.entries(prerequisites).map(([name, given]) => [name, courseFrom(given)])),
    services: new Map(Object.entries(services).map(([name, given]) => [completeUnitName(name), serviceFrom(given)])),
    cluster: {
      quorate: cluster.quorate ?? usualCluster.quorate,
      waitForAll: cluster.waitForAll ?? usualCluster.waitForAll,
      standby: cluster.standby ?? usualCluster.standby,
      maintenance: cluster.maintenance ?? usualCluster.maintenance,
      unclean: cluster.unclean ?? usualCluster.unclean,
    },
    shutdownAt: fields.shutdown,
    interruptAt: fields.interrupt,
    bus: bus && { lostAt: bus.lost, backAt: timeFrom(bus.back) },
    seed: fields.seed ?? 1,
  };
}

type GivenCourse = NonNullable<ScenarioFields['prerequisites']>[string];
type GivenService = NonNullable<ScenarioFields['services']>[string];

function courseFrom(given: GivenCourse): Course {
  if (given === 'never') return [];
  if (typeof given === 'number') return [{ at: given, met: true }];
  return given.map(turn => {
    if ('fails' in turn) return { at: turn.fails, met: false, fails: true };
    return 'met' in turn ? { at: turn.met, met: true } : { at: turn.lost, met: false };
  });
}

function serviceFrom({ fails = 0, takes, ready, dies }: GivenService): ServiceCourse {
  return {
    ...usualService,
    fails: fails === 'always' ? Infinity : fails,
    takes: takes === undefined ? undefined : timeFrom(takes),
    ready: ready === undefined ? undefined : timeFrom(ready),
    dies,
  };
}

function timeFrom(given: Milliseconds | 'never'): Milliseconds {
  return given === 'never' ? Infinity : given;
}

/** The scenario as the text of a file, which reads as the same scenario again. Says only what differs from fair weather. */
export function writeScenario(scenario: Scenario): string {
  const { prerequisites, services, cluster, shutdownAt, interruptAt, bus, seed } = scenario;
  const differs = Object.entries(cluster).filter(([key, value]) => value !== usualCluster[key as keyof typeof cluster]);
  const lines = [
    'scenario: 1',
    ...section(
      'prerequisites',
      [...prerequisites].map(([name, course]) => `${name}: ${writeCourse(course)}`),
    ),
    ...section(
      'services',
      [...services].map(([unit, course]) => `${unit.replace(/\.service$/, '')}: ${writeService(course)}`),
    ),
    ...section(
      'cluster',
      differs.map(([key, value]) => `${key}: ${value}`),
    ),
    shutdownAt !== undefined && `shutdown: ${writeTime(shutdownAt)}`,
    interruptAt !== undefined && `interrupt: ${writeTime(interruptAt)}`,
    bus && `bus: { lost: ${writeTime(bus.lostAt)}, back: ${writeTime(bus.backAt)} }`,
    seed !== fairWeather.seed && `seed: ${seed}`,
  ];
  return `${lines.filter(line => typeof line === 'string').join('\n')}\n`;
}

function section(name: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${name}:`, ...lines.map(line => `  ${line}`)];
}

function writeCourse(course: Course): string {
  const [first, ...more] = course;
  if (first === undefined) return 'never';
  if (first.met && more.length === 0) return writeTime(first.at);
  return `[${course.map(({ at, met, fails }) => `{ ${met ? 'met' : fails ? 'fails' : 'lost'}: ${writeTime(at)} }`).join(', ')}]`;
}

function writeService({ fails, takes, ready, dies }: ServiceCourse): string {
  const fields = [
    fails > 0 && `fails: ${fails === Infinity ? 'always' : fails}`,
    takes !== undefined && `takes: ${writeTime(takes)}`,
    ready !== undefined && `ready: ${writeTime(ready)}`,
    dies !== undefined && `dies: ${writeTime(dies)}`,
  ];
  const given = fields.filter(field => field !== false);
  return given.length === 0 ? '{}' : `{ ${given.join(', ')} }`;
}

function writeTime(time: Milliseconds): string {
  return time === Infinity ? 'never' : writeDuration(Math.round(time));
}
