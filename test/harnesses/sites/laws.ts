/** Compares the boot of a site under muster with its boot under `systemctl enable`. */
import type { BootResult } from './boot.ts';
import type { Site } from './site.ts';
import { isPassive, listPulledInUnits, type SiteUnit } from './units.ts';

interface Boots {
  readonly site: Site;
  readonly enabled: BootResult;
  readonly muster: BootResult;
}

const countStarts = (unit: string, { trace }: BootResult): number =>
  trace.filter(line => line === `begin ${unit}`).length;

const isHeld = ({ incident, parkedWithoutMuster, prelude }: Site): boolean =>
  incident === 'stop' || incident === 'down' || parkedWithoutMuster === 'hold' || prelude === 'crash';

/** If a required service up to pacemaker does not start, muster.yaml asks for another result than `systemctl enable`. */
export function hasWorkingStack({ units, awaited, provider }: Site, enabled: BootResult): boolean {
  if (units.some(unit => unit.name === provider && !hasStarted(unit, enabled))) return false;
  if (awaited && enabled.states[awaited.unit] !== 'active') return false;
  const stack = units.slice(0, units.findLastIndex(({ type }) => type === 'daemon') + 1);
  return stack.every(unit => !unit.isListed || unit.traits.includes('optional') || hasStarted(unit, enabled));
}

/** Returns a sentence for each breach of a law. */
export function findBreaches(boots: Boots): string[] {
  const laws = [endsInSameState, startsAsOften, keepsOrder, waitsForPrerequisites];
  return [...comesToRest(boots), ...boots.site.units.flatMap(unit => laws.flatMap(law => law(unit, boots)))];
}

function comesToRest({ site, enabled, muster }: Boots): string[] {
  if (muster.trace.at(-1) !== 'rest') return ['the node has not come to rest'];
  const hasDeadService = site.units.some(unit => unit.isListed && !hasStarted(unit, enabled));
  const mayFail = site.stopped !== undefined || site.endedBy === 'fallback' || hasDeadService || isHeld(site);
  return mayFail || muster.states['muster.service'] === 'active' ? [] : ['muster has failed'];
}

function hasStarted({ name, type, traits }: SiteUnit, boot: BootResult): boolean {
  if (type !== 'oneshot') return boot.states[name] === 'active';
  return countStarts(name, boot) > 0 && !traits.includes('fails');
}

function endsInSameState({ name }: SiteUnit, { site, enabled, muster }: Boots): string[] {
  const [wanted, state] = [enabled.states[name], muster.states[name]];
  // A unit fails if the stop comes during its start.
  const isPrevented = (state === 'inactive' || state === 'failed') && dependsOnStoppedUnit(name, site);
  // That incident includes `systemctl reset-failed`.
  const wasReset = site.incident === 'try-restart' && wanted === 'failed' && state === 'inactive';
  return state === wanted || isPrevented || wasReset ? [] : [`${name} is ${state}, and not ${wanted}`];
}

/** On the enabled node the stop comes after all starts, and a finished oneshot passes it on to no other unit. */
function dependsOnStoppedUnit(unit: string, site: Site): boolean {
  const sources = new Set([unit]);
  for (const source of sources) {
    const { dependencies = [] } = site.units.find(({ name }) => name === source) ?? {};
    for (const { setting, on } of dependencies) if (setting !== 'After' && setting !== 'Wants') sources.add(on);
  }
  return sources.has(site.stopped ?? '');
}

function startsAsOften({ name, traits }: SiteUnit, { site, enabled, muster }: Boots): string[] {
  // Another attempt after a failure pulls the finished oneshots in again, as Restart= does.
  if (traits.includes('fails') || site.flakyDaemon !== undefined) return [];
  const [wanted, count] = [countStarts(name, enabled), countStarts(name, muster)];
  const isPrevented = count === 0 && dependsOnStoppedUnit(name, site);
  return count === wanted || isPrevented ? [] : [`${name} has started ${count} times, and not ${wanted}`];
}

function keepsOrder(unit: SiteUnit, boots: Boots): string[] {
  // systemd runs the queued jobs after a daemon when that fails. A stop of the cluster lets those units start too.
  if (boots.site.flakyDaemon !== undefined) return [];
  if (isHeld(boots.site) && beginsBefore(unit, 'provide san', boots)) return [];
  const early = listEarlierServices(unit, boots).filter(other => beginsBefore(unit, `end ${other}`, boots));
  return early.map(other => `${unit.name} has started before ${other}`);
}

/** An order also holds through a target that has started, unless it may have done so without the cluster. */
function listEarlierServices({ dependencies }: SiteUnit, boots: Boots): string[] {
  const earlier = boots.site.units.filter(({ name }) =>
    dependencies.some(({ setting, on }) => setting === 'After' && on === name),
  );
  return earlier.flatMap(other => {
    if (!isPassive(other)) return [other.name];
    const passesOrderOn = boots.muster.states[other.name] === 'active' && !isHeld(boots.site);
    return passesOrderOn ? listEarlierServices(other, boots) : [];
  });
}

function waitsForPrerequisites(unit: SiteUnit, boots: Boots): string[] {
  if (!unit.isListed) return [];
  // After a stop of the cluster, the other units start as on a disabled node, with all that they pull in.
  const unlisted = boots.site.units.filter(({ isListed }) => !isListed);
  if (isHeld(boots.site) && listPulledInUnits(unlisted, boots.site.units).has(unit.name)) return [];
  // systemd starts a service at once if an earlier unit pulls it in.
  const earlier = boots.site.units.slice(0, boots.site.units.indexOf(unit));
  const isPulledIn = listPulledInUnits(earlier, boots.site.units).has(unit.name);
  const prerequisites = unit.name === boots.site.waitingService && !isPulledIn ? ['san', 'spool'] : ['san'];
  const missed = prerequisites.filter(name => beginsBefore(unit, `provide ${name}`, boots));
  return missed.map(name => `${unit.name} has started without ${name}`);
}

function beginsBefore({ name }: SiteUnit, line: string, { muster: { trace } }: Boots): boolean {
  const begin = trace.indexOf(`begin ${name}`);
  return begin !== -1 && begin < trace.indexOf(line);
}
