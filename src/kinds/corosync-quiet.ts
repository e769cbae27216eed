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
 * The rest of /run stays, because names resolve through it. corosync reads a copy of its file with a private log, but a
 * log that it could not open stays, so that it still refuses that. With `to_stderr: no`, the error would be nowhere.
 */
const script = String.raw`
cover() { mount -n "$@" || exit 125; }
conf=$1; shift
cover -t tmpfs tmpfs /dev/shm
for socket in /dev/log /run/systemd/journal/socket; do
  if [ -S $socket ]; then cover --bind /dev/null $socket; fi
done
logs=
while [ "$1" != -- ]; do
  if [ -e "$1" ]; then [ -f "$1" ] && [ -w "$1" ]; else [ -w "$(dirname "$1")/" ]; fi && logs="$logs<$1>"
  shift
done
shift
if [ -f "$conf" ]; then
  logs=$logs LC_ALL=C awk '
    { path = $0; sub(/[ \t\r]+$/, "", path) }
    sub(/^[ \t]*logfile[ \t]*:[ \t]*/, "", path) && index(ENVIRON["logs"], "<" path ">") { $0 = "logfile: /dev/shm/log" }
    { sub(/to_stderr:[ \t]*no/, "to_stderr: yes"); print }' <"$conf" >/dev/shm/conf || exit 125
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
  context: Asker,
): Promise<CommandResult> {
  const shell = ['unshare', '--mount', '--propagation=slave', 'sh', '-c', script, 'sh'];
  return askOwner([...shell, conf.path, ...logFilesOf(conf.text), '--', ...argv], context);
}
