import { findAbandonedDlmLockspace } from '../../cluster/storage/dlm.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import type { CommandContext } from './command-context.ts';

/**
 * Refuses a manual cluster start if the kernel still has a dlm lockspace that no dlm_controld serves. dlm's resource
 * agent would reset such a node. At boot muster starts anyway, because the reset brings the node back, whereas a
 * refusal would leave it down.
 */
export async function throwIfLockspaceAbandoned(
  context: Pick<CommandContext, 'host' | 'bus' | 'atBoot'>,
): Promise<void> {
  if (context.atBoot || context.bus === 'user') return;
  const found = await findAbandonedDlmLockspace(context.host.files);
  if (found) throw new UserError('needs-reboot', { message: found.message, remedy: found.remedy });
}
