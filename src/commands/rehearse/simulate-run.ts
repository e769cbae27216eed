/**
 * Simulates `muster up`, which is called a rehearsal. muster's real start logic runs against a simulated systemd and
 * clock, so waiting takes no real time.
 */
import type { Config } from '../../config/config.ts';
import { buildReport } from '../../report/build-report.ts';
import type { Report } from '../../report/json-report.ts';
import type { RunStopController } from '../../start/context/stop-controller.ts';
import type { RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState, type RunState } from '../../start/events/run-state.ts';
import { runStartup } from '../../start/run/run.ts';
import { createScenarioFakes } from './fake-checks.ts';
import type { RehearsalScenario } from './scenario.ts';
import { buildVirtualNode, type SimulatedRunFakes, type VirtualNode } from './virtual-node.ts';
import type { RecordedSystemdRequest } from './virtual/systemd.ts';

export interface SimulatedRunResult {
  readonly report: Report;
  readonly state: RunState;
  readonly exitCode: number;
  /** The requests, such as starts and stops, that muster sent to the simulated systemd, with their times. */
  readonly requests: readonly RecordedSystemdRequest[];
  /** The services that are active when the run has ended. */
  readonly active: readonly string[];
}

export interface SimulatedRunOptions {
  readonly host: string;
  readonly version: string;
  /** The time on the wall clock at which the rehearsed run begins. */
  readonly startedAt: Date;
  readonly sinks?: readonly RunEventListener[];
  /**
   * Creates the fake files, network, commands and checks for the simulated run. By default they answer as the scenario
   * prescribes.
   */
  readonly createFakes?: (virtualNode: VirtualNode) => SimulatedRunFakes;
}

/**
 * Simulates one `muster up` under a scenario of delays and failures, without touching the real node. The same
 * configuration, scenario and options give the same result.
 */
export async function simulateRun(
  config: Config,
  scenario: RehearsalScenario,
  options: SimulatedRunOptions,
): Promise<SimulatedRunResult> {
  const { host, version, startedAt, sinks = [], createFakes = createScenarioFakes } = options;
  const virtualNode = buildVirtualNode(config, scenario, startedAt);
  const { clock, systemd } = virtualNode;
  const fakes = createFakes(virtualNode);

  if (scenario.shutdownAt !== undefined) clock.schedule(scenario.shutdownAt, () => systemd.shutDown());
  if (scenario.bus) {
    clock.schedule(scenario.bus.lostAt, () => systemd.loseBus());
    clock.schedule(scenario.bus.backAt, () => systemd.restoreBus());
  }

  let state = initialRunState;
  let stop: RunStopController | undefined;
  if (scenario.interruptAt !== undefined) clock.schedule(scenario.interruptAt, () => stop?.request('SIGTERM'));
  const { exitCode } = await clock.run(
    runStartup({
      ...fakes,
      identity: { host, bootId: 'rehearsal', trigger: 'rehearsal', pid: 0, version },
      dryRun: false,
      sinks: [event => (state = applyRunEvent(state, event)), ...sinks],
      onBegin: runStop => (stop = runStop),
    }),
  );

  const active = systemd.activeUnits(config.services.map(({ unit }) => unit));
  systemd.close();
  const report = buildReport(state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  return { report, state, exitCode, requests: systemd.requests, active };
}
