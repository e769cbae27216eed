/** Reports the status and the readiness of muster.service to systemd. */
import { logError } from '../../lib/debug-log.ts';
import { runForExitCode } from './programs/exit-code.ts';

/**
 * The time limit for one call of systemd-notify. systemd normally answers within 10 ms, and a hanging systemd must not
 * hold up muster.
 */
const notifyTimeoutMs = 5000;
type Notify = (assignments: readonly string[]) => Promise<void>;

/**
 * Returns a function that sends sd_notify(3) messages, or undefined if NOTIFY_SOCKET is not set. That function resolves
 * when systemd has taken the message or will not take it, and never rejects. NOTIFY_SOCKET is removed from
 * `environment`, so that no child process can notify in muster's name.
 */
export function createSdNotifier(environment: NodeJS.ProcessEnv, program = 'systemd-notify'): Notify | undefined {
  const { NOTIFY_SOCKET } = environment;
  delete environment['NOTIFY_SOCKET'];
  if (NOTIFY_SOCKET === undefined || NOTIFY_SOCKET === '') return undefined;
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', NOTIFY_SOCKET };
  const options = { cwd: '/', env, stdio: 'ignore', timeout: notifyTimeoutMs, killSignal: 'SIGKILL' } as const;
  // muster runs systemd-notify, because Node cannot open a Unix datagram socket and systemd 252 has no OpenFile= to
  // pass one. No message is lost: from version 246 on systemd-notify waits until systemd has identified the sender,
  // and before that CAP_SYS_ADMIN lets it send in muster's name.
  return async assignments => {
    await runForExitCode(program, assignments, options).catch(logError);
  };
}
