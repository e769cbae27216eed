import { createNodeFacts } from '../../advice/checks/node-facts.ts';
import { recordGoodStart } from '../../advice/next-boot/last-start/good-start.ts';
import { forecastNextBootIfPermitted } from '../../advice/next-boot/permitted-checks.ts';
import { describeOtherClusterStarters, findOtherClusterStarters } from '../../advice/start-scripts/findings.ts';
import { adviseEnablingStartScript } from '../../advice/start-scripts/remedies.ts';
import type { Config } from '../../config/config.ts';
import { detectOptionalServices } from '../../config/load/load-config.ts';
import { parseConfig } from '../../config/parse/parse-config.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import { areListedDaemonsDisabled } from '../../start/gate/cluster-enabled.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { loadConfigOrThrow, saveValidFile } from '../shared/require-config.ts';
import type { VerbOptions } from '../verbs.ts';
import { rethrowAsInstallFailure, runInstallOrUninstall, takeInstallLock } from './change-installation.ts';
import { createPastTenseChangePrinter } from './change-log.ts';
import { exampleConfigText } from './embedded/texts.ts';
import { installMuster } from './install-muster.ts';
import { configPath } from './layout.ts';
import { migrateInstallation } from './migrate.ts';
import { refreshInstalledDropIns } from './refresh.ts';

/**
 * Makes muster start the cluster at boot. Starts and stops nothing. A package upgrade passes `--migrate`. `--refresh`
 * only rewrites the drop-ins that muster generates from muster.yaml, and also runs when pacemaker stops.
 */
export function runInstallCommand(context: CommandContext<VerbOptions<'install'>>): Promise<number> {
  if (context.options.migrate) return migrateOffline(context);
  if (context.options.refresh)
    return context.withReadOnlyPorts(ports =>
      refreshInstalledDropIns(context, ports).then(() => exitStatus.success, rethrowAsInstallFailure),
    );

  return runInstallOrUninstall(context, 'install', async (installing, ports) => {
    const config = await loadConfigOrExample(context);
    const { signal } = new AbortController();
    // Search first, because afterwards nothing shows that the daemons ran while they were disabled.
    const others = await findOtherClusterStarters(createNodeFacts(config, ports), { ...ports, signal });
    await installMuster(config, installing, others.starters.map(adviseEnablingStartScript));
    const findings = await describeOtherClusterStarters(others, createNodeFacts(config, ports));
    if (context.options.dryRun) return { exitCode: exitStatus.success, findings };

    await saveValidFile(context);
    await recordGoodStart(config, ports);
    const nextBoot = await forecastNextBootIfPermitted(context, config, { ports, signal, isThorough: true });
    // Succeed even if the node would not start after a reboot, because a system image is built without its storage.
    return {
      exitCode: exitStatus.success,
      nextBoot,
      findings,
      isDisabled: await areListedDaemonsDisabled(config, ports),
    };
  });
}

/**
 * Adapts an existing installation to this version of muster. It uses neither systemd nor /proc, because a package may
 * be upgraded in a chroot.
 */
async function migrateOffline(
  context: Pick<CommandContext, 'system' | 'host' | 'console' | 'givenFile' | 'printError'>,
): Promise<number> {
  const lock = await takeInstallLock(context.system);

  try {
    await migrateInstallation(await loadConfigOrExample(context), {
      ...context.host,
      printProgress: createPastTenseChangePrinter(line => context.console.out(`${line}\n`)),
    });
    await saveValidFile(context);
    return exitStatus.success;
  } catch (error) {
    return rethrowAsInstallFailure(error);
  } finally {
    lock.release();
  }
}

/**
 * Reads muster.yaml, or the built-in default if there is none. Refuses an invalid file, because no boot could use it.
 */
async function loadConfigOrExample(
  context: Pick<CommandContext, 'system' | 'host' | 'givenFile' | 'printError'>,
): Promise<Config> {
  if ((await context.host.files.type(configPath)) !== undefined) return loadConfigOrThrow(context);
  const { config } = parseConfig(
    [{ file: configPath, text: exampleConfigText }],
    undefined,
    await detectOptionalServices(context.host.files),
  );
  if (!config) throw new Error('the starter file is not valid');
  return config;
}
