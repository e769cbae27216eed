/**
 * An outlook says whether a prerequisite is met again at the next boot. Each kind predicts that with the help of the
 * files in this folder.
 */
import type { FindingCode } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import type { UnitFacts } from '../systemd/systemd.ts';

export type Outlook = Returns | Unknown | Lost;

interface NotLost {
  /**
   * The meaning of a prerequisite that is unmet while the cluster runs, which is an alarm by default. With `harmless`,
   * only the outlook counts, whatever is there now. With `doubtful`, the outlook then counts as unknown.
   */
  readonly ifUnmetNow?: 'harmless' | 'doubtful';
}

interface Returns extends NotLost {
  readonly is: 'returns';
}

interface Unknown extends NotLost {
  readonly is: 'unknown';
  readonly reason: string;
}

export interface Lost {
  readonly is: 'lost';
  readonly code: FindingCode;
  readonly reason: string;
  readonly remedy: string;
}

export const returns: Outlook = { is: 'returns' };
export const notKnown = (reason: string): Outlook => ({ is: 'unknown', reason });
export const lost = (code: FindingCode, reason: string, remedy: string): Lost => ({ is: 'lost', code, reason, remedy });

export function unlessLost(outlook: Outlook, ifUnmetNow: NonNullable<NotLost['ifUnmetNow']>): Outlook {
  return outlook.is === 'lost' ? outlook : { ...outlook, ifUnmetNow };
}

/** Combines the outlooks of several parts, of which `needed` must return. */
export function atLeastOf(needed: number, parts: readonly Outlook[]): Outlook {
  if (parts.filter(({ is }) => is === 'returns').length >= needed) return returns;
  const gone = parts.filter(part => part.is === 'lost');
  if (gone[0] && parts.length - gone.length < needed) return gone[0];
  return notKnown(parts.find(part => part.is === 'unknown')?.reason ?? '');
}

/** Describes the node as it runs now, for the outlook of one prerequisite. */
export interface RunningNode {
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** The name of the prerequisite. */
  readonly name: string;
  /**
   * The remedy that takes the prerequisite out of the file. It is empty for the prerequisite that muster adds by
   * itself.
   */
  readonly toRemove: string;
  /** True unless the check runs every minute, and so has to be cheap. */
  readonly isThorough: boolean;
  readonly isClusterUp: boolean;
  /** The units that the prerequisites file names with `start: true`. */
  readonly startedByMuster: ReadonlySet<string>;
  /** The values of the file's `iscsi` prerequisites, in lower case. */
  readonly iscsiLogins: ReadonlySet<string>;
  unit(name: string): Promise<UnitFacts>;
  /** Asks a question once, and shares the answer among all prerequisites. `key` names the question. */
  once<Answer>(key: string, ask: () => Promise<Answer>): Promise<Answer>;
  /**
   * Returns the result of this prerequisite in the last recorded boot. `changed` means that it was met, but one of
   * these paths has changed since. `never` means that the boot did not have this prerequisite.
   */
  lastBoot(dependsOn: readonly string[]): Promise<'met' | 'changed' | 'late' | 'missed' | 'never'>;
}

export function orRemove(remedy: string, { toRemove }: RunningNode): string {
  return toRemove === '' ? remedy : `${remedy}; or ${toRemove}`;
}

/**
 * Predicts by the last boot, because muster cannot read what provides the prerequisite. That boot is evidence until a
 * path of `dependsOn` changes.
 */
export async function byLastBoot(node: RunningNode, reason: string, dependsOn: readonly string[]): Promise<Outlook> {
  return (await node.lastBoot(dependsOn)) === 'met' ? returns : notKnown(reason);
}

/**
 * Reports a loss because the settings lack something, unless the last boot had it with the same settings. In that case
 * something else provides it.
 */
export async function lostUnlessUnchanged(
  node: RunningNode,
  loss: Lost,
  settings: readonly string[],
): Promise<Outlook> {
  const lastResult = await node.lastBoot(settings);
  if (lastResult !== 'met' && lastResult !== 'late') return loss;
  return byLastBoot(node, loss.reason, [unitFolder]);
}

/** Reports the loss of something that seems to be made by hand, unless the last boot had it. */
export async function lostUnlessSeen(node: RunningNode, loss: Lost, dependsOn: readonly string[]): Promise<Outlook> {
  const lastResult = await node.lastBoot([]);
  return lastResult === 'never' || lastResult === 'missed' ? loss : byLastBoot(node, loss.reason, dependsOn);
}

/** Enabling or disabling any unit changes this folder. */
export const unitFolder = '/etc/systemd/system';
