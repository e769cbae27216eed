import { misuse } from './entry.ts';

/** Wrong usage. Nothing was changed. */
export const usageMessages = {
  'needs-root': misuse(
    '{what}: run it as root, or only look with: {look}',
    'This command changes what runs, what is enabled, or a file under /etc. Only root may do that.',
    'Run it with `sudo`. The command at the end of the message only looks and needs no root.',
  ),
  'option-misplaced': misuse(
    '{what}: leave out {options}',
    'The option has no meaning together with the rest of the command line.',
    'Leave it out. `muster VERB --help` shows which options go together.',
  ),
  'by-hand-only': misuse(
    '--recover restarts daemons and cannot be used at boot: remove it from the unit, and run it in a shell',
    '`--recover` asks before it restarts daemons. At boot nobody can answer, and a restart at every boot would hide the real fault.',
    'Remove `--recover` from the unit and use it in a shell.',
  ),
  'no-terminal': misuse(
    '--recover asks before it restarts anything, and there is no terminal: run it in one, or add --yes',
    'The question before a restart needs a terminal on stdin and stderr. A pipe, cron and `ssh` without `-t` have none.',
    'Run it in a terminal, or add `--yes`. `--dry-run` shows what it would do.',
  ),
  'no-shell': misuse(
    'muster completion needs the name of a shell: bash, zsh or fish',
    'Each shell has its own completion script.',
    'Name the shell. `muster completion --help` shows where each shell looks for the script.',
  ),
  'unknown-name': misuse(
    'no such {what}: {names}',
    'The name is misspelt or stands in another file, or the run in progress started with an older version of the file. Nothing was done, not even for the names that exist.',
    'Use one of the names in the message.',
  ),
  'option-value': misuse(
    '{option} needs {what}, not {given}',
    'muster cannot read the value. Times need a unit (`500ms`, `30s`, `2min`, `1h`), and numbers are whole.',
    'Write the value as the message says.',
  ),
  'value-missing': misuse(
    '{option} needs a value: {option} <{what}>',
    'The option is the last word of the command line, so its value is missing.',
    'Add the value. `muster VERB --help` shows what is allowed.',
  ),
  'argument-missing': misuse(
    '{verb} needs at least one {what}; see: {verb} --help',
    'The command acts on names, and none was given.',
    'Add a name. For `muster skip`, `muster status` shows what the run waits for.',
  ),
  'arguments-left': misuse(
    '{verb} takes {most}: leave out {extra}',
    'There are more words than the command takes. A value with a space in it needs quotes.',
    'Remove the extra words. `muster VERB --help` shows what the command takes.',
  ),
  'wrong-usage': misuse(
    '{reason}; see: muster --help',
    'muster does not understand the command line, for the reason in the message.',
    '`muster VERB --help` shows what the command takes, with examples.',
  ),
  'boot-name': misuse(
    'no boot matches {name}: use {what}; see: muster report --list',
    '`--boot` takes 0 for this boot, -1 for the previous one and so on, or the start of a boot id.',
    '`muster report --list` shows the boots that are kept.',
  ),
  'boot-ambiguous': misuse(
    '{name} matches {count} boots: type more of the boot id; see: muster report --list',
    'Several boot ids start with these characters.',
    'Type more of the id. `muster report --list` shows all of them.',
  ),
  'run-name': misuse(
    'there is no run {name}: use 1 (the oldest one kept of that boot) to {most}',
    '`--run` counts the runs of one boot. 1 is the oldest one that is kept.',
    '`muster report --list` shows the runs.',
  ),
  'file-exists': misuse(
    '{file} already exists and was not changed; to replace it: muster init --force; to compare first: muster init --stdout',
    '`muster init` replaces a file only if it is the starter file and nobody has changed it.',
    'Compare it with `muster init --stdout`. `muster init --force` replaces it.',
  ),
  'explore-alone': misuse(
    '--explore makes its own scenarios: remove it or {option}',
    '`--explore` makes up random events for the node, so the other option would have no effect.',
    'Remove one of the two options.',
  ),
  'scenario-unreadable': misuse(
    'the scenario {file} cannot be read: {reason}',
    'The file given with `--scenario` does not exist, is not a regular file, or may not be read.',
    'Check the path. It is relative to the current directory.',
  ),
};
