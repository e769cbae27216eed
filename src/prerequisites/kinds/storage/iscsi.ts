/**
 * `iscsi: TARGET` or `iscsi: any` is met when this node is logged in to the iSCSI target and sees a disk. muster polls
 * it.
 *
 * Waiting for the distribution's iSCSI login service would not be enough. That service tries only once, takes two
 * minutes if one path is dead, and on RHEL stays active after a failed login.
 */
import * as z from 'zod/mini';
import type { CibResource } from '../../../cluster/pacemaker/cib.ts';
import {
  findResourceOfIscsiTarget,
  iscsiLoginUnits,
  isSameIscsiTarget,
  readAutoLoginIscsiTargets,
  readConfiguredIscsiTargets,
  readIscsiSessions,
  type IscsiSession,
} from '../../../cluster/storage/iscsi.ts';
import { withTimeout } from '../../../lib/async.ts';
import { logErrorAndUse } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { CommandResult, Ports } from '../../../system/ports.ts';
import {
  createErrorToUnknownHandler,
  met,
  unknown,
  unmet,
  type Observation,
  type PrerequisiteKind,
} from '../../condition.ts';
import { defineTextField } from '../../shared/fields.ts';
import { leaveToResource, readResourcesInTime } from '../../shared/left-to-resource.ts';
import { createPollingCondition } from '../../shared/polling.ts';

export const anyIscsiTarget = 'any';
/** Matches the name of an iSCSI target, such as `iqn.2004-01.com.example:san` (RFC 3720 and RFC 3980). */
const targetName = /^(iqn|eui|naa)\.[\w.:-]{1,219}$/i;

const target = defineTextField({
  error: 'must be `any` or the name of a target, such as `iqn.2004-01.com.example:san`',
  read(text) {
    if (text.toLowerCase() === anyIscsiTarget) return anyIscsiTarget;
    return targetName.test(text) ? text : undefined;
  },
  explain: (_text, shown) =>
    `\`${shown}\` cannot be an iSCSI target: write \`any\`, or a name that \`iscsiadm -m node\` lists, such as \`iqn.2004-01.com.example:san\``,
  pattern: '^([Aa][Nn][Yy]$|[A-Za-z]{3}\\.)',
  examples: [anyIscsiTarget, 'iqn.2004-01.com.example:san'],
});

const seeLogin = 'see: iscsiadm -m node; journalctl -b -u iscsid';
const seeMapping = 'map a LUN to this node at the array; see: iscsiadm -m session -P 3';

export const iscsiKind: PrerequisiteKind<{ readonly iscsi: string }> = {
  key: 'iscsi',
  metWhen:
    'this node is logged in to that target, or to any, and sees a disk there; muster logs in and scans while it waits',
  polled: true,
  schema: z.strictObject({ iscsi: target }),
  describe: ({ iscsi }) => `iscsi ${iscsi}, logged in by muster`,
  simulateResults: ({ iscsi }) => [
    `logged in to ${describeTarget(iscsi)}`,
    unmet(`not logged in to ${describeTarget(iscsi)}`, seeLogin),
  ],
  condition({ iscsi }, ports, polling) {
    const initiator = new Initiator(iscsi, ports);
    const judge = async (sessions: readonly IscsiSession[], signal: AbortSignal): Promise<Observation> => {
      const needsLogin = polling.isNegated !== true && !sessions.some(({ isLoggedIn }) => isLoggedIn);
      const resource = needsLogin ? await findResourceOfTarget(iscsi, ports, signal) : undefined;
      return resource ? leaveToResource(iscsi, resource, polling) : judgeSessions(iscsi, sessions, initiator);
    };
    const checkOnce = (signal: AbortSignal): Promise<Observation> =>
      listSessionsTo(iscsi, ports).then(
        sessions => judge(sessions, signal),
        createErrorToUnknownHandler('the iSCSI sessions cannot be read'),
      );
    const actions = [(signal: AbortSignal) => initiator.logInAndScan(signal)];
    return { ...createPollingCondition({ check: checkOnce, tryTimeout: 5000 }, polling, ports), actions };
  },
};

function describeTarget(wanted: string): string {
  return wanted === anyIscsiTarget ? 'any iSCSI target' : wanted;
}

async function listSessionsTo(wanted: string, { files }: Ports): Promise<IscsiSession[]> {
  const sessions = await readIscsiSessions(files);
  return sessions.filter(({ target }) => wanted === anyIscsiTarget || isSameIscsiTarget(target, wanted));
}

/** Pacemaker would restart this resource if it found a login on a second node. */
async function findResourceOfTarget(
  wanted: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<CibResource | undefined> {
  if (wanted === anyIscsiTarget) return undefined;
  return findResourceOfIscsiTarget(wanted, ports.files, () => readResourcesInTime(ports, signal));
}

function judgeSessions(wanted: string, sessions: readonly IscsiSession[], { failedLogin }: Initiator): Observation {
  const working = sessions.filter(({ isLoggedIn }) => isLoggedIn);
  const withDisk = working.find(({ hasDisk }) => hasDisk);
  if (withDisk) return met(`logged in to ${withDisk.target}`);
  if (working[0]) return unmet(`logged in to ${working[0].target}, but it shows no disk`, seeMapping);
  const notLoggedIn = `not logged in to ${describeTarget(wanted)}`;
  if (failedLogin === undefined) return unmet(notLoggedIn, seeLogin);

  const reason = `${notLoggedIn}: ${parseLoginError(failedLogin)}`;
  // The target may be ready if systemd has refused to run the login, as it does with a full /run.
  const isUntried = failedLogin.spawnError !== undefined && failedLogin.spawnError !== 'ENOENT';
  return isUntried ? unknown(reason, seeLogin) : unmet(reason, seeLogin);
}

/**
 * The longest time that muster waits for one round of iSCSI logins and scans, because iscsiadm itself waits for the
 * slowest path. The next round skips logins that are still in progress.
 */
const roundTimeoutMs: Milliseconds = 5000;
/**
 * The time limit for one iscsiadm call. It is longer than iscsid tries to log in, because a killed iscsiadm may leave
 * its database locked.
 */
const iscsiadmTimeoutMs: Milliseconds = 180_000;

/**
 * Logs in to iSCSI targets and scans their sessions for new LUNs, with iscsiadm. It never logs out, and a scan removes
 * no disk.
 */
class Initiator {
  /** The last login, if it has failed for a known reason. */
  failedLogin: CommandResult | undefined;
  readonly #wanted: string;
  readonly #ports: Ports;
  readonly #runningScans = new Set<string>();

  constructor(wanted: string, ports: Ports) {
    this.#wanted = wanted;
    this.#ports = ports;
  }

  async logInAndScan(signal: AbortSignal): Promise<void> {
    if (await this.#isLoginOfBootQueued()) return;
    signal.throwIfAborted();
    await withTimeout(Promise.all([this.#logIn(signal), this.#scan()]), roundTimeoutMs, this.#ports.clock, signal);
  }

  /**
   * True if the distribution's iSCSI login unit is about to start, so muster must not log in yet. That unit would find
   * muster's logins in progress and end at once, so the units after it would start too early.
   */
  async #isLoginOfBootQueued(): Promise<boolean> {
    const states = await this.#ports.systemd.list(iscsiLoginUnits).catch(logErrorAndUse([]));
    return states.some(({ job, activeState }) => job?.type === 'start' && activeState === 'inactive');
  }

  async #logIn(signal: AbortSignal): Promise<void> {
    if (await findResourceOfTarget(this.#wanted, this.#ports, signal)) return;

    const logins = await this.#listLoginArguments();
    const results = await Promise.all(logins.map(args => this.#iscsiadm('node', args)));
    const withRecord = results.filter(({ exitCode }) => exitCode !== noRecordExitCode);
    const relevant = withRecord.length > 0 ? withRecord : results;
    this.failedLogin = relevant.find(result => parseLoginError(result) !== '');
  }

  /**
   * Returns the options of each login. muster prefers `--loginall`, because a login by target name would also use the
   * portals that an administrator has set to manual.
   */
  async #listLoginArguments(): Promise<string[][]> {
    const wanted = this.#wanted;
    const automatic = await readAutoLoginIscsiTargets(this.#ports.files).catch(logErrorAndUse([]));
    const targets = automatic.filter(({ name }) => wanted === anyIscsiTarget || isSameIscsiTarget(name, wanted));
    if (wanted !== anyIscsiTarget && targets.length === 0) return [['--targetname', wanted, '--login']];
    const modes = targets.some(({ hasOnboot }) => hasOnboot) ? ['automatic', 'onboot'] : ['automatic'];
    return modes.map(mode => [`--loginall=${mode}`]);
  }

  /** Scans the working sessions, because Linux does not notice a LUN that the array maps after the login. */
  async #scan(): Promise<void> {
    const sessions = await listSessionsTo(this.#wanted, this.#ports).catch(logErrorAndUse([]));
    const foreign = await this.#listTargetsOfOtherPrograms();
    const working = sessions.filter(
      ({ isLoggedIn, target: name }) => isLoggedIn && !foreign.some(other => isSameIscsiTarget(other, name)),
    );
    if (working.length === 0) return;
    // One `iscsiadm --rescan` for all sessions is cheaper, but may hang at a session whose path is dead. If there is
    // such a session, muster scans each working one separately.
    const isOneCall = this.#wanted === anyIscsiTarget && working.length === sessions.length;
    const scopes = isOneCall ? [[]] : working.map(({ id }) => ['--sid', id]);
    await Promise.all(scopes.map(scope => this.#scanUnlessRunning(scope)));
  }

  /** A program that logs in by itself and has switched scans off, as a CSI driver does, wants only its own LUNs. */
  async #listTargetsOfOtherPrograms(): Promise<string[]> {
    if (this.#wanted !== anyIscsiTarget) return [];
    const targets = await readConfiguredIscsiTargets(this.#ports.files).catch(logErrorAndUse([]));
    return targets.filter(({ isScanManual, hosts }) => isScanManual && hosts.length === 0).map(({ name }) => name);
  }

  async #scanUnlessRunning(scope: readonly string[]): Promise<void> {
    const key = scope.join();
    if (this.#runningScans.has(key)) return;
    this.#runningScans.add(key);
    await this.#iscsiadm('session', [...scope, '--rescan']);
    this.#runningScans.delete(key);
  }

  #iscsiadm(mode: 'node' | 'session', args: readonly string[]): Promise<CommandResult> {
    const options = { timeout: iscsiadmTimeoutMs, signal: new AbortController().signal, outside: true };
    return this.#ports.commands.run(['iscsiadm', '--mode', mode, ...args], options);
  }
}

/** iscsiadm exits with this status (ISCSI_ERR_NO_OBJS_FOUND) if its database has no matching target to log in to. */
const noRecordExitCode = 21;

/** Returns the reason why a login failed, or an empty string if iscsiadm gave none. */
function parseLoginError({ spawnError, exitCode, stderr }: CommandResult): string {
  if (spawnError !== undefined) return `iscsiadm cannot be run (${spawnError})`;
  if (exitCode === noRecordExitCode) return 'iscsiadm has no record to log in with';
  // The pattern ignores iscsiadm's error 15, which only says that a login is already in progress.
  return /initiator reported error \((?!15 )\d+ - (.*)\)/.exec(stderr)?.[1] ?? '';
}
