/** Finds the systemd units that the prerequisites depend on, and those among them that must stop after pacemaker. */
import { iscsiLoginUnits } from '../cluster/storage/iscsi.ts';
import { listChildSpecs, listLeafSpecs, type ConditionSpec } from '../prerequisites/spec.ts';
import { mountUnitName } from '../system/systemd/unit-name.ts';
import type { Config, Prerequisite } from './config.ts';
import { findDeferredPrerequisites } from './deferred-prerequisites.ts';

/** A systemd unit that a prerequisite waits for, either by name (`unit:`) or as the mount unit of a `mount:` path. */
export interface PrerequisiteUnit {
  readonly prerequisite: Prerequisite;
  readonly unit: string;
  readonly kind: 'unit' | 'mount';
  /** The state that the unit must have. For a mount it is `active`. */
  readonly state: 'active' | 'finished' | 'inactive';
  /** True if muster starts the unit. */
  readonly started: boolean;
  /**
   * True if the prerequisite can be met without this unit, because the unit is only one of the choices under `any` or
   * `atLeast`.
   */
  readonly alternative: boolean;
}

/**
 * Returns the systemd units that the prerequisites depend on. Units under `not:` are left out, because they need not
 * exist.
 */
export function listPrerequisiteUnits(config: Config): PrerequisiteUnit[] {
  return config.prerequisites.flatMap(prerequisite => collectUnits(prerequisite, prerequisite.spec, false));
}

/** Returns the units that have to start for the prerequisites. `beforeCorosync` leaves out those of later services. */
export function listAwaitedUnits(config: Config, { beforeCorosync = false } = {}): ReadonlySet<string> {
  const deferred = beforeCorosync ? findDeferredPrerequisites(config) : new Map();
  const awaited = listPrerequisiteUnits(config).filter(
    entry => entry.state !== 'inactive' && !deferred.has(entry.prerequisite.name),
  );
  return new Set(awaited.map(({ unit }) => unit));
}

function collectUnits(prerequisite: Prerequisite, spec: ConditionSpec, alternative: boolean): PrerequisiteUnit[] {
  const { kind, settings } = spec;
  if (kind === 'not') return [];
  if (kind === 'unit') {
    const { unit, state, start } = settings;
    return [{ prerequisite, unit, kind, state, started: start === true, alternative }];
  }
  if (kind === 'mount') {
    const unit = mountUnitName(settings.mount);
    return unit === undefined ? [] : [{ prerequisite, unit, kind, state: 'active', started: false, alternative }];
  }

  const parts = listChildSpecs(spec);
  const isAlternative = alternative || countNeededParts(spec) !== parts.length;
  return parts.flatMap(part => collectUnits(prerequisite, part, isAlternative));
}

/** Returns how many of the conditions listed under `all`, `any` or `atLeast` must be met. */
function countNeededParts(spec: ConditionSpec): number {
  if (spec.kind === 'any') return 1;
  if (spec.kind === 'atLeast') return spec.settings.count;
  return listChildSpecs(spec).length;
}

/**
 * Returns the units, such as storage, that must stop only after pacemaker. Otherwise a cluster resource that uses them
 * cannot stop, and the node gets fenced. Optional units and choices under `any` count too, but units that only services
 * after pacemaker require do not.
 */
export function listUnitsToStopAfterPacemaker(config: Config): string[] {
  const deferred = findDeferredPrerequisites(config);
  const serviceUnits = new Set(config.services.map(service => service.unit));
  const units = listPrerequisiteUnits(config).filter(
    ({ prerequisite, state }) => state === 'active' && !deferred.has(prerequisite.name),
  );

  const usesIscsi = config.prerequisites.some(({ spec }) => listLeafSpecs(spec).some(({ kind }) => kind === 'iscsi'));
  const iscsiUnits = usesIscsi ? [...iscsiLoginUnits, 'iscsid.service'] : [];
  const all = new Set([...units.map(({ unit }) => unit), ...iscsiUnits, ...config.stopAfterPacemaker]);
  return [...all].filter(unit => !serviceUnits.has(unit));
}
