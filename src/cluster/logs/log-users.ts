/**
 * Limits a search of the journal to the users that a daemon runs as. Any user can log under any name, and resource agents
 * start programs of other users inside pacemaker's unit. Only the field _UID cannot be forged.
 */
import { logErrorAndUse } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { pacemaker, pacemakerRemote } from '../unit-names.ts';

export const journalMatchForRoot = '_UID=0';

/** The users to which a daemon's processes change by themselves. */
const ownUsers: Readonly<Record<string, string>> = {
  [pacemaker]: 'hacluster',
  [pacemakerRemote]: 'hacluster',
};

/** Returns matches of journalctl, of which a line has to fit one. `user` is the User= of the unit. Never rejects. */
export async function buildJournalMatchesForUnitUsers(
  unit: string,
  files: Pick<FileSystemPort, 'read'>,
  user = '',
): Promise<string[]> {
  const names = [ownUsers[unit] ?? '', user].filter(name => name !== '');
  const passwd = names.length === 0 ? '' : await files.read('/etc/passwd').catch(logErrorAndUse(''));
  const accounts = (passwd ?? '').split('\n').map(line => line.split(':'));
  const ids = names.map(name => accounts.find(([known]) => known === name)?.[2] ?? name);
  return [journalMatchForRoot, ...ids.filter(id => /^[1-9]\d*$/.test(id)).map(id => `_UID=${id}`)];
}
