/** The verbs that set a node up: init, install, uninstall and schema. */
import type { Config } from '../config/config.ts';
import { keepValid, readLastValid } from '../config/last-valid.ts';
import { surroundings } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { readConfig } from '../config/read-config.ts';
import { diskLimit, loadOrExplain } from '../control/load.ts';
import { tryLock } from '../control/take-lock.ts';
import { isClusterDisabled } from '../gate/enabled.ts';
import { timedOut } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import { formatDuration } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import { exitStatus } from '../messages/exit-status.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { isAlarming, type NextBoot } from '../outlook/next-boot.ts';
import { Page } from '../report/text/layout.ts';
import { renderNextBoot, warningAfterInstall } from '../report/text/next-boot.ts';
import { addFindings } from '../report/text/report.ts';
import { hasDropIns, refreshDropIns } from '../setup/drop-ins.ts';
import { example, manPages, schemas } from '../setup/embedded.ts';
import { gather } from '../setup/init/evidence.ts';
import { propose } from '../setup/init/propose.ts';
import { install as putInPlace } from '../setup/install.ts';
import { configPath, isStarterFile, layoutOf } from '../setup/layout.ts';
import { migrate } from '../setup/migrate.ts';
import type { InstallContext } from '../setup/steps.ts';
import { uninstall as putBack } from '../setup/uninstall.ts';
import { noteGoodStart } from '../checks/boot/good-start.ts';
import { look } from '../checks/node-facts.ts';
import { toSwitchOn } from '../checks/starters/advice.ts';
import { checkOtherStarters, describeOtherStarters, findOtherStarters } from '../checks/starters/findings.ts';
import { askNextBoot } from '../status/next-boot.ts';
import { load } from '../status/node-files.ts';
import { SystemdError } from '../systemd/systemd.ts';
import { ChangeLog, inPastTense } from './change-log.ts';
import { misplaced, type Call } from './context.ts';

/**
 * Writes a first muster.yaml from this node's configuration. It starts nothing, and replaces an edited file only with
 * `--force`.
 */
export async function init(
  call: Call<{ force?: boolean; stdout?: boolean; requireStorage?: boolean }>,
): Promise<number> {
  const { stdout, force, format, requireStorage = false } = call.options;
  const file = call.givenFile ?? configPath;
  if (!stdout && !call.givenFile) expectRoot(call, `muster init writes ${file}`, 'muster init --stdout');
  if (!stdout && !force && (await isEdited(call, file))) throw new UserError('file-exists', { file });

  return call.interruptible(signal =>
    call.withPortsToLook(async ports => {
      const layout = await layoutOf(ports.files, call.system.program());
      const { text, taken, choice } = propose(await gather(ports, signal), layout.schema, { requireStorage });
      const sources = [{ file, text }];
      const { config, diagnostics } = readConfig(sources);
      if (diagnostics) throw new UserError('init-invalid', { problems: printDiagnostics(diagnostics, sources) });

      const findings = await checkStartersForInit(config, ports, signal);
      taken.forEach(call.say);
      signal.throwIfAborted();
      call.print({ schema: 'muster.init/1', file, taken, text, findings });
      if (!stdout) {
        await ports.files.write(file, text, 0o644).catch(throwInWords);
        call.say(`wrote ${file}; add what only you know; then: muster plan`);
      } else if (format === 'text') call.console.out(text);
      choice.forEach(call.say);
      printFindings(call, findings);
      return exitStatus.success;
    }),
  );
}

/** `muster init` also works if systemd does not answer, and has said so already. */
async function checkStartersForInit(config: Config, ports: Ports, signal: AbortSignal): Promise<Finding[]> {
  try {
    return await checkOtherStarters(look(config, ports, { signal }), { ...ports, signal });
  } catch (error) {
    if (error instanceof SystemdError) return [];
    throw error;
  }
}

/** True if muster.yaml exists and differs from the default file that the package or `muster install` puts there. */
async function isEdited({ host: { files } }: Call, file: string): Promise<boolean> {
  if ((await files.entry(file)) === undefined) return false;
  return file !== configPath || !isStarterFile((await files.read(file)) ?? '', example);
}

/**
 * An invocation of `muster install` with its options. A package upgrade passes `--migrate` to adapt the installation to
 * the new version. `--refresh` only rewrites the systemd drop-ins that muster generates from muster.yaml, and also runs
 * when pacemaker stops.
 */
type InstallCall = Call<{ dryRun?: boolean; migrate?: boolean; refresh?: boolean }>;

/** Makes muster start the cluster at boot. Starts and stops nothing. */
export function install(call: InstallCall): Promise<number> {
  if (call.options.migrate) return migrateOffline(call);
  if (call.options.refresh)
    return call.withPortsToLook(ports => refresh(call, ports).then(() => exitStatus.success, throwInWords));

  return changeInstallation(call, 'install', async (installing, ports) => {
    const config = await configToInstall(call);
    const { signal } = new AbortController();
    // Search first, because afterwards nothing shows that the daemons ran while they were disabled.
    const others = await findOtherStarters(look(config, ports), { ...ports, signal });
    await putInPlace(config, installing, others.starters.map(toSwitchOn));
    const findings = await describeOtherStarters(others, look(config, ports));
    if (call.options.dryRun) return { exitCode: exitStatus.success, findings };

    await keepFile(call);
    await noteGoodStart(config, ports);
    const nextBoot = await askNextBoot(call, config, { ports, signal, isThorough: true });
    // Succeed even if the node would not start after a reboot, because a system image is built without its storage.
    return { exitCode: exitStatus.success, nextBoot, findings, isDisabled: await isClusterDisabled(config, ports) };
  });
}

function printFindings(call: Call, findings: readonly Finding[] = []): void {
  const shown = findings.filter(({ severity }) => !call.options.quiet || severity !== 'note');
  if (shown.length === 0) return;
  const page = new Page(call.errStyle);
  addFindings(page, shown);
  call.console.err(`\n${String(page)}`);
}

function printNextBoot(call: Call, { nextBoot, isDisabled }: Changed): void {
  if (!nextBoot || (call.options.quiet && !isAlarming(nextBoot))) return;
  if (!isDisabled && ['starts', 'unknown'].includes(nextBoot.outcome))
    call.say('from the next boot on, muster starts the cluster; after that boot, see: muster report');
  call.console.err(renderNextBoot(nextBoot, call.errStyle));
  call.console.err(warningAfterInstall(nextBoot));
}

/** Takes muster out of the boot, and leaves the cluster enabled. Starts and stops nothing. */
export function uninstall(call: InstallCall): Promise<number> {
  return changeInstallation(call, 'uninstall', async installing => ({
    exitCode: (await putBack(installing)) ? exitStatus.success : exitStatus.failure,
  }));
}

/**
 * Regenerates muster's systemd drop-ins from muster.yaml, or from its last valid copy if it is invalid. Throws
 * InstallError.
 */
async function refresh(call: Call, ports: Ports): Promise<void> {
  if (!call.usesBootFile || !(await hasDropIns(ports.files))) return;
  const config = (await load(call)).config ?? (await readLastValid(ports.files));
  if (config) await refreshDropIns(config, installContext(call, ports, inPastTense(call.say)));
}

/**
 * Regenerates muster's systemd drop-ins, because muster.yaml may have changed while the run waited. A failure only
 * prints a notice.
 */
export async function refreshAfterRun(call: Call, ports: Ports): Promise<void> {
  const refreshing = refresh(call, ports).then(() => undefined, messageOf);
  const failure = await call.within(diskLimit, refreshing);
  if (failure === undefined) return;
  const reason = failure === timedOut ? `that did not end within ${formatDuration(diskLimit)}` : failure;
  call.notice('drop-ins-unwritten', { reason });
}

/**
 * Adapts an existing installation to this version of muster. It uses neither systemd nor /proc, because a package may
 * be upgraded in a chroot.
 */
async function migrateOffline(call: Call): Promise<number> {
  const lock = await takeInstallLock(call);

  try {
    await migrate(await configToInstall(call), {
      ...call.host,
      say: inPastTense(line => call.console.out(`${line}\n`)),
    });
    await keepFile(call);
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
async function configToInstall(call: Call): Promise<Config> {
  if ((await call.host.files.type(configPath)) !== undefined) return loadOrExplain(call);
  const { config } = readConfig([{ file: configPath, text: example }], undefined, await surroundings(call.host.files));
  if (!config) throw new Error('the starter file is not valid');
  return config;
}

/** Saves a copy of a valid muster.yaml. A later boot uses the copy if an edit has made muster.yaml invalid. */
async function keepFile(call: Call): Promise<void> {
  const { config, sources } = await load(call);
  if (config) await keepValid(sources, call.host.files).catch(logError);
}

interface Changed {
  readonly exitCode: number;
  readonly nextBoot?: NextBoot | undefined;
  readonly findings?: readonly Finding[];
  /** True if the cluster is disabled, so that any start at boot is not muster's. */
  readonly isDisabled?: boolean;
}

type Work = (installing: InstallContext, ports: Ports) => Promise<Changed>;

/**
 * Runs the `work` of `muster install` or `muster uninstall`. It first checks for root and takes the lock that keeps two
 * of these commands from running at once.
 */
async function changeInstallation(call: InstallCall, verb: 'install' | 'uninstall', work: Work): Promise<number> {
  const { dryRun = false } = call.options;
  const command = `muster ${verb}`;
  if (!call.usesBootFile)
    throw misplaced('--user and --config', `${command} is about the boot of this machine, which reads ${configPath}`);
  if (!dryRun) expectRoot(call, `${command} changes what systemd starts at boot`, `${command} --dry-run`);

  const lock = dryRun ? undefined : await takeInstallLock(call);
  const log = new ChangeLog(call, dryRun);
  let changed: Changed | undefined;

  try {
    changed = await call
      .withPorts(ports => work(installContext(call, ports, log.say, dryRun), ports))
      .catch(throwInWords);
    return changed.exitCode;
  } finally {
    lock?.release();
    // Print the summary of changes even after a failure, because the listed steps have been done.
    log.end();
    if (changed && dryRun) call.console.err('dry run: nothing was changed\n');
    if (changed) printNextBoot(call, changed);
    printFindings(call, changed?.findings);
    call.print({
      schema: `muster.${verb}/1`,
      dryRun,
      steps: log.lines,
      nextBoot: changed?.nextBoot,
      findings: changed?.findings,
    });
  }
}

export function expectRoot({ system }: Call, what: string, look: string): void {
  if (system.userId !== 0) throw new UserError('needs-root', { what, look });
}

/**
 * Rethrows a system error, such as a failed write, as the message `install-failed`. A bug in muster keeps its stack
 * trace.
 */
export function throwInWords(error: unknown): never {
  const isBug = error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
  if (!(error instanceof Error) || error instanceof UserError || isBug) throw error;
  throw new UserError('install-failed', { reason: error.message });
}

export function installContext(
  { system }: Call,
  ports: Ports,
  say: InstallContext['say'],
  dryRun = false,
): InstallContext {
  const fill = (page: string) => page.replace('@version@', system.identity().version.replaceAll('-', '\\-'));
  const pages = () => Promise.resolve({ command: fill(manPages.command), file: fill(manPages.file) });
  return { ...ports, program: system.program(), manPages: pages, dryRun, say };
}

/**
 * Takes a lock, because two simultaneous runs of `muster install` or `uninstall` could overwrite each other's record of
 * changes.
 */
async function takeInstallLock(call: Call): Promise<{ release(): void }> {
  const lock = await tryLock(call, `${call.system.folders('system').runtime}/install.lock`, '');
  if (!lock.acquired) throw new UserError('install-in-progress');
  return lock;
}

/**
 * Prints the JSON Schema of muster.yaml, or of a scenario file for `muster rehearse`, so that editors can validate
 * them.
 */
export function schema({ console }: Call, [of = 'file']: readonly string[]): number {
  console.out(of === 'file' ? schemas.file : schemas.scenario);
  return exitStatus.success;
}
