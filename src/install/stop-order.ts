import { stopOrderPath } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { unitsToStopLater } from '../plan/checks/stop-order-check.ts';
import { look, type Sight } from '../plan/sight.ts';
import { textFile, type DesiredFile } from './desired-file.ts';
import { planFile, planRemoval } from './file-steps.ts';
import { emptyRecord, readRecord, writeRecord, type FileRecord } from './record.ts';
import { runSteps, type InstallContext } from './step.ts';

/** Returns the drop-in that makes systemd stop storage and network after pacemaker; undefined if it is not needed. */
export async function stopOrderFile(sight: Sight): Promise<DesiredFile | undefined> {
  const units = await unitsToStopLater(sight);
  if (units.length === 0) return undefined;
  const lines = [
    '# Written by muster from its prerequisites file: at power-off systemd',
    '# stops these only after pacemaker, which may need them to stop its resources.',
    '[Unit]',
    ...units.map(name => `After=${name}`),
  ];
  return textFile({
    path: stopOrderPath,
    what: 'the stop order',
    mode: 0o644,
    text: `${lines.join('\n')}\n`,
    mayBeEdited: true,
  });
}

/** Writes and records only the stop order. Throws InstallError. */
export async function applyStopOrder(config: Config, context: InstallContext): Promise<void> {
  const { tree, systemd, say } = context;
  const record = (await readRecord(tree)) ?? emptyRecord;
  const known = record.files.find(({ path }) => path === stopOrderPath);
  const desired = await stopOrderFile(look(config, context));
  const change = desired
    ? await planFile(tree, desired, known)
    : {
        intent: known,
        result: undefined,
        ...(known ? await planRemoval(tree, known) : { step: undefined, kept: false }),
      };
  if (change.kept) say(`keep ${stopOrderPath}, because it was edited`);
  if (!change.step) return;
  const remember = (file: FileRecord | undefined, complete: boolean) => {
    const others = record.files.filter(({ path }) => path !== stopOrderPath);
    return writeRecord(tree, { ...record, complete, files: [...others, ...(file ? [file] : [])] });
  };
  await runSteps(
    [
      { line: undefined, run: () => remember(change.intent, false) },
      change.step,
      { line: 'reload the unit files of systemd', run: () => systemd.reload() },
      { line: undefined, run: () => remember(change.result, record.complete) },
    ],
    context,
  );
}
