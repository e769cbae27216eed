/** Leads somebody who has never heard of muster to `muster status`, while this node is not in its cluster. */
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { runFolder } from './units.ts';

/** pam_motd shows the files of this folder at each login. muster-stop-order.service removes this one, too. */
export const loginMessagePath = '/run/motd.d/muster';
const entryPath = `${runFolder}/journal-entry`;
const timeout: Milliseconds = 3000;

export type PointerPorts = Pick<Ports, 'files' | 'commands'>;

/**
 * Writes the one line `fact` to the login message and to the journal of the daemons. Never rejects, because the start
 * must not depend on a pointer.
 */
export async function pointToMuster(fact: string, units: readonly string[], ports: PointerPorts): Promise<void> {
  await ports.files.write(loginMessagePath, `${fact}.\nTo see why: muster status\n`, 0o644).catch(() => undefined);
  for (const unit of [corosync, pacemaker, pacemakerRemote].filter(daemon => units.includes(daemon)))
    await logAbout(unit, `${fact}; see: muster status`, ports).catch(() => undefined);
}

/**
 * Logs a message with the field OBJECT_SYSTEMD_UNIT. `systemctl status UNIT` shows such messages if root has logged
 * them.
 */
async function logAbout(unit: string, message: string, { files, commands }: PointerPorts): Promise<void> {
  const fields = [`MESSAGE=${message}`, 'PRIORITY=5', 'SYSLOG_IDENTIFIER=muster', `OBJECT_SYSTEMD_UNIT=${unit}`];
  await files.write(entryPath, `${fields.join('\n')}\n`);
  await commands.run(['logger', `--journald=${entryPath}`], { timeout, signal: new AbortController().signal });
  await files.remove(entryPath);
}

/** Removes the login message, and never rejects. The lines in the journal stay, as history. */
export async function removeLoginMessage({ files }: Pick<Ports, 'files'>): Promise<void> {
  await files.remove(loginMessagePath).catch(() => undefined);
}
