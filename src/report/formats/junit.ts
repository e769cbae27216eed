/**
 * Prints the report as JUnit XML for CI systems, with one test suite each for the run, prerequisites, services and
 * findings. The XML follows the JUnit schemas of Jenkins and Ant, so `<testcase>` has no `<system-out>` and
 * `<testsuites>` has no attributes. Only the `type` of a skipped case departs from Ant's schema.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../json-report.ts';
import { explainRunOutcome, hasRunSucceeded } from '../phrases/outcome.ts';
import { getPrerequisiteTone, wasNeverChecked } from '../phrases/states.ts';
import { dropEmpty, escapeXml, prefixIfPresent, sanitizeLine } from '../text/layout.ts';
import { formatAdviceForLog } from '../text/remedy-steps.ts';
import { getDurationBetween } from '../timing/key-times.ts';

interface Case {
  readonly name: string;
  readonly tookMs: Milliseconds;
  /**
   * The XML element inside `<testcase>` that says why the case did not pass. It is undefined for a case that passed.
   */
  readonly element: 'failure' | 'skipped' | undefined;
  readonly type: string;
  readonly message: string;
  readonly body: readonly string[];
  /**
   * A line about this test case for the suite's `<system-out>`, because a case that passed has no other place for
   * details.
   */
  readonly note: string;
}

type Suite = readonly [name: string, tookMs: Milliseconds, cases: readonly Case[]];

export function renderJunitReport(report: Report): string {
  const { durationMs, gateMs, prerequisites, services, findings } = report;
  const suites: Suite[] = [
    ['muster.run', durationMs, [buildRunCase(report)]],
    ['muster.prerequisites', gateMs ?? durationMs, prerequisites.map(buildPrerequisiteCase)],
    ['muster.services', durationMs - (gateMs ?? 0), services.map(service => buildServiceCase(service, report))],
    ['muster.findings', 0, buildFindingCases(findings)],
  ];
  const body = suites.filter(([, , cases]) => cases.length > 0).map((suite, id) => renderSuite(suite, id, report));
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites>\n${body.join('')}</testsuites>\n`;
}

function buildRunCase(report: Report): Case {
  const { outcome, reason, advice, durationMs, diagnosis } = report;
  const cause = diagnosis?.cause;
  const body = dropEmpty(reason, cause && `${cause.message}; ${cause.why}`, formatAdviceForLog(advice).join('\n'));
  const element = hasRunSucceeded(report) ? undefined : 'failure';
  const note = outcome ? `${outcome}: ${explainRunOutcome(outcome, report)}` : '';
  return { name: 'muster up', tookMs: durationMs, element, type: outcome ?? 'unknown', message: reason, body, note };
}

const elementByTone = { good: undefined, bad: 'failure', doubtful: 'skipped', none: 'skipped' } as const;

/**
 * Builds the JUnit test case of a prerequisite. If the prerequisite is optional and unmet, or was never checked, the
 * case is skipped, so that it does not fail a CI build.
 */
function buildPrerequisiteCase(prerequisite: ReportedPrerequisite): Case {
  const { name, description, text, state, waitedMs, detail, hint } = prerequisite;
  const element = elementByTone[getPrerequisiteTone(prerequisite)];
  const message = wasNeverChecked(prerequisite) ? `not checked: ${text}` : detail || text;
  const body = [description, text, detail, ...formatAdviceForLog(hint)];
  return { name, tookMs: waitedMs, element, type: state, message, body, note: `${state}: ${message}` };
}

function buildServiceCase(service: ReportedService, report: Report): Case {
  const { unit, state, detail, attempts, requestedMs, readyMs, log } = service;
  const failed = attempts.flatMap((attempt, i) =>
    attempt.detail ? [`attempt ${i + 1}: ${attempt.detail}`, ...attempt.log] : [],
  );
  // If the run ended well although this service is not ready, the service was optional. Its test case is then skipped
  // instead of failed.
  const missing = state === 'skipped' || hasRunSucceeded(report) ? 'skipped' : 'failure';
  const element = state === 'ready' ? undefined : missing;
  const tookMs = getDurationBetween(requestedMs, readyMs) ?? 0;
  const note = [`${state}: ${detail}`, ...failed].join('\n');
  return {
    name: unit,
    tookMs,
    element,
    type: state,
    message: detail || state,
    body: [detail, ...failed, ...log],
    note,
  };
}

function buildFindingCases(findings: Report['findings']): Case[] {
  return findings.map(({ code, severity, message, remedy }, index) => {
    // GitLab merges test cases with the same name, so a repeated finding code gets a number.
    const before = findings.slice(0, index).filter(other => other.code === code).length;
    const name = before === 0 ? code : `${code} (${before + 1})`;
    const element = severity === 'error' ? 'failure' : 'skipped';
    return {
      name,
      tookMs: 0,
      element,
      type: severity,
      message,
      body: [message, ...formatAdviceForLog(remedy)],
      note: '',
    };
  });
}

function renderSuite([name, tookMs, cases]: Suite, id: number, report: Report): string {
  const { version, trigger, outcome, exitCode, bootId, startedAt } = report;
  // Ant's JUnit schema allows no time zone in `timestamp`, so it gets the node's local time. The suite's property
  // `startedAt` has the time with its zone.
  const timestamp = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/.exec(startedAt)?.[0] ?? '1970-01-01T00:00:00';
  const hostname = toXmlToken(report.host) || 'localhost';

  const counted = (element: Case['element']) => cases.filter(testCase => testCase.element === element).length;
  const counts = { tests: cases.length, failures: counted('failure'), errors: 0, skipped: counted('skipped') };
  const attributes = { name, package: 'muster', id, timestamp, hostname, ...counts, time: formatSeconds(tookMs) };
  const properties = Object.entries({ version, trigger, outcome, exitCode, bootId, startedAt });

  return [
    `  <testsuite${xmlAttributes(attributes)}>`,
    '    <properties>',
    ...properties.map(([name, value]) => `      <property${xmlAttributes({ name, value: value ?? '' })}/>`),
    '    </properties>',
    ...cases.map(testCase => renderCase(testCase, name)),
    `    <system-out>${renderContent(cases.map(testCase => prefixIfPresent(`${testCase.name}: `, testCase.note)))}</system-out>`,
    '    <system-err></system-err>\n  </testsuite>\n',
  ].join('\n');
}

function renderCase({ name, tookMs, element, type, message, body }: Case, classname: string): string {
  const start = `    <testcase${xmlAttributes({ name: toXmlToken(name) || '-', classname, time: formatSeconds(tookMs) })}`;
  if (!element) return `${start}/>`;
  return `${start}>\n      <${element}${xmlAttributes({ type, message })}>${renderContent(body)}</${element}>\n    </testcase>`;
}

function xmlAttributes(attributes: Readonly<Record<string, string | number>>): string {
  return Object.entries(attributes)
    .map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`)
    .join('');
}

/**
 * Joins lines into the escaped text of an XML element. It drops duplicates, because several fields of a report often
 * hold the same message.
 */
function renderContent(lines: readonly string[]): string {
  const all = lines.flatMap(line => line.split('\n')).filter(line => line !== '');
  return Array.from(new Set(all), escapeXml).join('\n');
}

/** Trims a name and collapses its blanks, as the JUnit XML schemas demand for host names and test names. */
function toXmlToken(text: string): string {
  return sanitizeLine(text).trim().replace(/ +/g, ' ');
}

function formatSeconds(duration: Milliseconds): string {
  return (Math.max(0, duration) / 1000).toFixed(3);
}
