import { releaseGuard, startReleased } from '../control/release.ts';
import { UserError } from '../messages/catalogue.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { misplaced, type Call } from './context.ts';

/** Lets a node rejoin that muster has held back after a crash, and starts muster.service without waiting for it. */
export async function release(call: Call<{ once?: boolean }>): Promise<number> {
  const { user, once = false } = call.options;
  if (user) throw misplaced('--user', 'the rejoin guard is about the cluster of this machine');
  const what = 'muster release lets this node join its cluster';
  if (!call.isPrivileged) throw new UserError('needs-root', { what, look: 'muster status' });

  const finish = (released: boolean, detail: string) => {
    call.print({ schema: 'muster.release/1', released, detail }, { text: () => `${detail}\n` });
    return exitStatus.success;
  };

  const result = await releaseGuard(call, once);
  if (result.is === 'needless') return finish(false, `nothing to release, because ${result.reason}`);
  return call.interruptible(signal =>
    call.withPorts(async ports => finish(true, await startReleased(call, once, ports, signal))),
  );
}
