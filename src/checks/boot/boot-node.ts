/** Extends the facts of a node by what the checks of its next boot need. */
import { lastOfTheCluster } from '../../cluster/units.ts';
import type { Config, Prerequisite } from '../../config/config.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { RejoinGuard } from '../../engine/guard.ts';
import { bootUnit } from '../../gate/units.ts';
import { describeSpec, leavesOf } from '../../kinds/spec.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { millisecondsOf } from '../../lib/iso-time.ts';
import { lastChangeOf } from '../../outlook/changes.ts';
import type { RunningNode } from '../../outlook/outlook.ts';
import { bootOf } from '../../report/boot-so-far.ts';
import type { Report, ReportedPrerequisite } from '../../report/report.ts';
import { wholeBoot } from '../../report/whole-boot.ts';
import { isUp } from '../../systemd/systemd.ts';
import { look, type NodeFacts } from '../node-facts.ts';

export interface BootQuestion extends Pick<RunningNode, 'ports' | 'signal' | 'isThorough'> {
  readonly config: Config;
  /** Says whether muster would keep this node out of the cluster at the next boot because of a crash. */
  readonly guard: RejoinGuard;
  /** Reads the last stored report of muster.service. */
  readonly lastBootRun: () => Promise<Report | undefined>;
}

export interface BootNode extends NodeFacts, Omit<RunningNode, 'unit' | 'once'>, BootQuestion {
  /** The service with whose start the cluster is up. */
  readonly lastDaemon: string;
  /** The time limit of one check. */
  readonly patience: Milliseconds;
}

/** Even the short limit exceeds the five seconds that a connection to a dead server takes to fail. */
export function patienceOf({ isThorough }: Pick<BootQuestion, 'isThorough'>): Milliseconds {
  return isThorough ? 30_000 : 7000;
}

export async function bootNodeOf(question: BootQuestion): Promise<BootNode> {
  const { config, ports, signal } = question;
  const facts = look(config, ports, { signal, network: ports.network });
  const lastDaemon = lastOfTheCluster(facts.services) ?? facts.services[0] ?? bootUnit;
  const started = prerequisiteUnits(config).filter(one => one.started);
  const leaves = config.prerequisites.flatMap(({ spec }) => leavesOf(spec));
  return {
    ...question,
    ...facts,
    lastDaemon,
    patience: patienceOf(question),
    isClusterUp: isUp(await facts.unit(lastDaemon)),
    startedByMuster: new Set(started.map(({ unit }) => unit)),
    iscsiLogins: new Set(
      leaves.flatMap(({ kind, settings }) => (kind === 'iscsi' ? settings.iscsi.toLowerCase() : [])),
    ),
    lastBootRun: () => facts.once('last boot', question.lastBootRun),
    name: '',
    toRemove: '',
    lastBoot: () => Promise.resolve('never'),
  };
}

/**
 * If the last boot waited longer than this for a prerequisite, an administrator may have fixed it by hand. That boot
 * then does not prove that the next one will work.
 */
const unattended: Milliseconds = 120_000;

/** Returns how long the boot has waited for one prerequisite, in all its runs together. */
function waitedInBoot({ name, waitedMs }: ReportedPrerequisite, run: Report): Milliseconds {
  const waits = bootOf(run)?.waits.filter(wait => wait.kind === 'prerequisite' && wait.name === name) ?? [];
  const total = waits.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return Math.max(waitedMs, total);
}

/** Reports up to version 0.3.0 have no quotes around the arguments of a command. */
const withoutQuotes = (text: string): string => text.replaceAll(/'\\''|'/g, '');

/** Returns the node as one prerequisite sees it, with the result that it had at the last boot. */
export function seenBy({ name, spec, implicit }: Prerequisite, node: BootNode): BootNode {
  async function lastBoot(dependsOn: readonly string[]): ReturnType<RunningNode['lastBoot']> {
    const run = await node.lastBootRun();
    const text = withoutQuotes(describeSpec(spec));
    const then = run?.prerequisites.find(one => withoutQuotes(one.text) === text);

    if (run === undefined || then === undefined) return 'never';
    if (then.state !== 'met') return 'missed';
    if (waitedInBoot(then, run) > unattended) return 'late';
    const changes = dependsOn.map(path => node.once(`change of ${path}`, () => lastChangeOf(path, node.ports.files)));
    return Math.max(0, ...(await Promise.all(changes))) > millisecondsOf(wholeBoot(run).startedAt) ? 'changed' : 'met';
  }

  return { ...node, name, toRemove: implicit ? '' : `remove ${name} from the prerequisites`, lastBoot };
}
