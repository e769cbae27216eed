import type { Config } from '../config/config.ts';
import { keepValid } from '../config/last-valid.ts';
import { surroundings } from '../config/load-config.ts';
import { readConfig } from '../config/read-config.ts';
import { loadOrExplain } from '../control/load.ts';
import { isClusterDisabled } from '../gate/enabled.ts';
import { logError } from '../lib/debug-log.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { example } from '../setup/embedded.ts';
import { install as installMuster } from '../setup/install.ts';
import { configPath } from '../setup/layout.ts';
import { migrate } from '../setup/migrate.ts';
import { noteGoodStart } from '../checks/boot/good-start.ts';
import { look } from '../checks/node-facts.ts';
import { toSwitchOn } from '../checks/starters/advice.ts';
import { describeOtherStarters, findOtherStarters } from '../checks/starters/findings.ts';
import { askNextBoot } from '../status/next-boot.ts';
import { load } from '../status/node-files.ts';
import { inPastTense } from './change-log.ts';
import type { Call } from './call.ts';
import type { VerbOptions } from './verbs.ts';
import { changeInstallation, takeInstallLock, throwInWords } from './change-installation.ts';
import { refreshInstalledDropIns } from './refresh.ts';

/**
 * Makes muster start the cluster at boot. Starts and stops nothing. A package upgrade passes `--migrate`. `--refresh`
 * only rewrites the drop-ins that muster generates from muster.yaml, and also runs when pacemaker stops.
 */
export function runInstallCommand(context: Call<VerbOptions<'install'>>): Promise<number> {
  if (context.options.migrate) return migrateOffline(context);
  if (context.options.refresh)
    return context.withReadOnlyPorts(ports =>
      refreshInstalledDropIns(context, ports).then(() => exitStatus.success, throwInWords),
    );

  return changeInstallation(context, 'install', async (installing, ports) => {
    const config = await loadConfigOrExample(context);
    const { signal } = new AbortController();
    // Search first, because afterwards nothing shows that the daemons ran while they were disabled.
    const others = await findOtherStarters(look(config, ports), { ...ports, signal });
    await installMuster(config, installing, others.starters.map(toSwitchOn));
    const findings = await describeOtherStarters(others, look(config, ports));
    if (context.options.dryRun) return { exitCode: exitStatus.success, findings };

    await saveValidFile(context);
    await noteGoodStart(config, ports);
    const nextBoot = await askNextBoot(context, config, { ports, signal, isThorough: true });
    // Succeed even if the node would not start after a reboot, because a system image is built without its storage.
    return { exitCode: exitStatus.success, nextBoot, findings, isDisabled: await isClusterDisabled(config, ports) };
  });
}

/**
 * Adapts an existing installation to this version of muster. It uses neither systemd nor /proc, because a package may
 * be upgraded in a chroot.
 */
async function migrateOffline(
  context: Pick<Call, 'system' | 'host' | 'console' | 'givenFile' | 'printError'>,
): Promise<number> {
  const lock = await takeInstallLock(context.system);

  try {
    await migrate(await loadConfigOrExample(context), {
      ...context.host,
      printProgress: inPastTense(line => context.console.out(`${line}\n`)),
    });
    await saveValidFile(context);
    return exitStatus.success;
  } catch (error) {
    return throwInWords(error);
  } finally {
    lock.release();
  }
}

/**
 * Reads muster.yaml, or the built-in default if there is none. Refuses an invalid file, because no boot could use it.
 */
async function loadConfigOrExample(
  context: Pick<Call, 'system' | 'host' | 'givenFile' | 'printError'>,
): Promise<Config> {
  if ((await context.host.files.type(configPath)) !== undefined) return loadOrExplain(context);
  const { config } = readConfig(
    [{ file: configPath, text: example }],
    undefined,
    await surroundings(context.host.files),
  );
  if (!config) throw new Error('the starter file is not valid');
  return config;
}

/** Saves a copy of a valid muster.yaml. A later boot uses the copy if an edit has made muster.yaml invalid. */
async function saveValidFile(context: Pick<Call, 'system' | 'host' | 'givenFile'>): Promise<void> {
  const { config, sources } = await load(context);
  if (config) await keepValid(sources, context.host.files).catch(logError);
}
