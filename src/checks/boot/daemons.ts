/** Checks that the programs of the daemons would load, accept their options, and reach their state. */
import { basename, dirname } from 'node:path';
import { cibPath } from '../../cluster/cib.ts';
import { confSections, corosyncConfPath, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { corosync, pacemaker } from '../../cluster/units.ts';
import { runWithoutLogs } from '../../kinds/corosync-quiet.ts';
import { splitQuotedWords } from '../../lib/quoted-words.ts';
import { cachedDaily } from '../../outlook/daily-cache.ts';
import { askOwner, firstLineOf, outputOf } from '../../outlook/owners.ts';
import type { CommandResult } from '../../ports.ts';
import { variables } from '../../systemd/environment-file.ts';
import { valuesOf } from '../../systemd/unit-text.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { cannotKnow, failed, notApplicable, passed, type Outcome } from '../outcome.ts';
import { alarm } from '../result.ts';
import { trackAsCacheInputs, type BootNode } from './boot-node.ts';
import {
  environmentFilesOf,
  isExecutable,
  neededUnits,
  readUnit,
  startCommandsOf,
  type NeededUnit,
} from './needed-units.ts';
import { protocolOf } from './running-corosync.ts';
import { missingAccount } from './unit-settings.ts';

/** Returns the variables that a unit would start with. Its files override `Environment=`. */
async function readSavedUnitEnvironment(
  unit: Pick<NeededUnit, 'sections'>,
  node: BootNode,
): Promise<ReadonlyMap<string, string>> {
  const words = valuesOf(unit.sections, 'Service', 'Environment').flatMap(line => splitQuotedWords(line));
  const texts = await Promise.all(environmentFilesOf(unit).map(path => node.saved.read(path)));
  return variables([...words.map(word => word.replaceAll(/["']/g, '')), ...texts].join('\n'));
}

export async function checkCorosyncOptions(node: BootNode): Promise<Outcome> {
  if (!node.services.includes(corosync)) return notApplicable;
  const unit = await readUnit(corosync, node);
  const [program = '', ...words] = startCommandsOf(unit).find(([first = '']) => /bin\/corosync$/.test(first)) ?? [];
  const environment = await readSavedUnitEnvironment(unit, node);
  const line = words.join(' ').replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => environment.get(name) ?? '');
  const options = line.split(/\s+/).filter(word => word !== '' && word !== '-f');
  // The prerequisite corosync-config tests corosync without options.
  if (options.length === 0) return notApplicable;

  const remedy = `correct them in ${environmentFilesOf(unit).at(-1) ?? corosync}`;
  const refuse = (message: string) => failed(alarm('would-not-start', message, remedy));
  const named = `its options ${options.join(' ')}`;
  if (options.some(option => /^-f?[tv]/.test(option))) return refuse(`corosync would exit at once with ${named}`);

  const path = await corosyncConfPath(node.files);
  const text = (await node.files.read(path)) ?? '';
  const isAlarm = ({ exitCode }: CommandResult) => exitCode !== 0;
  const cacheRequest = { key: 'corosync options', paths: [program, path], values: options, isAlarm };
  const result = await cachedDaily(cacheRequest, node, () =>
    runWithoutLogs([program, '-t', ...options], { path, text }, node),
  );
  if (result.exitCode === 0) return passed;
  if (result.stderr.includes('usage:')) return refuse(`corosync refuses ${named}: ${firstLineOf(result)}`);
  return cannotKnow(`corosync -t fails with ${named}: ${firstLineOf(result)}`);
}

const subdaemons = ['based', 'fenced', 'execd', 'attrd', 'schedulerd', 'controld'].map(name => `pacemaker-${name}`);
const reinstall = 'finish the upgrade, or reinstall its package';

export async function checkLibraries(node: BootNode): Promise<Outcome> {
  const helpers = node.services.includes(pacemaker) ? await findSubdaemonPaths(node) : [];
  const [gone] = await collect(helpers, async path => ((await isExecutable(path, node)) ? [] : [path]));
  if (gone !== undefined)
    return failed(alarm('would-not-start', `pacemaker needs ${gone}, which is missing or not executable`, reinstall));

  // The site's own programs may find their libraries through their environment.
  const commands = (await neededUnits(node)).flatMap(startCommandsOf).map(([program = '']) => program);
  const programs = [...commands.filter(path => /^\/usr\/sbin\/(corosync|pacemaker|sbd)/.test(path)), ...helpers];
  const binaries = await collect(programs, async path =>
    (await node.saved.read(path, 2))?.startsWith('#!') ? [] : [path],
  );
  if (binaries.length === 0) return notApplicable;

  const result = await askOwner(['ldd', '-r', ...binaries], node);
  const outcome = await judgeLoading(result, node);
  const knet = /(?<==> )\/\S+\/libknet\.so/.exec(result.stdout)?.[0];
  return outcome.status === 'passed' && knet !== undefined
    ? checkKnetModules(`${dirname(knet)}/kronosnet`, node)
    : outcome;
}

const loadingFault = /\S+ => not found|version \S+ not found|undefined symbol: \w+|(?<=loading shared libraries: ).*/;

async function judgeLoading(result: CommandResult, { files }: BootNode): Promise<Outcome> {
  const libraries = result.stdout.match(/(?<==> )\/\S+/g) ?? [];
  await trackAsCacheInputs([...new Set(libraries.map(dirname))], files);
  const fault = loadingFault.exec(result.stdout + result.stderr)?.[0].replace(' =>', '');
  if (fault !== undefined)
    return failed(alarm('would-not-start', `a daemon of the cluster would not load: ${fault}`, reinstall));
  if (result.exitCode === 0) return passed;

  // ldd prints the name of each program, and under it the libraries with their addresses.
  const unread = /^(\/\S+):$(?!\n.*\(0x)/m.exec(result.stdout)?.[1] ?? 'a daemon of the cluster';
  return cannotKnow(`ldd cannot read ${unread}, so it may be damaged`);
}

/** knet loads its modules for encryption and compression only when corosync starts, so `corosync -t` misses them. */
async function checkKnetModules(folder: string, node: BootNode): Promise<Outcome> {
  const sections = confSections((await readCorosyncConf(node.files)) ?? '').filter(({ path }) => path === 'totem');
  const totem = new Map(sections.flatMap(({ values }) => [...values].map(([key, value]) => [`totem.${key}`, value])));
  const protocol = protocolOf(totem);
  const crypto = protocol['crypto_hash'] === 'none' ? 'none' : (totem.get('totem.crypto_model') ?? 'nss');
  const names = [`crypto_${crypto}`, `compress_${totem.get('totem.knet_compression_model') ?? 'none'}`];
  const modules = names.filter(name => !name.endsWith('_none')).map(name => `${folder}/${name}.so`);
  if (protocol['transport'] !== 'knet' || modules.length === 0) return passed;

  const [missing] = await collect(modules, async path => ((await node.files.entry(path)) ? [] : [path]));
  if (missing !== undefined) return cannotKnow(`corosync.conf needs a module of knet, but ${missing} does not exist`);
  return judgeLoading(await askOwner(['ldd', ...modules], node), node);
}

async function findSubdaemonPaths({ files }: BootNode): Promise<string[]> {
  for (const folder of ['/usr/libexec/pacemaker', '/usr/lib/pacemaker']) {
    if ((await files.list(folder))?.some(name => subdaemons.includes(name)))
      return subdaemons.map(name => `${folder}/${name}`);
  }
  return [];
}

/** pacemaker corrects the owner of its folders at each start, but not that of the files in them. */
export async function checkCibAccess(node: BootNode): Promise<Outcome> {
  const entry = node.services.includes(pacemaker) ? await node.files.entry(cibPath) : undefined;
  if (entry === undefined) return notApplicable;
  const account = await missingAccount('hacluster', undefined, node);
  if (account !== undefined)
    return failed(alarm('would-not-start', `pacemaker would not start: ${account}`, 'restore that user'));

  const [user, group] = (await outputOf(['stat', '--format=%U %G', cibPath], node)).trim().split(' ');
  if (group === undefined) return cannotKnow(`stat does not report the owner of ${cibPath}`);
  const hasUserAccess = user === 'hacluster' && (entry.mode & 0o600) !== 0;
  const hasGroupAccess = group === 'haclient' && (entry.mode & 0o060) !== 0;
  if (hasUserAccess || hasGroupAccess) return passed;
  const message = `pacemaker would not start, because hacluster may not write its ${basename(cibPath)}`;
  return failed(
    alarm(
      'would-not-start',
      message,
      `give it back: chown -R hacluster:haclient /var/lib/pacemaker && chmod 600 ${cibPath}`,
    ),
  );
}

/** A site that always joins in standby has the variable in the running pacemaker too. */
export async function checkStartState(node: BootNode): Promise<Outcome> {
  const unit = await readUnit(node.lastDaemon, node);
  const state = (await readSavedUnitEnvironment(unit, node)).get('PCMK_node_start_state');
  if (state?.toLowerCase() !== 'standby' || node.config.stack.standby !== 'keep') return passed;
  // Without a running pacemaker, the check of the changed files names a new variable.
  if (!node.isClusterUp) return notApplicable;

  const { service } = await node.ports.systemd.details(node.lastDaemon);
  if (/node_start_state=standby/i.test((await node.files.read(`/proc/${service?.mainPid ?? 0}/environ`)) ?? ''))
    return passed;
  const remedy = `unless you want that, remove it from ${environmentFilesOf(unit)[0] ?? node.lastDaemon}`;
  const effect = { is: 'stays-down', summary: 'this node would be in standby' } as const;
  return failed(
    alarm('would-be-standby', 'PCMK_node_start_state=standby is new since the start of pacemaker', remedy, effect),
  );
}
