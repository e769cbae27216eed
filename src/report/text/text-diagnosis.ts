/** The last section of a report: what muster found when the stack did not come up. The remedy is in the head of the report. */
import { clean, wrap } from './layout.ts';
import { stoppedAgain } from '../words/cluster.ts';
import { paint } from './style.ts';
import { joinNames } from '../../lib/join-names.ts';
import { count } from '../../lib/count.ts';
import { factOf } from '../../systemd/why.ts';
import { noCause, type Diagnosis, type OutputEvidence, type UnitEvidence } from '../../diagnose/evidence.ts';
import type { Report } from '../report.ts';
import type { Style } from './style.ts';

type Look = Style & {
  /** Include logs and the output of all commands. */
  readonly all: boolean;
};

export function diagnosisLines(report: Report, options: Look): string[] {
  const { diagnosis } = report;
  if (!diagnosis) return [];
  return [
    paint('Diagnosis', 'bold', options),
    ...causeLines(diagnosis, options),
    ...(diagnosis.units.length > 0 ? wrap('  ', clean(whenLooked(diagnosis, report), options), options.columns) : []),
    ...diagnosis.units.flatMap(unit => unitLines(unit, options)),
    ...diagnosis.outputs.flatMap(output => outputLines(output, options)),
    ...(options.all ? [] : ['  for the logs and the output of all commands: muster report -v']),
  ];
}

/** The time of the states below. muster may have stopped a service since then. */
function whenLooked({ units }: Diagnosis, report: Report): string {
  const taken = stoppedAgain(report);
  const stopped = units.filter(({ unit, activeState }) => activeState === 'active' && taken.has(unit));
  const names = joinNames(stopped.map(({ unit }) => unit.replace(/\.service$/, '')));
  const then = report.services.some(({ attempts }) => attempts.length > 0)
    ? 'after the last attempt'
    : 'at the end of the run';
  if (stopped.length === 0) return `state ${then}:`;
  return `state ${then}, before ${names} ${stopped.length === 1 ? 'was' : 'were'} stopped:`;
}

function causeLines({ cause }: Diagnosis, style: Style): string[] {
  if (!cause) return [`  ${noCause}`];
  return [
    ...wrap('  cause:   ', clean(`${cause.message} [${cause.code}]`, style), style.columns),
    ...wrap('  seen:    ', clean(cause.seen, style), style.columns),
    ...wrap('  means:   ', clean(cause.why, style), style.columns),
  ];
}

function unitLines(unit: UnitEvidence, style: Look): string[] {
  const head = wrap(`  ${clean(unit.unit, style)} `, clean(factOf(unit), style), style.columns);
  return style.all ? [...head, ...quoted(unit.log, style)] : head;
}

/** Without `all`, only commands that failed: services and cluster have their own sections. */
function outputLines({ command, exitCode, problem, lines, cut }: OutputEvidence, style: Look): string[] {
  if (!style.all) return problem ? wrap(`  ${shortName(command)}: `, clean(problem, style), style.columns) : [];
  const end = problem || (exitCode === 0 ? '' : `exit status ${exitCode}`);
  const head = wrap(`  ${clean(command, style)}${end ? ': ' : ''}`, clean(end, style), style.columns);
  return [...head, ...quoted(lines, style), ...(cut > 0 ? [`      | and ${count(cut, 'more line')}`] : [])];
}

function shortName(command: string): string {
  return command.split(' ')[0] ?? '';
}

/** Not wrapped, so that people can search for the lines and copy them. */
function quoted(lines: readonly string[], style: Style): string[] {
  return lines.map(line => paint(`      | ${clean(line, style)}`, 'dim', style));
}
