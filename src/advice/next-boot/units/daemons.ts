/** Checks that the programs of the daemons would load, accept their options, and reach their state. */
import { basename, dirname } from 'node:path';
import { findCorosyncConfPath, parseCorosyncConfSections, readCorosyncConf } from '../../../cluster/corosync-conf.ts';
import { cibPath } from '../../../cluster/pacemaker/cib.ts';
import { corosync, pacemaker } from '../../../cluster/unit-names.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { splitQuotedWords } from '../../../lib/text/quoted-words.ts';
import type { CommandResult } from '../../../system/ports.ts';
import { parseEnvironmentFile } from '../../../system/systemd/environment-file.ts';
import { listSettingValues } from '../../../system/systemd/unit-file.ts';
import { createNextBootWarning } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import { trackAsCacheInputs, type NextBootContext } from '../context.ts';
import { runCorosyncWithoutLogging } from '../corosync/run-without-logs.ts';
import { getTransportAndCrypto } from '../corosync/running-settings.ts';
import { runWithDailyCache } from '../daily-cache.ts';
import { extractFirstOutputLine, readToolOutput, runForecastTool } from '../run-tool.ts';
import {
  isExecutableFile,
  listUnitEnvironmentFiles,
  listUnitsNeededAtBoot,
  parseUnitStartCommands,
  readUnitFromDisk,
  type UnitNeededAtBoot,
} from './needed-units.ts';
import { describeMissingUserOrGroup } from './unit-settings.ts';

/** Returns the variables that a unit would start with. Its files override `Environment=`. */
async function readSavedUnitEnvironment(
  unit: Pick<UnitNeededAtBoot, 'sections'>,
  node: NextBootContext,
): Promise<ReadonlyMap<string, string>> {
  const words = listSettingValues(unit.sections, 'Service', 'Environment').flatMap(line => splitQuotedWords(line));
  const texts = await Promise.all(listUnitEnvironmentFiles(unit).map(path => node.saved.read(path)));
  return parseEnvironmentFile([...words.map(word => word.replaceAll(/["']/g, '')), ...texts].join('\n'));
}

export async function checkCorosyncOptions(node: NextBootContext): Promise<CheckOutcome> {
  if (!node.services.includes(corosync)) return checkNotApplicable;
  const unit = await readUnitFromDisk(corosync, node);
  const [program = '', ...words] =
    parseUnitStartCommands(unit).find(([first = '']) => /bin\/corosync$/.test(first)) ?? [];
  const environment = await readSavedUnitEnvironment(unit, node);
  const line = words.join(' ').replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => environment.get(name) ?? '');
  const options = line.split(/\s+/).filter(word => word !== '' && word !== '-f');
  // The prerequisite corosync-config tests corosync without options.
  if (options.length === 0) return checkNotApplicable;

  const remedy = `correct them in ${listUnitEnvironmentFiles(unit).at(-1) ?? corosync}`;
  const refuse = (message: string) => failedWithAlarms(createNextBootWarning('would-not-start', message, remedy));
  const named = `its options ${options.join(' ')}`;
  if (options.some(option => /^-f?[tv]/.test(option))) return refuse(`corosync would exit at once with ${named}`);

  const path = await findCorosyncConfPath(node.files);
  const text = (await node.files.read(path)) ?? '';
  const isAlarm = ({ exitCode }: CommandResult) => exitCode !== 0;
  const cacheRequest = { key: 'corosync options', paths: [program, path], values: options, isAlarm };
  const result = await runWithDailyCache(cacheRequest, node, () =>
    runCorosyncWithoutLogging([program, '-t', ...options], { path, text }, node),
  );
  if (result.exitCode === 0) return checkPassed;
  if (result.stderr.includes('usage:')) return refuse(`corosync refuses ${named}: ${extractFirstOutputLine(result)}`);
  return inconclusiveOutcome(`corosync -t fails with ${named}: ${extractFirstOutputLine(result)}`);
}

const subdaemons = ['based', 'fenced', 'execd', 'attrd', 'schedulerd', 'controld'].map(name => `pacemaker-${name}`);
const reinstall = 'finish the upgrade, or reinstall its package';

export async function checkDaemonLibraries(node: NextBootContext): Promise<CheckOutcome> {
  const helpers = node.services.includes(pacemaker) ? await findSubdaemonPaths(node) : [];
  const [gone] = await flatMapAsync(helpers, async path => ((await isExecutableFile(path, node)) ? [] : [path]));
  if (gone !== undefined)
    return failedWithAlarms(
      createNextBootWarning(
        'would-not-start',
        `pacemaker needs ${gone}, which is missing or not executable`,
        reinstall,
      ),
    );

  // The site's own programs may find their libraries through their environment.
  const commands = (await listUnitsNeededAtBoot(node)).flatMap(parseUnitStartCommands).map(([program = '']) => program);
  const programs = [...commands.filter(path => /^\/usr\/sbin\/(corosync|pacemaker|sbd)/.test(path)), ...helpers];
  const binaries = await flatMapAsync(programs, async path =>
    (await node.saved.read(path, 2))?.startsWith('#!') ? [] : [path],
  );
  if (binaries.length === 0) return checkNotApplicable;

  const result = await runForecastTool(['ldd', '-r', ...binaries], node);
  const outcome = await judgeLoading(result, node);
  const knet = /(?<==> )\/\S+\/libknet\.so/.exec(result.stdout)?.[0];
  return outcome.status === 'passed' && knet !== undefined
    ? checkKnetModules(`${dirname(knet)}/kronosnet`, node)
    : outcome;
}

const loadingFault = /\S+ => not found|version \S+ not found|undefined symbol: \w+|(?<=loading shared libraries: ).*/;

async function judgeLoading(result: CommandResult, { files }: NextBootContext): Promise<CheckOutcome> {
  const libraries = result.stdout.match(/(?<==> )\/\S+/g) ?? [];
  await trackAsCacheInputs([...new Set(libraries.map(dirname))], files);
  const fault = loadingFault.exec(result.stdout + result.stderr)?.[0].replace(' =>', '');
  if (fault !== undefined)
    return failedWithAlarms(
      createNextBootWarning('would-not-start', `a daemon of the cluster would not load: ${fault}`, reinstall),
    );
  if (result.exitCode === 0) return checkPassed;

  // ldd prints the name of each program, and under it the libraries with their addresses.
  const unread = /^(\/\S+):$(?!\n.*\(0x)/m.exec(result.stdout)?.[1] ?? 'a daemon of the cluster';
  return inconclusiveOutcome(`ldd cannot read ${unread}, so it may be damaged`);
}

/** knet loads its modules for encryption and compression only when corosync starts, so `corosync -t` misses them. */
async function checkKnetModules(folder: string, node: NextBootContext): Promise<CheckOutcome> {
  const sections = parseCorosyncConfSections((await readCorosyncConf(node.files)) ?? '').filter(
    ({ path }) => path === 'totem',
  );
  const totem = new Map(sections.flatMap(({ values }) => [...values].map(([key, value]) => [`totem.${key}`, value])));
  const protocol = getTransportAndCrypto(totem);
  const crypto = protocol['crypto_hash'] === 'none' ? 'none' : (totem.get('totem.crypto_model') ?? 'nss');
  const names = [`crypto_${crypto}`, `compress_${totem.get('totem.knet_compression_model') ?? 'none'}`];
  const modules = names.filter(name => !name.endsWith('_none')).map(name => `${folder}/${name}.so`);
  if (protocol['transport'] !== 'knet' || modules.length === 0) return checkPassed;

  const [missing] = await flatMapAsync(modules, async path => ((await node.files.entry(path)) ? [] : [path]));
  if (missing !== undefined)
    return inconclusiveOutcome(`corosync.conf needs a module of knet, but ${missing} does not exist`);
  return judgeLoading(await runForecastTool(['ldd', ...modules], node), node);
}

async function findSubdaemonPaths({ files }: NextBootContext): Promise<string[]> {
  for (const folder of ['/usr/libexec/pacemaker', '/usr/lib/pacemaker']) {
    if ((await files.list(folder))?.some(name => subdaemons.includes(name)))
      return subdaemons.map(name => `${folder}/${name}`);
  }
  return [];
}

/** pacemaker corrects the owner of its folders at each start, but not that of the files in them. */
export async function checkCibAccess(node: NextBootContext): Promise<CheckOutcome> {
  const entry = node.services.includes(pacemaker) ? await node.files.entry(cibPath) : undefined;
  if (entry === undefined) return checkNotApplicable;
  const account = await describeMissingUserOrGroup('hacluster', undefined, node);
  if (account !== undefined)
    return failedWithAlarms(
      createNextBootWarning('would-not-start', `pacemaker would not start: ${account}`, 'restore that user'),
    );

  const [user, group] = (await readToolOutput(['stat', '--format=%U %G', cibPath], node)).trim().split(' ');
  if (group === undefined) return inconclusiveOutcome(`stat does not report the owner of ${cibPath}`);
  const hasUserAccess = user === 'hacluster' && (entry.mode & 0o600) !== 0;
  const hasGroupAccess = group === 'haclient' && (entry.mode & 0o060) !== 0;
  if (hasUserAccess || hasGroupAccess) return checkPassed;
  const message = `pacemaker would not start, because hacluster may not write its ${basename(cibPath)}`;
  return failedWithAlarms(
    createNextBootWarning(
      'would-not-start',
      message,
      `give it back: chown -R hacluster:haclient /var/lib/pacemaker && chmod 600 ${cibPath}`,
    ),
  );
}

/** A site that always joins in standby has the variable in the running pacemaker too. */
export async function checkStandbyStartState(node: NextBootContext): Promise<CheckOutcome> {
  const unit = await readUnitFromDisk(node.lastDaemon, node);
  const state = (await readSavedUnitEnvironment(unit, node)).get('PCMK_node_start_state');
  if (state?.toLowerCase() !== 'standby' || node.config.stack.standby !== 'keep') return checkPassed;
  // Without a running pacemaker, the check of the changed files names a new variable.
  if (!node.isClusterUp) return checkNotApplicable;

  const { service } = await node.ports.systemd.details(node.lastDaemon);
  if (/node_start_state=standby/i.test((await node.files.read(`/proc/${service?.mainPid ?? 0}/environ`)) ?? ''))
    return checkPassed;
  const remedy = `unless you want that, remove it from ${listUnitEnvironmentFiles(unit)[0] ?? node.lastDaemon}`;
  const effect = { is: 'stays-down', summary: 'this node would be in standby' } as const;
  return failedWithAlarms(
    createNextBootWarning(
      'would-be-standby',
      'PCMK_node_start_state=standby is new since the start of pacemaker',
      remedy,
      effect,
    ),
  );
}
