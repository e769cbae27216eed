/** Turns a seed into the units of a site, its list of services, and the course of its boot. */
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { below, choose, generator, type Random } from '../../config/fuzz/random.ts';
import { generateUnits, listPulledInUnits, mixedSite, storageSite, type Shape, type SiteUnit } from './units.ts';

export interface Site {
  readonly seed: number;
  /** Both the unit files and the list of services keep this order. */
  readonly units: readonly SiteUnit[];
  /** The state of the jobs when the wait for the SAN ends. */
  readonly wait: 'none' | 'queued' | 'parked';
  readonly endedBy: 'san' | 'systemctl' | 'pcs' | 'muster-up' | 'fallback' | 'san-and-kill' | 'skip';
  /** The service after pacemaker that has a late prerequisite of its own. */
  readonly waitingService: string | undefined;
  /** The unit that the administrator stops during the wait. */
  readonly stopped: string | undefined;
  /** `late-stop` comes while muster starts the services. */
  readonly stoppedBy: 'stop' | 'conflict' | 'late-stop';
  /** The daemon whose first start fails under muster. */
  readonly flakyDaemon: string | undefined;
  /** What else happens to the waiting node. */
  readonly incident: 'none' | 'kill' | 'kill-gate' | 'reexec' | FurtherIncident;
  /** A service that has an earlier unit of the site in its `requires`. */
  readonly awaited?: { readonly by: string; readonly unit: string; readonly start: boolean } | undefined;
  /** The unit before corosync that brings the ring address up. */
  readonly provider?: string | undefined;
  /** muster cannot run in this boot, so the fallback's script parks the jobs for this reason. It replaces the incident. */
  readonly parkedWithoutMuster?: 'hold' | 'kill-gate' | undefined;
  /**
   * What happens before the wait. `early-kill` hits the gate as muster starts. After a `crash` the node is held until
   * somebody releases it. A `soft-reboot` follows a first boot with the same course.
   */
  readonly prelude?: 'early-kill' | 'crash' | 'soft-reboot' | undefined;
}

/** `stop` and `down` keep the cluster down until somebody starts it. */
type FurtherIncident = 'restart' | 'deadline' | 'install' | 'kill-fallback' | 'try-restart' | 'stop' | 'down';

const shapes: readonly Shape[] = [
  storageSite,
  { ...mixedSite, isDiverse: true },
  mixedSite,
  { ...storageSite, listing: 4, betweenDaemons: [0, 2, 3], isDiverse: true },
  mixedSite,
];

export function generateSite(seed: number): Site {
  const random = generator(seed);
  const shape = shapes[seed % shapes.length]!;
  const units = generateUnits(shape, random);
  const wait = choose(['none', 'queued', 'parked', 'parked'] as const, random);
  const endedBy =
    wait === 'none'
      ? 'san'
      : choose(['san', 'san', 'san-and-kill', 'systemctl', 'pcs', 'muster-up', 'fallback'] as const, random);
  const later = units.slice(units.findIndex(({ name }) => name === pacemaker) + 1).filter(({ isListed }) => isListed);
  const waitingService = endedBy === 'fallback' ? undefined : chooseSometimes(later, random);
  const stopped =
    wait === 'none' ? undefined : choose([undefined, ...listStoppable(units, later, endedBy)], random)?.name;
  const stoppedBy = choose(
    ['stop', isRequiredWithoutOrder(stopped, units) ? 'stop' : 'conflict', 'late-stop'] as const,
    random,
  );
  const flakyDaemon = endedBy === 'san' ? choose([undefined, corosync, pacemaker], random) : undefined;
  const incident = choose(['none', 'kill', 'kill-gate', 'reexec'] as const, random);
  const site = { seed, units, wait, endedBy, waitingService, stopped, stoppedBy, flakyDaemon, incident };
  const course = shape.isDiverse ? diversifyCourse(site, random) : site;
  const provider = chooseProvider(course, random);
  if (provider) return { ...course, provider };
  const parkedWithoutMuster = chooseParkingWithoutMuster(course, random);
  if (parkedWithoutMuster) return { ...course, wait: 'parked', incident: 'none', parkedWithoutMuster };
  const prelude = choosePrelude(course, shape, random);
  return prelude ? { ...course, incident: 'none', prelude } : course;
}

function choosePrelude({ wait }: Site, { isDiverse }: Shape, random: Random): Site['prelude'] {
  if (wait === 'queued' || below(5, random) !== 1) return undefined;
  // The mounts and sockets of a diverse site would outlast a soft-reboot.
  return choose(['early-kill', 'crash', isDiverse ? undefined : 'soft-reboot'] as const, random);
}

function chooseParkingWithoutMuster(site: Site, random: Random): Site['parkedWithoutMuster'] {
  // Only a run knows of `requires`, and the manual says that the script misses the stops that may concern the cluster.
  if (site.waitingService !== undefined && site.endedBy !== 'muster-up') return undefined;
  const stack = site.units.filter(
    ({ name, isListed }) => isListed && !listUnitsAhead(name, site.units).includes(pacemaker),
  );
  if (listPulledInUnits(stack, site.units).has(site.stopped ?? '') || below(2, random) > 0) return undefined;
  if (site.stopped !== undefined && below(3, random) < 2) return undefined;
  if (site.endedBy === 'fallback') return 'kill-gate';
  return ['systemctl', 'pcs', 'muster-up'].includes(site.endedBy) ? 'hold' : undefined;
}

/** muster starts a provider only after `bootWait`, so the jobs cannot stay queued. */
function chooseProvider({ units, wait, stopped }: Site, random: Random): string | undefined {
  if (wait === 'queued' || stopped !== undefined) return undefined;
  // The manual says that a unit may pull a service in without the SAN if the ring address is missing too.
  const pulledIn = listPulledInUnits(
    units.filter(({ isListed }) => !isListed),
    units,
  );
  const isServicePulledIn = units.some(
    ({ name, isListed, type }) => isListed && type !== 'daemon' && pulledIn.has(name),
  );
  if (wait === 'parked' && isServicePulledIn) return undefined;
  const earlier = units.slice(
    0,
    units.findIndex(({ name }) => name === corosync),
  );
  const ahead = listUnitsAhead(corosync, units);
  return chooseSometimes(
    earlier.filter(unit => ahead.includes(unit.name) && unit.name.endsWith('.service')),
    random,
  );
}

/** An order holds only through the units that the boot starts. */
function listUnitsAhead(unit: string, units: readonly SiteUnit[]): string[] {
  const { dependencies } = units.find(({ name }) => name === unit)!;
  const starts = (other: string): boolean =>
    units.some(({ name, isEnabled }) => name === other && isEnabled) ||
    dependencies.some(({ setting, on }) => on === other && ['Wants', 'Requires'].includes(setting));
  const direct = dependencies.filter(({ setting, on }) => setting === 'After' && starts(on));
  return direct.flatMap(({ on }) => [on, ...listUnitsAhead(on, units)]);
}

/** The manual says that a conflict with a parked unit does not stop the running units that require it. */
function isRequiredWithoutOrder(unit: string | undefined, units: readonly SiteUnit[]): boolean {
  return units.some(({ dependencies }) => {
    const settings = dependencies.filter(({ on }) => on === unit).map(({ setting }) => setting);
    return settings.includes('Requires') && !settings.includes('After');
  });
}

function diversifyCourse(site: Site, random: Random): Site {
  const incidents: Site['incident'][] = [
    site.incident,
    'restart',
    'deadline',
    'install',
    'kill-fallback',
    'try-restart',
  ];
  // Before parking, a stop of the cluster would let the other services run without their prerequisites.
  const isStartedByHand = site.wait === 'parked' && ['systemctl', 'pcs', 'muster-up'].includes(site.endedBy);
  if (isStartedByHand && site.waitingService === undefined) incidents.push('stop', 'stop', 'down', 'down');
  return {
    ...site,
    incident: choose(incidents, random),
    endedBy: site.endedBy === 'san' ? choose(['san', 'skip'] as const, random) : site.endedBy,
    awaited: site.stopped === undefined ? chooseAwaitedUnit(site.units, random) : undefined,
  };
}

function chooseAwaitedUnit(units: readonly SiteUnit[], random: Random): Site['awaited'] {
  const service = units.findLast(({ isListed }) => isListed)!;
  const earlier = units
    .slice(0, units.indexOf(service))
    .filter(({ isListed, type }) => !isListed && type !== 'oneshot');
  if (service.type === 'daemon' || earlier.length === 0) return undefined;
  return { by: service.name, unit: choose(earlier, random).name, start: below(2, random) === 0 };
}

function chooseSometimes(units: readonly SiteUnit[], random: Random): string | undefined {
  return units[below(2 * units.length, random)]?.name;
}

/**
 * The manual says that muster starts the required services up to pacemaker, and what they pull in, even after a stop.
 * Only its own request for a daemon, or that of the fallback, leaves out a stopped unit that the daemon wants.
 */
function listStoppable(units: readonly SiteUnit[], later: readonly SiteUnit[], endedBy: Site['endedBy']): SiteUnit[] {
  const required = units.filter(({ isListed, traits }) => isListed && !traits.includes('optional'));
  const stack = required.filter(unit => !later.includes(unit));
  const omitsWants = endedBy === 'san' || endedBy === 'fallback';
  const ofStack = listPulledInUnits(stack, omitsWants ? units.map(withoutWantsOfDaemon) : units);
  const lasting = units.filter(
    ({ type, traits }) =>
      type !== 'oneshot' && traits.every(trait => ['optional', 'aliased', 'Restart'].includes(trait)),
  );
  return lasting.filter(({ name }) => !ofStack.has(name));
}

function withoutWantsOfDaemon(unit: SiteUnit): SiteUnit {
  if (unit.type !== 'daemon') return unit;
  return { ...unit, dependencies: unit.dependencies.filter(({ setting }) => setting !== 'Wants') };
}

export function describeSite(site: Site): string[] {
  const { seed, units, wait, endedBy, waitingService, stopped, stoppedBy, flakyDaemon, incident, awaited } = site;
  const describeUnit = ({ name, type, isEnabled, isListed, traits, dependencies }: SiteUnit): string => {
    const flags = {
      enabled: isEnabled,
      listed: isListed,
      waits: name === waitingService,
      [`${awaited?.start ? 'starts' : 'awaits'}:${awaited?.unit}`]: name === awaited?.by,
      provides: name === site.provider,
      flaky: name === flakyDaemon,
      [stoppedBy]: name === stopped,
    };
    const words = Object.entries(flags).flatMap(([word, isSet]) => (isSet ? [word] : []));
    return [`${name}:`, type, ...words, ...traits, ...dependencies.map(({ setting, on }) => `${setting}=${on}`)].join(
      ' ',
    );
  };
  const course = site.parkedWithoutMuster
    ? `without muster: ${site.parkedWithoutMuster}`
    : `wait: ${wait}, incident: ${site.prelude ?? incident}`;
  return [`seed ${seed}, ${course}, ended by: ${endedBy}`, ...units.map(describeUnit)];
}
