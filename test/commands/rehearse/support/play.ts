import { expect } from 'vitest';
import { parseScenario } from '../../../../src/commands/rehearse/scenario-file.ts';
import {
  simulateRun,
  type SimulatedRunOptions,
  type SimulatedRunResult,
} from '../../../../src/commands/rehearse/simulate-run.ts';
import type { Config } from '../../../../src/config/config.ts';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { defectsOf } from '../../../start/support/defects.ts';

export const startedAt = new Date('2026-01-01T00:00:00Z');

export function configOf(text: string): Config {
  const { config, diagnostics } = parseConfig([{ file: 'muster.yaml', text }]);
  if (!config) throw new Error(JSON.stringify(diagnostics));
  return config;
}

export async function play(
  file: string,
  scenario = '',
  options: Pick<SimulatedRunOptions, 'createFakes'> = {},
): Promise<SimulatedRunResult> {
  const config = configOf(file);
  const read = parseScenario({ file: 'scenario.yaml', text: `scenario: 1\n${scenario}` }, config);
  if (!read.scenario) throw new Error(JSON.stringify(read.diagnostics));
  const rehearsal = await simulateRun(config, read.scenario, { host: 'n1', version: '1', startedAt, ...options });
  expect(defectsOf(rehearsal.report.events)).toEqual([]);
  return rehearsal;
}

/** `corosync 3s, pacemaker 3.3s, pcsd 3.3s: ready after 5.3s` */
export function story({ report }: SimulatedRunResult): string {
  const requests = report.services
    .filter(({ requestedMs }) => requestedMs !== null)
    .map(({ unit, requestedMs }) => `${unit.replace('.service', '')} ${(requestedMs ?? 0) / 1000}s`);
  return `${requests.join(', ')}: ${report.outcome ?? ''} after ${report.durationMs / 1000}s`;
}
