import { exitsWith, failure, late, notice } from './entry.ts';

/** systemd or its bus is missing, does not answer, or refuses a request. */
export const systemMessages = {
  'bus-unknown': failure(
    "the user's systemd cannot be found: neither DBUS_SESSION_BUS_ADDRESS nor XDG_RUNTIME_DIR is set; log in as that user (su and sudo do not set them), or use: machinectl shell USER@",
    "`su` and `sudo` do not set the variables that lead to the user's systemd.",
    'Log in as that user, or use `machinectl shell USER@`. Without `--user`, muster works on the system.',
  ),
  'bus-address': failure(
    '{source} is "{address}", but muster can use a unix:path=/… address only: unset the variable to use the default socket',
    'The variable holds a type of address that muster does not support, such as `tcp:` or `unix:abstract=`.',
    'Unset the variable. muster then finds the default socket.',
  ),
  'bus-path': failure(
    '{source} names the socket "{path}", but its path must not contain ";", ":" or ",": unset the variable to use the default socket',
    'These characters have a meaning of their own in an address.',
    'Unset the variable, or give the socket another path.',
  ),
  'bus-silent': failure(
    'systemd cannot be reached for {call}: the bus at {socket} did not work for {waited} ({reason}); see: systemctl status dbus.socket dbus.service',
    'The D-Bus socket refuses connections, or accepts them and does not answer. muster needs it for every request to systemd.',
    'See `systemctl status dbus.socket dbus.service`. `systemctl is-system-running` works without the bus.',
  ),
  'not-booted': failure(
    'systemd is not running here (there is no /run/systemd/system), so muster can neither start nor check any service',
    'This is a chroot, a container without systemd, or a rescue shell.',
    'Boot the system, or use `systemd-nspawn --boot` instead of `chroot`. `muster rehearse`, `muster report`, `muster explain` and `muster schema` need no systemd.',
  ),
  'systemd-silent': failure(
    'systemd did not answer {call} within {waited} (over {socket}): it is stuck or overloaded; see: journalctl -b _PID=1',
    'systemd is stuck, for example on a mount that hangs, or the machine is overloaded. A run then ends as `late` (124). At boot it starts again.',
    'See `journalctl -b _PID=1 -e`, `uptime` and `ps -eo pid,stat,wchan:20,args | grep " D"`.',
  ),
  'bus-lost': failure(
    'the connection to systemd broke before it answered, so the request may or may not have been carried out: run the command again',
    'systemd or the bus was restarted during a request.',
    'Repeat the command. It keeps what is already done.',
  ),
  'bus-closed': failure(
    'muster closed its connection before systemd answered: run the command again',
    'muster was about to end and had closed its connection.',
    'Repeat the command. If it happens again, report it.',
  ),
  'systemd-refused': failure(
    'systemd refused to {purpose}: {reason}',
    'The message ends with the words of systemd and the name of its error.',
    'Follow them, and see `systemctl status UNIT`.',
  ),
  'systemd-late': exitsWith(late)(
    'systemd did not report the state of the units within the deadline; see: systemctl status dbus.socket dbus.service',
    'muster could not read the state of the cluster services within `deadline:`.',
    'See `systemctl status dbus.socket dbus.service`.',
  ),
  'systemd-strange': failure(
    'systemd gave an answer that muster does not understand: {answer}; report it with the output of: systemctl --version',
    'The answer has a form that no supported systemd (239 or newer) uses.',
    'Report the message together with `systemctl --version`.',
  ),
  'unit-name-invalid': failure(
    '"{unit}" is not a valid unit name: it needs a type, such as .service, and no spaces',
    'A unit name needs a type, such as `.service`, and has no spaces.',
    'Correct the name where it is written.',
  ),
  'daemons-unseen': notice(
    'the state of the daemons is unknown: {reason}',
    'systemd did not answer, so `muster status` shows the last run only.',
    'Look up the code in the reason with `muster explain`.',
  ),
};
