/** Makes the units of a site, with random dependencies. */
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { below, choose, type Random } from '../../config/fuzz/random.ts';

/** `remains` is a oneshot with RemainAfterExit=. */
type UnitType =
  | 'daemon'
  | 'simple'
  | 'remains'
  | 'oneshot'
  | 'target'
  | 'forking'
  | 'instance'
  | 'mount'
  | 'socket'
  | 'timer';
type Setting = 'After' | 'Wants' | 'Requires' | 'Requisite' | 'BindsTo' | 'PartOf';
/**
 * `skipped` has an unmet condition, and `optional` has `required: false` in muster.yaml. All other files and commands
 * call an `aliased` unit by a second name.
 */
export type Trait =
  | 'fails'
  | 'skipped'
  | 'optional'
  | 'StopWhenUnneeded'
  | 'RefuseManualStart'
  | 'RefuseManualStop'
  | 'aliased'
  | 'Restart';

export interface SiteUnit {
  readonly name: string;
  readonly type: UnitType;
  readonly isEnabled: boolean;
  readonly isListed: boolean;
  readonly traits: readonly Trait[];
  readonly dependencies: readonly { readonly setting: Setting; readonly on: string }[];
}

/** `listing` and `linking` are chances of one in that many. */
export interface Shape {
  /** Adds more types of units, and more events during the wait. */
  readonly isDiverse?: boolean;
  readonly maxBeforeCorosync: number;
  readonly betweenDaemons: readonly number[];
  readonly listing: number;
  readonly linking: number;
}

export const mixedSite: Shape = { maxBeforeCorosync: 3, betweenDaemons: [0, 0, 1], listing: 3, linking: 3 };
/** Shared storage puts a chain of units between the daemons, such as dlm, lvmlockd and a mount. */
export const storageSite: Shape = { maxBeforeCorosync: 1, betweenDaemons: [3, 4, 5], listing: 9, linking: 2 };

export function generateUnits(shape: Shape, random: Random): SiteUnit[] {
  const units = varyUnits(generateOrderedUnits(shape, random), random);
  return shape.isDiverse ? diversifyUnits(units, random) : units;
}

const plainTypes: readonly UnitType[] = ['simple', 'simple', 'remains', 'oneshot', 'oneshot', 'target'];
const diverseTypes: readonly UnitType[] = [...plainTypes, 'forking', 'instance', 'mount', 'mount', 'socket', 'timer'];
const suffixes: Partial<Record<UnitType, string>> = {
  target: '.target',
  instance: String.raw`@vg\x2d1.service`,
  mount: '.mount',
  socket: '.socket',
  timer: '.timer',
};

/** True for a unit that runs no program, so its start leaves no trace and cannot fail. */
export const isPassive = ({ type }: SiteUnit): boolean => type === 'target' || type === 'timer';

function generateOrderedUnits(shape: Shape, random: Random): SiteUnit[] {
  const plain = ['a', 'b', 'c', 'd', 'e', 'f'].map((letter): SiteUnit => {
    const type = choose(shape.isDiverse ? diverseTypes : plainTypes, random);
    const name = `${letter}${suffixes[type] ?? '.service'}`;
    const isListed = name.endsWith('.service') && below(shape.listing, random) === 0;
    return { name, type, isListed, isEnabled: isListed || below(3, random) > 0, traits: [], dependencies: [] };
  });
  const daemon = { type: 'daemon', isEnabled: true, isListed: true, traits: [], dependencies: [] } as const;
  const corosyncAt = below(shape.maxBeforeCorosync + 1, random);
  plain.splice(corosyncAt, 0, { ...daemon, name: corosync });
  plain.splice(corosyncAt + 1 + choose(shape.betweenDaemons, random), 0, { ...daemon, name: pacemaker });

  return plain.map((unit, index) => {
    const earlier = plain.slice(0, index).filter(() => below(shape.linking, random) === 0);
    return { ...unit, dependencies: earlier.flatMap(other => generateDependencies(unit, other, random)) };
  });
}

function generateDependencies(unit: SiteUnit, earlier: SiteUnit, random: Random): SiteUnit['dependencies'] {
  const settings: Setting[] = ['After', 'After', 'Wants', 'Requires', 'Requires'];
  if (earlier.type !== 'oneshot' && unit.type !== 'daemon')
    settings.push(choose(['BindsTo', 'PartOf'] as const, random));
  return [...new Set<Setting>(['After', choose(settings, random)])].map(setting => ({ setting, on: earlier.name }));
}

type Variation = (unit: SiteUnit, units: readonly SiteUnit[], random: Random) => SiteUnit;

/** Gives a few units what is less usual: a failure, a refusal, or a dependency without an order. */
function varyUnits(units: readonly SiteUnit[], random: Random): SiteUnit[] {
  const variations = [addTrait, addTrait, pullInWithoutOrder, pullInWithoutOrder, addRequisite];
  return units.map(unit => (below(3, random) === 0 ? choose(variations, random)(unit, units, random) : unit));
}

function diversifyUnits(units: readonly SiteUnit[], random: Random): SiteUnit[] {
  const variations = [addAlias, addRestart, pullInLaterUnit];
  return units.map(unit => (below(2, random) === 0 ? choose(variations, random)(unit, units, random) : unit));
}

const addAlias: Variation = unit =>
  ['simple', 'remains', 'oneshot', 'forking'].includes(unit.type)
    ? { ...unit, traits: [...unit.traits, 'aliased'] }
    : unit;

const addRestart: Variation = unit =>
  ['simple', 'instance', 'forking'].includes(unit.type) && unit.traits.length === 0
    ? { ...unit, traits: ['Restart'] }
    : unit;

const pullInLaterUnit: Variation = (unit, units, random) => {
  const later = units.slice(units.indexOf(unit) + 1).filter(({ type }) => type !== 'daemon');
  if (later.length === 0 || unit.type === 'target') return unit;
  const other = choose(later, random);
  if (unit.type === 'oneshot' && listPulledInUnits([other], units).has(unit.name)) return unit;
  const setting = choose(['Wants', 'Requires'] as const, random);
  // Without an order, chance decides whether the failure of a requirement comes in time to fail the unit.
  const mayFail = units.some(({ traits }) => traits.includes('fails') || traits.includes('skipped'));
  return addDependency(unit, [mayFail || unit.type === 'daemon' ? 'Wants' : setting], other);
};

const addTrait: Variation = (unit, _, random) => {
  if (unit.type === 'daemon' || isPassive(unit)) return unit;
  const ofListed: Trait[][] = [
    ['optional'],
    ['optional', 'fails'],
    ['fails'],
    ['optional', 'skipped'],
    ['RefuseManualStop'],
  ];
  const ofOthers: Trait[][] = [
    ['fails'],
    ['fails'],
    ['skipped'],
    ['StopWhenUnneeded'],
    ['RefuseManualStart'],
    ['RefuseManualStop'],
  ];
  return { ...unit, traits: choose(unit.isListed ? ofListed : ofOthers, random) };
};

/** The other unit may come later, as with `WantedBy=pacemaker.service`. A target would get an order by default. */
const pullInWithoutOrder: Variation = (unit, units, random) => {
  if (unit.type === 'target') return unit;
  const other = choose(
    units.filter(({ name }) => name !== unit.name),
    random,
  );
  const setting = choose(['Wants', 'Wants', 'Requires'] as const, random);
  if (units.indexOf(other) < units.indexOf(unit)) return addDependency(unit, [setting], other);
  // `pullInLaterUnit` covers the units before pacemaker. The manual says that oneshots may run again if they pull each other in.
  const isBeforePacemaker = units.indexOf(unit) < units.findIndex(({ name }) => name === pacemaker);
  const isCycle = listPulledInUnits([other], units).has(unit.name);
  if (isBeforePacemaker || (isCycle && unit.type === 'oneshot')) return unit;
  return addDependency(unit, ['Wants'], other);
};

const addRequisite: Variation = (unit, units, random) => {
  const earlier = units.slice(0, units.indexOf(unit)).filter(({ type, isEnabled }) => isEnabled && type !== 'oneshot');
  if (earlier.length === 0) return unit;
  return addDependency(unit, ['After', 'Requisite'], choose(earlier, random));
};

function addDependency(unit: SiteUnit, settings: readonly Setting[], { name }: SiteUnit): SiteUnit {
  return { ...unit, dependencies: [...unit.dependencies, ...settings.map(setting => ({ setting, on: name }))] };
}

/** Returns the `roots`, and all that they depend on by more than an order. */
export function listPulledInUnits(roots: readonly SiteUnit[], units: readonly SiteUnit[]): Set<string> {
  const reached = new Set(roots.map(({ name }) => name));
  for (const unit of reached) {
    const { dependencies = [] } = units.find(({ name }) => name === unit) ?? {};
    for (const { setting, on } of dependencies) if (setting !== 'After') reached.add(on);
  }
  return reached;
}
