/**
 * Runs `corosync -t` for a forecast, out of reach of all logs. It would otherwise log "Corosync Cluster Engine exiting
 * normally", which reads like a stop of the running daemon.
 */
import { confSections } from '../cluster/corosync-conf.ts';
import { askOwner, type Asker } from '../outlook/owners.ts';
import type { CommandResult } from '../ports.ts';

/** The exit status if the program is missing. corosync does not use it. */
export const notInstalled = 99;

/**
 * The rest of /run stays, because names resolve through it. A log file that corosync could not open stays too, so that
 * it still refuses that. With `to_stderr: no`, the error would be nowhere.
 */
const script = String.raw`
cover() { mount -n "$@" || exit 125; }
conf=$1; shift
cover -t tmpfs tmpfs /dev/shm
for socket in /dev/log /run/systemd/journal/socket; do
  if [ -S $socket ]; then cover --bind /dev/null $socket; fi
done
while [ "$1" != -- ]; do
  folder=$(dirname "$1")
  if [ -e "$1" ]; then
    if [ -f "$1" ] && [ -w "$1" ]; then cover --bind /dev/null "$1"; fi
  elif [ -d "$folder" ] && [ -w "$folder" ]; then
    case $folder in /var/log*) cover -t tmpfs tmpfs "$folder"; esac
  fi
  shift
done
shift
if grep -qs 'to_stderr:[[:blank:]]*no' "$conf"; then
  sed 's/to_stderr:[[:blank:]]*no/to_stderr: yes/' "$conf" >/dev/shm/conf || exit 125
  cover --bind /dev/shm/conf "$conf"
fi
command -v "$1" >/dev/null || exit ${notInstalled}
exec "$@"`;

export function logFilesOf(conf: string): string[] {
  const paths = confSections(conf).flatMap(({ values }) => values.get('logfile') ?? []);
  return paths.filter(path => path.startsWith('/'));
}

/** Throws as `askOwner` does. */
export function runWithoutLogs(
  argv: readonly string[],
  conf: Readonly<Record<'path' | 'text', string>>,
  asker: Asker,
): Promise<CommandResult> {
  const shell = ['unshare', '--mount', '--propagation=slave', 'sh', '-c', script, 'sh'];
  return askOwner([...shell, conf.path, ...logFilesOf(conf.text), '--', ...argv], asker);
}
