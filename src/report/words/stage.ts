/** The name of each stage of a run: live, in the list of what the run waited for, in pictures and their legend. */
import { joinNames } from '../../lib/words.ts';
import type { Look } from '../lane.ts';
import type { ChainKind, ChainSegment, Span } from '../spans.ts';

export const stages: Readonly<Record<ChainKind, string>> = {
  prepare: 'before the first check',
  prerequisite: 'not met',
  stable: 'met, not stable yet',
  gate: 'last check before the start',
  queue: 'waiting for systemd jobs that come first',
  pause: 'pause after a crash or fencing (rejoin)',
  stagger: 'random delay before the start (stagger)',
  requires: 'waiting for its prerequisites',
  queued: 'start queued in systemd',
  start: 'starting',
  backoff: 'pause before the next attempt',
  readiness: 'active, not ready yet',
  lost: 'no longer ready',
  stop: 'being stopped',
  settle: 'all services are ready and must stay so (settle)',
  muster: 'between two steps',
  finish: 'after the last step',
};

export function queueWords(jobs: readonly string[]): string {
  return `${stages.queue}: ${joinNames(jobs, 3)}`;
}

/** A stretch with what was seen last in it. */
export function spanWords({ kind, end, again, attempt, words }: Span, required = true): string {
  const seen = words === '' ? '' : `: ${words}`;
  switch (kind) {
    case 'unmet': {
      if (end === 'done' && !again) return words || stages.prerequisite;
      const what = { late: 'not met in time', broken: 'broken', skipped: 'skipped' };
      const how = end in what ? what[end as keyof typeof what] : again ? 'lost' : stages.prerequisite;
      return `${how}${required || end === 'done' ? '' : ' (optional)'}${seen}`;
    }
    case 'start': {
      if (end === 'failed') return `start failed, attempt ${attempt}${seen}`;
      return `${stages.start}${attempt > 1 ? `, attempt ${attempt}` : ''}`;
    }
    case 'readiness':
    case 'lost':
      if (end === 'failed') return `does not work${seen}`;
      return `${kind === 'readiness' && attempt === 0 ? 'already running, being checked' : stages[kind]}${seen}`;
    default:
      return `${stages[kind]}${seen}`;
  }
}

/** Whose stretch it is. */
export function stageName({ name, kind }: Pick<ChainSegment, 'name' | 'kind'>): string {
  if (name !== '') return name;
  return kind === 'queue' ? 'systemd' : ['pause', 'stagger', 'settle'].includes(kind) ? kind : 'muster';
}

/** The legend of a picture, in its order. */
export const lookWords: Readonly<Record<Look, string>> = {
  wait: stages.prerequisite,
  late: 'late, broken or lost',
  stable: stages.stable,
  held: 'met, works',
  queued: stages.queued,
  start: stages.start,
  failed: 'start failed',
  pause: 'pause',
  readiness: stages.readiness,
  stop: stages.stop,
  state: 'as the cluster reports it',
  doubt: 'not quorate, standby, maintenance',
};
