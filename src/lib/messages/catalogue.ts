/** All of muster's messages, by code. Once a code has shipped in a release, it never changes its meaning. */
import { defineFailureMessage, defineMessageWithExit, defineNotice, defineUsageError } from './entry.ts';
import { exitStatus } from './exit-status.ts';
import { nodeChangeMessages } from './node-changes.ts';

export type MessageCode = keyof typeof messageCatalogue;

type PlaceholdersIn<Words extends string> = Words extends `${string}{${infer Name}}${infer Rest}`
  ? Name | PlaceholdersIn<Rest>
  : never;
type MessagePlaceholders<Code extends MessageCode> = PlaceholdersIn<(typeof messageCatalogue)[Code]['words']>;

/** A code, together with the values for all placeholders in its text. */
export type MessageCodeAndValues = {
  [Code in MessageCode]: [MessagePlaceholders<Code>] extends [never]
    ? readonly [code: Code]
    : readonly [code: Code, facts: Readonly<Record<MessagePlaceholders<Code>, string>>];
}[MessageCode];

/** Returns the text of a message, with the placeholders filled in. */
export function formatMessageText(...[code, facts]: MessageCodeAndValues): string {
  const known: Readonly<Partial<Record<string, string>>> = facts ?? {};
  return messageCatalogue[code].words.replace(/\{(\w+)\}/g, (placeholder, name: string) => known[name] ?? placeholder);
}

/** Returns the text of a message with its code in front, as muster prints it. */
export function formatCodeAndMessage(...message: MessageCodeAndValues): string {
  // The message code comes first, because many messages end with a command to type. At the end, as in `muster up
  // [needs-root]`, the code would look like an argument.
  return `${message[0]}: ${formatMessageText(...message)}`;
}

/** An error that is printed as a message, without a stack trace. */
export class UserError extends Error {
  readonly code: MessageCode;
  readonly exitCode: number;

  constructor(...message: MessageCodeAndValues) {
    super(formatMessageText(...message));
    this.code = message[0];
    this.exitCode = messageCatalogue[this.code].exit ?? exitStatus.failure;
  }
}

export const messageCatalogue = {
  ...nodeChangeMessages,

  // The following messages report a wrong command line, which muster refuses before it changes anything.
  'needs-root': defineUsageError(
    '{what}: run it as root, or only look with: {look}',
    'This command changes what runs, what is enabled, or a file under /etc. Only root may do that.',
    'Run it with `sudo`. The command at the end of the message only looks and needs no root.',
  ),
  'option-misplaced': defineUsageError(
    '{what}: leave out {options}',
    'The option has no meaning together with the rest of the command line.',
    'Leave it out. `muster VERB --help` shows which options go together.',
  ),
  'by-hand-only': defineUsageError(
    '--recover restarts daemons and cannot be used at boot: remove it from the unit, and run it in a shell',
    '`--recover` asks before it restarts daemons. At boot nobody can answer, and a restart at every boot would hide the real fault.',
    'Remove `--recover` from the unit and use it in a shell.',
  ),
  'no-terminal': defineUsageError(
    '--recover asks before it restarts anything, and there is no terminal: run it in one, or add --yes',
    'The question before a restart needs a terminal on stdin and stderr. A pipe, cron and `ssh` without `-t` have none.',
    'Run it in a terminal, or add `--yes`. `--dry-run` shows what it would do.',
  ),
  'no-shell': defineUsageError(
    'muster completion needs the name of a shell: bash, zsh or fish',
    'Each shell has its own completion script.',
    'Name the shell. `muster completion --help` shows where each shell looks for the script.',
  ),
  'unknown-name': defineUsageError(
    'no such {what}: {names}',
    'The name is misspelt or stands in another file, or the run in progress started with an older version of the file. Nothing was done, not even for the names that exist.',
    'Use one of the names in the message.',
  ),
  'option-value': defineUsageError(
    '{option} needs {what}, not {given}',
    'muster cannot read the value. Times need a unit (`500ms`, `30s`, `2min`, `1h`), and numbers are whole.',
    'Write the value as the message says.',
  ),
  'value-missing': defineUsageError(
    '{option} needs a value: {option} <{what}>',
    'The option is the last word of the command line, so its value is missing.',
    'Add the value. `muster VERB --help` shows what is allowed.',
  ),
  'argument-missing': defineUsageError(
    '{verb} needs at least one {what}; see: {verb} --help',
    'The command acts on names, and none was given.',
    'Add a name. For `muster skip`, `muster status` shows what the run waits for.',
  ),
  'arguments-left': defineUsageError(
    '{verb} takes {most}: leave out {extra}',
    'There are more words than the command takes. A value with a space in it needs quotes.',
    'Remove the extra words. `muster VERB --help` shows what the command takes.',
  ),
  'file-as-argument': defineUsageError(
    '{verb} takes a file only after --config; try: {verb} --config {file}',
    'The command line names a YAML file where the command takes no argument.',
    'Write `--config FILE`, or `-c FILE`.',
  ),
  'wrong-usage': defineUsageError(
    '{reason}; see: muster --help',
    'muster does not understand the command line, for the reason in the message.',
    '`muster VERB --help` shows what the command takes, with examples.',
  ),
  'boot-name': defineUsageError(
    'no boot matches {name}: use {what}; see: muster report --list',
    '`--boot` takes 0 for this boot, -1 for the previous one and so on, or the start of a boot id.',
    '`muster report --list` shows the boots that are kept.',
  ),
  'boot-ambiguous': defineUsageError(
    '{name} matches {count} boots: type more of the boot id; see: muster report --list',
    'Several boot ids start with these characters.',
    'Type more of the id. `muster report --list` shows all of them.',
  ),
  'run-name': defineUsageError(
    'there is no run {name}: use 1 (the oldest one kept of that boot) to {most}',
    '`--run` counts the runs of one boot. 1 is the oldest one that is kept.',
    '`muster report --list` shows the runs.',
  ),
  'file-exists': defineUsageError(
    '{file} already exists and was not changed; to replace it: muster init --force; to compare first: muster init --stdout',
    '`muster init` replaces a file only if it is the starter file and nobody has changed it.',
    'Compare it with `muster init --stdout`. `muster init --force` replaces it.',
  ),
  'explore-alone': defineUsageError(
    '--explore makes its own scenarios: remove it or {option}',
    '`--explore` makes up random events for the node, so the other option would have no effect.',
    'Remove one of the two options.',
  ),
  'scenario-unreadable': defineUsageError(
    'the scenario {file} cannot be read: {reason}',
    'The file given with `--scenario` does not exist, is not a regular file, or may not be read.',
    'Check the path. It is relative to the current directory.',
  ),

  // The following messages report that systemd or D-Bus is missing, does not answer, or refuses a request.
  'bus-unknown': defineFailureMessage(
    "the user's systemd cannot be found: neither DBUS_SESSION_BUS_ADDRESS nor XDG_RUNTIME_DIR is set; log in as that user (su and sudo do not set them), or use: machinectl shell USER@",
    "`su` and `sudo` do not set the variables that lead to the user's systemd.",
    'Log in as that user, or use `machinectl shell USER@`. Without `--user`, muster works on the system.',
  ),
  'bus-address': defineFailureMessage(
    '{source} is "{address}", but muster can use a unix:path=/… address only: unset the variable to use the default socket',
    'The variable holds a type of address that muster does not support, such as `tcp:` or `unix:abstract=`.',
    'Unset the variable. muster then finds the default socket.',
  ),
  'bus-path': defineFailureMessage(
    '{source} names the socket "{path}", but its path must not contain ";", ":" or ",": unset the variable to use the default socket',
    'These characters have a meaning of their own in an address.',
    'Unset the variable, or give the socket another path.',
  ),
  'bus-silent': defineFailureMessage(
    'systemd cannot be reached for {call}: the bus at {socket} did not work for {waited} ({reason}); see: systemctl status dbus.socket dbus.service',
    'The D-Bus socket refuses connections, or accepts them and does not answer. muster needs it for every request to systemd.',
    'See `systemctl status dbus.socket dbus.service`. `systemctl is-system-running` works without the bus.',
  ),
  'not-booted': defineFailureMessage(
    'systemd is not running here (there is no /run/systemd/system), so muster can neither start nor check any service',
    'This is a chroot, a container without systemd, or a rescue shell.',
    'Boot the system, or use `systemd-nspawn --boot` instead of `chroot`. `muster rehearse`, `muster report`, `muster explain` and `muster schema` need no systemd.',
  ),
  'systemd-silent': defineFailureMessage(
    'systemd did not answer {call} within {waited} (over {socket}): it is stuck or overloaded; see: journalctl -b _PID=1',
    'systemd is stuck, for example on a mount that hangs, or the machine is overloaded. A run then ends as `late` (124). At boot it starts again.',
    'See `journalctl -b _PID=1 -e`, `uptime` and `ps -eo pid,stat,wchan:20,args | grep " D"`.',
  ),
  'bus-lost': defineFailureMessage(
    'the connection to systemd broke before it answered, so the request may or may not have been carried out: run the command again',
    'systemd or the bus was restarted during a request.',
    'Repeat the command. It keeps what is already done.',
  ),
  'bus-closed': defineFailureMessage(
    'muster closed its connection before systemd answered: run the command again',
    'muster was about to end and had closed its connection.',
    'Repeat the command. If it happens again, report it.',
  ),
  'systemd-refused': defineFailureMessage(
    'systemd refused to {purpose}: {reason}',
    'The message ends with the words of systemd and the name of its error.',
    'Follow them, and see `systemctl status UNIT`.',
  ),
  'systemd-late': defineMessageWithExit(exitStatus.late)(
    'systemd did not report the state of the units within the deadline; see: systemctl status dbus.socket dbus.service',
    'muster could not read the state of the cluster services within `deadline:`.',
    'See `systemctl status dbus.socket dbus.service`.',
  ),
  'systemd-strange': defineFailureMessage(
    'systemd gave an answer that muster does not understand: {answer}; report it with the output of: systemctl --version',
    'The answer has a form that no supported systemd (239 or newer) uses.',
    'Report the message together with `systemctl --version`.',
  ),
  'unit-name-invalid': defineFailureMessage(
    '"{unit}" is not a valid unit name: it needs a type, such as .service, and no spaces',
    'A unit name needs a type, such as `.service`, and has no spaces.',
    'Correct the name where it is written.',
  ),
  'daemons-unseen': defineNotice(
    'the state of the daemons is unknown: {reason}',
    'systemd did not answer, so `muster status` shows the last run only.',
    'Look up the code in the reason with `muster explain`.',
  ),

  // These messages concern the reports of runs. None of them makes a run fail.
  'reports-unreadable': defineFailureMessage(
    'the reports in {folder} cannot be read: {reason}',
    'This user may not read the folder, or its disk is broken.',
    'Run the command as root. Check `ls -ld /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  ),
  'no-report': defineFailureMessage(
    'no finished run is recorded in {folder}; see whether one is in progress: muster status',
    'No run has finished on this node since muster was installed, or none could be saved. A dry run leaves no report.',
    '`muster up` makes a report. For a run in progress, see `muster status`.',
  ),
  'boot-not-kept': defineFailureMessage(
    '{what}; see: muster report --list',
    'muster did not run in that boot, or the boot is older than the 50 that are kept.',
    '`muster report --list` shows the boots that are kept.',
  ),
  'run-not-kept': defineFailureMessage(
    'there is no run {name} in {boot}, which has {has}; see: muster report --list',
    'The boot had fewer runs, or the run is older than the 20 that are kept of each boot.',
    '`muster report --list` shows the runs that are kept.',
  ),
  'nothing-to-compare': defineFailureMessage(
    'there is nothing to compare with: {why}; see: muster report --list',
    'A comparison needs a run of another boot. `--compare all` uses only runs that were started in the same way and, like this one, started services or did not.',
    '`muster report --list` shows what is kept. `muster report --compare -1` compares with the previous boot, whatever happened in it.',
  ),
  'compared-with-itself': defineFailureMessage(
    '{boot} cannot be compared with itself: name another boot; see: muster report --list',
    '`--boot` and `--compare` name the same boot.',
    'Name another boot. `muster report --list` shows them.',
  ),
  'report-not-kept': defineNotice(
    'the report could not be saved: {reason}; until the next run starts, muster report still shows it',
    '/var/lib/muster is full or read-only. The run itself is not affected.',
    'Check `df /var/lib/muster` and `findmnt -T /var/lib/muster`.',
  ),
  'record-skipped': defineNotice(
    '{file} is skipped: {reason}',
    'The file is damaged, may not be read, or was written by a newer muster. The other reports are shown.',
    'Nothing, or delete the file.',
  ),
  'runs-skipped': defineNotice(
    '{file}: {lost} of {all} runs are damaged and are not shown',
    'A crash or a broken disk has damaged part of the file.',
    'Nothing.',
  ),
  'record-not-removed': defineNotice(
    'the old report {file} could not be removed, which does no harm: {reason}',
    'The disk is read-only or broken. Nothing depends on the old report.',
    'Check `ls -l /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  ),
  'records-unlisted': defineNotice(
    'earlier reports are not shown, because their folder cannot be read: {reason}',
    'This user may not read the folder, or its disk is broken.',
    'Run the command as root. Check `ls -ld /var/lib/muster/boots`.',
  ),
  'state-unwritable': defineNotice(
    'muster status and muster skip cannot see this run, because {file} cannot be written: {reason}',
    '/run is full or read-only. The run continues.',
    'Check `df /run`. To follow the run: `journalctl -b -u muster`.',
  ),
  'run-unseen': defineNotice(
    'the state of the run in progress cannot be read: {reason}',
    'This user may not read the file of the run in progress.',
    'Run the command as root. Check `ls -l /run/muster`.',
  ),
  'report-earlier-boot': defineNotice(
    'this report is from an earlier boot ({boot}), because no run has finished in this one; for the state now: muster status',
    'The newest report comes from an earlier boot. In a report as text, the message stands at the top as `NOTE`.',
    '`muster status` shows whether a run started in this boot.',
  ),
  'report-of-start': defineNotice(
    'this is run {shown}, which started the cluster; later runs found it running; for the last one: muster report --run {last}',
    'A `muster up` on a running node starts nothing, so its report would say nothing about the start.',
    'Nothing. `muster report --list` shows all runs, and the formats for programs give the last one.',
  ),
  'report-older': defineNotice(
    'the run started at {begun} {what}, so it has no final report; see how far it got: muster status',
    'The newer run is still in progress, or was killed before it could save its report.',
    '`muster status` shows how far it got.',
  ),
  'release-untold': defineNotice(
    'the node was released, but the journal does not say by whom',
    '`systemd-cat` could not write to the journal.',
    'Record the release elsewhere if your site needs that.',
  ),
};
