import { inOwnTool } from '../cluster/crmsh.ts';
import type { Ports } from '../ports.ts';
import { collect } from './collect.ts';
import type { Diagnosis, Evidence, Question, Remedy } from './evidence.ts';
import { recognise } from './recognise.ts';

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
