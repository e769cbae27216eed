/**
 * Installs muster on a node that may be off, with the steps of `muster install` itself. A node has no systemd then, so
 * every service counts as an ordinary one without an order of its own. test/tiers/node/install/deploy.test.ts compares the two.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createNodeFacts, type NodeFactsPorts } from '../../../../src/advice/checks/node-facts.ts';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { generateDropIns, planDropInSteps } from '../../../../src/commands/install/drop-ins.ts';
import { unitFileTemplates, unitShellScripts } from '../../../../src/commands/install/embedded/texts.ts';
import {
  configPath,
  fillUnitTemplate,
  getScriptInstallPath,
  manualInstallPaths,
} from '../../../../src/commands/install/layout.ts';
import {
  emptyInstallRecord,
  planInstallRecordWrites,
  runInstallSteps,
} from '../../../../src/commands/install/steps/steps.ts';
import { createOfflineUnitEnabler } from '../../../../src/commands/install/steps/unit-files.ts';
import { systemClock } from '../../../../src/system/host/clock.ts';
import { planBootTakeover } from '../../../../src/commands/install/takeover.ts';
import type { Config } from '../../../../src/config/config.ts';
import { detectOptionalServices } from '../../../../src/config/load/load-config.ts';
import { parseConfig } from '../../../../src/config/parse/parse-config.ts';
import { hostFiles } from '../../../../src/system/host/files/files.ts';
import type { CommandRunner, FileSystemPort } from '../../../../src/system/ports.ts';
import { decodeUnit } from '../../../../src/system/systemd/properties.ts';
import { executable, nodeFolder, type LabNode } from '../../../harnesses/lab/lab-node.ts';
import { run } from '../../../harnesses/lab/run.ts';

const launcher = `#!/bin/sh\nexec ${executable} "$@"\n`;

/** As a package leaves a node: the program and its units are there, and nothing is enabled. */
export async function unpack(node: LabNode): Promise<void> {
  await node.write(manualInstallPaths.command, launcher, 0o755);
  for (const [name, text] of Object.entries(unitShellScripts))
    await node.write(getScriptInstallPath(name), text, 0o755);
  for (const [name, text] of Object.entries(unitFileTemplates))
    await node.write(`${manualInstallPaths.unitFolder}/${name}`, fillUnitTemplate(text, manualInstallPaths));
}

/** The rest of `muster install`, for the file that the node has now. It counts from the next boot on. */
export async function installAtBoot(node: LabNode): Promise<void> {
  const context = { files: filesOf(node), commands: systemctlOf(node), printProgress: () => undefined, dryRun: false };
  const config = await configOf(node, context.files);
  const dropIns = await generateDropIns(
    createNodeFacts(config, { files: context.files, systemd: ordinaryUnitsOf(node) }),
    systemClock,
  );
  const dropInSteps = await planDropInSteps(dropIns, context.files);
  const options = { record: emptyInstallRecord, dropInSteps, unitFiles: createOfflineUnitEnabler(context) };
  const { steps, changes } = await planBootTakeover(config, options, context);
  const [, end] = planInstallRecordWrites(context.files, emptyInstallRecord, changes);
  await runInstallSteps([...steps, end], context);
  // pcs enables corosync too. The node that stands in for SLES is the one without that link.
  if (config.services.some(({ unit }) => unit === corosync))
    await options.unitFiles.enable(corosync).catch(() => undefined);
}

/** A test may boot an invalid file, which an administrator would have written after the installation. */
async function configOf(node: LabNode, files: FileSystemPort): Promise<Config> {
  const around = await detectOptionalServices(files);
  const read = (text: string) => parseConfig([{ file: configPath, text }], undefined, around).config;
  return read(await node.read(configPath)) ?? read('version: 1\n')!;
}

function ordinaryUnitsOf({ root }: LabNode): NodeFactsPorts['systemd'] {
  const loadStateOf = (name: string): string =>
    ['etc', 'lib'].some(folder => existsSync(join(root, folder, 'systemd/system', name))) ? 'loaded' : 'not-found';
  return {
    unit: name => Promise.resolve(decodeUnit(name, { LoadState: 'loaded', After: ['basic.target'] })),
    list: names => Promise.resolve(names.map(name => decodeUnit(name, { LoadState: loadStateOf(name) }))),
    settings: () => Promise.resolve(undefined),
    order: () => Promise.resolve([]),
  };
}

function filesOf({ root }: LabNode): FileSystemPort {
  const onDisk = Object.entries(hostFiles).map(([name, method]) => [
    name,
    (path: string, ...rest: unknown[]) => (method as (...all: unknown[]) => unknown)(join(root, path), ...rest),
  ]);
  return Object.fromEntries(onDisk) as FileSystemPort;
}

function systemctlOf({ box, name }: LabNode): CommandRunner {
  return {
    async run(argv) {
      const onDisk = argv.map(word => (word === '--root=/' ? `--root=${nodeFolder(name)}/root` : word));
      const { exitCode, stdout, stderr } = await run(box.argv(onDisk));
      return { exitCode, stdout, stderr, signal: undefined, timedOut: false, spawnError: undefined };
    },
    follow: () => Promise.reject(new Error('an installation follows no command')),
  };
}
