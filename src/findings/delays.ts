/** Waits in the wrong place, and time limits that do not fit. */
import { dropInOf } from '../cluster/enabled.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { behindTheGate, planRun, servicesBehindTheCluster, waitsInFront, type UnitTimeouts } from '../config/plan.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { joinNames, mostNamed, shortList } from '../lib/words.ts';
import type { Finding } from '../messages/findings.ts';
import type { ServiceSettings } from '../systemd/systemd.ts';
import type { Sight } from './sight.ts';

/** Between corosync and pacemaker a node votes but cannot act, so nothing may delay pacemaker there. */
export async function checkGap(sight: Sight): Promise<Finding[]> {
  const services = sight.config.services.map(({ unit }) => unit);
  const [corosync, pacemaker] = [services.indexOf('corosync.service'), services.indexOf('pacemaker.service')];
  if (corosync < 0 || pacemaker < 0) return [];
  const between = services.slice(corosync + 1, pacemaker).filter(unit => unit !== 'corosync-qdevice.service');
  const programs = (await sight.settings('pacemaker.service'))?.mustSucceed ?? [];
  // A sleep has a finding of its own.
  return [...servicesBetween(between), ...programs.filter(argv => !isSleep(argv)).map(programBetween)];
}

/** The arguments are left out, because they may hold a password. */
function programBetween([program = '']: readonly string[]): Finding {
  return {
    code: 'gap',
    severity: 'warning',
    message: `pacemaker.service first runs ${program} (ExecStartPre=), while corosync already votes. If the program fails, pacemaker does not start`,
    remedy:
      'replace the line with a `command` prerequisite, or write `ExecStartPre=-` if it may fail; to find the line: systemctl cat pacemaker.service',
  };
}

function servicesBetween(between: readonly string[]): Finding[] {
  if (between.length === 0) return [];
  return [
    {
      code: 'gap',
      severity: 'warning',
      message: `muster starts ${shortList(between)} between corosync and pacemaker. Until pacemaker runs, this node votes but cannot manage resources, and may be fenced`,
      remedy: `move ${shortList(between)} after pacemaker in services:, or make it a prerequisite`,
    },
  ];
}

/** Sleeps that an administrator added because a daemon started too early. A prerequisite replaces them. */
export async function checkSleeps(sight: Sight): Promise<Finding[]> {
  const found = await Promise.all(
    sight.config.services.map(async ({ unit }): Promise<Finding[]> => {
      const sleeps = ((await sight.settings(unit))?.execStartPre ?? []).filter(isSleep);
      if (sleeps.length === 0) return [];
      const dropInPaths = (await sight.unit(unit)).dropInPaths.filter(path => path !== dropInOf(unit));
      return sleeps.map(argv => ({
        code: 'sleep-drop-in',
        severity: 'warning',
        message: `${unit} sleeps before it starts (ExecStartPre=${argv.join(' ')}). This delays every start, and a node that waits between corosync and pacemaker may be fenced`,
        remedy: `${inItsPlace(unit, argv, sight)}; then remove the line${dropInPaths.length === 0 ? '' : ` from ${dropInPaths.join(' or ')}`}`,
      }));
    }),
  );
  return found.flat();
}

/** Guides for clouds have a sleep, because a fenced virtual machine may be back before its fencing is confirmed. */
function inItsPlace(unit: string, argv: readonly string[], { config }: Sight): string {
  const prerequisite = 'add a prerequisite for what it waited for';
  if (![corosync, pacemaker].includes(unit) || config.rejoin.pause > 0) return `${prerequisite}, if there is none`;
  const [, amount = '60', suffix] = /sleep\s+(\d+(?:\.\d+)?)(m)?/.exec(argv.join(' ')) ?? [];
  const pause = `${amount}${suffix === undefined ? 's' : 'min'}`;
  return `if it keeps a fenced node from returning too soon, set \`rejoin: { pause: ${pause} }\`; otherwise ${prerequisite}`;
}

export function isSleep(argv: readonly string[]): boolean {
  const program = (argv[0] ?? '').split('/').at(-1);
  if (program === 'sleep') return true;
  // sh -c 'sleep 10', also with something before or after it
  return (
    program !== undefined &&
    /^(ba|da|k|z)?sh$/.test(program) &&
    argv.slice(1).some(word => /(^|[\s;&|(])(\/\S*\/)?sleep\s+\d/.test(word))
  );
}

/** `requires:` of services after corosync. None up to pacemaker waits by itself. One after pacemaker also delays the services after it. */
export function checkRequires({ config }: Sight): Finding[] {
  const { services } = config;
  const corosync = services.findIndex(({ unit }) => unit === 'corosync.service');
  const behind = servicesBehindTheCluster(config);
  const notAtTheGate = behindTheGate(config);
  return services.slice(corosync + 1).flatMap(service => {
    const { unit, requires } = service;
    if (requires.length === 0) return [];
    if (behind.includes(service)) return [later(service, services, name => notAtTheGate.has(name))];
    return corosync >= 0 ? [earlier(unit, requires)] : [];
  });
}

function later(service: Service, services: readonly Service[], isLate: (name: string) => boolean): Finding {
  const { unit, requires } = service;
  const rest = services.slice(services.indexOf(service) + 1).map(other => other.unit);
  const late = requires.filter(isLate);
  const others = rest.length > 0 ? `, and ${shortList(rest)} after it` : '';
  const without = late.length > 0 ? `. corosync does not wait for ${shortList(late)}` : '';
  const remedies = [
    ...(late.length > 0 ? [`if the cluster needs ${shortList(late)}, also add it to requires: of corosync`] : []),
    ...(rest.length > 0 ? [`if ${shortList(rest)} should not wait, list ${unit} last in services:`] : []),
  ];
  return {
    code: 'requires',
    severity: 'note',
    message: `${unit} requires ${shortList(requires)}, so it waits while the cluster is already up${others}${without}`,
    remedy: remedies.length > 0 ? remedies.join('; ') : 'nothing to do if this is intended',
  };
}

function earlier(unit: string, requires: readonly string[]): Finding {
  const names = shortList(requires);
  return {
    code: 'requires',
    severity: 'warning',
    message: `${unit} requires ${names}, but muster does not wait between corosync and pacemaker, because this node could be fenced there. It waits for ${names} before corosync`,
    remedy: `move ${names} to requires: of corosync, or remove it there. muster waits before corosync for every prerequisite that no service requires`,
  };
}

/** Optional prerequisites without a `timeout` can delay corosync until the deadline. */
export function checkOptional({ config }: Sight): Finding[] {
  const behind = behindTheGate(config);
  const patient = config.prerequisites.filter(
    ({ name, required, timeout }) => !required && timeout === undefined && !behind.has(name),
  );
  if (patient.length === 0) return [];
  const names = joinNames(
    patient.map(({ name }) => name),
    mostNamed,
  );
  const [have, one, give] =
    patient.length === 1
      ? [`the optional prerequisite ${names} has`, 'it', 'give it']
      : [`the optional prerequisites ${names} have`, 'one', 'give each'];
  return [
    {
      code: 'no-timeout',
      severity: 'note',
      message: `${have} no timeout. If ${one} is not met, the cluster starts only at the deadline, after ${formatDuration(config.deadline)}`,
      remedy: `${give} a limit, for example timeout: 1min`,
    },
  ];
}

/** Whether systemd could kill muster while it still waits, or a starting daemon before its `startTimeout`. */
export async function checkTimeouts(sight: Sight): Promise<Finding[]> {
  return [...(await ownTimeouts(sight)), ...(await daemonTimeouts(sight))];
}

async function ownTimeouts(sight: Sight): Promise<Finding[]> {
  const { loadState } = await sight.unit('muster.service');
  const service = loadState === 'loaded' ? await sight.settings('muster.service') : undefined;
  if (!service) return [];
  const plan = planRun(sight.config, await unitTimeouts(sight));
  const findings: Finding[] = [];
  // muster asks for more time through a child process, so systemd must accept messages from all processes of the unit.
  if (service.notifyAccess !== 'all' && service.timeoutStartMs < plan.longest.total) {
    findings.push({
      code: 'timeouts',
      severity: 'warning',
      message: `systemd kills muster.service after ${formatDuration(service.timeoutStartMs)} (TimeoutStartSec), but a run with this file can take ${formatDuration(plan.longest.total)}. muster cannot ask for more time (NotifyAccess=${service.notifyAccess || 'none'})`,
      remedy: `set NotifyAccess=all or TimeoutStartSec=${inMinutes(plan.longest.total)} under [Service]: systemctl edit muster.service`,
    });
  }
  return findings;
}

async function daemonTimeouts(sight: Sight): Promise<Finding[]> {
  const found = await Promise.all(
    sight.config.services.map(async ({ unit, startTimeout }): Promise<Finding[]> => {
      if (startTimeout === undefined) return [];
      const service = await sight.settings(unit);
      // A service with Type=simple starts at once. Its limit applies to ExecStartPre= only.
      if (!service || service.type === 'simple') return [];
      if (service.timeoutStartMs === 0 || service.timeoutStartMs >= startTimeout) return [];
      return [
        {
          code: 'timeouts',
          severity: 'warning',
          message: `the file gives ${unit} ${formatDuration(startTimeout)} to start (startTimeout), but systemd stops it after ${formatDuration(service.timeoutStartMs)} (TimeoutStartSec)`,
          remedy: `set TimeoutStartSec=${inMinutes(startTimeout)} under [Service]: systemctl edit ${unit}; or remove startTimeout: from the file to use the limit of the unit`,
        },
      ];
    }),
  );
  return found.flat();
}

function inMinutes(duration: Milliseconds): string {
  return `${Math.ceil(duration / 60_000)}min`;
}

/**
 * The start and stop limits of the services, and the start limit of an sbd that starts with them. The engine has its
 * own limit for units without one.
 */
export async function unitTimeouts(sight: Sight): Promise<UnitTimeouts> {
  const units = sight.config.services.map(({ unit }) => unit);
  const inFront = await Promise.all(units.flatMap(unit => waitsInFront.get(unit) ?? []).map(unit => sight.unit(unit)));
  const enabled = inFront.filter(({ unitFileState }) => unitFileState === 'enabled').map(({ name }) => name);
  return {
    start: await limits([...units, ...enabled], sight, ({ timeoutStartMs }) => timeoutStartMs),
    stop: await limits(units, sight, ({ timeoutStopMs }) => timeoutStopMs),
  };
}

async function limits(
  units: readonly string[],
  sight: Sight,
  limitOf: (service: ServiceSettings) => Milliseconds,
): Promise<ReadonlyMap<string, Milliseconds>> {
  const found = await Promise.all(
    units.map(async unit => {
      const service = await sight.settings(unit);
      const limit = service ? limitOf(service) : 0;
      return limit > 0 && Number.isFinite(limit) ? [[unit, limit] as const] : [];
    }),
  );
  return new Map(found.flat());
}
