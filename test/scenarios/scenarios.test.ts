import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseScenario } from '../../src/commands/rehearse/scenario-file.ts';
import { simulateRun, type SimulatedRunOptions } from '../../src/commands/rehearse/simulate-run.ts';
import { buildScenarioJsonSchema } from '../../src/commands/schema/json-schema.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../../src/report/json-report.ts';
import { createFakePorts } from '../harnesses/simulation/fake-ports.ts';
import { defectsOf } from '../start/support/defects.ts';
import { compileSchema } from '../support/json-schema.ts';

/** What a real case comes to: see README.md beside this file. */
interface Case {
  /** Where somebody told of it. */
  readonly source: string;
  /** The prerequisites, or one of the examples. */
  readonly file: object | string;
  readonly scenario: object;
  readonly expected: Expected;
}

interface Expected {
  readonly outcome: string;
  readonly exitCode: number;
  readonly after: string;
  /** What was waited for to the last. */
  readonly heldUpBy: string;
  readonly why: string;
  /** Those that were not met at once. */
  readonly prerequisites?: Readonly<Record<string, string>>;
  readonly services: Readonly<Record<string, string>>;
  readonly cluster?: string;
  readonly findings?: readonly string[];
}

const folder = import.meta.dirname;
const names = readdirSync(folder).filter(name => name.endsWith('.yaml'));

const isScenario = compileSchema(buildScenarioJsonSchema());

describe('real incidents', () => {
  test.each(names)('%s', async name => {
    const incident = parse(readFileSync(`${folder}/${name}`, 'utf8')) as Case;
    expect(incident.source).not.toBe('');
    isScenario({ scenario: 1, ...incident.scenario });
    expect(isScenario.errors).toBeNull();
    const report = await play(incident, { createFakes: createFakePorts });
    expect(defectsOf(report.events)).toEqual([]);
    expect(summary(report)).toEqual(incident.expected);
  });

  test.each(names)('%s ends the same with scripted conditions', async name => {
    const incident = parse(readFileSync(`${folder}/${name}`, 'utf8')) as Case;
    const [real, scripted] = [await play(incident, { createFakes: createFakePorts }), await play(incident)];
    const essence = ({ outcome, exitCode, cluster, diagnosis, ...rest }: Report) => ({
      ...{ outcome, exitCode, cluster, cause: diagnosis?.cause?.code },
      findings: rest.findings.map(({ code }) => code),
      prerequisites: rest.prerequisites.map(({ state, lost }) => [state, lost]),
      services: rest.services.map(({ state, attempts }) => [state, attempts.length]),
    });
    expect(essence(scripted)).toEqual(essence(real));
    expect(scripted.durationMs).toBe(real.durationMs);
  });
});

async function play({ file, scenario }: Case, options: Pick<SimulatedRunOptions, 'createFakes'> = {}): Promise<Report> {
  const example = `${folder}/../../${typeof file === 'string' ? file : ''}`;
  const text = typeof file === 'string' ? readFileSync(example, 'utf8') : stringify(file);
  const { config, diagnostics } = parseConfig([{ file: 'muster.yaml', text }]);
  if (!config) throw new Error(JSON.stringify(diagnostics));
  const read = parseScenario({ file: 'scenario.yaml', text: stringify({ scenario: 1, ...scenario }) }, config);
  if (!read.scenario) throw new Error(JSON.stringify(read.diagnostics));
  const startedAt = new Date('2026-01-01T00:00:00Z');
  return (await simulateRun(config, read.scenario, { host: 'n1', version: '1', startedAt, ...options })).report;
}

function summary(report: Report): Expected {
  const { outcome, exitCode, durationMs, reason, prerequisites, services, cluster, findings } = report;
  const delayed = prerequisites.filter(({ waitedMs, state }) => waitedMs > 0 || state !== 'met');
  const states = cluster && [
    cluster.quorate === false ? 'not quorate' : 'quorate',
    cluster.waitForAll === true && 'waits for all',
    cluster.standby === true && 'standby',
    cluster.maintenance === true && 'maintenance',
    cluster.dc !== null && `DC ${cluster.dc}`,
  ];
  return {
    outcome: outcome ?? '',
    exitCode: exitCode ?? -1,
    after: seconds(durationMs),
    heldUpBy: heldUpBy(report),
    why: reason,
    ...(delayed.length > 0
      ? { prerequisites: Object.fromEntries(delayed.map(prerequisite => [prerequisite.name, wait(prerequisite)])) }
      : {}),
    services: Object.fromEntries(services.map(service => [service.unit.replace('.service', ''), life(service)])),
    ...(states ? { cluster: states.filter(state => state !== false).join(', ') } : {}),
    ...(findings.length > 0 ? { findings: findings.map(({ code }) => code) } : {}),
  };
}

/** What the gate opened for, or, where nothing was waited for, the service that took longest. */
function heldUpBy({ prerequisites, services, durationMs }: Report): string {
  const delayed = prerequisites.filter(({ waitedMs }) => waitedMs > 0);
  const waits = delayed.map(({ name, waitedMs, watchedMs, metMs }) => ({
    name,
    until: metMs ?? (watchedMs ?? 0) + waitedMs,
  }));
  const took = services.map(({ unit, requestedMs, readyMs }) => ({
    name: unit.replace('.service', ''),
    until: requestedMs === null ? 0 : (readyMs ?? durationMs) - requestedMs,
  }));
  return (waits.length > 0 ? waits : took).toSorted((a, b) => b.until - a.until)[0]?.name ?? '';
}

/** `late, waited 120s`, `met at 80s, lost twice` */
function wait({ state, waitedMs, watchedMs, metMs, lost }: ReportedPrerequisite): string {
  const unmet = watchedMs === null ? `${state}, not looked at` : `${state}, waited ${seconds(waitedMs)}`;
  const what = metMs === null ? unmet : `met at ${seconds(metMs)}`;
  if (lost === 0) return what;
  return `${what}, lost ${lost === 1 ? 'once' : `${lost} times`}`;
}

/** `requested at 0s and 1.4s, ready at 3.7s`, `requested at 0s, failed: killed by signal 9`, `skipped` */
function life({ state, attempts, readyMs, requestedMs, detail }: ReportedService): string {
  if (requestedMs === null) return state;
  const requests = attempts.map(attempt => seconds(attempt.requestedMs)).join(' and ');
  const ready = readyMs === null ? '' : `, ready at ${seconds(readyMs)}`;
  const story = `requested at ${requests}${ready}`;
  if (state === 'ready') return story;
  return state === 'failed' ? `${story}, failed: ${detail}` : `${story}, ${state}`;
}

function seconds(time: number): string {
  return `${Math.round(time) / 1000}s`;
}
