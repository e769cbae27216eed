import { exitStatus } from '../../lib/messages/exit-status.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { replaceControlCharactersPerLine } from '../../lib/text/terminal-text.ts';
import type { Report, ReportedPrerequisite } from '../../report/json-report.ts';
import { isNeededByDaemon } from '../../start/run/ending.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { resolvePrerequisiteNames } from '../shared/prerequisite-names.ts';
import { createNeedsRootError } from '../shared/usage-errors.ts';
import {
  describeRunProgress,
  findCurrentRun,
  selectSkippablePrerequisites,
  sendSkipRequests,
} from './skip-requests.ts';

/** Makes the current run stop waiting for these prerequisites, and waits until it has done so. */
export async function runSkipCommand(context: CommandContext, namesOrUnits: readonly string[]): Promise<number> {
  const what = 'muster skip changes what the current run waits for';
  if (!context.isPrivileged) throw createNeedsRootError(what, 'muster status');

  const { report: before, key } = await findCurrentRun(context);
  const names = resolvePrerequisiteNames(namesOrUnits, before.prerequisites, 'the current run');
  const asked = selectSkippablePrerequisites(context, before, names);

  return context.interruptible(async signal => {
    const after = asked.length > 0 ? await sendSkipRequests(context, asked, key, signal) : before;
    const skipped = after.prerequisites.filter(({ name, state }) => asked.includes(name) && state === 'skipped');
    const now = describeRunProgress(after);
    const text = () =>
      replaceControlCharactersPerLine(
        [...skipped.map(prerequisite => describeSkipped(prerequisite, after)), now, ''].join('\n'),
      );
    context.print({ schema: 'muster.skip/1', skipped: skipped.map(({ name }) => name), now }, { text });
    return exitStatus.success;
  });
}

function describeSkipped(skipped: ReportedPrerequisite, { findings }: Report): string {
  const { name, required, requiredBy } = skipped;
  if (isNeededByDaemon(skipped, findings))
    return `skipped ${name}, but the daemons need it themselves, so expect their start to fail or hang`;
  if (!required) return `skipped ${name}, which is optional`;
  const whoStarts = requiredBy.length > 0 ? joinNames(requiredBy) : 'corosync and pacemaker';
  return `skipped ${name}, although it is required; ${whoStarts} will start without it, and whatever needs it may fail on this node`;
}
