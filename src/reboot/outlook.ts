/** What becomes of a thing at the next boot. Each kind answers that with the help of the files in this folder. */
import type { FindingCode } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import type { UnitFacts } from '../systemd/systemd.ts';

export type Outlook = Returns | Unknown | Lost;

interface Hopeful {
  /**
   * A prerequisite that is unmet while the cluster runs is an alarm, unless the kind knows better. `harmless`: the boot
   * decides, whatever is there now. `doubtful`: it then counts as unknown.
   */
  readonly ifUnmetNow?: 'harmless' | 'doubtful';
}

interface Returns extends Hopeful {
  readonly is: 'returns';
}

interface Unknown extends Hopeful {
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

export function unlessLost(outlook: Outlook, ifUnmetNow: NonNullable<Hopeful['ifUnmetNow']>): Outlook {
  return outlook.is === 'lost' ? outlook : { ...outlook, ifUnmetNow };
}

/** For a thing that needs `needed` of these parts. */
export function atLeastOf(needed: number, parts: readonly Outlook[]): Outlook {
  if (parts.filter(({ is }) => is === 'returns').length >= needed) return returns;
  const gone = parts.filter(part => part.is === 'lost');
  if (gone[0] && parts.length - gone.length < needed) return gone[0];
  return notKnown(parts.find(part => part.is === 'unknown')?.reason ?? '');
}

/** The node as it runs now, seen from one prerequisite. */
export interface RunningNode {
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** The name of the prerequisite. */
  readonly name: string;
  /** The remedy that takes it out of the file. Empty for the prerequisite that muster adds by itself. */
  readonly toRemove: string;
  /** False for a check that runs every minute. */
  readonly isThorough: boolean;
  readonly isClusterUp: boolean;
  /** Units that the file has with `start: true`. */
  readonly startedByMuster: ReadonlySet<string>;
  /** The values of the file's `iscsi` prerequisites, in lower case. */
  readonly iscsiLogins: ReadonlySet<string>;
  unit(name: string): Promise<UnitFacts>;
  /** Asks once for all prerequisites. `key` names the question. */
  once<Answer>(key: string, ask: () => Promise<Answer>): Promise<Answer>;
  /**
   * How this prerequisite fared in the last kept boot. `changed`: it was met, but one of these paths has changed since.
   * `never`: that boot did not have the entry.
   */
  lastBoot(dependsOn: readonly string[]): Promise<'met' | 'changed' | 'late' | 'missed' | 'never'>;
}

export function orRemove(remedy: string, { toRemove }: RunningNode): string {
  return toRemove === '' ? remedy : `${remedy}; or ${toRemove}`;
}

/** For a thing whose source muster cannot read. The last boot speaks for it, until its settings change. */
export async function byLastBoot(node: RunningNode, reason: string, dependsOn: readonly string[]): Promise<Outlook> {
  return (await node.lastBoot(dependsOn)) === 'met' ? returns : notKnown(reason);
}

/** For a thing that its settings lack. If the last boot had it with the same settings, something else provides it. */
export async function lostUnlessUnchanged(
  node: RunningNode,
  loss: Lost,
  settings: readonly string[],
): Promise<Outlook> {
  const fared = await node.lastBoot(settings);
  if (fared !== 'met' && fared !== 'late') return loss;
  return byLastBoot(node, loss.reason, [unitFolder]);
}

/** For a thing that only seems to be made by hand. There is no alarm once a boot has had it. */
export async function lostUnlessSeen(node: RunningNode, loss: Lost, dependsOn: readonly string[]): Promise<Outlook> {
  const fared = await node.lastBoot([]);
  return fared === 'never' || fared === 'missed' ? loss : byLastBoot(node, loss.reason, dependsOn);
}

/** Enabling or disabling any unit changes it. */
export const unitFolder = '/etc/systemd/system';
