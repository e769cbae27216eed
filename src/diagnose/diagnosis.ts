/**
 * Diagnoses a failed cluster start: collects unit states, logs and tool output, and finds the first known cause that
 * fits them.
 */
import type { Diagnosis, FoundCause, Question, Repair } from '../cluster/evidence.ts';
import { shellQuote } from '../lib/shell.ts';
import type { Ports } from '../ports.ts';
import { hitStartLimit, type Cause, type Collected } from './cause.ts';
import { corosyncCauses, keyCauses, quorumCauses } from './causes/corosync.ts';
import { pacemakerCauses, pacemakerFileCauses, pacemakerRemoteCauses } from './causes/pacemaker.ts';
import { companionCauses, pcsdCauses, systemdCauses } from './causes/services.ts';
import { collectEvidence } from './collect.ts';
import { withOwnNames } from './own-names.ts';

type DiagnosisWithRepair = { readonly diagnosis: Diagnosis; readonly repair: Repair | undefined };

/**
 * Collects unit states, logs and tool output after a failed start, and returns them with the cause and its remedy. Time
 * and size are limited, and it rejects only on abort.
 */
export async function diagnose(ports: Ports, failure: Question, signal: AbortSignal): Promise<DiagnosisWithRepair> {
  const collected = await collectEvidence(ports, failure, signal);
  signal.throwIfAborted();

  const { reason, culprit, units, outputs } = collected;
  const evidence = { reason, culprit, units, outputs };
  const found = recognise(collected);
  if (found === undefined) return { diagnosis: { cause: null, ...evidence }, repair: undefined };
  const { remedy, rerun, ...cause } = found;
  return {
    diagnosis: { cause, ...evidence },
    repair: { remedy: await withOwnNames(remedy, ports), rerun },
  };
}

/**
 * Returns the first known cause of failure that fits the collected logs and states, with its placeholders filled.
 * Returns undefined if none fits.
 */
export function recognise(evidence: Collected): (FoundCause & Repair) | undefined {
  const { culprit } = evidence;
  // If no unit or prerequisite is at fault, systemd itself failed, and none of the known causes covers that.
  if (culprit === '') return undefined;

  for (const { code, appliesTo, message, effect, remedy, rerun, find } of catalogue) {
    if (appliesTo !== 'any' && !appliesTo.includes(culprit)) continue;
    const match = find(evidence);
    if (!match) continue;

    const values: Readonly<Record<string, string>> = { unit: culprit, ...match.values };
    const fill = (text: string, format = (word: string) => word) =>
      text.replace(/\{(\w+)\}/g, (placeholder, name: string) =>
        values[name] === undefined ? placeholder : format(values[name]),
      );
    // Whatever the cause, a unit with Restart= may have hit its start limit. The remedy then adds `systemctl
    // reset-failed`, or systemd would refuse the next start.
    const needsReset = code !== 'start-limit' && hitStartLimit(evidence);
    const reset = needsReset ? `; reset the start limit: systemctl reset-failed ${shellQuote(culprit)}` : '';
    return {
      code,
      message: fill(message),
      why: effect,
      seen: match.seen,
      remedy: fill(remedy, shellQuote) + reset,
      rerun,
    };
  }
  return undefined;
}

/**
 * All causes, in the order in which they are tried. Causes that name a file or a setting come first, then those that
 * only say how the unit ended. A cause that may be the effect of another one comes last.
 */
export const catalogue: readonly Cause[] = [
  ...corosyncCauses,
  ...companionCauses,
  ...pacemakerFileCauses,
  ...pacemakerRemoteCauses,
  ...keyCauses,
  ...pcsdCauses,
  ...systemdCauses,
  ...pacemakerCauses,
  ...quorumCauses,
];
