/** The files that `muster install` writes: the program and the stop order. */
import { stopOrderPath } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { fileSchema } from '../config/json-schema.ts';
import { guardUnit as guardUnitName } from '../engine/guard.ts';
import { look, type Sight } from '../findings/sight.ts';
import { unitsToStopLater } from '../findings/units.ts';
import type { Files, Program } from '../ports.ts';
import { guardProgram, guardUnit, unit } from './embedded.ts';
import { byHand, filled, manFolder, unitName } from './layout.ts';
import {
  copyOf,
  emptyRecord,
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  runSteps,
  textFile,
  writeRecord,
  type DesiredFile,
  type FileRecord,
  type InstallContext,
} from './steps.ts';

type Bundle = Extract<Program, { readonly form: 'bundle' }>;

const bundlePath = `${byHand.folder}/muster.mjs`;
const runtimePath = `${byHand.folder}/node`;
const distributionRuntime = '/usr/bin/node';

/** Lists the files of an installation by hand, in a safe order. Throws InstallError. */
export async function programFiles({
  files,
  program,
  manPages,
}: Pick<InstallContext, 'files' | 'program' | 'manPages'>): Promise<DesiredFile[]> {
  const pages = await manPages();
  return [
    ...(await commandFiles(files, program)),
    textFile({
      path: byHand.schema,
      what: 'the JSON Schema of the prerequisites file, for editors',
      mode: 0o644,
      text: `${JSON.stringify(fileSchema(), null, 2)}\n`,
      mayBeEdited: false,
    }),
    manPage('man8/muster.8', 'the man page of muster', pages.command),
    manPage('man5/muster.yaml.5', 'the man page of the prerequisites file', pages.file),
    textFile({
      path: `${byHand.folder}/muster-guard`,
      what: 'the rejoin guard',
      mode: 0o755,
      text: guardProgram,
      mayBeEdited: false,
    }),
    unitFile(guardUnitName, 'the unit of the rejoin guard', guardUnit),
    unitFile(unitName, 'the boot unit', unit),
  ];
}

function manPage(name: string, what: string, text: string): DesiredFile {
  const path = `${manFolder}/${name}`;
  return textFile({ path, what, mode: 0o644, text, mayBeEdited: false });
}

function unitFile(name: string, what: string, text: string): DesiredFile {
  const path = `${byHand.unitFolder}/${name}`;
  return textFile({ path, what, mode: 0o644, text: filled(text, byHand), mayBeEdited: true });
}

async function commandFiles(files: Files, program: Program): Promise<DesiredFile[]> {
  switch (program.form) {
    case 'executable':
      return [await copyOf(files, program.executable, { path: byHand.command, what: 'the program', mode: 0o755 })];
    case 'bundle':
      return await bundleFiles(files, program);
    case 'source':
      throw new InstallError('not-built');
  }
}

async function bundleFiles(files: Files, { bundle, runtime }: Bundle): Promise<DesiredFile[]> {
  const own = (await files.realPath(runtime)) ?? runtime;
  // Use the distribution's Node.js, because it gets security updates. Copy any other, because it may be removed.
  const shared = own === (await files.realPath(distributionRuntime));
  const launcher = `#!/bin/sh\n# Written by muster install.\nexec ${shared ? distributionRuntime : runtimePath} ${bundlePath} "$@"\n`;
  return [
    await copyOf(files, bundle, { path: bundlePath, what: 'the program', mode: 0o644 }),
    ...(shared ? [] : [await copyOf(files, own, { path: runtimePath, what: 'Node.js', mode: 0o755 })]),
    textFile({ path: byHand.command, what: 'the command', mode: 0o755, text: launcher, mayBeEdited: false }),
  ];
}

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
  const { files, systemd, say } = context;
  const record = (await readRecord(files)) ?? emptyRecord;
  const known = record.files.find(({ path }) => path === stopOrderPath);
  const desired = await stopOrderFile(look(config, context));
  const change = desired
    ? await planFile(files, desired, known)
    : {
        intent: known,
        result: undefined,
        ...(known ? await planRemoval(files, known) : { step: undefined, kept: false }),
      };
  if (change.kept) say(`keep ${stopOrderPath}, because it was edited`);
  if (!change.step) return;
  const remember = (file: FileRecord | undefined, complete: boolean) => {
    const others = record.files.filter(({ path }) => path !== stopOrderPath);
    return writeRecord(files, { ...record, complete, files: [...others, ...(file ? [file] : [])] });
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
