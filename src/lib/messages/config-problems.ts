import type { ExplainedMessage } from './entry.ts';

/** Every kind of mistake that muster reports in a prerequisites file, by code. */
export const configProblemCatalogue = {
  'unreadable-file': {
    words: 'the file does not exist or cannot be read',
    cause: 'The path is wrong, the disk is broken, or this user may not read the file.',
    remedy: 'Check the path with `ls -l`. `muster init` writes a first file.',
  },
  'untrusted-file': {
    words: 'users other than root can change the file',
    cause: 'Anyone who can write to the file can run commands as root, so a muster that runs as root refuses it.',
    remedy: 'Run the command at the end of the message.',
  },
  'too-large': {
    words: 'the file is too large',
    cause:
      'It has more than 512 KiB or more than 250,000 words and signs. An alias counts as everything it stands for.',
    remedy: 'Split it into files in `muster.d`.',
  },
  'not-text': {
    words: 'the file is not text',
    cause: 'It is binary, compressed or in an unknown encoding, or it has control characters.',
    remedy: 'Save it again as UTF-8 text. UTF-16 from Windows: `iconv -f UTF-16LE -t UTF-8 FILE`.',
  },
  'empty-file': {
    words: 'the file is empty',
    cause: 'It has nothing but spaces and comments, which is rarely intended.',
    remedy: 'Run `muster init`. If nothing should be waited for, write `version: 1`.',
  },
  'yaml-syntax': {
    words: 'the text is not valid YAML',
    cause:
      'A quote or bracket is not closed, a line starts in the wrong column, there is a tab, or a template was not filled in.',
    remedy: 'Do what the line below the message says.',
  },
  'several-documents': {
    words: 'the file has a second document',
    cause: 'A line with `---` starts another document. muster reads one per file.',
    remedy: 'Remove the line, or move the second document to a file in `muster.d`.',
  },
  'duplicate-key': {
    words: 'a key or a list item appears twice',
    cause: 'YAML alone would silently use the last one.',
    remedy: 'Remove one of the two. The message names the line of the first.',
  },
  'bad-alias': {
    words: 'an alias refers to nothing',
    cause: '`*name` needs an `&name` earlier in the same file.',
    remedy: 'Write the value itself.',
  },
  'too-deep': {
    words: 'the file is nested too deeply',
    cause: 'Combinations such as `all:` and `any:` can be nested 5 deep.',
    remedy: 'Make some of the parts prerequisites of their own.',
  },
  'wrong-type': {
    words: 'a value has the wrong type',
    cause: 'There is text instead of a number or a list, or a prerequisite has a value without a kind.',
    remedy: 'Do what the line below the message says.',
  },
  'bad-value': {
    words: 'a value is not allowed here',
    cause: 'It is out of range, has a wrong unit, or is not one of the allowed words.',
    remedy: 'Use one of the values in the message.',
  },
  'unknown-key': {
    words: 'a key is not known here',
    cause: 'The key is misspelt or belongs somewhere else. muster never ignores a key.',
    remedy: 'The message suggests the nearest key and lists all that are allowed.',
  },
  'missing-key': {
    words: 'a key is missing',
    cause: 'The key has no default.',
    remedy: 'Add it.',
  },
  'bad-name': {
    words: 'a name has characters that are not allowed',
    cause: 'Names of prerequisites are typed in commands, and names of services are systemd units.',
    remedy: 'Use letters, digits, `-`, `_` and `.`. Write a unit as systemd prints it.',
  },
  'no-kind': {
    words: 'a prerequisite has nothing to wait for',
    cause: 'It has settings but no kind, such as `mount:` or `tcp:`.',
    remedy: 'Add one of the kinds in the message, or move the settings into their entry.',
  },
  'two-kinds': {
    words: 'a prerequisite has two kinds',
    cause: 'Each prerequisite waits for one thing.',
    remedy: 'Split it into two, or make both parts of an `all:`.',
  },
  'unknown-kind': {
    words: 'there is no such kind of prerequisite',
    cause: 'The kind is misspelt, or is the name that another tool uses.',
    remedy: 'Use one of the kinds in the message.',
  },
  'not-polled': {
    words: '`every` or `backoff` is set for a kind that is not polled',
    cause: 'systemd or the kernel reports every change of this kind, so muster does not poll it.',
    remedy: 'Remove the key.',
  },
  'not-of-parts': {
    words: 'a part has a setting that belongs to the whole prerequisite',
    cause: '`timeout`, `required`, `after` and similar keys apply to the prerequisite, not to a part of a combination.',
    remedy: 'Move the key out of the part.',
  },
  'only-ready': {
    words: 'corosync would wait for something that only the cluster provides',
    cause: 'Cluster resources start after pacemaker.',
    remedy:
      'Name the entry only in `requires:` of a service after pacemaker, or wait for the storage or network under the resource.',
  },
  'duplicate-service': {
    words: 'a service is listed twice',
    cause: 'muster starts each unit once.',
    remedy: 'Remove one of the two. The message names the line of the first.',
  },
  'service-order': {
    words: 'a service is in the wrong place',
    cause: 'pacemaker needs corosync, and cluster resources need pacemaker.',
    remedy: 'Move it as the message says.',
  },
  'service-role': {
    words: 'a service belongs to another type of node',
    cause: 'A remote node runs pacemaker_remote, and neither corosync nor pacemaker.',
    remedy: 'Remove the service that this node does not run.',
  },
  'unknown-prerequisite': {
    words: 'no prerequisite has this name',
    cause: '`after` or `requires` names something that is in none of the files, or a unit that has several entries.',
    remedy: 'The message suggests the nearest name.',
  },
  'after-cycle': {
    words: 'prerequisites wait for each other',
    cause: 'Their `after` settings form a circle, so none of them could ever be checked.',
    remedy: 'Remove one name from an `after`.',
  },
  'reserved-name': {
    words: 'muster uses this name itself',
    cause: 'The prerequisites that muster adds by itself have reserved names.',
    remedy: 'Choose another name. `implicit: false` turns off the one that muster adds.',
  },
  'too-many': {
    words: 'there are more than muster shows or accepts',
    cause: 'The file has more than 100 problems, or there are more than 5,000 prerequisites.',
    remedy: 'Fix the first problems. Often that fixes others too.',
  },
} as const satisfies Readonly<Record<string, ExplainedMessage>>;
