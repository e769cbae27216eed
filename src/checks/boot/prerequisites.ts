/**
 * Predicts whether each prerequisite will be met at the next boot. The table in forecast-by-kind.ts predicts from
 * the node's configuration, and muster then checks whether the prerequisite is met now.
 */
import { behindTheGate } from '../../config/behind-the-gate.ts';
import type { Config, Prerequisite } from '../../config/config.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { PartSpec } from '../../kinds/condition.ts';
import { conditionOf, leavesOf, partsOf, type ConditionSpec } from '../../kinds/spec.ts';
import { settleAll, timedOut, within } from '../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { shellQuote } from '../../lib/shell.ts';
import { messageOf } from '../../lib/text.ts';
import { forecastPrerequisiteByKind } from '../../outlook/forecast-by-kind.ts';
import { lost, notKnown, orRemove, returns, type Outlook } from '../../outlook/outlook.ts';
import { CannotKnowError } from '../../outlook/owners.ts';
import type { FindingCheck, NodeFacts } from '../node-facts.ts';
import {
  cannotKnow,
  cannotKnowEffect,
  combine,
  failed,
  passed,
  passedWith,
  passedWithLimit,
  unfinished,
  type Outcome,
} from '../outcome.ts';
import { alarm, waitsForPrerequisite, type Doubt } from '../result.ts';
import { waitedInBoot } from './boot-help.ts';
import { findInReport, seenBy, type BootNode } from './boot-node.ts';

/** Returns the prerequisites that can keep the cluster down. Those that only later services need cannot. */
export function vitalPrerequisites(config: Config): Prerequisite[] {
  const behind = behindTheGate(config);
  return config.prerequisites.filter(({ name, required }) => required && !behind.has(name));
}

export function isOfCorosync({ spec }: Prerequisite): boolean {
  return spec.kind === 'corosync-config';
}

function listPrograms({ spec }: Prerequisite): string[] {
  return leavesOf(spec).flatMap(({ kind, settings }) => (kind === 'command' ? settings.command[0] : []));
}

function hasCommand(prerequisite: Prerequisite): boolean {
  return listPrograms(prerequisite).length > 0;
}

export function checkPrerequisites(node: BootNode): Promise<Outcome> {
  const entries = vitalPrerequisites(node.config).filter(entry => !isOfCorosync(entry) && !hasCommand(entry));
  return predictAll(entries, node);
}

/** These are a check of their own, so that monitoring does not run an administrator's programs each time. */
export async function checkCommands(node: BootNode): Promise<Outcome> {
  const entries = vitalPrerequisites(node.config).filter(hasCommand);
  // The cache tracks every path that a check reads, so monitoring repeats this one when a program changes.
  const paths = entries.flatMap(listPrograms).filter(program => program.startsWith('/'));
  await settleAll(paths.map(path => node.files.entry(path)));
  return predictAll(entries, node);
}

export function checkCorosyncConfig(node: BootNode): Promise<Outcome> {
  return predictAll(vitalPrerequisites(node.config).filter(isOfCorosync), node);
}

/** The cluster starts without these, but its resources may need them. */
export function checkOptionalPrerequisites(node: BootNode): Promise<Outcome> {
  const behind = behindTheGate(node.config);
  const entries = node.config.prerequisites.filter(({ name, required }) => !required && !behind.has(name));
  return predictAll(entries, node);
}

/** Gives the findings of a check about prerequisites their effect. Only an error is an alarm. */
export function ofPrerequisites(check: FindingCheck): (node: NodeFacts) => Promise<Outcome> {
  return async node => {
    const blocking = new Set(vitalPrerequisites(node.config).map(({ name }) => name));
    const outcomes = (await check(node)).map((finding): Outcome => {
      const { prerequisite = '', severity } = finding;
      if (!blocking.has(prerequisite)) return passedWith(finding);
      if (severity === 'error') return failed({ ...finding, nextBoot: waitsForPrerequisite(prerequisite) });
      return cannotKnowEffect(finding);
    });
    return combine(outcomes);
  };
}

async function predictAll(entries: readonly Prerequisite[], node: BootNode): Promise<Outcome> {
  return combine(await Promise.all(entries.map(entry => predict(entry, node))));
}

async function predict(entry: Prerequisite, node: BootNode): Promise<Outcome> {
  try {
    const context = seenBy(entry, node);
    const forecast = await within(forecastPrerequisite(entry, context), node.patience, node.ports.clock, node.signal);
    if (forecast === timedOut)
      return unfinished(createDoubt(entry, `no answer within ${formatDuration(node.patience)}`));
    return await judgeForecast(entry, forecast, context);
  } catch (error) {
    node.signal.throwIfAborted();
    const doubt = createDoubt(entry, messageOf(error));
    return error instanceof CannotKnowError ? cannotKnow(doubt) : unfinished(doubt);
  }
}

async function judgeForecast(entry: Prerequisite, forecast: Outlook, node: BootNode): Promise<Outcome> {
  const { name, required, implicit } = entry;
  if (forecast.is === 'returns') return passed;
  if (forecast.is === 'unknown') {
    // Only a boot can show what sets up such a thing, and a new installation has had none.
    const isNew = !required && (await node.lastBoot([])) === 'never';
    return isNew ? passedWithLimit(`what sets up ${name} at boot`) : cannotKnow(createDoubt(entry, forecast.reason));
  }
  if (!required) return cannotKnow(createDoubt(entry, `${forecast.reason}; ${forecast.remedy}`));

  const effect = { is: 'waits', names: [name], waiter: implicit ? 'corosync' : 'muster' } as const;
  return failed({
    ...alarm(forecast.code, `${name}: ${forecast.reason}`, forecast.remedy, effect),
    prerequisite: name,
  });
}

function createDoubt({ name, required }: Prerequisite, doubt: string): Doubt {
  if (required) return { doubt, prerequisite: name };
  return { doubt: `${name} (optional): ${doubt}`, summary: `this node may start without ${name}` };
}

/** muster does not probe these for an optional prerequisite, because that leaves lines in the logs of others. */
const intrusiveKinds = ['tcp', 'http', 'ping', 'resolve', 'peers', 'command'];

function isProbed({ required }: Prerequisite, part: ConditionSpec): boolean {
  return required || !leavesOf(part).some(({ kind }) => intrusiveKinds.includes(kind));
}

async function forecastPrerequisite(entry: Prerequisite, node: BootNode): Promise<Outlook> {
  const { spec, polling } = entry;
  async function forecastPart(part: PartSpec): Promise<Outlook> {
    const partSpec = part as ConditionSpec;
    const isCombined = partsOf(partSpec).length > 0 && partSpec.kind !== 'not';
    const forecast = await forecastPrerequisiteByKind(partSpec, node, forecastPart);
    if (forecast.is === 'lost' || forecast.ifUnmetNow === 'harmless' || isCombined || !isProbed(entry, partSpec))
      return forecast;

    const { status, reason, hint, reasonCode } = await conditionOf(partSpec, polling, node.ports).look(node.signal);
    // One crash says nothing about the next boot, and a crash loop has a check of its own.
    if (status === 'met' || reasonCode === 'just-restarted') return forecast;
    // If the prerequisite is unmet although the cluster runs, muster predicts a failed boot. If the cluster is down,
    // muster cannot tell, because the prerequisite may just be late, or this may be an image build without storage.
    if (status === 'unknown' || !node.isClusterUp || forecast.ifUnmetNow === 'doubtful') return notKnown(reason);
    const remedy = orRemove(hint ?? `repair that, and check it: muster check ${shellQuote(node.name)}`, node);
    return lost('unmet-now', `${reason}, although the cluster runs`, remedy);
  }

  const forecast = await forecastPart(spec);
  return forecast.is === 'returns' && isProbed(entry, spec) ? confirmByLastBoot(entry, node) : forecast;
}

/** An enabled unit may fail at each boot until somebody restarts it. A unit that is only slow raises no doubt. */
const suspiciousWait: Milliseconds = 120_000;

async function confirmByLastBoot(entry: Prerequisite, node: BootNode): Promise<Outlook> {
  const run = await node.lastBootRun();
  const reported = findInReport(entry, run);
  if (run === undefined || reported === undefined) return returns;
  if (reported.state !== 'met') return notKnown('the last boot did not get it');
  if (waitedInBoot(reported, run) <= suspiciousWait) return returns;
  if (!(await hasUnitGoneDown(entry, node))) return returns;
  return notKnown('the last boot waited minutes for it, and its unit has failed or stopped, so it may have had help');
}

async function hasUnitGoneDown({ name }: Prerequisite, node: BootNode): Promise<boolean> {
  const partSpec = prerequisiteUnits(node.config).filter(
    ({ prerequisite, state }) => prerequisite.name === name && state === 'active',
  );
  const units = await Promise.all(partSpec.map(({ unit }) => node.unit(unit)));
  return units.some(({ inactiveEnterAt }) => inactiveEnterAt > 0);
}
