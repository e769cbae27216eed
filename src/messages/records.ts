import { failure, notice } from './entry.ts';

/** Reports of runs. None of these messages makes a run fail. */
export const recordMessages = {
  'reports-unreadable': failure(
    'the reports in {folder} cannot be read: {reason}',
    'This user may not read the folder, or its disk is broken.',
    'Run the command as root. Check `ls -ld /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  ),
  'no-report': failure(
    'no finished run is recorded in {folder}; see whether one is in progress: muster status',
    'No run has finished on this node since muster was installed, or none could be saved. A dry run leaves no report.',
    '`muster up` makes a report. For a run in progress, see `muster status`.',
  ),
  'boot-not-kept': failure(
    '{what}; see: muster report --list',
    'muster did not run in that boot, or the boot is older than the 50 that are kept.',
    '`muster report --list` shows the boots that are kept.',
  ),
  'run-not-kept': failure(
    'there is no run {name} in {boot}, which has {has}; see: muster report --list',
    'The boot had fewer runs, or the run is older than the 20 that are kept of each boot.',
    '`muster report --list` shows the runs that are kept.',
  ),
  'nothing-to-compare': failure(
    'there is nothing to compare with: {why}; see: muster report --list',
    'A comparison needs a run of another boot. `--compare all` uses only runs that were started in the same way and, like this one, started services or did not.',
    '`muster report --list` shows what is kept. `muster report --compare -1` compares with the previous boot, whatever happened in it.',
  ),
  'compared-with-itself': failure(
    '{boot} cannot be compared with itself: name another boot; see: muster report --list',
    '`--boot` and `--compare` name the same boot.',
    'Name another boot. `muster report --list` shows them.',
  ),
  'report-not-kept': notice(
    'the report could not be saved: {reason}; until the next run starts, muster report still shows it',
    '/var/lib/muster is full or read-only. The run itself is not affected.',
    'Check `df /var/lib/muster` and `findmnt -T /var/lib/muster`.',
  ),
  'record-skipped': notice(
    '{file} is skipped: {reason}',
    'The file is damaged, may not be read, or was written by a newer muster. The other reports are shown.',
    'Nothing, or delete the file.',
  ),
  'runs-skipped': notice(
    '{file}: {lost} of {all} runs are damaged and are not shown',
    'A crash or a broken disk has damaged part of the file.',
    'Nothing.',
  ),
  'record-not-removed': notice(
    'the old report {file} could not be removed, which does no harm: {reason}',
    'The disk is read-only or broken. Nothing depends on the old report.',
    'Check `ls -l /var/lib/muster/boots` and `findmnt -T /var/lib/muster/boots`.',
  ),
  'records-unlisted': notice(
    'earlier reports are not shown, because their folder cannot be read: {reason}',
    'This user may not read the folder, or its disk is broken.',
    'Run the command as root. Check `ls -ld /var/lib/muster/boots`.',
  ),
  'state-unwritable': notice(
    'muster status and muster skip cannot see this run, because {file} cannot be written: {reason}',
    '/run is full or read-only. The run continues.',
    'Check `df /run`. To follow the run: `journalctl -b -u muster`.',
  ),
  'run-unseen': notice(
    'the state of the run in progress cannot be read: {reason}',
    'This user may not read the file of the run in progress.',
    'Run the command as root. Check `ls -l /run/muster`.',
  ),
  'report-earlier-boot': notice(
    'this report is from an earlier boot ({boot}), because no run has finished in this one; for the state now: muster status',
    'The newest report comes from an earlier boot. In a report as text, the message stands at the top as `NOTE`.',
    '`muster status` shows whether a run started in this boot.',
  ),
  'report-older': notice(
    'this is an earlier report: the run started at {begun} {what}; see how far it got: muster status',
    'The newer run is still in progress, or was killed before it could save its report.',
    '`muster status` shows how far it got.',
  ),
  'release-untold': notice(
    'the node was released, but the journal does not say by whom',
    '`systemd-cat` could not write to the journal.',
    'Record the release elsewhere if your site needs that.',
  ),
};
