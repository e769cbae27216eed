/** Compares the boot of a site under muster with its boot under `systemctl enable`. */
import type { BootResult } from './boot.ts';
import type { Site, SiteUnit } from './site.ts';

interface Boots {
  readonly site: Site;
  readonly enabled: BootResult;
  readonly muster: BootResult;
}

const countStarts = (unit: string, { trace }: BootResult): number =>
  trace.filter(line => line === `begin ${unit}`).length;

/** Returns a sentence for each breach of a law. */
export function findBreaches(boots: Boots): string[] {
  const laws = [endsInSameState, startsAsOften, keepsOrder, waitsForPrerequisites];
  return [...comesToRest(boots), ...boots.site.units.flatMap(unit => laws.flatMap(law => law(unit, boots)))];
}

function comesToRest({ site, muster }: Boots): string[] {
  if (muster.trace.at(-1) !== 'rest') return ['the node has not come to rest'];
  const mayFail = site.stopped !== undefined || site.endedBy === 'fallback';
  return mayFail || muster.states['muster.service'] === 'active' ? [] : ['muster has failed'];
}

function endsInSameState({ name }: SiteUnit, { site, enabled, muster }: Boots): string[] {
  const [wanted, state] = [enabled.states[name], muster.states[name]];
  const isPrevented = state === 'inactive' && dependsOnStoppedUnit(name, site);
  return state === wanted || isPrevented ? [] : [`${name} is ${state}, and not ${wanted}`];
}

/** On the enabled node the stop comes after all starts, and a finished oneshot passes it on to no other unit. */
function dependsOnStoppedUnit(unit: string, site: Site): boolean {
  const { dependencies = [] } = site.units.find(({ name }) => name === unit) ?? {};
  const sources = dependencies.filter(({ setting }) => setting !== 'After' && setting !== 'Wants');
  return unit === site.stopped || sources.some(({ on }) => dependsOnStoppedUnit(on, site));
}

function startsAsOften({ name }: SiteUnit, { site, enabled, muster }: Boots): string[] {
  const [wanted, count] = [countStarts(name, enabled), countStarts(name, muster)];
  const isPrevented = count === 0 && dependsOnStoppedUnit(name, site);
  return count === wanted || isPrevented ? [] : [`${name} has started ${count} times, and not ${wanted}`];
}

function keepsOrder(unit: SiteUnit, boots: Boots): string[] {
  const early = listEarlierServices(unit, boots).filter(other => beginsBefore(unit, `end ${other}`, boots));
  return early.map(other => `${unit.name} has started before ${other}`);
}

/** An order also holds through a target that has started. */
function listEarlierServices({ dependencies }: SiteUnit, boots: Boots): string[] {
  const earlier = boots.site.units.filter(({ name }) => dependencies.some(({ on }) => on === name));
  return earlier.flatMap(other => {
    if (other.type !== 'target') return [other.name];
    return boots.muster.states[other.name] === 'active' ? listEarlierServices(other, boots) : [];
  });
}

function waitsForPrerequisites(unit: SiteUnit, boots: Boots): string[] {
  if (!unit.isListed) return [];
  const prerequisites = unit.name === boots.site.waitingService ? ['san', 'spool'] : ['san'];
  const missed = prerequisites.filter(name => beginsBefore(unit, `provide ${name}`, boots));
  return missed.map(name => `${unit.name} has started without ${name}`);
}

function beginsBefore({ name }: SiteUnit, line: string, { muster: { trace } }: Boots): boolean {
  const begin = trace.indexOf(`begin ${name}`);
  return begin !== -1 && begin < trace.indexOf(line);
}
