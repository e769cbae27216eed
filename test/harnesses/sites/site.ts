/** Turns a seed into the units of a site, its list of services, and the course of its boot. */
import { below, choose, generator, type Random } from '../../config/fuzz/random.ts';

/** `remains` is a oneshot with RemainAfterExit=. */
type UnitType = 'daemon' | 'simple' | 'remains' | 'oneshot' | 'target';
type Setting = 'After' | 'Wants' | 'Requires' | 'BindsTo' | 'PartOf';

export interface SiteUnit {
  readonly name: string;
  readonly type: UnitType;
  readonly isEnabled: boolean;
  readonly isListed: boolean;
  readonly dependencies: readonly { readonly setting: Setting; readonly on: string }[];
}

export interface Site {
  readonly seed: number;
  /** Both the unit files and the list of services keep this order. */
  readonly units: readonly SiteUnit[];
  /** The state of the jobs when the wait for the SAN ends. */
  readonly wait: 'none' | 'queued' | 'parked';
  readonly endedBy: 'san' | 'systemctl' | 'pcs' | 'muster-up' | 'fallback' | 'san-and-kill';
  /** The service after pacemaker that has a late prerequisite of its own. */
  readonly waitingService: string | undefined;
  /** The unit that the administrator stops during the wait. */
  readonly stopped: string | undefined;
}

const [corosync, pacemaker] = ['corosync.service', 'pacemaker.service'];

export function generateSite(seed: number): Site {
  const random = generator(seed);
  const units = generateUnits(random);
  const wait = choose(['none', 'queued', 'parked', 'parked'] as const, random);
  const endedBy =
    wait === 'none'
      ? 'san'
      : choose(['san', 'san', 'san-and-kill', 'systemctl', 'pcs', 'muster-up', 'fallback'] as const, random);
  const later = units.slice(units.findIndex(({ name }) => name === pacemaker) + 1).filter(({ isListed }) => isListed);
  const waitingService = endedBy === 'fallback' ? undefined : chooseSometimes(later, random);
  const stopped = wait === 'none' ? undefined : chooseSometimes(listStoppable(units, later), random);
  return { seed, units, wait, endedBy, waitingService, stopped };
}

function chooseSometimes(units: readonly SiteUnit[], random: Random): string | undefined {
  return units[below(2 * units.length, random)]?.name;
}

function generateUnits(random: Random): SiteUnit[] {
  const plain = ['a', 'b', 'c', 'd', 'e', 'f'].map((letter): SiteUnit => {
    const type = choose(['simple', 'simple', 'remains', 'oneshot', 'oneshot', 'target'] as const, random);
    const isListed = type !== 'target' && below(3, random) === 0;
    const name = `${letter}.${type === 'target' ? 'target' : 'service'}`;
    return { name, type, isListed, isEnabled: isListed || below(3, random) > 0, dependencies: [] };
  });
  const daemon = { type: 'daemon', isEnabled: true, isListed: true, dependencies: [] } as const;
  const corosyncAt = below(4, random);
  plain.splice(corosyncAt, 0, { ...daemon, name: corosync });
  plain.splice(corosyncAt + choose([1, 1, 2], random), 0, { ...daemon, name: pacemaker });

  return plain.map((unit, index) => {
    const earlier = plain.slice(0, index).filter(() => below(3, random) === 0);
    return { ...unit, dependencies: earlier.flatMap(other => generateDependencies(unit, other, random)) };
  });
}

function generateDependencies(unit: SiteUnit, earlier: SiteUnit, random: Random): SiteUnit['dependencies'] {
  const settings: Setting[] = ['After', 'After', 'Wants', 'Requires', 'Requires'];
  if (earlier.type !== 'oneshot' && unit.type !== 'daemon')
    settings.push(choose(['BindsTo', 'PartOf'] as const, random));
  return [...new Set<Setting>(['After', choose(settings, random)])].map(setting => ({ setting, on: earlier.name }));
}

/** The manual says that muster starts a listed unit, and what the services up to pacemaker pull in, even after a stop. */
function listStoppable(units: readonly SiteUnit[], later: readonly SiteUnit[]): SiteUnit[] {
  const ofStack = new Set(units.filter(unit => unit.isListed && !later.includes(unit)).map(({ name }) => name));
  for (const { name, dependencies } of units.toReversed()) {
    if (!ofStack.has(name)) continue;
    for (const { setting, on } of dependencies) if (setting !== 'After') ofStack.add(on);
  }
  return units.filter(({ name, type, isListed }) => !isListed && type !== 'oneshot' && !ofStack.has(name));
}

export function describeSite({ seed, units, wait, endedBy, waitingService, stopped }: Site): string[] {
  const describeUnit = ({ name, type, isEnabled, isListed, dependencies }: SiteUnit): string => {
    const flags = { enabled: isEnabled, listed: isListed, waits: name === waitingService, stopped: name === stopped };
    const words = Object.entries(flags).flatMap(([word, isSet]) => (isSet ? [word] : []));
    return [`${name}:`, type, ...words, ...dependencies.map(({ setting, on }) => `${setting}=${on}`)].join(' ');
  };
  return [`seed ${seed}, wait: ${wait}, ended by: ${endedBy}`, ...units.map(describeUnit)];
}
