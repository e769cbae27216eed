/** The verbs that set a node up: init, install and uninstall. */
import { isClusterDisabled } from '../cluster/enabled.ts';
import type { Config } from '../config/config.ts';
import { keepValid, surroundings } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { readConfig } from '../config/read-config.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { example, manPages } from '../setup/embedded.ts';
import { gather } from '../setup/init/evidence.ts';
import { propose } from '../setup/init/propose.ts';
import { install as putInPlace } from '../setup/install.ts';
import { configPath, layoutOf, starterFile } from '../setup/layout.ts';
import { migrate } from '../setup/migrate.ts';
import type { InstallContext } from '../setup/steps.ts';
import { uninstall as putBack } from '../setup/uninstall.ts';
import { interruptible, withPorts, withPortsToLook, type CliContext, type CommonOptions } from './context.ts';
import { load, loadOrExplain } from './load.ts';
import { tryLock } from './take-lock.ts';

export interface InitOptions extends CommonOptions {
  readonly force?: boolean;
  readonly stdout?: boolean;
}

/** Writes a prerequisites file from what this node shows. Starts nothing and replaces nothing, unless forced to. */
export async function init(options: InitOptions, context: CliContext): Promise<number> {
  const { console, system } = context;
  const file = options.config === undefined ? configPath : system.absolute(options.config);
  if (options.stdout !== true) await refuseToReplace(file, options, context);
  return await interruptible(context, signal =>
    withPortsToLook(context, options, async ports => {
      const { schema } = await layoutOf(system.host.files, system.program());
      const { text, taken } = propose(await gather(ports, signal), schema);
      const source = { file, text };
      const { diagnostics } = readConfig([source]);
      if (diagnostics) throw new ToldError('init-invalid', { problems: printDiagnostics(diagnostics, [source]) });
      if (options.quiet !== true) for (const line of taken) console.err(`${line}\n`);
      signal.throwIfAborted();
      const json = options.format === 'json';
      if (json) console.out(`${JSON.stringify({ schema: 'muster.init/1', file, taken, text }, null, 2)}\n`);
      else if (options.stdout === true) console.out(text);
      if (options.stdout !== true) {
        await system.host.files.write(file, text, 0o644).catch((error: unknown) => {
          throw inWords(error);
        });
        if (options.quiet !== true)
          console.err(`wrote ${file}; add what only you know, such as your storage, then run: muster plan\n`);
      }
      return 0;
    }),
  );
}

/** Throws if somebody has written the file that is there. A starter file may be replaced. */
async function refuseToReplace(file: string, { config, force }: InitOptions, { system }: CliContext): Promise<void> {
  if (system.userId !== 0 && config === undefined)
    throw new ToldError('needs-root', { what: `muster init writes ${file}`, look: 'muster init --stdout' });
  if (force === true || (await system.host.files.entry(file)) === undefined) return;
  // The starter file of a package, or of `muster install`, that nobody has touched: nothing is lost.
  const starter = starterFile(example, await layoutOf(system.host.files, system.program()));
  if (file !== configPath || (await system.host.files.read(file)) !== starter)
    throw new ToldError('file-exists', { file });
}

export interface InstallOptions extends CommonOptions {
  readonly dryRun?: boolean;
  /** Set when the package is upgraded. */
  readonly migrate?: boolean;
}

/** Makes muster start the cluster at boot. Starts and stops nothing. */
export async function install(options: InstallOptions, context: CliContext): Promise<number> {
  if (options.migrate === true) return await migrateOffline(options, context);
  return await changeInstallation('install', options, context, async ports => {
    const config = await configToInstall(context, options);
    await putInPlace(config, ports);
    if (options.dryRun === true) return 0;
    await keepFile(context, options);
    if (options.quiet !== true && !(await isClusterDisabled(config, ports.files)))
      context.console.err('from the next boot on, muster starts the cluster; after that boot, see: muster report\n');
    return 0;
  });
}

/** Works without systemd and /proc, because a package may be upgraded in a chroot. */
async function migrateOffline(options: InstallOptions, context: CliContext): Promise<number> {
  const { console, system } = context;
  const release = await takeInstallLock(context);
  try {
    const config = await configToInstall(context, options);
    await migrate(config, { ...system.host, say: line => console.out(`${line}\n`) });
    await keepFile(context, options);
    return 0;
  } catch (error) {
    throw inWords(error);
  } finally {
    release();
  }
}

/** Keeps the file for a later boot that finds a mistake in the current one. */
async function keepFile(context: CliContext, options: CommonOptions): Promise<void> {
  const { config, sources } = await load(context, options);
  if (config) await keepValid(sources, context.system.host.files).catch(() => undefined);
}

/** Checks permissions, takes the lock and reports errors for both install and uninstall. */
export async function changeInstallation(
  verb: 'install' | 'uninstall',
  options: InstallOptions,
  context: CliContext,
  change: (installing: InstallContext) => Promise<number>,
): Promise<number> {
  const { console, system } = context;
  const dryRun = options.dryRun === true;
  if (options.user === true || options.config !== undefined) {
    throw new ToldError('option-misplaced', {
      what: `muster ${verb} is about the boot of this machine, which reads ${configPath}`,
      options: '--user and --config',
    });
  }
  if (system.userId !== 0 && !dryRun) {
    throw new ToldError('needs-root', {
      what: `muster ${verb} changes what systemd starts at boot`,
      look: `muster ${verb} --dry-run`,
    });
  }
  const release = dryRun ? () => undefined : await takeInstallLock(context);
  const json = options.format === 'json';
  const steps: string[] = [];
  const say = (line: string) => {
    steps.push(line);
    if (!json && options.quiet !== true) console.out(`${line}\n`);
  };
  try {
    const code = await withPorts(context, options, ports => change(installContext(context, ports, say, dryRun)));
    if (dryRun) console.err('dry run: nothing was changed\n');
    return code;
  } catch (error) {
    throw inWords(error);
  } finally {
    release();
    // Print this even after a failure, because the listed steps have been done.
    if (json) console.out(`${JSON.stringify({ schema: `muster.${verb}/1`, dryRun, steps }, null, 2)}\n`);
  }
}

/** An error of the system becomes a message. A bug in muster keeps its stack trace. */
export function inWords(error: unknown): unknown {
  const isBug = error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
  if (!(error instanceof Error) || error instanceof ToldError || isBug) return error;
  return new ToldError('install-failed', { reason: error.message });
}

export function installContext(
  { system }: CliContext,
  ports: Ports,
  say: (line: string) => void,
  dryRun = false,
): InstallContext {
  const { systemd, files, commands } = ports;
  const fill = (page: string) => page.replace('@version@', system.identity().version.replaceAll('-', '\\-'));
  return {
    systemd,
    files,
    commands,

    program: system.program(),
    manPages: () => Promise.resolve({ command: fill(manPages.command), file: fill(manPages.file) }),
    dryRun,
    say,
  };
}

/** Two installations at the same time could lose what the other one recorded. */
async function takeInstallLock({ system }: CliContext): Promise<() => void> {
  const lock = await tryLock(`${system.folders('system').runtime}/install.lock`, '', system);
  if (!lock.acquired) throw new ToldError('install-in-progress');
  return () => lock.release();
}

/** Without a file, the starter file is used. An invalid file is refused, because the node could not start its cluster with it. */
async function configToInstall(context: CliContext, options: CommonOptions): Promise<Config> {
  if ((await context.system.host.files.type(configPath)) !== undefined) return await loadOrExplain(context, options);
  const { files } = context.system.host;
  const { config } = readConfig([{ file: configPath, text: example }], undefined, await surroundings(files));
  if (!config) throw new Error('the starter file is not valid');
  return config;
}

/** Restores the autostart from before muster. Starts and stops nothing. */
export async function uninstall(options: InstallOptions, context: CliContext): Promise<number> {
  return await changeInstallation('uninstall', options, context, async installing =>
    (await putBack(installing)) ? 0 : 1,
  );
}
