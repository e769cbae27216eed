import { abandonedLockspace } from '../cluster/dlm.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Operator } from './operator.ts';

/**
 * Refuses a typed start command if dlm has left a lockspace in the kernel, because starting the cluster would reset the
 * node. At boot muster starts anyway, because the reset brings the node back, whereas a refusal would leave it down.
 */
export async function refuseWithAbandonedLockspace(caller: Operator): Promise<void> {
  const found = caller.atBoot || caller.bus === 'user' ? undefined : await abandonedLockspace(caller.host.files);
  if (found) throw new UserError('needs-reboot', { message: found.message, remedy: found.remedy });
}
