/**
 * `npm run schedules [COUNT [SEED]]`: rehearses as many schedules that nobody thought of, and holds each run to the laws. One that
 * breaks a law is made as small as it can be and printed as a prerequisites file and a scenario: `muster rehearse -c FILE
 * --scenario SCENARIO` plays it again.
 */
import { argv, exit, stdout } from 'node:process';
import * as fc from 'fast-check';
import { formatScenarioYaml } from '../../../../src/commands/rehearse/scenario-file.ts';
import { simulateRun } from '../../../../src/commands/rehearse/simulate-run.ts';
import { createFakePorts } from '../../../harnesses/simulation/fake-ports.ts';
import { laws } from './laws.ts';
import { configOf, schedule, type Schedule } from './schedule.ts';

const [count, seed] = [Number(argv[2] ?? 100_000), Number(argv[3] ?? 1)];
const options = { host: 'n1', version: '1', startedAt: new Date('2026-01-01T00:00:00Z') };
const outcomes = new Map<string, number>();
const beganAt = performance.now();

await fc.assert(
  fc.property(schedule, async generated => {
    const wrong = await whatIsWrong(generated);
    if (wrong !== undefined) throw new Error(wrong);
  }),
  { numRuns: count, seed, plugins: [() => ({ onAllRunsComplete: reportAndExit })] },
);

async function reportAndExit(details: fc.RunDetails<[Schedule]>): Promise<never> {
  const seconds = Math.round((performance.now() - beganAt) / 1000);
  const share = [...outcomes].toSorted((a, b) => b[1] - a[1]).map(([outcome, times]) => `${outcome} ${times}`);
  stdout.write(`schedules: ${details.numRuns} from seed ${seed} in ${seconds} s: ${share.join(', ')}\n`);
  if (!details.failed) return exit(0);

  const [smallest] = details.counterexample ?? [];
  if (smallest)
    stdout.write(`${(await whatIsWrong(smallest)) ?? 'nothing is wrong the second time'}\n${inFull(smallest)}`);
  else stdout.write(`${String(details.errorInstance)}\n`);
  return exit(1);
}

async function whatIsWrong(generated: Schedule): Promise<string | undefined> {
  const config = configOf(generated);
  const { scenario } = generated;
  const rehearsal = await simulateRun(config, scenario, { ...options, createFakes: createFakePorts });
  const outcome = rehearsal.report.outcome ?? 'none';
  outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  for (const [law, breach] of Object.entries(laws)) {
    const wrong = breach({ ...rehearsal, config, scenario });
    if (wrong !== undefined) return `broken law: ${law}: ${wrong}`;
  }
  return undefined;
}

function inFull({ file, scenario }: Schedule): string {
  return `--- muster.yaml\n${file}--- scenario.yaml\n${formatScenarioYaml(scenario)}`;
}
