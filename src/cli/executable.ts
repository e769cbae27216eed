/**
 * The entry point of the single-file executable. It loads muster's modules once at build time into a V8 startup
 * snapshot, from which each start of the executable resumes.
 */
import { startupSnapshot } from 'node:v8';
import { preloadVerbModules } from './program.ts';
import { runCliAndExit } from './run-process.ts';
import { warmUpWithSimulatedRun } from './warm-up.ts';

async function load(): Promise<void> {
  // oxlint-disable-next-line no-restricted-imports -- This only loads execa into the snapshot.
  await Promise.all([preloadVerbModules(), import('../system/systemd/dbus/client.ts'), import('execa')]);
  const { exitCode } = await withSignalsKept(warmUpWithSimulatedRun);
  // The newest built-ins are missing while V8 builds a snapshot, and the run would only report the call of one as a bug.
  if (exitCode !== 0) throw new Error(`the warm-up ended with exit status ${exitCode}`);
}

const keptSignals: AbortSignal[] = [];

/** V8 cannot take a snapshot while a finalizer is due, and Node has one for each signal in `AbortSignal.any`. */
async function withSignalsKept<Result>(work: () => Promise<Result>): Promise<Result> {
  const any = AbortSignal.any.bind(AbortSignal);
  AbortSignal.any = signals => {
    const joined = any(signals);
    keptSignals.push(joined, ...signals);
    return joined;
  };
  const result = await work();
  AbortSignal.any = any;
  return result;
}

void load();
startupSnapshot.setDeserializeMainFunction(() => {
  keptSignals.length = 0;
  void runCliAndExit();
});
