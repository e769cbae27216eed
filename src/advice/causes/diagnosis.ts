/**
 * Diagnoses a failed cluster start: collects unit states, logs and tool output, and finds the first known cause that
 * fits them.
 */
import type {
  DiagnosisRequest,
  RecognizedFailureCause,
  RepairAdvice,
  StartFailureDiagnosis,
} from '../../cluster/failure-evidence.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { Ports } from '../../system/ports.ts';
import { collectFailureEvidence } from './collect-evidence.ts';
import { authkeyAndMtuCauses, corosyncFailureCauses, quorumLossCauses } from './corosync.ts';
import { startLimitMatcher, type CollectedEvidence, type KnownFailureCause } from './matchers.ts';
import { pacemakerFailureCauses, pacemakerFileCauses, pacemakerRemoteCauses } from './pacemaker.ts';
import { fillRemedyPlaceholders } from './remedy-placeholders.ts';
import { pcsdFailureCauses, sbdQdeviceAndDlmCauses, systemdFailureCauses } from './services.ts';

type DiagnosisWithRepair = { readonly diagnosis: StartFailureDiagnosis; readonly repair: RepairAdvice | undefined };

/**
 * Collects unit states, logs and tool output after a failed start, and returns them with the cause and its remedy. Time
 * and size are limited, and it rejects only on abort.
 */
export async function diagnoseFailure(
  ports: Ports,
  failure: DiagnosisRequest,
  signal: AbortSignal,
): Promise<DiagnosisWithRepair> {
  const collected = await collectFailureEvidence(ports, failure, signal);
  signal.throwIfAborted();

  const { reason, culprit, units, outputs } = collected;
  const evidence = { reason, culprit, units, outputs };
  const found = findKnownCause(collected);
  if (found === undefined) return { diagnosis: { cause: null, ...evidence }, repair: undefined };
  const { remedy, rerun, ...cause } = found;
  return {
    diagnosis: { cause, ...evidence },
    repair: { remedy: await fillRemedyPlaceholders(remedy, ports), rerun },
  };
}

/**
 * Returns the first known cause of failure that fits the collected logs and states, with its placeholders filled.
 * Returns undefined if none fits.
 */
export function findKnownCause(evidence: CollectedEvidence): (RecognizedFailureCause & RepairAdvice) | undefined {
  const { culprit } = evidence;
  // If no unit or prerequisite is at fault, systemd itself failed, and none of the known causes covers that.
  if (culprit === '') return undefined;

  for (const { code, appliesTo, message, effect, remedy, rerun, find } of knownFailureCauses) {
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
    const needsReset = code !== 'start-limit' && startLimitMatcher(evidence);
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
export const knownFailureCauses: readonly KnownFailureCause[] = [
  ...corosyncFailureCauses,
  ...sbdQdeviceAndDlmCauses,
  ...pacemakerFileCauses,
  ...pacemakerRemoteCauses,
  ...authkeyAndMtuCauses,
  ...pcsdFailureCauses,
  ...systemdFailureCauses,
  ...pacemakerFailureCauses,
  ...quorumLossCauses,
];
