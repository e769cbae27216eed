/** The forecast for changes on the passive node of a real cluster. With MUSTER_PROOF=true, reboots check the labels of the changes instead. */
import { afterAll, describe, expect, test } from 'vitest';
import type { Lab } from '../../../harnesses/lab/lab.ts';
import { ask, isAlarm, isGreen, readForecast, record, type Forecast } from '../support/web-cluster/answers.ts';
import { harmful, harmless, runScript, type Change } from '../support/web-cluster/changes.ts';
import { awaitHealthy, awaitSettled, reboot, webCluster } from '../support/web-cluster/cluster.ts';
import { rebootAndTakeOver, recover } from '../support/web-cluster/proof.ts';

const isProof = process.env['MUSTER_PROOF'] === 'true';
const timeout = 900_000;
let cluster: Promise<Lab> | undefined;
let openLab: Lab | undefined;

afterAll(() => openLab?.down());

/** An error leaves the cluster in an unknown state, so the next test gets a new one. A failed setup is not repeated. */
async function withCluster<Result>(work: (lab: Lab) => Promise<Result>): Promise<Result> {
  cluster ??= isProof ? webCluster() : greenCluster();
  openLab = await cluster;
  try {
    return await work(openLab);
  } catch (error) {
    cluster = undefined;
    await openLab.down();
    throw error;
  }
}

async function greenCluster(): Promise<Lab> {
  openLab = await webCluster();
  await restoreBaseline(openLab, 'the setup');
  return openLab;
}

/** A doubt that one change leaves behind would hide a wrong `starts` for the next. */
async function restoreBaseline(lab: Lab, after: string): Promise<void> {
  const n2 = lab.node('n2');
  const leftOver = await readForecast(n2);
  if (isGreen(leftOver)) return;
  await record('next-boot-changes', { label: 'baseline', name: `reboot after ${after}`, ...leftOver });
  await reboot(n2);
  await awaitHealthy(lab);
  const rebooted = await readForecast(n2);
  expect(isGreen(rebooted), `the unchanged node: ${JSON.stringify(rebooted)}`).toBe(true);
}

function forecastAfter({ name, apply, undo }: Change, label: string): Promise<Forecast> {
  return withCluster(async lab => {
    const n2 = lab.node('n2');
    await runScript(n2, apply);
    await awaitSettled(lab.node('n1'));
    const forecast = await readForecast(n2);
    const down = await ask(n2, 'down', '--strict', '--dry-run');
    await record('next-boot-changes', { label, name, ...forecast, down });
    await runScript(n2, undo);
    await awaitSettled(lab.node('n1'));
    await restoreBaseline(lab, name);
    return forecast;
  });
}

describe.skipIf(isProof)('the forecast', { timeout }, () => {
  const harmlessOutcomes: string[] = [];

  for (const change of harmful)
    test(`promises no start after ${change.name}`, async () => {
      const { nextBoot } = await forecastAfter(change, 'harmful');
      if (change.limit === undefined) expect(nextBoot.outcome).not.toBe('starts');
    });

  for (const change of harmless)
    test(`raises no alarm after ${change.name}`, async () => {
      const forecast = await forecastAfter(change, 'harmless');
      harmlessOutcomes.push(forecast.nextBoot.outcome);
      expect(isAlarm(forecast), JSON.stringify(forecast)).toBe(false);
    });

  test('promises a start after at least 15 harmless changes', () => {
    expect(harmlessOutcomes.filter(outcome => outcome === 'starts').length).toBeGreaterThanOrEqual(15);
  });
});

describe.runIf(isProof)('a reboot', { timeout }, () => {
  for (const change of harmful)
    test(`does harm after ${change.name}`, async () => {
      const { result } = await withCluster(async lab => {
        await runScript(lab.node('n2'), change.apply);
        const proof = await rebootAndTakeOver(lab, change);
        await record('next-boot-proof', { name: change.name, ...proof });
        await recover(lab, change);
        return proof;
      });
      expect(result).not.toBe('takes over');
    });

  // As the last test, it also shows that no harmful change has outlived its undo.
  test('ends in a takeover after all harmless changes', async () => {
    const proof = await withCluster(async lab => {
      for (const { apply } of harmless) await runScript(lab.node('n2'), apply);
      return rebootAndTakeOver(lab);
    });
    await record('next-boot-proof', { name: 'all harmless changes', ...proof });
    expect(proof.result, proof.evidence).toBe('takes over');
  });
});
