import { logError } from '../../lib/debug-log.ts';
import { SystemdError } from './systemd.ts';

/**
 * Repeats `step` while systemd does not answer, as in a re-exec. systemd may have carried out a call without its reply,
 * so a repeated step must do no harm.
 */
export async function retryUntilAnswered<Result>(step: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
  for (;;) {
    try {
      return await step();
    } catch (error) {
      const mayAnswerLater = error instanceof SystemdError && error.isTransient;
      if (!mayAnswerLater || signal.aborted) throw error;
      logError(error);
    }
  }
}

/** A handler for `catch` that lets only a bug through. */
export function ignoreSystemdError(error: unknown): void {
  if (!(error instanceof SystemdError)) throw error;
  logError(error);
}
