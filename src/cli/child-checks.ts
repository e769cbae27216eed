/** The entry point of the child process that runs the advisory checks of `muster up`. */
import type { Checked } from '../checks/result.ts';
import { runChecks, type CheckRequest } from '../checks/start-checks.ts';
import type { System } from './context.ts';

/** The checks have a shorter limit of their own. */
const busTimeouts = { first: 10_000, later: 10_000 };

export async function answerChecks(
  system: System,
  request: CheckRequest,
  reply: (checked: Checked) => void,
): Promise<void> {
  const systemd = await system.connect(request.bus, busTimeouts);
  await runChecks(request, { ...system.host, systemd }, reply, new AbortController().signal);
}
