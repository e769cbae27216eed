/** From the evidence to the first cause that fits. */
import type { Case, Diagnosis, Evidence, FoundCause, Question, Remedy } from '../cluster/evidence.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import type { Ports } from '../ports.ts';
import { typed } from '../systemd/unit-name.ts';
import { hitStartLimit, type Cause, type Sign } from './cause.ts';
import { companionCauses } from './causes/companions.ts';
import { corosyncCauses, corosyncConfigCauses } from './causes/corosync.ts';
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
  const evidence: Evidence = { reason, culprit, units, outputs };
  const found = recognise(collected);
  if (found === undefined) return { diagnosis: { cause: null, ...evidence }, remedy: undefined };
  const { todo, rerun, ...cause } = found;
  return { diagnosis: { cause, ...evidence }, remedy: { todo: await inOwnTool(todo, ports.files), rerun } };
}

/** The first cause that fits. The catalogue lists the ones that explain most first. */
export function recognise(evidence: Case): (FoundCause & Remedy) | undefined {
  for (const cause of catalogue) {
    if (!concerns(cause, evidence)) continue;
    const sign = cause.find(evidence);
    if (sign) return tell({ ...cause, todo: withReset(cause, evidence) }, sign);
  }
  return undefined;
}

/** Any cause may drive a unit with Restart= into its start limit. systemd then refuses the start after the repair. */
function withReset({ code, todo }: Cause, evidence: Case): string {
  if (code === 'start-limit' || !hitStartLimit(evidence)) return todo;
  return `${todo}; reset the start limit: systemctl reset-failed ${typed(evidence.culprit)}`;
}

const clusterUnits: ReadonlySet<string> = new Set([
  'corosync.service',
  'corosync-qdevice.service',
  'sbd.service',
  'sbd_remote.service',
  'pacemaker.service',
  'pacemaker_remote.service',
  'dlm.service',
  'corosync-config',
]);

/** Without a culprit, systemd itself failed, and no cause explains that. */
function concerns({ of }: Cause, { culprit }: Evidence): boolean {
  if (of === 'cluster') return clusterUnits.has(culprit);
  if (of === 'pcsd') return culprit === 'pcsd.service';
  return culprit !== '';
}

function tell({ code, message, why, todo, rerun }: Cause, { seen, words = {} }: Sign): FoundCause & Remedy {
  const fill = (text: string) => text.replace(/\{(\w+)\}/g, (place, name: string) => words[name] ?? place);
  return { code, message: fill(message), why, seen, todo: fill(todo), rerun };
}

/**
 * All causes, in the order in which they are tried. Causes that name a file or a setting come first, then those that
 * only say how the unit ended. A cause that may be the effect of another one comes last.
 */
export const catalogue: readonly Cause[] = [
  ...corosyncConfigCauses,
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
