/**
 * `corosync-config: valid` is met when `corosync -t` passes: corosync.conf has valid syntax, lists this node, and every
 * node name resolves. Otherwise corosync would exit at once.
 *
 * An interface must also have a ring address of this node. corosync skips that check if it finds itself by host name,
 * and would then see no other node until the address appears.
 *
 * muster checks again when links, addresses or corosync.conf change. It also polls, because no event says when a host
 * name begins to resolve.
 */
import * as z from 'zod/mini';
import { defaultCorosyncConfPath, findCorosyncConfPath } from '../../../cluster/corosync-conf.ts';
import { corosync } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { joinClauses } from '../../../lib/text/phrasing.ts';
import type { Ports } from '../../../system/ports.ts';
import { isAutoRestartPending, isUp, type UnitState } from '../../../system/systemd/systemd.ts';
import { met, unmet, type Observation, type WaitingRun } from '../../condition.ts';
import { createChangedUnitAllowance, readUnusualProgram, wasTriedInVain } from '../../shared/corosync/changed-unit.ts';
import {
  buildMissingRingAddressHint,
  checkRingAddresses,
  describeMissingCarrier,
  resolveLocalRingAddresses,
} from '../../shared/corosync/ring-addresses.ts';
import { runCorosyncConfigTest, type CorosyncConfFile } from '../../shared/corosync/validate-config.ts';
import { createChangeDetector, watchCorosyncConf } from '../../shared/corosync/watch-config.ts';
import { networkLinkSource, readNetworkLinks, type NetworkLink } from '../../shared/ip-command.ts';
import { definePolledKind } from '../../shared/polling.ts';

interface Settings {
  readonly 'corosync-config': 'valid';
  /**
   * True for the `corosync-config` prerequisite that muster adds by itself. If `corosync -t` then hangs or cannot run,
   * muster eventually starts corosync anyway.
   */
  readonly mayStayUnproved?: true;
}

/**
 * Once corosync.conf is valid, muster repeats `corosync -t` only at this long interval. Each run writes a line to the
 * journal, and only name resolution can change without an event.
 */
const intervalWhenMet = 60_000;
/** The short time limit for `corosync -t` when no start depends on it, for example because corosync already runs. */
export const shortCorosyncTestTimeoutMs: Milliseconds = 10_000;
/**
 * The time limit for `corosync -t` if muster cannot read TimeoutStartSec= of corosync.service. It is systemd's default
 * for that setting.
 */
const defaultTimeoutMs: Milliseconds = 90_000;
/** The time limit for `corosync -t` if corosync.service has no start timeout. */
const fallbackTimeoutMs: Milliseconds = 300_000;
const maxTimeoutMs: Milliseconds = 3_600_000;

export const corosyncConfigKind = definePolledKind<Settings>({
  key: 'corosync-config',
  metWhen:
    '`corosync -t` accepts corosync.conf and all its node names, and a ring address of this node is on an interface',
  schema: z.strictObject({ 'corosync-config': z.literal('valid', { error: 'must be `valid`' }) }),
  describe: () => 'corosync-config valid',
  simulateResults: () => [
    `${defaultCorosyncConfPath} is valid`,
    unmet(
      'no interface has the ring address of this node',
      buildMissingRingAddressHint(undefined, false),
      'no-ring-address',
    ),
  ],
  poll: (settings, ports, run) => ({
    check: createCheck(settings, ports, run),
    tryTimeout: maxTimeoutMs,
    intervalWhenMet,
    subscribe(recheck, signal) {
      watchCorosyncConf(ports, recheck, signal);
      networkLinkSource.watch(ports, createChangeDetector(recheck), signal);
      // A check that has passed without proof no longer counts once corosync has failed.
      const recheckIfFailed = (state: UnitState): void => {
        if (state.activeState === 'failed' || isAutoRestartPending(state)) recheck();
      };
      if (settings.mayStayUnproved) ports.systemd.watch(corosync, recheckIfFailed, signal);
    },
  }),
});

function createCheck(
  { mayStayUnproved }: Settings,
  ports: Ports,
  run: WaitingRun | undefined,
): (signal: AbortSignal) => Promise<Observation> {
  /** The time since which every `corosync -t` has hung or ended without saying whether corosync.conf is valid. */
  let unprovedSince: Milliseconds | undefined;
  const allowForChangedUnit = createChangedUnitAllowance(ports, run);

  return async signal => {
    const startedAt = ports.clock.now();
    // This comes first, so that it shares its `ip` with the watcher of the interfaces.
    const readingLinks = readNetworkLinks(ports, signal);
    readingLinks.catch(logError);
    const [{ limit, hasFailed }, conf] = await Promise.all([readCorosyncStart(ports), readConf(ports)]);
    // If corosync has already failed in this boot, muster does not start it while `corosync -t` hangs, probably on a
    // dead name server. Waiting brings the node up once that server is back.
    const mayPassUnproved = mayStayUnproved === true && !hasFailed;
    // If `corosync -t` keeps hanging or cannot run, muster waits only for the start timeout of corosync.service, and
    // then starts corosync anyway. A longer wait would keep a node down that `systemctl start` could bring up. The 500
    // ms allow for a timer that fires early.
    const hasWaitedEnough = () =>
      mayPassUnproved && unprovedSince !== undefined && ports.clock.now() - unprovedSince > limit - 500;

    const [{ isUnproved, missingFolder, mayLackRing, ...tested }, reading] = await Promise.all([
      runCorosyncConfigTest(conf, ports, hasWaitedEnough() ? shortCorosyncTestTimeoutMs : limit, signal),
      readingLinks,
    ]);
    unprovedSince = isUnproved ? (unprovedSince ?? startedAt) : undefined;

    let observation = tested;
    if (missingFolder !== undefined && (await isCorosyncFolderCreatedBySystemd(missingFolder, ports, signal)))
      observation = met(
        `corosync.conf is readable; corosync -t cannot check more until systemd has created ${missingFolder}`,
      );
    else if (isUnproved && hasWaitedEnough())
      observation = met(
        `corosync.conf could not be checked, but corosync starts anyway: ${tested.reason}`,
        tested.hint,
      );
    else if (mayStayUnproved && tested.status === 'broken')
      observation = await allowForOtherProgram(tested, ports, signal);
    const mayCheckRing = 'links' in reading && (observation.status === 'met' || mayLackRing);
    if (mayCheckRing)
      observation = await checkRing(
        { observation, isValid: tested.status === 'met', conf, links: reading.links },
        ports,
        signal,
      );
    return mayPassUnproved ? allowForChangedUnit(observation, signal) : observation;
  };
}

/** A corosync in /opt is installed too, but muster cannot know how to test its file. */
async function allowForOtherProgram(
  notInstalled: Observation,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation> {
  const program = await readUnusualProgram(ports, signal);
  if (program === undefined) return notInstalled;
  // A hint would make the start a trial, which the boot would repeat without end.
  return met(`corosync.conf could not be checked, because ${corosync} runs ${program}`);
}

interface TestedConf {
  readonly observation: Observation;
  /** True if `corosync -t` itself has passed. */
  readonly isValid: boolean;
  readonly conf: CorosyncConfFile;
  readonly links: readonly NetworkLink[];
}

async function checkRing(
  { observation, isValid, conf, links }: TestedConf,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation> {
  const rings = await resolveLocalRingAddresses(conf.text, ports, signal);
  const missingCarrier = describeMissingCarrier(links, rings);
  const missingRing = await checkRingAddresses(links, rings, ports, signal);
  if (missingRing === undefined) return withMissingCarrier(observation, missingCarrier);

  // An IPv6 address stays unusable until its interface has a carrier.
  const reason = joinClauses(missingRing.reason, missingCarrier);
  return { ...missingRing, reason: isValid ? `${conf.path} is valid, but ${reason}` : reason };
}

async function readConf({ files }: Ports): Promise<CorosyncConfFile> {
  const path = await findCorosyncConfPath(files);
  return { path, text: (await files.read(path).catch(logError)) ?? '' };
}

function withMissingCarrier(observation: Observation, missingCarrier: string | undefined): Observation {
  if (missingCarrier === undefined || observation.status !== 'met') return observation;
  return { ...observation, reason: `${observation.reason}, but ${missingCarrier}`, missingCarrier };
}

/**
 * Returns the time limit for `corosync -t`, taken from the start timeout of corosync.service, and whether corosync has
 * failed to start in this boot. After such a failure, `corosync -t` must really pass.
 */
async function readCorosyncStart({
  systemd,
}: Ports): Promise<{ readonly limit: Milliseconds; readonly hasFailed: boolean }> {
  const known = await Promise.all([systemd.unit(corosync), systemd.settings(corosync)]).catch(logError);
  if (known === undefined) return { limit: defaultTimeoutMs, hasFailed: false };

  const [unit, settings] = known;
  if (isUp(unit)) return { limit: shortCorosyncTestTimeoutMs, hasFailed: false };

  const timeoutStartMs = settings?.timeoutStartMs ?? defaultTimeoutMs;
  const limit = Number.isFinite(timeoutStartMs) ? Math.min(timeoutStartMs, maxTimeoutMs) : fallbackTimeoutMs;
  return { limit, hasFailed: wasTriedInVain(unit) };
}

/**
 * True if the directory is a StateDirectory= or LogsDirectory= of corosync.service, as used since corosync 3.1.10.
 * systemd creates those when corosync first starts, so muster ignores that `corosync -t` finds one missing.
 */
export async function isCorosyncFolderCreatedBySystemd(
  folder: string,
  { commands }: Ports,
  signal: AbortSignal,
): Promise<boolean> {
  const properties = ['--property=StateDirectory', '--property=LogsDirectory'];
  const argv = ['systemctl', 'show', ...properties, corosync];
  const { stdout } = await commands.run(argv, { timeout: shortCorosyncTestTimeoutMs, signal });

  const listFolders = (property: string, parent: string): string[] => {
    const names = new RegExp(`^${property}=(.*)$`, 'm').exec(stdout)?.[1] ?? '';
    return names.split(' ').map(name => `${parent}/${name}`);
  };
  return [...listFolders('StateDirectory', '/var/lib'), ...listFolders('LogsDirectory', '/var/log')].includes(folder);
}
