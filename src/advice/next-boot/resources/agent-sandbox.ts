/** Builds the command that runs a resource agent where it can read everything and leave nothing behind. */
import type { CommandResult } from '../../../system/ports.ts';

/** The exit status if the sandbox could not be set up. */
const sandboxFailedExitCode = 125;

/** The mounts follow the node's unmounts, or an agent would keep a disk busy that the cluster moves. */
const namespaces = '--pid --fork --kill-child --mount-proc --propagation=slave --net --ipc'.split(' ');

/** An empty /run also hides the sockets of the journal, of D-Bus and of the daemons. */
const privateFolders = `for folder in /run /tmp /var/tmp /dev/shm; do
  if [ -d $folder ]; then mount -n -t tmpfs -o size=16m tmpfs $folder; fi
done
if [ -S /dev/log ]; then mount -n --bind /dev/null /dev/log; fi
mount -n --rbind /var/log /var/log
mount -n -o remount,bind,ro /var/log
mkdir -m 777 /run/bin /run/lock /run/resource-agents`;

/** Many agents answer "not installed" if these commands show that they are not root. The stubs give no rights. */
const stubs = `cat >/run/bin/id <<'END'
#!/bin/sh
[ "$*" = -u ] && echo 0 || exec /usr/bin/id "$@"
END
cat >/run/bin/su <<'END'
#!/bin/sh
while [ "$1" != -c ]; do shift || exit 1; done
exec sh -c "$2"
END
echo '#!/bin/sh' >/run/bin/chown
chmod 755 /run/bin/id /run/bin/su /run/bin/chown`;

const asNobody = [
  'setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs',
  // Before glibc 2.33, `test -r` would otherwise ignore the right to read.
  '--securebits=+no_setuid_fixup',
  '--inh-caps=+dac_read_search --ambient-caps=+dac_read_search',
].join(' ');

/**
 * The kernel kills all processes of the namespace when this shell ends. A write to stdout fails once muster is gone.
 * `setpriv --pdeathsig` would be simpler, but RHEL 8 lacks it.
 */
const supervised = `${asNobody} env PATH="/run/bin:$PATH" "$@" >&2 &
job="$!"
(trap '' PIPE; while sleep 0.5 && echo; do :; done; kill -KILL $job) &
wait $job`;

const script = [`trap 'exit ${sandboxFailedExitCode}' EXIT`, privateFolders, stubs, 'trap - EXIT', supervised].join(
  '\n',
);

export function hasSandboxFailed({ exitCode, stderr }: CommandResult): boolean {
  return exitCode === sandboxFailedExitCode || /^(unshare|setpriv):/.test(stderr);
}

/** All output of the program comes on stderr. `argv` may begin with variables, as for `env`. */
export function buildSandboxedCommand(argv: readonly string[]): string[] {
  return ['unshare', ...namespaces, 'sh', '-ec', script, 'sh', ...argv];
}
