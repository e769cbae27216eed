/** Shows one description of units to muster as D-Bus would, and to the script as systemctl would. */
import { bootBoundaryTargets, omitTimesOfEarlierBoots } from '../../../../src/system/systemd/earlier-boots.ts';
import {
  changingStates,
  type Systemd,
  type UnitDetails,
  type UnitFacts,
} from '../../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../../support/unit-details.ts';
import type { Machine } from './machine.ts';
import { sysinitId } from './scenes.ts';

export type Facts = Partial<UnitFacts> & { readonly isOneshot?: true };
export type Units = Readonly<Record<string, Facts>>;

const inverses = {
  requires: 'requiredBy',
  bindsTo: 'boundBy',
  requisite: 'requisiteOf',
  partOf: 'consistsOf',
  stopPropagatedFrom: 'propagatesStopTo',
  wants: 'wantedBy',
  conflicts: 'conflictedBy',
} as const;

function withInverses(name: string, units: Units): Facts {
  const naming = (key: string): string[] =>
    Object.keys(units).filter(other => units[other]?.[key as keyof typeof inverses]?.includes(name));
  const found = Object.fromEntries(Object.entries(inverses).map(([key, inverse]) => [inverse, naming(key)]));
  return { activeState: 'inactive', unitFileState: 'enabled', ...found, ...units[name] };
}

function showValue(key: string, value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  // systemctl shows times in microseconds.
  return key.endsWith('At') ? `${Number(value) * 1000}` : [value].flat().join(' ');
}

export function showUnits(node: Machine, units: Units): void {
  for (const name of Object.keys(units)) {
    const { job, isOneshot, ...facts } = withInverses(name, units);
    node.set(name, { Job: `${job?.id ?? ''}`, JobType: job?.type ?? 'start', Type: isOneshot ? 'oneshot' : 'simple' });
    if (job && facts.activeState === 'activating') node.set(name, { JobState: 'running' });
    for (const [key, value] of Object.entries(facts)) {
      const property = key.replace(/^./, letter => letter.toUpperCase()).replace(/At$/, 'TimestampMonotonic');
      node.set(name, { [property]: showValue(key, value) });
    }
  }
}

export function systemdOf(given: Units): Partial<Systemd> {
  const units: Record<string, Facts> = {
    ...given,
    'sysinit.target': { ...given['sysinit.target'], invocationId: sysinitId },
  };
  const bootBeganAt = Math.max(...bootBoundaryTargets.map(target => given[target]?.inactiveEnterAt ?? 0));
  const details = (name: string): Promise<UnitDetails> =>
    Promise.resolve(omitTimesOfEarlierBoots({ ...plainUnit(name), ...withInverses(name, units) }, bootBeganAt));
  return {
    details,
    unit: details,
    list: names => Promise.all(names.map(details)),
    async settings(name) {
      const { service } = await details(name);
      return service && { ...service, type: units[name]?.isOneshot ? 'oneshot' : 'simple' };
    },
    changingUnits: () =>
      Promise.resolve(Object.keys(units).filter(name => changingStates.includes(units[name]?.activeState ?? ''))),
    resetFailed: () => Promise.resolve(),
    startAtOnce(name) {
      units[name] = { ...units[name], activeState: 'active' };
      return Promise.resolve(undefined);
    },
  };
}
