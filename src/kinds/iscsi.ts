/**
 * `iscsi: TARGET` or `iscsi: any`: this node is logged in and sees a disk. Polled.
 *
 * The login unit of a distribution cannot do this job. It tries once, it lasts two minutes if one path is dead, and on
 * RHEL it stays active after a failure.
 */
import * as z from 'zod/mini';
import { iscsiSessions, loginUnits, type IscsiSession } from '../cluster/iscsi.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { asUnknown, met, pollingCondition, unmet, type Kind, type Observation } from './condition.ts';
import { textField } from './fields.ts';

const anyTarget = 'any';
/** RFC 3720 and RFC 3980. */
const targetName = /^(iqn|eui|naa)\.[\w.:-]{1,219}$/i;

const target = textField({
  error: 'must be `any` or the name of a target, such as `iqn.2004-01.com.example:san`',
  read(text) {
    if (text.toLowerCase() === anyTarget) return anyTarget;
    return targetName.test(text) ? text : undefined;
  },
  explain: (_text, shown) =>
    `\`${shown}\` cannot be an iSCSI target: write \`any\`, or a name that \`iscsiadm -m node\` lists, such as \`iqn.2004-01.com.example:san\``,
  pattern: '^([Aa][Nn][Yy]$|[A-Za-z]{3}\\.)',
  examples: [anyTarget, 'iqn.2004-01.com.example:san'],
});

const seeLogin = 'see: iscsiadm -m node; journalctl -b -u iscsid';
const seeMapping = 'map a LUN to this node at the array; see: iscsiadm -m session -P 3';

export const iscsi: Kind<{ readonly iscsi: string }> = {
  key: 'iscsi',
  metWhen:
    'this node is logged in to that target, or to any, and sees a disk there; muster logs in and scans while it waits',
  polled: true,
  schema: z.strictObject({ iscsi: target }),
  describe: ({ iscsi }) => `iscsi ${iscsi}, logged in by muster`,
  rehearsed: ({ iscsi }) => [`logged in to ${named(iscsi)}`, unmet(`not logged in to ${named(iscsi)}`, seeLogin)],
  condition({ iscsi }, ports, polling) {
    let refusal = '';
    const look = (): Promise<Observation> =>
      sessionsTo(iscsi, ports).then(
        sessions => judge(iscsi, sessions, refusal),
        asUnknown('the iSCSI sessions cannot be read'),
      );
    const run = async (signal: AbortSignal): Promise<void> => {
      if (await isLoginOfBootQueued(ports)) return;
      const [answer] = await Promise.all([logIn(iscsi, ports, signal), scan(iscsi, ports, signal)]);
      refusal = refusalIn(answer);
    };
    return { ...pollingCondition({ look, tryTimeout: 5000 }, polling, ports), actions: [run] };
  },
};

function named(wanted: string): string {
  return wanted === anyTarget ? 'any iSCSI target' : wanted;
}

async function sessionsTo(wanted: string, { files }: Ports): Promise<IscsiSession[]> {
  const sessions = await iscsiSessions(files);
  return sessions.filter(({ target }) => wanted === anyTarget || target.toLowerCase() === wanted.toLowerCase());
}

function judge(wanted: string, sessions: readonly IscsiSession[], refusal: string): Observation {
  const working = sessions.filter(({ isLoggedIn }) => isLoggedIn);
  const withDisk = working.find(({ hasDisk }) => hasDisk);
  if (withDisk) return met(`logged in to ${withDisk.target}`);
  if (working[0]) return unmet(`logged in to ${working[0].target}, but it shows no disk`, seeMapping);
  return unmet(`not logged in to ${named(wanted)}${refusal && `: ${refusal}`}`, seeLogin);
}

/** That unit would find muster's sessions half made and end at once, and what comes after it would run too early. */
async function isLoginOfBootQueued({ systemd }: Ports): Promise<boolean> {
  const states = await systemd.list(loginUnits).catch(() => []);
  return states.some(({ job, activeState }) => job?.type === 'start' && activeState === 'inactive');
}

/** iscsiadm waits for the slowest path. iscsid goes on with each login after that, and the next call skips those. */
const callLimit: Milliseconds = 5000;

function iscsiadm(args: readonly string[], { commands }: Ports, signal: AbortSignal): Promise<CommandResult> {
  return commands.run(['iscsiadm', ...args], { timeout: callLimit, signal, outside: true });
}

/** Leaves the sessions that exist alone. */
function logIn(wanted: string, ports: Ports, signal: AbortSignal): Promise<CommandResult> {
  const which = wanted === anyTarget ? ['--loginall=automatic'] : ['--targetname', wanted, '--login'];
  return iscsiadm(['--mode', 'node', ...which], ports, signal);
}

/** Linux does not notice a LUN that the array maps after the login. A scan adds disks and removes none. */
async function scan(wanted: string, ports: Ports, signal: AbortSignal): Promise<void> {
  const sessions = await sessionsTo(wanted, ports).catch(() => []);
  const working = sessions.filter(({ isLoggedIn }) => isLoggedIn);
  if (working.length === 0) return;
  // One call is cheaper, but it may hang at a session whose path is dead.
  const isOneCall = wanted === anyTarget && working.length === sessions.length;
  const calls = isOneCall ? [[]] : working.map(({ id }) => ['--sid', id]);
  await Promise.all(calls.map(which => iscsiadm(['--mode', 'session', ...which, '--rescan'], ports, signal)));
}

/** iscsiadm(8): ISCSI_ERR_NO_OBJS_FOUND. */
const noRecord = 21;

/** Empty if iscsiadm has not said why. */
function refusalIn({ spawnError, exitCode, stderr }: CommandResult): string {
  if (spawnError !== undefined) return `iscsiadm cannot be run (${spawnError})`;
  if (exitCode === noRecord) return 'iscsiadm has no record to log in with';
  // 15 only says that a login is on its way.
  return /initiator reported error \((?!15 )\d+ - (.*)\)/.exec(stderr)?.[1] ?? '';
}
