/**
 * While this node is not in its cluster, puts a hint to run `muster status` into the login message and the daemons'
 * journal.
 */
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

/**
 * The file with muster's login message, which pam_motd shows at each login. muster-stop-order.service removes it once
 * pacemaker runs.
 */
export const loginMessagePath = '/run/motd.d/muster';
const entryPath = `${musterRunFolder}/journal-entry`;
const loggerTimeoutMs: Milliseconds = 3000;

export const waitingLoginMessage = 'muster waits for its prerequisites before it starts the cluster on this node';

export type LoginMessagePorts = Pick<Ports, 'files' | 'commands'>;

/**
 * Writes the sentence `fact` and a hint to run `muster status` to the login message and the daemons' journal. Never
 * rejects, because a failed hint must not stop the cluster's start.
 */
export async function announceInMotdAndJournal(
  fact: string,
  units: readonly string[],
  ports: LoginMessagePorts,
): Promise<void> {
  // crmsh and Ansible send no stop to an inactive unit, so their stop does not end a wait.
  const toEnd = fact === waitingLoginMessage ? 'To keep the cluster down: muster down\n' : '';
  const message = `${fact}.\nTo see why: muster status\n${toEnd}`;
  // An earlier invocation in this boot may have written the same message.
  if ((await ports.files.read(loginMessagePath).catch(logError)) === message) return;
  await ports.files.write(loginMessagePath, message, 0o644).catch(logError);

  const daemons = [corosync, pacemaker, pacemakerRemote].filter(daemon => units.includes(daemon));
  // The command comes first, because `systemctl status` cuts a line at the width of the terminal.
  if (daemons.length > 0) await logForUnits(daemons, `see: muster status (${fact})`, ports).catch(logError);
}

/**
 * Logs one message with a field OBJECT_SYSTEMD_UNIT for each unit. `systemctl status UNIT` shows such messages if root
 * has logged them.
 */
async function logForUnits(
  units: readonly string[],
  message: string,
  { files, commands }: LoginMessagePorts,
): Promise<void> {
  const unitFields = units.map(unit => `OBJECT_SYSTEMD_UNIT=${unit}`);
  const fields = [`MESSAGE=${message}`, 'PRIORITY=5', 'SYSLOG_IDENTIFIER=muster', ...unitFields];
  await files.write(entryPath, `${fields.join('\n')}\n`);
  await commands.run(['logger', `--journald=${entryPath}`], {
    timeout: loggerTimeoutMs,
    signal: new AbortController().signal,
  });
  await files.remove(entryPath);
}

/** Removes the login message, and never rejects. The lines in the journal stay, as history. */
export async function removeLoginMessage({ files }: Pick<Ports, 'files'>): Promise<void> {
  await files.remove(loginMessagePath).catch(logError);
}
