import type { Config } from '../../config/config.ts';
import { formatConfigDiagnostics } from '../../config/errors/format-diagnostics.ts';
import { formatDuration, parseDuration, type Milliseconds } from '../../lib/duration.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import { formatCount, getErrorMessage } from '../../lib/text/phrasing.ts';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import { maxConfigDurationMs } from '../../lib/zod-helpers.ts';
import { renderJsonReport } from '../../report/json-report.ts';
import { renderHtmlReport } from '../../report/pictures/html.ts';
import { renderSvgReport } from '../../report/pictures/svg.ts';
import { renderTextReport } from '../../report/text/report.ts';
import { wrapText } from '../../report/text/wrap.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import { CommandContext, type TerminalTextStyle } from '../shared/command-context.ts';
import { resolvePrerequisiteNames } from '../shared/prerequisite-names.ts';
import { startProgressDisplay } from '../shared/progress.ts';
import { loadConfigOrThrow } from '../shared/require-config.ts';
import { createMisplacedOptionError, createOptionValueError, createUnknownNamesError } from '../shared/usage-errors.ts';
import type { VerbOptions } from '../verbs.ts';
import { exploreRandomScenarios, type ScenarioExplorationResult } from './explore.ts';
import { formatScenarioYaml, parseScenario } from './scenario-file.ts';
import {
  createFlappingTimeline,
  defaultServiceBehaviour,
  faultFreeScenario,
  neverMetTimeline,
  type PrerequisiteTimeline,
  type RehearsalScenario,
} from './scenario.ts';
import { simulateRun } from './simulate-run.ts';

type RehearseOptions = VerbOptions<'rehearse'>;

const flapPeriod = '2s';

/** Runs `up` on a simulated node in virtual time, with the same report and exit status. Needs no root or systemd. */
export async function runRehearseCommand(context: CommandContext<RehearseOptions>): Promise<number> {
  const { options } = context;
  // Accept a muster.yaml that other users can write, because a simulation runs none of its commands.
  const config = await loadConfigOrThrow(context, { trusting: true });
  if (options.explore !== undefined) refuseBesideExplore(options);

  const base =
    options.scenario === undefined ? faultFreeScenario : await loadScenario(context, options.scenario, config);
  const scenario = applyOptions(base, config, options);
  const { host, version } = context.system.identity();
  const settings = { host, version, startedAt: context.host.clock.wallTime() };

  if (options.explore !== undefined) {
    const request = { count: parseWholeNumber('--explore', options.explore, 100_000, 1), seed: scenario.seed };
    context.print(await exploreRandomScenarios(config, request, settings), {
      text: renderExploration,
      json: buildExplorationDocument,
    });
    return exitStatus.success;
  }

  // Print progress as plain lines without redrawing, because a simulated run ends at once.
  const quiet = options.quiet === true || options.format !== 'text';
  const progress = startProgressDisplay(
    new CommandContext(context, { ...options, plain: true, ...(quiet && { quiet }) }),
  );
  const { report, exitCode } = await simulateRun(config, scenario, { ...settings, sinks: [progress.sink] });
  await progress.close();
  context.print(report, {
    text: renderTextReport,
    json: renderJsonReport,
    svg: renderSvgReport,
    html: renderHtmlReport,
  });
  return exitCode;
}

function refuseBesideExplore(options: RehearseOptions): void {
  const { delay, never, flap, fail, shutdownAt, scenario, format } = options;
  for (const [name, value] of Object.entries({ delay, never, flap, fail, 'shutdown-at': shutdownAt, scenario }))
    if (value) throw new UserError('explore-alone', { option: `--${name}` });
  if (format === 'svg' || format === 'html')
    throw createOptionValueError('--format', 'text or json with --explore', format);
}

async function loadScenario(
  context: Pick<CommandContext, 'system' | 'host' | 'printError'>,
  path: string,
  config: Config,
): Promise<RehearsalScenario> {
  const file = context.system.absolute(path);
  const text = await context.host.files.read(file).catch((error: unknown) => {
    throw new UserError('scenario-unreadable', { file, reason: getErrorMessage(error) });
  });
  if (text === undefined) throw new UserError('scenario-unreadable', { file, reason: 'there is no such file' });

  const { scenario, diagnostics } = parseScenario({ file, text }, config);
  if (scenario) return scenario;
  context.printError(formatConfigDiagnostics(diagnostics, [{ file, text }]));
  throw new UserError('scenario-invalid', { problems: formatCount(diagnostics.length, 'problem') });
}

/**
 * Merges `--delay`, `--fail` and similar options into the scenario to simulate. They override what the `--scenario`
 * file says.
 */
function applyOptions(base: RehearsalScenario, config: Config, options: RehearseOptions): RehearsalScenario {
  const scenario = { ...base, prerequisites: new Map(base.prerequisites), services: new Map(base.services) };
  const optionByName = new Map<string, string>();
  // Refuse two options for the same prerequisite or service, because one of them would have no effect.
  const expectOnce = (option: string, name: string) => {
    const before = optionByName.get(name);
    if (before) throw createMisplacedOptionError(option, `${before} says already what becomes of ${name}`);
    optionByName.set(name, option);
  };

  for (const { option, name, course } of parseTimelines(options)) {
    if (name === '') refuse(option, 'the name of a prerequisite', name);
    for (const resolved of resolvePrerequisiteNames([name], config.prerequisites)) {
      expectOnce(option, resolved);
      scenario.prerequisites.set(resolved, course);
    }
  }

  for (const value of options.fail ?? []) {
    const [unit, times] = splitUnit(value, config);
    expectOnce('--fail', unit);
    const fails = times === undefined ? Infinity : parseWholeNumber('--fail', times, 1000);
    scenario.services.set(unit, { ...(base.services.get(unit) ?? defaultServiceBehaviour), fails });
  }

  if (options.shutdownAt !== undefined) scenario.shutdownAt = parseTime('--shutdown-at', options.shutdownAt, '40s');
  if (options.seed !== undefined) scenario.seed = parseWholeNumber('--seed', options.seed, 4_294_967_295);
  return scenario;
}

/**
 * Yields when each prerequisite named by `--delay`, `--never` or `--flap` is met in the simulation. It parses lazily,
 * so the first mistake is reported first.
 */
function* parseTimelines(
  options: RehearseOptions,
): Generator<{ option: string; name: string; course: PrerequisiteTimeline }> {
  for (const value of options.delay ?? []) {
    const [name, text = ''] = splitAt(value, value.indexOf('='));
    yield { option: '--delay', name, course: [{ at: parseTime('--delay', text, `${name || 'NAME'}=30s`), met: true }] };
  }

  for (const name of options.never ?? []) yield { option: '--never', name, course: neverMetTimeline };

  for (const value of options.flap ?? []) {
    const [name, text = flapPeriod] = splitAt(value, value.indexOf('='));
    const period = parseTime('--flap', text, `${name}=2s`);
    yield {
      option: '--flap',
      name,
      course: period > 0 ? createFlappingTimeline(period) : refuse('--flap', 'a time above 0', text),
    };
  }
}

function splitAt(text: string, at: number): [string, string?] {
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

function splitUnit(text: string, { services }: Config): [unit: string, times: string | undefined] {
  const isKnown = (name: string) => services.some(({ unit }) => unit === addDefaultUnitSuffix(name));
  // Try the whole text as a unit name before splitting it as `UNIT:TIMES`, because a unit name may contain a colon.
  const [name, times] = isKnown(text) ? [text] : splitAt(text, text.lastIndexOf(':'));
  if (name === '') refuse('--fail', 'the name of a service', name);
  if (isKnown(name)) return [addDefaultUnitSuffix(name), times];

  const known = services.map(({ unit }) => unit.replace(/\.service$/, ''));
  throw createUnknownNamesError('service', [name], known, `the file has: ${known.join(', ') || 'none'}`);
}

function parseTime(option: string, text: string, example: string): Milliseconds {
  const parsed = parseDuration(text) ?? refuse(option, `a time with its unit, as in ${example}`, text);
  if (parsed > maxConfigDurationMs) refuse(option, `a time of at most ${formatDuration(maxConfigDurationMs)}`, text);
  return parsed;
}

function parseWholeNumber(option: string, text: string, most: number, least = 0): number {
  const number = /^\d{1,10}$/.test(text) ? Number(text) : NaN;
  return number >= least && number <= most ? number : refuse(option, `a whole number from ${least} to ${most}`, text);
}

function refuse(option: string, needs: string, text: string): never {
  throw createOptionValueError(option, needs, text === '' ? 'nothing' : quoteForMessage(text));
}

function buildExplorationDocument({ runs, endings, longest }: ScenarioExplorationResult): object {
  return {
    schema: 'muster.exploration/1',
    runs,
    longest: longest && { durationMs: longest.durationMs, scenario: formatScenarioYaml(longest.scenario) },
    endings: endings.map(ending => ({ ...ending, scenario: formatScenarioYaml(ending.scenario) })),
  };
}

/**
 * Renders the outcomes that `muster rehearse --explore` has found. Each comes with a scenario that the user can copy
 * into a file for `--scenario`.
 */
function renderExploration(
  { runs, endings, longest }: ScenarioExplorationResult,
  { columns }: TerminalTextStyle,
): string {
  const indent = (scenario: RehearsalScenario) => formatScenarioYaml(scenario).replaceAll(/^(?=.)/gm, '    ');
  const blocks = endings.map(
    ({ outcome, exitCode, reason, count, scenario }) =>
      `${outcome.toUpperCase()}, exit ${exitCode}: ${count} of ${runs}\n${wrapText('  ', reason, columns).join('\n')}\n${indent(scenario)}`,
  );
  const slowest = longest ? [`Longest start: ${formatDuration(longest.durationMs)}\n${indent(longest.scenario)}`] : [];
  return [`${runs} simulated runs, ${formatCount(endings.length, 'outcome')}\n`, ...blocks, ...slowest].join('\n');
}
