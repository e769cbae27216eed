/**
 * Predicts whether each prerequisite will be met at the next boot. Each type of prerequisite (mount, unit and so on)
 * predicts from the node's configuration, and muster then checks whether it is met now.
 */
import type { Config, Prerequisite } from '../../config/config.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { PartSpec } from '../../kinds/condition.ts';
import { conditionOf, describeSpec, kindOf, leavesOf, partsOf, type ConditionSpec } from '../../kinds/spec.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { millisecondsOf } from '../../lib/iso-time.ts';
import { lastChangeOf } from '../../outlook/changes.ts';
import { lost, notKnown, orRemove, type Outlook, type RunningNode } from '../../outlook/outlook.ts';
import type { Report } from '../../report/report.ts';

export interface Situation extends Pick<RunningNode, 'ports' | 'signal' | 'isThorough' | 'isClusterUp' | 'unit'> {
  readonly config: Config;
  /** Reads the last stored report of muster.service. */
  readonly lastBootRun: () => Promise<Report | undefined>;
}

/**
 * If the last boot waited longer than this for a prerequisite, an administrator may have fixed it by hand. That boot
 * then does not prove that the next one will work.
 */
const unattended: Milliseconds = 120_000;

/**
 * Returns a function that gathers the facts for predicting whether a prerequisite is met after a reboot, such as its
 * result at the last boot. All prerequisites share one cache of lookups.
 */
export function runningNodeFor({ config, lastBootRun, ...situation }: Situation): (of?: Prerequisite) => RunningNode {
  const answers = new Map<string, Promise<unknown>>();
  function once<Answer>(key: string, ask: () => Promise<Answer>): Promise<Answer> {
    if (!answers.has(key)) answers.set(key, ask());
    return answers.get(key) as Promise<Answer>;
  }

  async function lastBoot(
    of: Prerequisite | undefined,
    dependsOn: readonly string[],
  ): ReturnType<RunningNode['lastBoot']> {
    const run = await once('last boot', lastBootRun);
    const text = of && describeSpec(of.spec);
    const then = run?.prerequisites.find(one => one.text === text);

    if (run === undefined || then === undefined) return 'never';
    if (then.state !== 'met') return 'missed';
    if (run.attempt !== null || then.waitedMs > unattended) return 'late';
    const changes = dependsOn.map(path => once(`change of ${path}`, () => lastChangeOf(path, situation.ports.files)));
    return Math.max(0, ...(await Promise.all(changes))) > millisecondsOf(run.startedAt) ? 'changed' : 'met';
  }

  const started = prerequisiteUnits(config).filter(one => one.started);
  const leaves = config.prerequisites.flatMap(({ spec }) => leavesOf(spec));
  const shared = {
    ...situation,
    once,
    startedByMuster: new Set(started.map(({ unit }) => unit)),
    iscsiLogins: new Set(
      leaves.flatMap(({ kind, settings }) => (kind === 'iscsi' ? settings.iscsi.toLowerCase() : [])),
    ),
  };

  return of => ({
    ...shared,
    name: of?.name ?? '',
    toRemove: of?.implicit === false ? `remove ${of.name} from the prerequisites` : '',
    lastBoot: dependsOn => lastBoot(of, dependsOn),
  });
}

export async function outlookOf({ spec, polling }: Prerequisite, node: RunningNode): Promise<Outlook> {
  async function ofPart(part: PartSpec): Promise<Outlook> {
    const own = part as ConditionSpec;
    const isCombined = partsOf(own).length > 0 && own.kind !== 'not';
    if (!node.isThorough && !isCombined && leavesOf(own).some(({ kind }) => kind === 'command'))
      return notKnown('only muster plan and muster check run its command');

    const outlook = await kindOf(part).afterReboot(part.settings, node, ofPart);
    if (outlook.is === 'lost' || outlook.ifUnmetNow === 'harmless' || isCombined) return outlook;

    const { status, reason, hint } = await conditionOf(own, polling, node.ports).look(node.signal);
    if (status === 'met') return outlook;
    // If the prerequisite is unmet although the cluster runs, muster predicts a failed boot. If the cluster is down,
    // muster cannot tell, because the prerequisite may just be late, or this may be an image build without storage.
    if (status === 'unknown' || !node.isClusterUp || outlook.ifUnmetNow === 'doubtful') return notKnown(reason);
    const remedy = orRemove(hint ?? `repair that, and check it: muster check ${node.name}`, node);
    return lost('unmet-now', `${reason}, although the cluster runs`, remedy);
  }

  const outlook = await ofPart(spec);
  const fared = outlook.is === 'returns' ? await node.lastBoot([]) : undefined;
  // Even if the configuration looks right, the prediction is `unknown` when the last boot missed this prerequisite or
  // waited minutes for it.
  if (fared === 'late') return notKnown('the last boot waited for minutes, so somebody may have helped it');
  return fared === 'missed' ? notKnown('the last boot did not get it') : outlook;
}
