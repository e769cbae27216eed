/** Reports real changes of corosync.conf, so that a polled check runs again without its pause. */
import { usualConf } from '../cluster/corosync-conf.ts';
import type { Ports } from '../ports.ts';

export function watchConf({ files }: Ports, onChanged: () => void, signal: AbortSignal): void {
  const compare = onChange(onChanged);
  const read = () => void files.read(usualConf).then(compare, onChanged);
  read();
  files.watch(usualConf, read, signal);
}

/**
 * Returns a listener that calls `onChanged` only if the value differs from the last one. inotify and `ip monitor` also
 * send events when nothing relevant has changed.
 */
export function onChange(onChanged: () => void): (state: unknown) => void {
  let last: string | undefined;
  return state => {
    const text = JSON.stringify([state]);
    if (last !== undefined && last !== text) onChanged();
    last = text;
  };
}
