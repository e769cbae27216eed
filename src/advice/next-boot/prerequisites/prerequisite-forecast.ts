/**
 * Defines the forecast of whether a prerequisite is met again at the next boot. The modules in this folder make
 * it for units, mounts, devices, paths and the network.
 */
import type { WarningCode } from '../../../lib/messages/findings/findings.ts';
import type { NestedConditionSpec } from '../../../prerequisites/condition.ts';
import type { Ports } from '../../../system/ports.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';

export type PrerequisiteForecast = Returns | Unknown | LostAfterReboot;

interface NotLost {
  /**
   * Says how the prediction for the next boot changes if the prerequisite is unmet now although the cluster runs.
   * `harmless` leaves it unchanged, and `doubtful` makes it unknown. By default, muster predicts that the prerequisite
   * will be unmet.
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

export interface LostAfterReboot {
  readonly is: 'lost';
  readonly code: WarningCode;
  readonly reason: string;
  readonly remedy: string;
}

export const metAfterReboot: PrerequisiteForecast = { is: 'returns' };
export const unknownAfterReboot = (reason: string): PrerequisiteForecast => ({ is: 'unknown', reason });
export const lostAfterReboot = (code: WarningCode, reason: string, remedy: string): LostAfterReboot => ({
  is: 'lost',
  code,
  reason,
  remedy,
});

export function setEffectIfUnmetNow(
  forecast: PrerequisiteForecast,
  ifUnmetNow: NonNullable<NotLost['ifUnmetNow']>,
): PrerequisiteForecast {
  return forecast.is === 'lost' ? forecast : { ...forecast, ifUnmetNow };
}

/**
 * Combines several predictions for the next boot into one, where at least `needed` of the predicted things must be
 * there again.
 */
export function combineForecasts(needed: number, parts: readonly PrerequisiteForecast[]): PrerequisiteForecast {
  if (parts.filter(({ is }) => is === 'returns').length >= needed) return metAfterReboot;
  const gone = parts.filter(part => part.is === 'lost');
  if (gone[0] && parts.length - gone.length < needed) return gone[0];
  return unknownAfterReboot(parts.find(part => part.is === 'unknown')?.reason ?? '');
}

/**
 * Gives access to the current state of this node, from which muster predicts whether one prerequisite is met after a
 * reboot.
 */
export interface PrerequisiteForecastContext {
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** The name of the prerequisite. */
  readonly name: string;
  /**
   * The advice that tells the administrator how to remove this prerequisite from muster.yaml. It is empty for the
   * prerequisite that muster adds by itself.
   */
  readonly toRemove: string;
  /**
   * True if the prediction may run expensive tests such as `corosync -t`. It is false where it must be cheap, as in
   * `muster status`, which monitoring runs every minute.
   */
  readonly isThorough: boolean;
  readonly isClusterUp: boolean;
  /** The units that the prerequisites file names with `start: true`. */
  readonly startedByMuster: ReadonlySet<string>;
  /** The units that prerequisites wait for. A boot starts these even if they are ordered after the cluster. */
  readonly awaitedUnits: ReadonlySet<string>;
  /** The cluster daemons that muster.yaml lists. */
  readonly listedDaemons: readonly string[];
  /**
   * The iSCSI targets that `iscsi:` prerequisites in muster.yaml name, in lower case. `any` stands for all targets with
   * automatic login.
   */
  readonly iscsiLogins: ReadonlySet<string>;
  unit(name: string): Promise<UnitFacts>;
  /**
   * Caches the result of `ask` under `key`, so that the predictions for all prerequisites share one lookup, such as
   * reading /etc/fstab.
   */
  cached<Answer>(key: string, ask: () => Promise<Answer>): Promise<Answer>;
  /**
   * Returns the result of this prerequisite in the last recorded boot. `changed` means that it was met, but a
   * configuration file in `dependsOn` has changed since. `never` means that muster has no result for it from that boot.
   * `late` means that it was met, but perhaps only with somebody's help.
   */
  lastBoot(dependsOn: readonly string[]): Promise<'met' | 'changed' | 'late' | 'missed' | 'never'>;
}

export function appendRemovalAdvice(remedy: string, { toRemove }: PrerequisiteForecastContext): string {
  return toRemove === '' ? remedy : `${remedy}; or ${toRemove}`;
}

/**
 * Predicts that a prerequisite is met again if it was met in the last boot, and no path of `dependsOn` has changed
 * since. Otherwise the prediction is unknown. It serves where muster cannot read what provides the prerequisite.
 */
export async function forecastFromLastBoot(
  node: PrerequisiteForecastContext,
  reason: string,
  dependsOn: readonly string[],
): Promise<PrerequisiteForecast> {
  const lastResult = await node.lastBoot(dependsOn);
  if (lastResult === 'met') return metAfterReboot;
  return unknownAfterReboot(
    lastResult === 'late' ? `${reason}; the last boot is no proof, because it may have had help` : reason,
  );
}

/**
 * Predicts that a prerequisite is unmet after a reboot, because the configuration files in `settings` do not set it up.
 * If the last boot met it with the same files, something else must set it up, so muster goes by that boot instead.
 */
export async function forecastLossUnlessConfigProved(
  node: PrerequisiteForecastContext,
  loss: LostAfterReboot,
  settings: readonly string[],
): Promise<PrerequisiteForecast> {
  const lastResult = await node.lastBoot(settings);
  if (lastResult !== 'met' && lastResult !== 'late') return loss;
  return forecastFromLastBoot(node, loss.reason, [etcSystemdUnitFolder]);
}

/**
 * Predicts that something apparently made by hand, such as a loop device, is gone after a reboot. If it was there at
 * the last boot, something may create it automatically, so muster goes by that boot instead.
 */
export async function forecastLossUnlessMetAtLastBoot(
  node: PrerequisiteForecastContext,
  loss: LostAfterReboot,
  dependsOn: readonly string[],
): Promise<PrerequisiteForecast> {
  const lastResult = await node.lastBoot([]);
  return lastResult === 'never' || lastResult === 'missed' ? loss : forecastFromLastBoot(node, loss.reason, dependsOn);
}

/**
 * Enabling or disabling any unit changes this folder, so its change time shows whether the next boot may start other
 * units than the last.
 */
export const etcSystemdUnitFolder = '/etc/systemd/system';

/** Predicts one inner check of a prerequisite, such as an entry of `any:` or a disk of sbd. */
export type PartForecaster = (part: NestedConditionSpec) => Promise<PrerequisiteForecast>;
