/** The files that `muster install` writes: the program and the stop order. */
import { stopOrderPath } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { look, type Sight } from '../findings/sight.ts';
import { unitsToStopLater } from '../findings/units.ts';
import { guardProgram, guardUnit as guardUnitText, schemas, unit as bootUnitText } from './embedded.ts';
import { byHand, filled, manFolder, unitName } from './layout.ts';
import {
  emptyRecord,
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  recordSteps,
  reloadStep,
  runSteps,
  textFile,
  type DesiredFile,
  type InstallContext,
} from './steps.ts';

const bundlePath = `${byHand.folder}/muster.mjs`;
const runtimePath = `${byHand.folder}/node`;
const distributionRuntime = '/usr/bin/node';

/** Lists the files of an installation by hand, in a safe order. Throws InstallError. */
export async function programFiles(context: InstallContext): Promise<DesiredFile[]> {
  const manPages = await context.manPages();
  const unitFile = (name: string, what: string, text: string) =>
    textFile(`${byHand.unitFolder}/${name}`, what, filled(text, byHand));
  return [
    ...(await commandFiles(context)),
    textFile(byHand.schema, 'the JSON Schema of the prerequisites file, for editors', schemas.file),
    textFile(`${manFolder}/man8/muster.8`, 'the man page of muster', manPages.command),
    textFile(`${manFolder}/man5/muster.yaml.5`, 'the man page of the prerequisites file', manPages.file),
    textFile(`${byHand.folder}/muster-guard`, 'the rejoin guard', guardProgram, 0o755),
    { ...unitFile(guardUnit, 'the unit of the rejoin guard', guardUnitText), mayBeEdited: true },
    { ...unitFile(unitName, 'the boot unit', bootUnitText), mayBeEdited: true },
  ];
}

async function commandFiles({ files, program }: InstallContext): Promise<DesiredFile[]> {
  const copyOf = async (from: string, path: string, what: string, mode: number) => {
    const source = await files.digest(from);
    if (!source) throw new InstallError('program-gone', { file: from });
    return { path, what, mode, sha256: source.sha256, content: { copyOf: from } };
  };
  if (program.form === 'source') throw new InstallError('not-built');
  if (program.form === 'executable') return [await copyOf(program.executable, byHand.command, 'the program', 0o755)];
  const runtime = (await files.realPath(program.runtime)) ?? program.runtime;
  // Use the distribution's Node.js, because it gets security updates. Copy any other, because it may be removed.
  const shared = runtime === (await files.realPath(distributionRuntime));
  const launcher = `#!/bin/sh\n# Written by muster install.\nexec ${shared ? distributionRuntime : runtimePath} ${bundlePath} "$@"\n`;
  return [
    await copyOf(program.bundle, bundlePath, 'the program', 0o644),
    ...(shared ? [] : [await copyOf(runtime, runtimePath, 'Node.js', 0o755)]),
    textFile(byHand.command, 'the command', launcher, 0o755),
  ];
}

/** The drop-in that makes systemd stop storage and network after pacemaker, if it is needed. */
export async function stopOrderFiles(sight: Sight): Promise<DesiredFile[]> {
  const lines = (await unitsToStopLater(sight)).map(name => `After=${name}`);
  const text = `# Written by muster from its prerequisites file: at power-off systemd
# stops these only after pacemaker, which may need them to stop its resources.
[Unit]
${lines.join('\n')}\n`;
  return lines.length > 0 ? [{ ...textFile(stopOrderPath, 'the stop order', text), mayBeEdited: true }] : [];
}

/** Writes and records only the stop order. Throws InstallError. */
export async function applyStopOrder(config: Config, context: InstallContext): Promise<void> {
  const { files, say } = context;
  const record = (await readRecord(files)) ?? emptyRecord;
  const known = record.files.find(({ path }) => path === stopOrderPath);
  const [desired] = await stopOrderFiles(look(config, context));
  const change = desired ? await planFile(files, desired, record) : known && (await planRemoval(files, known));
  if (change?.kept) say(`keep ${stopOrderPath}, because it was edited`);
  if (!change?.step) return;
  const [begin, end] = recordSteps(files, record, [change]);
  await runSteps([begin, change.step, reloadStep(context), end], context);
}
