/** Checks that the programs of the daemons would load, accept their options, and reach their state. */
import { basename, dirname } from 'node:path';
import { cibPath } from '../../cluster/cib.ts';
import { corosync, pacemaker } from '../../cluster/units.ts';
import { askOwner, firstLineOf, outputOf } from '../../outlook/owners.ts';
import { variables } from '../../systemd/environment-file.ts';
import { valuesOf } from '../../systemd/unit-text.ts';
import { collect } from '../node-facts.ts';
import { alarm, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import {
  environmentFilesOf,
  isExecutable,
  neededUnits,
  readUnit,
  startCommandsOf,
  type NeededUnit,
} from './needed-units.ts';
import { missingAccount } from './unit-settings.ts';

/** Returns the variables that a unit would start with. Its files override `Environment=`. */
export async function environmentOf(
  unit: Pick<NeededUnit, 'sections'>,
  node: BootNode,
): Promise<ReadonlyMap<string, string>> {
  const words = valuesOf(unit.sections, 'Service', 'Environment').flatMap(
    line => line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [],
  );
  const texts = await Promise.all(environmentFilesOf(unit).map(path => node.saved.read(path)));
  return variables([...words.map(word => word.replaceAll(/["']/g, '')), ...texts].join('\n'));
}

export async function checkCorosyncOptions(node: BootNode): Promise<Result[]> {
  if (!node.services.includes(corosync)) return [];
  const unit = await readUnit(corosync, node);
  const [program = '', ...words] = startCommandsOf(unit).find(([first = '']) => /bin\/corosync$/.test(first)) ?? [];
  const environment = await environmentOf(unit, node);
  const line = words.join(' ').replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => environment.get(name) ?? '');
  const options = line.split(/\s+/).filter(word => word !== '' && word !== '-f');
  // The prerequisite corosync-config tests corosync without options.
  if (options.length === 0) return [];

  const result = await askOwner([program, '-t', ...options], node);
  if (!result.stderr.includes('usage:')) return [];
  const message = `corosync refuses its options ${options.join(' ')}: ${firstLineOf(result)}`;
  return [alarm('would-not-start', message, `correct them in ${environmentFilesOf(unit).at(-1) ?? corosync}`)];
}

const subdaemons = ['based', 'fenced', 'execd', 'attrd', 'schedulerd', 'controld'].map(name => `pacemaker-${name}`);
const reinstall = 'finish the upgrade, or reinstall its package';

export async function checkLibraries(node: BootNode): Promise<Result[]> {
  const helpers = node.services.includes(pacemaker) ? await subdaemonPaths(node) : [];
  const [gone] = await collect(helpers, async path => ((await isExecutable(path, node)) ? [] : [path]));
  if (gone !== undefined)
    return [alarm('would-not-start', `pacemaker needs ${gone}, which is missing or not executable`, reinstall)];

  // The site's own programs may find their libraries through their environment.
  const commands = (await neededUnits(node)).flatMap(startCommandsOf).map(([program = '']) => program);
  const programs = [...commands.filter(path => /^\/usr\/sbin\/(corosync|pacemaker|sbd)/.test(path)), ...helpers];
  if (programs.length === 0) return [];

  const { stdout, stderr } = await askOwner(['ldd', '-r', ...programs], node);
  const libraries = stdout.match(/(?<==> )\/\S+/g) ?? [];
  // This makes the folders of the libraries inputs of the check.
  await Promise.all([...new Set(libraries.map(dirname))].map(folder => node.files.entry(folder)));
  const fault = /\S+ => not found|version \S+ not found|undefined symbol: \w+|(?<=loading shared libraries: ).*/.exec(
    stdout + stderr,
  )?.[0];
  return fault === undefined
    ? []
    : [alarm('would-not-start', `a daemon of the cluster would not load: ${fault.replace(' =>', '')}`, reinstall)];
}

async function subdaemonPaths({ files }: BootNode): Promise<string[]> {
  for (const folder of ['/usr/libexec/pacemaker', '/usr/lib/pacemaker']) {
    if ((await files.list(folder))?.some(name => subdaemons.includes(name)))
      return subdaemons.map(name => `${folder}/${name}`);
  }
  return [];
}

/** pacemaker takes its folders back at each start, but not the files in them. */
export async function checkCibAccess(node: BootNode): Promise<Result[]> {
  const entry = node.services.includes(pacemaker) ? await node.files.entry(cibPath) : undefined;
  if (entry === undefined) return [];
  const account = await missingAccount('hacluster', undefined, node);
  if (account !== undefined)
    return [alarm('would-not-start', `pacemaker would not start: ${account}`, 'restore that user')];

  const [user, group] = (await outputOf(['stat', '--format=%U %G', cibPath], node)).trim().split(' ');
  if (group === undefined) throw new Error(`stat does not report the owner of ${cibPath}`);
  if ((user === 'hacluster' && (entry.mode & 0o600) !== 0) || (group === 'haclient' && (entry.mode & 0o060) !== 0))
    return [];
  const message = `pacemaker would not start, because hacluster may not write its ${basename(cibPath)}`;
  return [
    alarm(
      'would-not-start',
      message,
      `give it back: chown -R hacluster:haclient /var/lib/pacemaker && chmod 600 ${cibPath}`,
    ),
  ];
}

/** A site that always joins in standby has the variable in the running pacemaker too. */
export async function checkStartState(node: BootNode): Promise<Result[]> {
  const unit = await readUnit(node.lastDaemon, node);
  const state = (await environmentOf(unit, node)).get('PCMK_node_start_state');
  if (!node.isClusterUp || state?.toLowerCase() !== 'standby' || node.config.stack.standby !== 'keep') return [];

  const { service } = await node.ports.systemd.details(node.lastDaemon);
  if (/node_start_state=standby/i.test((await node.files.read(`/proc/${service?.mainPid ?? 0}/environ`)) ?? ''))
    return [];
  const remedy = `unless you want that, remove it from ${environmentFilesOf(unit)[0] ?? node.lastDaemon}`;
  const effect = { is: 'stays-down', summary: 'this node would be in standby' } as const;
  return [
    alarm('would-be-standby', 'PCMK_node_start_state=standby is new since the start of pacemaker', remedy, effect),
  ];
}
