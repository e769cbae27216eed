/** Reads and caches what muster's checks need to know about this node's units and files. */
import { parseQuorumOptions, readCorosyncConf, type QuorumOptions } from '../../cluster/corosync-conf.ts';
import { resolveHostWithDnsFallback, resolveHostWithoutDns } from '../../cluster/host-names.ts';
import { readCib, type Cib } from '../../cluster/pacemaker/cib.ts';
import type { Config } from '../../config/config.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { repairEncodingFaults } from '../../lib/text/encoding-faults.ts';
import type { Ports } from '../../system/ports.ts';
import type { ServiceSettings, Systemd, UnitFacts, UnitState } from '../../system/systemd/systemd.ts';

/** The facts that the checks can read. muster asks systemd for each fact once, however many checks need it. */
export interface NodeFacts {
  readonly config: Config;
  /** The units of `services:`, in the order of their start. */
  readonly services: readonly string[];
  /**
   * Reads each file as an editor shows it, even if it was saved in a format that corosync or another program misreads.
   */
  readonly files: Ports['files'];
  /** Reads files exactly as they were saved. */
  readonly saved: Pick<Ports['files'], 'read' | 'list'>;
  /** Caches the result of `compute` under `key`, so that all checks share one lookup. */
  readonly cached: <Answer>(key: string, compute: () => Promise<Answer>) => Promise<Answer>;
  cib(): Promise<Cib | undefined>;
  quorum(): Promise<QuorumOptions>;
  /**
   * Returns the IP addresses of a host, or none if it is unknown. It reads /etc/hosts, and asks DNS only if the option
   * `network` was given.
   */
  addressesOf(host: string): Promise<readonly string[]>;
  readonly unit: (unit: string) => Promise<UnitFacts>;
  /** Returns the settings of a service, or undefined for a unit of another type. */
  settings(unit: string): Promise<ServiceSettings | undefined>;
  /** Returns the After= or Before= list of a unit, without fetching its other properties from systemd. */
  order(unit: string, direction: 'after' | 'before'): Promise<readonly string[]>;
  /** Returns the states of many units in one round trip. */
  states(units: readonly string[]): Promise<ReadonlyMap<string, UnitState>>;
}

export type NodeFactsPorts = Pick<Ports, 'files'> & {
  readonly systemd: Pick<Systemd, 'unit' | 'settings' | 'order' | 'list'>;
};

/**
 * A function that looks for one kind of problem on this node. If it throws because it cannot read something, muster
 * reports `not checked`.
 */
export type FindingCheck = (node: NodeFacts) => Promise<readonly Finding[]> | readonly Finding[];

interface NodeFactsOptions {
  /** Once this signal aborts, muster sends no new request, and a running check ends with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The DNS resolver for names that /etc/hosts lacks. `muster up` omits it, so that a slow name server cannot delay the
   * start.
   */
  readonly network?: Pick<Ports['network'], 'resolve'>;
  /**
   * Unit properties that the caller has already read from systemd, by unit name, so that muster does not ask for them
   * again.
   */
  readonly known?: ReadonlyMap<string, UnitFacts> | undefined;
}

export function createNodeFacts(
  config: Config,
  { systemd, files }: NodeFactsPorts,
  { signal, known, network }: NodeFactsOptions = {},
): NodeFacts {
  const cache = new Map<string, Promise<unknown>>();
  for (const [unit, facts] of known ?? []) cache.set(`unit ${unit}`, Promise.resolve(facts));

  const cached = <Answer>(key: string, compute: () => Promise<Answer>) => {
    signal?.throwIfAborted();
    if (!cache.has(key)) cache.set(key, compute());
    return cache.get(key) as Promise<Answer>;
  };
  const read = async (path: string, limit?: number) => repairEncodingFaults(path, await files.read(path, limit));

  return {
    config,
    services: config.services.map(({ unit }) => unit),
    files: { ...files, read },
    saved: files,
    cached,
    cib: () => cached('CIB', () => readCib({ read })),
    quorum: async () => parseQuorumOptions((await readCorosyncConf({ read })) ?? ''),
    async addressesOf(host) {
      const hosts = (await cached('hosts', () => read('/etc/hosts'))) ?? '';
      return network && signal
        ? resolveHostWithDnsFallback(host, hosts, network, signal)
        : resolveHostWithoutDns(host, hosts);
    },
    unit: async unit => cached(`unit ${unit}`, () => systemd.unit(unit)),
    settings: async unit => cached(`settings ${unit}`, () => systemd.settings(unit)),
    async order(unit, direction) {
      const hasAllProperties = cache.has(`unit ${unit}`);
      if (!hasAllProperties) return cached(`${direction} ${unit}`, () => systemd.order(unit, direction));
      const facts = await cached(`unit ${unit}`, () => systemd.unit(unit));
      return facts[direction];
    },
    async states(names) {
      if (names.length === 0) return new Map();
      const asked = [...new Set(names)].sort();
      const listed = await cached(`states ${asked.join(' ')}`, () => systemd.list(asked));
      return new Map(listed.map(state => [state.name, state]));
    },
  };
}

/**
 * Reads the full systemd properties of only those `units` that are not active, which cuts 2,029 requests to 30 for
 * 1,000 prerequisites. The start order of an active unit already shows in the Before= and After= of other units.
 */
export async function readFactsOfInactiveUnits(
  units: readonly string[],
  node: NodeFacts,
): Promise<Map<string, UnitFacts>> {
  const states = await node.states(units);
  const down = [...states.values()].filter(state => state.activeState !== 'active' || state.loadState !== 'loaded');
  return new Map(await Promise.all(down.map(async ({ name }) => [name, await node.unit(name)] as const)));
}

/**
 * Loads all enabled units, so that other units know what pulls them in. Do not use this at boot: systemd does nothing
 * else while it lists its unit files, which can take 0.6 s.
 */
export async function loadEnabledUnits(systemd: Pick<Systemd, 'list' | 'unitFiles'>): Promise<void> {
  const enabled = (await systemd.unitFiles()).filter(({ state }) => state === 'enabled').map(({ name }) => name);
  // Leave out template units such as `getty@.service`, because one of them makes systemd refuse the whole request.
  await systemd.list(enabled.filter(name => !/@\.[a-z]+$/.test(name)));
}
