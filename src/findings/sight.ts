/** What the checks can read of a node, and the order of its units. */
import type { Config } from '../config/config.ts';
import { asMeant } from '../lib/saved-text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import type { ServiceSettings, Systemd, UnitFacts, UnitState } from '../systemd/systemd.ts';

/** What the checks can read. systemd is asked for each fact once, however many checks need it. */
export interface Sight {
  readonly config: Config;
  /** What another program misreads is text as its author meant it here. */
  readonly files: Ports['files'];
  /** Files as they were saved. */
  readonly saved: Pick<Ports['files'], 'read' | 'list'>;
  unit(unit: string): Promise<UnitFacts>;
  /** Undefined for units that are not services. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** The units that a unit is ordered after or before. A walk through many units needs only this. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /** The states of many units in one round trip. */
  states(units: readonly string[]): Promise<ReadonlyMap<string, UnitState>>;
}

export type SightPorts = Pick<Ports, 'files'> & {
  readonly systemd: Pick<Systemd, 'unit' | 'settings' | 'order' | 'list'>;
};

/** Facts that were read before, by unit. */
export type Known = ReadonlyMap<string, UnitFacts>;

/** One check. It may throw if it cannot read something; the caller reports that. */
export type Check = (sight: Sight) => Promise<readonly Finding[]> | readonly Finding[];

/** After `signal`, no new question is asked, and a running check ends with the reason of the signal. */
export function look(
  config: Config,
  { systemd, files }: SightPorts,
  { signal, known }: { readonly signal?: AbortSignal | undefined; readonly known?: Known | undefined } = {},
): Sight {
  const units = new Map(Array.from(known ?? [], ([unit, facts]) => [unit, Promise.resolve(facts)]));
  const settings = new Map<string, Promise<ServiceSettings | undefined>>();
  const orders = new Map<string, Promise<readonly string[]>>();
  const lists = new Map<string, Promise<readonly UnitState[]>>();
  const once = <Answer>(asked: Map<string, Promise<Answer>>, key: string, ask: () => Promise<Answer>) => {
    signal?.throwIfAborted();
    const answer = asked.get(key) ?? ask();
    asked.set(key, answer);
    return answer;
  };
  return {
    config,
    files: { ...files, read: async (path, limit) => asMeant(path, await files.read(path, limit)) },
    saved: files,
    unit: async unit => once(units, unit, () => systemd.unit(unit)),
    settings: async unit => once(settings, unit, () => systemd.settings(unit)),
    order: async (unit, direction) =>
      units.has(unit)
        ? (await once(units, unit, () => systemd.unit(unit)))[direction]
        : once(orders, `${direction} ${unit}`, () => systemd.order(unit, direction)),
    async states(names) {
      if (names.length === 0) return new Map();
      const asked = [...new Set(names)].sort();
      const listed = await once(lists, asked.join(' '), () => systemd.list(asked));
      return new Map(listed.map(state => [state.name, state]));
    },
  };
}

/** All facts about the `units` that are not up. A unit that is up is loaded, and its neighbours know its order. */
export async function factsOfThoseDown(
  units: readonly string[],
  sight: Sight,
): Promise<ReadonlyMap<string, UnitFacts>> {
  const states = await sight.states(units);
  const down = [...states.values()].filter(state => state.activeState !== 'active' || state.loadState !== 'loaded');
  return new Map(await Promise.all(down.map(async ({ name }) => [name, await sight.unit(name)] as const)));
}

/**
 * Loads all enabled units, so that other units know what pulls them in. Do not use this at boot: systemd does nothing
 * else while it lists its unit files, which can take 0.6 s.
 */
export async function loadEnabled(systemd: Pick<Systemd, 'list' | 'unitFiles'>): Promise<void> {
  const enabled = (await systemd.unitFiles()).filter(({ name, state }) => state === 'enabled' && !isTemplate(name));
  await systemd.list(enabled.map(({ name }) => name));
}

/** systemd refuses a whole list if it contains a template. */
function isTemplate(name: string): boolean {
  return /@\.[a-z]+$/.test(name);
}

/** Shutdown targets. Every unit is ordered against them, which says nothing about starting. */
const shutdownTargets = new Set([
  'shutdown.target',
  'umount.target',
  'final.target',
  'reboot.target',
  'poweroff.target',
  'halt.target',
  'kexec.target',
  'exit.target',
  'soft-reboot.target',
]);

/**
 * `unit` and everything that systemd starts after it, each with the way there: the units between, `unit` first. The
 * walk follows Before=, which leads to few units. After= of an ordinary unit leads to nearly all of the boot.
 */
async function startsAfter(unit: string, sight: Sight): Promise<ReadonlyMap<string, readonly string[]>> {
  const next = async (name: string) => (await sight.order(name, 'before')).filter(other => !shutdownTargets.has(other));
  const ways = await walk(unit, level => Promise.all(level.map(next)));
  return ways.set(unit, [unit]);
}

/** Those of the `units` that systemd starts only after one of `firsts`, each with the shortest way from there. */
export async function waysFrom(
  firsts: readonly string[],
  units: readonly string[],
  sight: Sight,
): Promise<ReadonlyMap<string, readonly string[]>> {
  if (units.length === 0) return new Map();
  const orders = await Promise.all(firsts.map(first => startsAfter(first, sight)));
  const down = await factsOfThoseDown(units, sight);
  return new Map(
    units.flatMap(unit => {
      const ways = orders.map(order => {
        // systemd forgets a unit that nothing pulls in, and then only the After= of that unit shows the order.
        const before = down.get(unit)?.after.find(other => order.has(other));
        return order.get(unit) ?? (before === undefined ? [] : [...(order.get(before) ?? []), unit]);
      });
      const [shortest] = ways.filter(way => way.length > 0).sort((a, b) => a.length - b.length);
      return shortest ? [[unit, shortest] as const] : [];
    }),
  );
}

/**
 * The `units` that systemd stops only after `unit`, because `unit` is ordered after them, directly or through targets.
 * Targets that nothing pulls in are left out, because a unit that is down has no part in the stop order. What `unit`
 * pulls in counts even if systemd has not loaded `unit` yet.
 */
export async function stopsAfter(unit: string, units: readonly string[], sight: Sight): Promise<ReadonlySet<string>> {
  const { wants, requires } = await sight.unit(unit);
  const pulledIn = new Set([...wants, ...requires]);
  const passed = new Set<string>();
  const isUsed = async (name: string, states: ReadonlyMap<string, UnitState>): Promise<boolean> => {
    if (pulledIn.has(name) || states.get(name)?.activeState === 'active') return true;
    const { wantedBy, requiredBy } = await sight.unit(name);
    return wantedBy.length > 0 || requiredBy.length > 0;
  };
  const next = async (level: readonly string[]): Promise<readonly (readonly string[])[]> => {
    const isTarget = (name: string) => name.endsWith('.target');
    const states = await sight.states(level.filter(isTarget));
    return Promise.all(
      level.map(async name => {
        if (name !== unit && (!isTarget(name) || !(await isUsed(name, states)))) return [];
        passed.add(name);
        return sight.order(name, 'after');
      }),
    );
  };
  const ways = await walk(unit, next, found => units.every(name => found.has(name)));
  // systemd forgets a unit that nothing pulls in, and then only the Before= of that unit shows the order.
  const others = units.filter(name => !ways.has(name));
  const down = others.length > 0 ? await factsOfThoseDown(others, sight) : new Map<string, UnitFacts>();
  const own = (name: string) => down.get(name)?.before.some(other => passed.has(other)) === true;
  return new Set(units.filter(name => ways.has(name) || own(name)));
}

/** Walks level by level, so that each level costs one or two round trips. `next` returns where each unit leads. */
async function walk(
  start: string,
  next: (units: readonly string[]) => Promise<readonly (readonly string[])[]>,
  enough: (ways: ReadonlyMap<string, unknown>) => boolean = () => false,
): Promise<Map<string, readonly string[]>> {
  const ways = new Map<string, readonly string[]>();
  let level: (readonly [string, readonly string[]])[] = [[start, [start]]];
  while (level.length > 0 && !enough(ways)) {
    const beyond = await next(level.map(([unit]) => unit));
    const found = level.flatMap(([, way], i) => (beyond[i] ?? []).map(name => [name, [...way, name]] as const));
    level = found.filter(([name, way]) => {
      if (name === start || ways.has(name)) return false;
      ways.set(name, way);
      return true;
    });
  }
  return ways;
}
