/** From the evidence to the first cause that fits. */
import type { Case, Diagnosis, FoundCause, Question, Remedy } from '../cluster/evidence.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import type { Ports } from '../ports.ts';
import { typed } from '../systemd/unit-name.ts';
import { hitStartLimit, type Cause } from './cause.ts';
import { companionCauses } from './causes/companions.ts';
import { corosyncCauses } from './causes/corosync.ts';
import { keyCauses, quorumCauses } from './causes/network.ts';
import { pacemakerRemoteCauses } from './causes/pacemaker-remote.ts';
import { pacemakerCauses, pacemakerFileCauses } from './causes/pacemaker.ts';
import { pcsdCauses } from './causes/pcsd.ts';
import { systemdCauses } from './causes/systemd.ts';
import { collect } from './collect.ts';

/** Collects the evidence and finds the cause. Bounded in time and size; rejects only on abort. */
export async function diagnose(
  ports: Ports,
  question: Question,
  signal: AbortSignal,
): Promise<{ readonly diagnosis: Diagnosis; readonly remedy: Remedy | undefined }> {
  const collected = await collect(ports, question, signal);
  signal.throwIfAborted();
  const { reason, culprit, units, outputs } = collected;
  const evidence = { reason, culprit, units, outputs };
  const found = recognise(collected);
  if (found === undefined) return { diagnosis: { cause: null, ...evidence }, remedy: undefined };
  const { todo, rerun, ...cause } = found;
  return { diagnosis: { cause, ...evidence }, remedy: { todo: await inOwnTool(todo, ports.files), rerun } };
}

/** The first cause that fits. The catalogue lists the ones that explain most first. */
export function recognise(evidence: Case): (FoundCause & Remedy) | undefined {
  const { culprit } = evidence;
  // Without a culprit, systemd itself failed, and no cause explains that.
  if (culprit === '') return undefined;
  for (const { code, of, message, why, todo, rerun, find } of catalogue) {
    const sign = (of === 'any' || of.includes(culprit)) && find(evidence);
    if (!sign) continue;
    const words: Readonly<Record<string, string>> = { unit: culprit, ...sign.words };
    const fill = (text: string) => text.replace(/\{(\w+)\}/g, (place, name: string) => words[name] ?? place);
    // Any cause may drive a unit with Restart= into its start limit. systemd then refuses the start after the repair.
    const needsReset = code !== 'start-limit' && hitStartLimit(evidence);
    const reset = needsReset ? `; reset the start limit: systemctl reset-failed ${typed(culprit)}` : '';
    return { code, message: fill(message), why, seen: sign.seen, todo: fill(todo + reset), rerun };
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
