/** iSCSI sessions, as Linux 6.12 shows them in /sys. */
import type { VirtualFiles } from './host.ts';

export interface VirtualSession {
  /** Default: that of the examples. */
  readonly target?: string;
  /** Default `LOGGED_IN`. */
  readonly state?: string;
  /** Default true. Without a disk, only the controller of the array is there. */
  readonly hasDisk?: boolean;
}

export const sanTarget = 'iqn.2004-01.com.example:san';
export const loginCommand = ['iscsiadm', '--mode', 'node', '--loginall=automatic'];
export const scanCommand = ['iscsiadm', '--mode', 'session', '--rescan'];

/** Replaces all sessions. Their ids count from 1. */
export function setIscsiSessions(files: VirtualFiles, ...sessions: readonly VirtualSession[]): void {
  void files.remove('/sys/class/iscsi_session');
  sessions.forEach(({ target = sanTarget, state = 'LOGGED_IN', hasDisk = true }, index) => {
    const folder = `/sys/class/iscsi_session/session${index + 1}`;
    files.put(`${folder}/targetname`, { text: `${target}\n` });
    files.put(`${folder}/state`, { text: `${state}\n` });
    files.put(`${folder}/device/target2:0:0/2:0:0:0/type`, { text: '12\n' });
    if (hasDisk) files.put(`${folder}/device/target2:0:0/2:0:0:1/block/sda/size`, { text: '262144\n' });
  });
}
