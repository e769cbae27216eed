/** Reports real changes of corosync.conf, so that a polled check runs again without its pause. */
import { defaultCorosyncConfPath } from '../../../cluster/corosync-conf.ts';
import type { Ports } from '../../../system/ports.ts';

export function watchCorosyncConf({ files }: Ports, onChanged: () => void, signal: AbortSignal): void {
  const compare = createChangeDetector(onChanged);
  const read = () => void files.read(defaultCorosyncConfPath).then(compare, onChanged);
  read();
  files.watch(defaultCorosyncConfPath, read, signal);
}

/**
 * Returns a listener that calls `onChanged` only if the value differs from the last one. inotify and `ip monitor` also
 * send events when nothing relevant has changed.
 */
export function createChangeDetector(onChanged: () => void): (state: unknown) => void {
  let last: string | undefined;
  return state => {
    const text = JSON.stringify([state]);
    if (last !== undefined && last !== text) onChanged();
    last = text;
  };
}
