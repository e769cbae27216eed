/** Lets systemd build the jobs of a boot from the units on the disk. */
import { shellQuote } from '../../lib/shell.ts';
import { lastChangeOf } from '../../outlook/changes.ts';
import { unitFolder } from '../../outlook/outlook.ts';
import { askOwner, firstLineOf, withEmptyRun } from '../../outlook/owners.ts';
import { alarm, isFinding, type Result } from '../result.ts';
import { unitsForThisNode } from './agents.ts';
import type { BootNode } from './boot-node.ts';
import type { NeededUnit } from './needed-units.ts';

/** systemd-analyze would prefer a file of the working directory to the installed unit. */
const script =
  'cd /run; SYSTEMD_LOG_TARGET=console SYSTEMD_COLORS=0 systemd-analyze verify --man=no --generators=yes "$@"';

export async function checkTransaction(node: BootNode): Promise<Result[]> {
  const [units] = await Promise.all([unitsForThisNode(node), lastChangeOf(unitFolder, node.files)]);
  const result = await askOwner(withEmptyRun(script, 'default.target', ...units.map(({ name }) => name)), node);
  if (/^Failed to (initialize|start( up)?) manager/m.test(result.stderr)) throw new Error(firstLineOf(result));

  const lines = result.stderr.split('\n');
  const cycles = result.stderr.split(/(?=Found ordering cycle)/).flatMap(text => judgeCycle(text.split('\n'), units));
  const certain = cycles.find(isFinding);
  if (certain) return [certain];

  const states = await node.states(units.map(({ name }) => name));
  // Other checks report a service or prerequisite that systemd cannot load even now.
  const unreported = units.filter(
    ({ name, resource }) => resource !== undefined || states.get(name)?.loadState === 'loaded',
  );
  const refused = unreported.flatMap(unit => refusalOf(unit, lines));
  return [...cycles.slice(0, 1), ...refused.slice(0, 1)];
}

/** The exit status says nothing, because it also counts a missing ExecStop= program and other harmless faults. */
function refusalOf({ name, effect }: NeededUnit, lines: readonly string[]): Result[] {
  const job = `Failed to create ${name}/start: `;
  const line = lines.find(one => one.startsWith(`Unit ${name} `) || one.includes(job));
  if (line === undefined) return [];
  const message = `systemd would refuse to start ${name}: ${line.split(job).at(-1)?.replace(/\.$/, '') ?? ''}`;
  return [
    alarm(
      'would-not-start',
      message,
      `correct or restore that unit, and check it: systemd-analyze verify ${shellQuote(name)}`,
      effect,
    ),
  ];
}

/** Matches the units that the cluster may need without naming them. */
const groundwork = /^muster|^(basic|sysinit|sockets|(local|remote)-fs.*|network.*)\.target$|\.mount$/;

/** systemd breaks a cycle by dropping any one of its jobs, and its choice differs from boot to boot. */
function judgeCycle(lines: readonly string[], units: readonly NeededUnit[]): Result[] {
  const jobs = lines
    .filter(line => /Found (ordering cycle|dependency on)/.test(line))
    .flatMap(line => line.match(/\S+(?=\/(start|verify-active))/g) ?? []);
  const members = [...new Set(jobs)].sort();
  const hit = units.find(({ name }) => members.includes(name));
  if (hit === undefined && !members.some(name => groundwork.test(name))) return [];

  const message = `the start order has a cycle, so systemd would drop one of these jobs: ${members.join(', ')}`;
  if (hit === undefined) return [{ doubt: message }];
  return [alarm('would-not-start', message, 'remove one After= or Before= between these units', hit.effect)];
}
