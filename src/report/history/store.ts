/**
 * Stores the runs of this boot and of earlier ones. Each boot has one file, `<boot id>.json`, in muster's own folder.
 */
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import { logError } from '../../lib/debug-log.ts';
import type { MessageCodeAndValues } from '../../lib/messages/catalogue.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { getPrivateCopyPath, readReportFile, writeReportFile } from '../files/private-logs.ts';
import { parseJsonOrUndefined, reportSchema, type Report } from '../json-report.ts';

/** muster keeps this many of the newest runs of a boot, and this many of the newest boots. */
export const maxStoredRunsPerBoot = 20;
const maxStoredBoots = 50;

export interface BootRecord {
  readonly schema: 'muster.boot/1';
  readonly bootId: string;
  /** The runs in the order in which they ran. There is always at least one. */
  readonly runs: readonly Report[];
}

const schema = z.looseObject({
  schema: z.literal('muster.boot/1'),
  bootId: z.string(),
  runs: z.array(z.unknown()).check(z.minLength(1)),
});

/**
 * Matches a boot id as the kernel writes it. muster names the files of stored runs only after such ids, and ignores
 * files with other names.
 */
const bootIdPattern = /^[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}$/;

/** Matches the name of the temporary file that muster leaves behind if it is killed while it stores a report. */
const temporaryPattern = /^\.(.*\.json|order)\.\d+\.\d+\.tmp$/;

/**
 * This file names the files of the boots, the newest first, because their times mislead once the clock is set back. It
 * has no extension, so that a script that reads `*.json` gets only boots.
 */
const orderName = 'order';
const orderSchema = z.array(z.string());

export interface RunHistoryStore {
  readonly files: Pick<FileSystemPort, 'list' | 'entry' | 'read' | 'write' | 'remove'>;
  readonly folder: string;
  /** Warns the user that a stored report cannot be read, written or removed. muster then continues without it. */
  readonly notice: (...message: MessageCodeAndValues) => void;
}

/**
 * Appends a finished run to the file of its boot, and removes the oldest runs and boots beyond the limits. If the run
 * cannot be stored, it warns and returns false.
 */
export async function appendRunToHistory(history: RunHistoryStore, report: Report): Promise<boolean> {
  const { files, folder, notice } = history;
  const { bootId } = report;
  if (!bootIdPattern.test(bootId)) {
    notice('report-not-kept', { reason: `${JSON.stringify(bootId)} is not a boot id` });
    return false;
  }

  const name = `${bootId}.json`;
  // The new run is appended, so that a retry or a manual `muster up` does not replace the first run of the boot. The
  // earlier runs are not validated here, because validating twenty large reports takes 100 MB of memory.
  const earlier = (await readUnvalidatedRecord(history, name))?.runs ?? [];
  if (isDeepStrictEqual(earlier.at(-1), report)) return true;
  const record = { schema: 'muster.boot/1', bootId, runs: [...earlier, report].slice(-maxStoredRunsPerBoot) };

  try {
    await writeReportFile(files, `${folder}/${name}`, record);
  } catch (error) {
    notice('report-not-kept', { reason: `${name} cannot be written: ${getErrorMessage(error)}` });
    return false;
  }

  const names = await listNewestFirst(history);
  await removeOldBoots(history, names, name);
  await saveOrder(history, names, name);
  return true;
}

/** Returns the newest of all stored runs. */
export async function readLastRun(history: RunHistoryStore): Promise<Report | undefined> {
  for (const name of (await listNewestFirst(history)).filter(isRecordName)) {
    const record = await readRecord(history, name);
    if (record) return record.runs.at(-1);
  }
  return undefined;
}

/** Reads the last boot in which muster.service ran. Returns its run that started the cluster, or else its last run. */
export async function readLastBootRun(history: RunHistoryStore): Promise<Report | undefined> {
  for (const name of (await listNewestFirst(history)).filter(isRecordName)) {
    const runs = (await readRecord(history, name))?.runs.filter(({ trigger }) => trigger === 'boot') ?? [];
    // Prefer the boot's first run that got as far as starting corosync. A later `systemctl restart muster` says less
    // about the boot, because somebody may have fixed things by hand before it.
    if (runs.length > 0) return runs.find(({ gateMs }) => gateMs !== null) ?? runs.at(-1);
  }
  return undefined;
}

/** Returns all stored boots, the newest first. */
export async function readStoredBoots(history: RunHistoryStore): Promise<BootRecord[]> {
  const names = (await listNewestFirst(history)).filter(isRecordName);
  const records = await Promise.all(names.map(name => readRecord(history, name)));
  return records.filter(record => record !== undefined);
}

async function readRecord(history: RunHistoryStore, name: string): Promise<BootRecord | undefined> {
  const file = await readUnvalidatedRecord(history, name);
  if (!file) return undefined;

  const runs = file.runs.flatMap(run => reportSchema.safeParse(run).data ?? []);
  const lost = file.runs.length - runs.length;
  if (runs.length === 0) history.notice('record-skipped', { file: name, reason: invalidRecordReason });
  else if (lost > 0) history.notice('runs-skipped', { file: name, lost: String(lost), all: String(file.runs.length) });
  return runs.length === 0 ? undefined : { schema: 'muster.boot/1', bootId: file.bootId, runs };
}

/** Reads the file of a boot without validating its runs, so any of them may be damaged. */
async function readUnvalidatedRecord(
  history: RunHistoryStore,
  name: string,
): Promise<z.output<typeof schema> | undefined> {
  const skip = (reason: string) => history.notice('record-skipped', { file: name, reason });
  const reading = readReportFile(history.files, `${history.folder}/${name}`);
  const text = await reading.catch((error: unknown) => skip(getErrorMessage(error)));
  if (text === undefined) return undefined;

  const file = schema.safeParse(parseJsonOrUndefined(text));
  if (!file.success) skip(invalidRecordReason);
  return file.data;
}

const invalidRecordReason = "it is not a record of muster's (schema muster.boot/1), or damaged";

async function removeOldBoots(history: RunHistoryStore, names: readonly string[], justWritten: string): Promise<void> {
  const others = names.filter(name => isRecordName(name) && name !== justWritten);
  const halfWritten = names.filter(name => temporaryPattern.test(name));
  const old = others.slice(maxStoredBoots - 1);
  const copies = old.map(getPrivateCopyPath).filter(name => names.includes(name));
  for (const name of [...copies, ...old, ...halfWritten]) {
    try {
      await history.files.remove(`${history.folder}/${name}`);
    } catch (error) {
      history.notice('record-not-removed', { file: name, reason: getErrorMessage(error) });
    }
  }
}

async function saveOrder(history: RunHistoryStore, names: readonly string[], justWritten: string): Promise<void> {
  // If the folder could not be listed, the new order would lack all other boots.
  if (!names.includes(justWritten)) return;
  const order = [justWritten, ...names.filter(name => isRecordName(name) && name !== justWritten)];
  if (isDeepStrictEqual(order, await readOrder(history))) return;
  await history.files.write(`${history.folder}/${orderName}`, `${JSON.stringify(order)}\n`).catch(logError);
}

async function readOrder({ files, folder }: RunHistoryStore): Promise<string[]> {
  const text = await files.read(`${folder}/${orderName}`).catch(logError);
  if (text === undefined) return [];
  return orderSchema.safeParse(parseJsonOrUndefined(text)).data ?? [];
}

/**
 * Lists the names of the files in the folder of stored runs, the newest first. A file that the saved order lacks was
 * written after it, as by an earlier version of muster. Such files come first, in the order of their times.
 */
async function listNewestFirst(history: RunHistoryStore): Promise<string[]> {
  const [names, order] = await Promise.all([listByModificationTime(history), readOrder(history)]);
  return names.toSorted((a, b) => order.indexOf(a) - order.indexOf(b));
}

async function listByModificationTime({ files, folder, notice }: RunHistoryStore): Promise<string[]> {
  try {
    const found = ((await files.list(folder)) ?? []).map(async name => {
      const entry = await files.entry(`${folder}/${name}`);
      return entry?.type === 'file' || entry?.type === 'symlink' ? [{ name, modifiedMs: entry.modifiedAt }] : [];
    });
    const all = (await Promise.all(found)).flat();
    return all.sort((a, b) => b.modifiedMs - a.modifiedMs).map(({ name }) => name);
  } catch (error) {
    notice('records-unlisted', { reason: getErrorMessage(error) });
    return [];
  }
}

function isRecordName(name: string): boolean {
  return name.endsWith('.json') && bootIdPattern.test(name.slice(0, -'.json'.length));
}
