/**
 * Runs `corosync -t` for a forecast, out of reach of all logs. It would otherwise log "Corosync Cluster Engine exiting
 * normally", which reads like a stop of the running daemon.
 */
import { parseCorosyncConfSections } from '../../../cluster/corosync-conf.ts';
import type { CommandResult } from '../../../system/ports.ts';
import { runForecastTool, type ToolRunContext } from '../run-tool.ts';

/** The exit status if the program is missing. corosync does not use it. */
export const programMissingExitCode = 99;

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
command -v "$1" >/dev/null || exit ${programMissingExitCode}
exec "$@"`;

export function parseCorosyncLogPaths(conf: string): string[] {
  const paths = parseCorosyncConfSections(conf).flatMap(({ values }) => values.get('logfile') ?? []);
  return paths.filter(path => path.startsWith('/'));
}

/** Throws as `runForecastTool` does. */
export function runCorosyncWithoutLogging(
  argv: readonly string[],
  conf: Readonly<Record<'path' | 'text', string>>,
  context: ToolRunContext,
): Promise<CommandResult> {
  const shell = ['unshare', '--mount', '--propagation=slave', 'sh', '-c', script, 'sh'];
  return runForecastTool([...shell, conf.path, ...parseCorosyncLogPaths(conf.text), '--', ...argv], context);
}
