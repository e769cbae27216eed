/** What `up --recover` does before the run: it resumes or stops active services that do not work. Never at boot. */
import { pacemakerTime, readCib } from '../cluster/cib.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Config, Service } from '../config/config.ts';
import { behindTheGate } from '../config/plan.ts';
import type { Observation } from '../kinds/condition.ts';
import { conditionOf } from '../kinds/registry.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isStalled } from '../services/pacemaker-remote.ts';
import { objectionsToStop, type Objection } from '../services/stop-objections.ts';
import { isUp } from '../systemd/systemd.ts';
import type { Finding } from './event.ts';
import { probesOf } from './probes.ts';
import { readinessFor } from './verify-service.ts';

/** Longer than dc-deadtime's 20 s: a pacemaker that only waits for its first election is not to be called broken. */
export const patience: Milliseconds = 30_000;

/** The election itself. */
const afterDeadtime: Milliseconds = 10_000;

/** A service that is active and does not work. */
export interface Trouble {
  readonly unit: string;
  readonly reason: string;
  /** Suspended by a signal, so resuming it may be enough. */
  readonly stalled: boolean;
}

export interface Diagnosed {
  readonly troubles: readonly Trouble[];
  /** corosync is down below an active pacemaker, which joins again by itself once corosync runs. */
  readonly corosyncIsMissing: boolean;
}

/** Looks at all services at the same time; one works as soon as one look says so. Quorum is never asked for. */
export async function findTroubles(config: Config, ports: Ports, signal: AbortSignal): Promise<Diagnosed> {
  const units = config.services.map(({ unit }) => unit);
  const states = await ports.systemd.list(units);
  const isActive = (unit: string) => isUp(states.find(({ name }) => name === unit));
  const corosyncIsMissing = units.includes(corosync) && !isActive(corosync) && isActive(pacemaker);
  const withoutQuorum = { ...config, stack: { ...config.stack, requireQuorum: false } };
  const found = await Promise.all(
    config.services.map(async (service): Promise<Trouble | undefined> => {
      const { unit } = service;
      if (!isActive(unit) || (corosyncIsMissing && unit === pacemaker)) return undefined;
      const readiness = readinessFor({ config: withoutQuorum, probes: probesOf(ports) }, service);
      const giveUpAt = ports.clock.now() + patience;
      for (;;) {
        const look = await readiness.look(signal);
        if (look.status === 'met') return undefined;
        // Nobody is to restart what cannot be looked at.
        const stalled = await isStalled(unit, ports.files);
        if (stalled || ports.clock.now() >= giveUpAt) {
          if (!stalled && unit === pacemaker && (await waitsForPeers(look, ports))) return undefined;
          return look.status === 'unknown' && !stalled ? undefined : { unit, reason: look.reason, stalled };
        }
        await ports.clock.sleep(readiness.every, signal);
      }
    }),
  );
  return { troubles: found.filter(trouble => trouble !== undefined), corosyncIsMissing };
}

/** The first node elects itself only after dc-deadtime. A restart of pacemaker would begin that wait again. */
async function waitsForPeers({ why }: Observation, { systemd, files, clock }: Ports): Promise<boolean> {
  if (why !== 'no-dc') return false;
  const [cib, { activeEnterAt }] = await Promise.all([readCib(files).catch(() => undefined), systemd.unit(pacemaker)]);
  const deadtime = pacemakerTime(cib?.options.get('dc-deadtime') ?? '') ?? 0;
  return clock.now() - activeEnterAt < deadtime + afterDeadtime;
}

/**
 * Returns the units to stop so that these can start again, in start order. In the cluster stack, this includes everything that depends on the first
 * of them. Other services, such as pcsd, are stopped alone.
 */
export function toRestart({ services }: Config, troubles: readonly Trouble[]): string[] {
  const broken = (unit: string) => troubles.some(trouble => trouble.unit === unit);
  // Nothing depends on what is not required.
  const isApart = ({ evenIfHeld, required }: Service) => evenIfHeld || !required;
  const first = services.findIndex(service => !isApart(service) && broken(service.unit));
  const goesAlong = (service: Service, index: number) => !service.evenIfHeld && first !== -1 && index >= first;
  return services
    .filter((service, index) => goesAlong(service, index) || (isApart(service) && broken(service.unit)))
    .map(({ unit }) => unit);
}

/** Why these must not be stopped. A corosync that does not work has no votes that the rest could lose. */
export async function objectionsToRestart(
  units: readonly string[],
  troubles: readonly Trouble[],
  ports: Ports,
  signal: AbortSignal,
): Promise<Objection[]> {
  if (![corosync, pacemaker, pacemakerRemote].some(unit => units.includes(unit))) return [];
  const votes = !troubles.some(({ unit }) => unit === corosync);
  return objectionsToStop(ports, signal, { votes });
}

/** Required prerequisites that are not met now and that a stopped stack would wait for before its restart; `without`: those that are left out. */
export async function unmetNow(
  config: Config,
  without: readonly string[],
  ports: Ports,
  signal: AbortSignal,
): Promise<string[]> {
  const behind = behindTheGate(config);
  const awaited = config.prerequisites.filter(({ name }) => !behind.has(name) && !without.includes(name));
  const unmet = await Promise.all(
    awaited.map(async ({ name, spec, polling, required }) => {
      const { status, reason } = await conditionOf(spec, polling, ports).look(signal);
      return required && status !== 'met' ? [`${name} (${reason})`] : [];
    }),
  );
  return unmet.flat();
}

/**
 * Resumes the suspended processes of a unit, and resolves with the reason if that failed. A suspended corosync cannot be stopped well: `systemctl
 * stop` waits 90 s for `corosync-cfgtool`, and pacemaker does not stop meanwhile.
 */
export async function goOn(unit: string, { commands }: Ports, signal: AbortSignal): Promise<string | undefined> {
  const argv = ['systemctl', 'kill', '--signal=SIGCONT', unit];
  const { exitCode, stderr } = await commands.run(argv, { timeout: 10_000, signal });
  return exitCode === 0 ? undefined : stderr.trim() || 'systemctl kill failed';
}

/** Where corosync does not tell its own: with the defaults of a cluster of two it is 6.6 s. */
const usualRingTime: Milliseconds = 10_000;

/**
 * How long the services may report outdated states after they were suspended: until corosync has rebuilt its membership.
 * Seen: a node that its peer was fencing called itself online for 3 s.
 */
export async function ringTime({ commands }: Pick<Ports, 'commands'>, signal: AbortSignal): Promise<Milliseconds> {
  const asked = ['token', 'consensus'].map(async name => {
    const argv = ['corosync-cmapctl', '-g', `runtime.config.totem.${name}`];
    const { exitCode, stdout } = await commands.run(argv, { timeout: 5000, signal });
    return exitCode === 0 ? Number(/=\s*(\d+)\s*$/.exec(stdout)?.[1]) : NaN;
  });
  const [token = NaN, consensus = NaN] = await Promise.all(asked);
  return Number.isNaN(token + consensus) ? usualRingTime : token + consensus;
}

export async function pacemakerIsUp({ systemd }: Pick<Ports, 'systemd'>): Promise<boolean> {
  const [state] = await systemd.list([pacemaker]);
  return isUp(state);
}

export function describeTrouble({ unit, reason, stalled }: Trouble): string {
  const how = stalled ? 'is suspended (SIGSTOP)' : `has not worked for ${formatDuration(patience)}`;
  return `${unit} is active, but ${how}: ${reason}`;
}

/** Keeps in the report what was done before the run began. */
export function recovered(done: readonly string[]): Finding {
  return {
    code: 'recovered',
    severity: 'note',
    message: `before this run, --recover ${done.join('; ')}`,
    remedy: 'to find out why: journalctl -b -u corosync -u pacemaker -u pcsd',
  };
}
