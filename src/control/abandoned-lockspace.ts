import { abandonedLockspace } from '../cluster/dlm.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Operator } from './operator.ts';

/**
 * Refuses a start by hand if dlm has left a lockspace in the kernel, because the start would reset the node. A boot
 * continues, as it does without muster. Its reset brings the node back, and a refusal would not.
 */
export async function refuseWithAbandonedLockspace(caller: Operator): Promise<void> {
  const found = caller.atBoot || caller.bus === 'user' ? undefined : await abandonedLockspace(caller.host.files);
  if (found) throw new UserError('needs-reboot', { message: found.message, remedy: found.remedy });
}
