/** The entry point of the child process that runs the advisory checks of `muster up`. */
import type { CheckReport } from '../advice/checks/result.ts';
import { runRequestedChecks, type ChildCheckRequest } from '../advice/checks/startup-checks.ts';
import type { HostSystemAccess } from '../commands/shared/process.ts';

/** The checks have a shorter limit of their own. */
const busTimeouts = { first: 10_000, later: 10_000 };

export async function runChecksForParentProcess(
  system: HostSystemAccess,
  request: ChildCheckRequest,
  reply: (checked: CheckReport) => void,
): Promise<void> {
  const systemd = await system.connect(request.bus, busTimeouts);
  await runRequestedChecks(request, { ...system.host, systemd }, reply, new AbortController().signal);
}
