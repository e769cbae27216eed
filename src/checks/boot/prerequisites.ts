/**
 * Predicts whether each prerequisite will be met at the next boot. Each type of prerequisite (mount, unit and so on)
 * predicts from the node's configuration, and muster then checks whether it is met now.
 */
import { behindTheGate } from '../../config/behind-the-gate.ts';
import type { Config, Prerequisite } from '../../config/config.ts';
import type { PartSpec } from '../../kinds/condition.ts';
import { conditionOf, kindOf, leavesOf, partsOf, type ConditionSpec } from '../../kinds/spec.ts';
import { settleAll, timedOut, within } from '../../lib/async.ts';
import { formatDuration } from '../../lib/duration.ts';
import { shellQuote } from '../../lib/shell.ts';
import { messageOf } from '../../lib/text.ts';
import { lost, notKnown, orRemove, type Outlook, type RunningNode } from '../../outlook/outlook.ts';
import { collect, type FindingCheck, type NodeFacts } from '../node-facts.ts';
import { alarm, waitsForPrerequisite, type Judged, type Result } from '../result.ts';
import { seenBy, type BootNode } from './boot-node.ts';

/** Returns the prerequisites that can keep the cluster down. Those that only later services need cannot. */
export function vitalPrerequisites(config: Config): Prerequisite[] {
  const behind = behindTheGate(config);
  return config.prerequisites.filter(({ name, required }) => required && !behind.has(name));
}

export function isOfCorosync({ spec }: Prerequisite): boolean {
  return spec.kind === 'corosync-config';
}

function programsOf({ spec }: Prerequisite): string[] {
  return leavesOf(spec).flatMap(({ kind, settings }) => (kind === 'command' ? settings.command[0] : []));
}

function hasCommand(prerequisite: Prerequisite): boolean {
  return programsOf(prerequisite).length > 0;
}

export function checkPrerequisites(node: BootNode): Promise<Result[]> {
  return collect(
    vitalPrerequisites(node.config).filter(one => !isOfCorosync(one) && !hasCommand(one)),
    one => predict(one, node),
  );
}

/** These are a check of their own, so that monitoring does not run an administrator's programs each time. */
export function checkCommands(node: BootNode): Promise<Result[]> {
  return collect(vitalPrerequisites(node.config).filter(hasCommand), async one => {
    // This makes each program an input of the check.
    const paths = programsOf(one).filter(program => program.startsWith('/'));
    await settleAll(paths.map(path => node.files.entry(path)));
    return predict(one, node);
  });
}

export function checkCorosyncConfig(node: BootNode): Promise<Result[]> {
  return collect(vitalPrerequisites(node.config).filter(isOfCorosync), one =>
    predict(one, { ...node, isThorough: true }),
  );
}

/** Gives the findings of a check about prerequisites their effect. Only an error is an alarm. */
export function ofPrerequisites(check: FindingCheck): (node: NodeFacts) => Promise<Judged[]> {
  return async node => {
    const vital = new Set(vitalPrerequisites(node.config).map(({ name }) => name));
    return (await check(node)).map(finding => {
      const { prerequisite = '', severity } = finding;
      if (!vital.has(prerequisite)) return finding;
      return { ...finding, nextBoot: severity === 'error' ? waitsForPrerequisite(prerequisite) : { is: 'unknown' } };
    });
  };
}

async function predict(prerequisite: Prerequisite, node: BootNode): Promise<Result[]> {
  const { name, implicit } = prerequisite;
  const asking = outlookOf(prerequisite, seenBy(prerequisite, node)).catch((error: unknown) =>
    notKnown(messageOf(error)),
  );
  const outlook = await within(asking, node.patience, node.ports.clock, node.signal);
  if (outlook === timedOut) return [{ doubt: `no answer within ${formatDuration(node.patience)}`, prerequisite: name }];
  if (outlook.is === 'returns') return [];
  if (outlook.is === 'unknown') return [{ doubt: outlook.reason, prerequisite: name }];

  const effect = { is: 'waits', names: [name], waiter: implicit ? 'corosync' : 'muster' } as const;
  return [{ ...alarm(outlook.code, `${name}: ${outlook.reason}`, outlook.remedy, effect), prerequisite: name }];
}

async function outlookOf({ spec, polling }: Prerequisite, node: RunningNode): Promise<Outlook> {
  async function ofPart(part: PartSpec): Promise<Outlook> {
    const own = part as ConditionSpec;
    const isCombined = partsOf(own).length > 0 && own.kind !== 'not';
    const outlook = await kindOf(part).afterReboot(part.settings, node, ofPart);
    if (outlook.is === 'lost' || outlook.ifUnmetNow === 'harmless' || isCombined) return outlook;

    const { status, reason, hint, reasonCode } = await conditionOf(own, polling, node.ports).look(node.signal);
    // One crash says nothing about the next boot, and a crash loop has a check of its own.
    if (status === 'met' || reasonCode === 'just-restarted') return outlook;
    // If the prerequisite is unmet although the cluster runs, muster predicts a failed boot. If the cluster is down,
    // muster cannot tell, because the prerequisite may just be late, or this may be an image build without storage.
    if (status === 'unknown' || !node.isClusterUp || outlook.ifUnmetNow === 'doubtful') return notKnown(reason);
    const remedy = orRemove(hint ?? `repair that, and check it: muster check ${shellQuote(node.name)}`, node);
    return lost('unmet-now', `${reason}, although the cluster runs`, remedy);
  }

  const outlook = await ofPart(spec);
  const fared = outlook.is === 'returns' ? await node.lastBoot([]) : undefined;
  // Even if the configuration looks right, the prediction is `unknown` when the last boot missed this prerequisite or
  // waited minutes for it.
  if (fared === 'late') return notKnown('the last boot waited minutes for it, so it may have come only after a repair');
  return fared === 'missed' ? notKnown('the last boot did not get it') : outlook;
}
