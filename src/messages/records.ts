import type { Entry } from './entry.ts';

/** Reports of runs. None of these messages makes a run fail. */
export const recordMessages = {
  'reports-unreadable': {
    exit: 1,
    words: 'the reports in {folder} cannot be read: {reason}',
    cause: 'This user may not read the folder, or its disk is broken.',
    remedy: 'Run the command as root. Check `ls -ld /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  },
  'no-report': {
    exit: 1,
    words: 'no finished run is recorded in {folder}; see whether one is in progress: muster status',
    cause:
      'No run has finished on this node since muster was installed, or none could be saved. A dry run leaves no report.',
    remedy: '`muster up` makes a report. For a run in progress, see `muster status`.',
  },
  'boot-not-kept': {
    exit: 1,
    words: '{what}; see: muster report --list',
    cause: 'muster did not run in that boot, or the boot is older than the 50 that are kept.',
    remedy: '`muster report --list` shows the boots that are kept.',
  },
  'run-not-kept': {
    exit: 1,
    words: 'there is no run {name} in {boot}, which has {has}; see: muster report --list',
    cause: 'The boot had fewer runs, or the run is older than the 20 that are kept of each boot.',
    remedy: '`muster report --list` shows the runs that are kept.',
  },
  'nothing-to-compare': {
    exit: 1,
    words: 'there is nothing to compare with: {why}; see: muster report --list',
    cause:
      'A comparison needs a run of another boot. `--compare all` uses only runs that were started in the same way and, like this one, started services or did not.',
    remedy:
      '`muster report --list` shows what is kept. `muster report --compare -1` compares with the previous boot, whatever happened in it.',
  },
  'compared-with-itself': {
    exit: 1,
    words: '{boot} cannot be compared with itself: name another boot; see: muster report --list',
    cause: '`--boot` and `--compare` name the same boot.',
    remedy: 'Name another boot. `muster report --list` shows them.',
  },
  'report-not-kept': {
    exit: null,
    words: 'the report could not be saved: {reason}; until the next run starts, muster report still shows it',
    cause: '/var/lib/muster is full or read-only. The run itself is not affected.',
    remedy: 'Check `df /var/lib/muster` and `findmnt -T /var/lib/muster`.',
  },
  'record-skipped': {
    exit: null,
    words: '{file} is skipped: {reason}',
    cause: 'The file is damaged, may not be read, or was written by a newer muster. The other reports are shown.',
    remedy: 'Nothing, or delete the file.',
  },
  'runs-skipped': {
    exit: null,
    words: '{file}: {lost} of {all} runs are damaged and are not shown',
    cause: 'A crash or a broken disk has damaged part of the file.',
    remedy: 'Nothing.',
  },
  'record-not-removed': {
    exit: null,
    words: 'the old report {file} could not be removed, which does no harm: {reason}',
    cause: 'The disk is read-only or broken. Nothing depends on the old report.',
    remedy: 'Check `ls -l /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  },
  'records-unlisted': {
    exit: null,
    words: 'earlier reports are not shown, because their folder cannot be read: {reason}',
    cause: 'This user may not read the folder, or its disk is broken.',
    remedy: 'Run the command as root. Check `ls -ld /var/lib/muster/boots`.',
  },
  'state-unwritable': {
    exit: null,
    words: 'muster status and muster skip cannot see this run, because {file} cannot be written: {reason}',
    cause: '/run is full or read-only. The run continues.',
    remedy: 'Check `df /run`. To follow the run: `journalctl -b -u muster`.',
  },
  'run-unseen': {
    exit: null,
    words: 'the state of the run in progress cannot be read: {reason}',
    cause: 'This user may not read the file of the run in progress.',
    remedy: 'Run the command as root. Check `ls -l /run/muster`.',
  },
  'report-earlier-boot': {
    exit: null,
    words:
      'this report is from an earlier boot ({boot}), because no run has finished in this one; for the state now: muster status',
    cause:
      'The newest report comes from an earlier boot. In a report as text, the message stands at the top as `NOTE`.',
    remedy: '`muster status` shows whether a run started in this boot.',
  },
  'report-older': {
    exit: null,
    words: 'this is an earlier report: the run started at {begun} {what}; see how far it got: muster status',
    cause: 'The newer run is still in progress, or was killed before it could save its report.',
    remedy: '`muster status` shows how far it got.',
  },
  'release-untold': {
    exit: null,
    words: 'the node was released, but the journal does not say by whom',
    cause: '`systemd-cat` could not write to the journal.',
    remedy: 'Record the release elsewhere if your site needs that.',
  },
} as const satisfies Readonly<Record<string, Entry>>;
