/**
 * Finds sleeps and other waits that delay the cluster daemons, and time limits in muster.yaml that conflict with those
 * of systemd.
 */
import { iscsiLoginUnits } from '../../cluster/storage/iscsi.ts';
import { corosync, listServicesAfterDaemons, lockManagerUnits, pacemaker } from '../../cluster/unit-names.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import { planRun, sbdUnitByDaemon, type UnitTimeouts } from '../../config/worst-case-plan.ts';
import { formatDuration, formatExactDuration, parseDuration, type Milliseconds } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatShortList, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { isDropInOfMuster } from '../../system/muster-units.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/**
 * Reports programs and services that run after corosync has started but before pacemaker. During that time the node
 * votes but cannot manage resources, and may be fenced.
 */
export async function checkStepsBetweenCorosyncAndPacemaker(node: NodeFacts): Promise<Finding[]> {
  const [from, to] = [node.services.indexOf(corosync), node.services.indexOf(pacemaker)];
  if (from < 0 || to < 0) return [];

  // Leave out `sleep` commands among pacemaker's ExecStartPre= lines, because `checkExecStartPreSleeps` reports those separately.
  const programs = ((await node.settings(pacemaker))?.mustSucceed ?? []).filter(argv => !isSleepCommand(argv));
  // The message names the ExecStartPre= program without its arguments, because they may hold a password.
  const found = programs.map(([program = '']): Finding => {
    const message = `pacemaker.service first runs ${program} (ExecStartPre=), while corosync already votes. If the program fails, pacemaker does not start`;
    const remedy =
      'replace the line with a `command` prerequisite, or write `ExecStartPre=-` if it may fail; to find the line: systemctl cat pacemaker.service';
    return { code: 'gap', severity: 'warning', message, remedy };
  });

  const between = node.services.slice(from + 1, to).filter(unit => unit !== 'corosync-qdevice.service');
  if (between.length === 0) return found;
  const message = `muster starts ${formatShortList(between)} between corosync and pacemaker. Until pacemaker runs, this node votes but cannot manage resources, and may be fenced`;
  const remedy = adviseClosingGap(between);
  return [{ code: 'gap', severity: 'warning', message, remedy }, ...found];
}

/** A lock manager cannot start before corosync, and after pacemaker it would come too late for the resources. */
function adviseClosingGap(between: readonly string[]): string {
  const locks = between.filter(unit => lockManagerUnits.includes(unit));
  const others = between.filter(unit => !locks.includes(unit));
  const remedies: string[] = [];
  if (others.length > 0)
    remedies.push(`move ${formatShortList(others)} after pacemaker in services:, or make it a prerequisite`);
  if (locks.length > 0)
    remedies.push(
      `remove ${formatShortList(locks)} from services:, and enable it or let the cluster run it as a resource`,
    );
  return remedies.join('; ');
}

/** Finds sleeps that an administrator added because a daemon started too early. A prerequisite replaces them. */
export function checkExecStartPreSleeps(node: NodeFacts): Promise<Finding[]> {
  return flatMapAsync(node.services, async unit => {
    const sleeps = ((await node.settings(unit))?.execStartPre ?? []).filter(isSleepCommand);
    if (sleeps.length === 0) return [];

    const dropInPaths = (await node.unit(unit)).dropInPaths.filter(path => !isDropInOfMuster(path));
    return sleeps.map(argv => {
      const message = `${unit} sleeps before it starts (ExecStartPre=${argv.join(' ')}). This delays every start, and a node that waits between corosync and pacemaker may be fenced`;
      const remedy = `${adviseSleepReplacement(unit, argv, node)}; then remove the line${dropInPaths.length === 0 ? '' : ` from ${dropInPaths.join(' or ')}`}`;
      return { code: 'sleep-drop-in', severity: 'warning', message, remedy };
    });
  });
}

/**
 * Advises replacing an ExecStartPre= sleep with a prerequisite or with `rejoin: { pause }`. Cloud guides add such a
 * sleep, because a fenced virtual machine may reboot before its fencing is confirmed.
 */
function adviseSleepReplacement(unit: string, argv: readonly string[], { config }: NodeFacts): string {
  const prerequisite = 'add a prerequisite for what it waited for';
  if (![corosync, pacemaker].includes(unit) || config.rejoin.pause > 0) return `${prerequisite}, if there is none`;
  const pause = formatExactDuration(parseSleepDuration(argv) ?? usualSleep);
  return `if it keeps a fenced node from returning too soon, set \`rejoin: { pause: ${pause} }\`; otherwise ${prerequisite}`;
}

/** The pause that muster suggests if it cannot tell how long a sleep lasts. */
const usualSleep: Milliseconds = 60_000;

/** sleep(1) adds up its arguments. Each is a number of seconds, or has the suffix `s`, `m`, `h` or `d`. */
function parseSleepDuration(argv: readonly string[]): Milliseconds | undefined {
  const times = /sleep((?:\s+[\d.]+[smhd]?(?!>))+)/.exec(argv.join(' '))?.[1]?.trim().split(/\s+/);
  const length = times?.reduce((sum, time) => sum + (parseDuration(time) ?? 0), 0);
  return length === 0 ? undefined : length;
}

export function isSleepCommand([program = '', ...words]: readonly string[]): boolean {
  if (/(^|\/)sleep$/.test(program)) return true;
  // A shell may run the sleep, alone or among other commands, as in `sh -c 'sleep 10'`.
  return /(^|\/)(ba|da|k|z)?sh$/.test(program) && words.some(word => /(^|[\s;&|(])(\/\S*\/)?sleep\s+\d/.test(word));
}

/**
 * Reports when muster really waits for a service's `requires:` prerequisites in muster.yaml. For services up to and
 * including pacemaker, it waits before corosync starts. For a later service, it waits just before that service, which
 * delays those listed after it.
 */
export function checkServiceRequiresField({ config, services }: NodeFacts): Finding[] {
  const afterCluster = listServicesAfterDaemons(config.services);
  const awaitedLater = findDeferredPrerequisites(config);
  return config.services.flatMap((service, index): Finding[] => {
    const { unit, requires } = service;
    if (requires.length === 0 || index <= services.indexOf(corosync)) return [];

    const names = formatShortList(requires);
    if (!afterCluster.includes(service)) {
      const message = `${unit} requires ${names}, but muster does not wait between corosync and pacemaker, because this node could be fenced there. It waits for ${names} before corosync`;
      const remedy = `move ${names} to requires: of corosync, or remove it there. muster waits before corosync for every prerequisite that no service requires`;
      return services.includes(corosync) ? [{ code: 'requires', severity: 'warning', message, remedy }] : [];
    }

    const rest = formatShortList(services.slice(index + 1));
    const late = formatShortList(requires.filter(name => awaitedLater.has(name)));
    const message = `${unit} requires ${names}, so it waits while the cluster is already up${rest && `, and ${rest} after it`}${late && `. corosync does not wait for ${late}`}`;
    const forLate = late && `if the cluster needs ${late}, also add it to requires: of corosync`;
    const forRest = rest && `if ${rest} should not wait, list ${unit} last in services:`;
    const remedy = [forLate, forRest].filter(Boolean).join('; ') || 'nothing to do if this is intended';
    return [{ code: 'requires', severity: 'note', message, remedy }];
  });
}

/**
 * Reports optional prerequisites without a `timeout`, because an unmet one delays the cluster's start until the
 * deadline.
 */
export function checkOptionalWithoutTimeout({ config }: NodeFacts): Finding[] {
  const afterCluster = findDeferredPrerequisites(config);
  const withoutTimeout = config.prerequisites.filter(({ required, timeout }) => !required && timeout === undefined);
  const names = withoutTimeout.map(({ name }) => name).filter(name => !afterCluster.has(name));
  if (names.length === 0) return [];
  const [s, have, subject, object] = names.length === 1 ? ['', 'has', 'it', 'it'] : ['s', 'have', 'one', 'each'];
  const message = `the optional prerequisite${s} ${joinNames(names, maxListedNames)} ${have} no timeout. If ${subject} is not met, the cluster starts only at the deadline, after ${formatDuration(config.deadline)}`;
  return [
    { code: 'no-timeout', severity: 'note', message, remedy: `give ${object} a limit, for example timeout: 1min` },
  ];
}

/** Reports a `timeout` on a required prerequisite, because people write it for "then start without it". */
export function checkRequiredWithTimeout({ config }: NodeFacts): Finding[] {
  const afterCluster = findDeferredPrerequisites(config);
  const timed = config.prerequisites.filter(({ required, timeout }) => required && timeout !== undefined);
  const names = timed.map(({ name }) => name).filter(name => !afterCluster.has(name));
  if (names.length === 0) return [];
  const [are, pronoun] = names.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const message = `${joinNames(names, maxListedNames)} ${are} required, so a boot waits for ${pronoun} without a limit. The timeout ends only one attempt, or a run by hand`;
  const remedy = `to start the cluster without ${pronoun} after the timeout, add \`required: false\`; otherwise remove \`timeout\``;
  return [{ code: 'still-required', severity: 'note', message, remedy }];
}

/** Checks whether systemd could kill muster while it still waits, or a starting daemon before its `startTimeout`. */
export async function checkSystemdStartTimeouts(node: NodeFacts): Promise<Finding[]> {
  const own = await checkMusterTimeout(node);

  const daemonFindings: Finding[] = await flatMapAsync(node.config.services, async ({ unit, startTimeout }) => {
    if (startTimeout === undefined) return [];
    const service = await node.settings(unit);
    // systemd counts a Type=simple service as started at once, so TimeoutStartSec= limits only its ExecStartPre= and
    // cannot kill the daemon.
    if (!service || service.type === 'simple') return [];
    if (service.timeoutStartMs === 0 || service.timeoutStartMs >= startTimeout) return [];
    const message = `the file gives ${unit} ${formatDuration(startTimeout)} to start (startTimeout), but systemd stops it after ${formatDuration(service.timeoutStartMs)} (TimeoutStartSec)`;
    const remedy = `set TimeoutStartSec=${inMinutes(startTimeout)} under [Service]: systemctl edit ${shellQuote(unit)}; or remove startTimeout: from the file to use the limit of the unit`;
    return [{ code: 'timeouts', severity: 'warning', message, remedy }];
  });
  return [...own, ...daemonFindings];
}

async function checkMusterTimeout(node: NodeFacts): Promise<Finding[]> {
  const { loadState } = await node.unit('muster.service');
  const service = loadState === 'loaded' ? await node.settings('muster.service') : undefined;
  if (!service) return [];

  const plan = planRun(node.config, await readUnitTimeouts(node));
  // With NotifyAccess=all, systemd does not kill a waiting muster.service, because muster can extend its start timeout
  // through the child process systemd-notify.
  if (service.notifyAccess === 'all' || service.timeoutStartMs >= plan.longest.total) return [];
  const message = `systemd kills muster.service after ${formatDuration(service.timeoutStartMs)} (TimeoutStartSec), but a run with this file can take ${formatDuration(plan.longest.total)}. muster cannot ask for more time (NotifyAccess=${service.notifyAccess || 'none'})`;
  const remedy = `set NotifyAccess=all or TimeoutStartSec=${inMinutes(plan.longest.total)} under [Service]: systemctl edit muster.service`;
  return [{ code: 'timeouts', severity: 'warning', message, remedy }];
}

function inMinutes(duration: Milliseconds): string {
  return `${Math.ceil(duration / 60_000)}min`;
}

/**
 * Reads TimeoutStartSec= and TimeoutStopSec= of the services that muster starts, and TimeoutStartSec= of sbd if it is
 * enabled. Unlimited timeouts are left out, because muster applies its own limit to those units.
 */
export async function readUnitTimeouts(node: NodeFacts): Promise<UnitTimeouts> {
  const { services } = node;
  const inFront = await Promise.all(services.flatMap(unit => sbdUnitByDaemon.get(unit) ?? []).map(node.unit));
  const enabled = inFront.filter(({ unitFileState }) => unitFileState === 'enabled').map(({ name }) => name);
  const limits = async (units: readonly string[], key: 'timeoutStartMs' | 'timeoutStopMs') => {
    const all = await Promise.all(units.map(async unit => [unit, (await node.settings(unit))?.[key] ?? 0] as const));
    return new Map(all.filter(([, limit]) => limit > 0 && Number.isFinite(limit)));
  };
  const start = await limits([...services, ...enabled], 'timeoutStartMs');
  return { start, stop: await limits(services, 'timeoutStopMs') };
}

/**
 * Finds prerequisites that wait for the iSCSI login unit, as `muster init` 0.2.0 wrote them. That unit may take two
 * minutes if a path is dead, and misses LUNs that appear late.
 */
export function checkWaitsForIscsiLoginUnit({ config }: NodeFacts): Finding[] {
  const logins = listPrerequisiteUnits(config).filter(
    ({ unit, state }) => iscsiLoginUnits.includes(unit) && state !== 'inactive',
  );
  return logins.map(({ prerequisite: { name }, unit }) => ({
    code: 'iscsi-login',
    severity: 'note',
    message: `prerequisite ${name} waits for ${unit}. That unit may take two minutes if one path is dead, and it misses a LUN that the array maps late`,
    remedy: `let muster log in, and wait for the LUN with a device prerequisite: ${name}: { iscsi: any }`,
  }));
}
