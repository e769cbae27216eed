/** muster names commands of pcs. Where only crmsh is installed, as on SLES, it names those of crmsh instead. */
import type { Files } from '../ports.ts';

/**
 * Tasks for which each of the two has a command, and no program of corosync or pacemaker is as short. Of two that begin alike the longer one
 * comes first.
 */
const inCrmsh: Readonly<Record<string, string>> = {
  'pcs cluster setup NAME NODE NODE': 'crm cluster init',
  'pcs cluster setup': 'crm cluster init',
  'pcs cluster stop --all': "crm cluster run 'crm cluster stop'",
  'pcs node standby': 'crm node standby',
  'pcs node unstandby': 'crm node online',
  'pcs node unmaintenance': 'crm node ready',
  'pcs property set maintenance-mode=false': 'crm configure property maintenance-mode=false',
  'pcs quorum device add model net host=HOST algorithm=ffsplit': 'crm cluster init qdevice --qnetd-hostname HOST',
  'pcs quorum device remove': 'crm cluster remove --qdevice',
  'pcs quorum unblock': 'corosync-cmapctl -s quorum.cancel_wait_for_all u8 1',
  'pcs resource enable': 'crm resource start',
  'pcs resource manage': 'crm resource manage',
};

const commands = Object.keys(inCrmsh).join('|');

/** The text with the commands that this node has. Never rejects. */
export async function inOwnTool(text: string, files: Pick<Files, 'type'>): Promise<string> {
  const known = new RegExp(commands, 'g');
  if (text.search(known) < 0 || !(await hasOnlyCrmsh(files))) return text;
  return text.replaceAll(known, command => inCrmsh[command] ?? command);
}

/** False if it cannot be known. */
export function hasOnlyCrmsh(files: Pick<Files, 'type'>): Promise<boolean> {
  return Promise.all([files.type('/usr/sbin/pcs'), files.type('/usr/sbin/crm')]).then(
    ([pcs, crm]) => pcs === undefined && crm !== undefined,
    () => false,
  );
}

/** An explanation with the commands of both, for readers on any node. */
export function inBothTools(text: string): string {
  return text.replaceAll(new RegExp(`(\`?)(${commands})\\1`, 'g'), (found, quote: string, command: string) => {
    const other = `${quote}${inCrmsh[command] ?? ''}${quote}`;
    return quote === '' ? `${found} (or ${other})` : `${found} or ${other}`;
  });
}
