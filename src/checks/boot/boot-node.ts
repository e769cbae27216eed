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
import { unitFolder, type RunningNode } from '../../outlook/outlook.ts';
import type { Files } from '../../ports.ts';
import type { Report, ReportedPrerequisite } from '../../report/report.ts';
import { wholeBoot } from '../../report/whole-boot.ts';
import { isUp } from '../../systemd/systemd.ts';
import { look, type NodeFacts } from '../node-facts.ts';
import { isOfArea, mayHaveHadHelp } from './boot-help.ts';
import { readNote } from './start-note.ts';
import { mayHaveLostUnit } from './unit-changes.ts';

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

export async function bootNodeOf(inputs: BootQuestion): Promise<BootNode> {
  const { config, ports, signal } = inputs;
  const facts = look(config, ports, { signal, network: ports.network });
  const lastDaemon = lastOfTheCluster(facts.services) ?? facts.services[0] ?? bootUnit;
  const started = prerequisiteUnits(config).filter(unit => unit.started);
  const leaves = config.prerequisites.flatMap(({ spec }) => leavesOf(spec));
  return {
    ...inputs,
    ...facts,
    lastDaemon,
    patience: patienceOf(inputs),
    isClusterUp: isUp(await facts.unit(lastDaemon)),
    startedByMuster: new Set(started.map(({ unit }) => unit)),
    iscsiLogins: new Set(
      leaves.flatMap(({ kind, settings }) => (kind === 'iscsi' ? settings.iscsi.toLowerCase() : [])),
    ),
    lastBootRun: () => facts.once('last boot', inputs.lastBootRun),
    name: '',
    toRemove: '',
    lastBoot: () => Promise.resolve('never'),
  };
}

/** Reports up to version 0.3.0 have no quotes around the arguments of a command. */
const withoutQuotes = (text: string): string => text.replaceAll(/'\\''|'/g, '');

export function findInReport({ spec }: Prerequisite, run: Report | undefined): ReportedPrerequisite | undefined {
  const text = withoutQuotes(describeSpec(spec));
  return run?.prerequisites.find(entry => withoutQuotes(entry.text) === text);
}

/** Returns the node as one prerequisite sees it, with the result that it had at the last boot. */
export function seenBy(prerequisite: Prerequisite, node: BootNode): BootNode {
  const { name, implicit } = prerequisite;
  const toRemove = implicit ? '' : `remove ${name} from the prerequisites`;
  return { ...node, name, toRemove, lastBoot: dependsOn => readResultAtLastBoot(prerequisite, dependsOn, node) };
}

async function readResultAtLastBoot(
  prerequisite: Prerequisite,
  dependsOn: readonly string[],
  node: BootNode,
): ReturnType<RunningNode['lastBoot']> {
  const run = await node.lastBootRun();
  const entry = findInReport(prerequisite, run);
  if (run === undefined || entry === undefined) return 'never';
  if (entry.state !== 'met') return 'missed';

  const { boot } = (await readNote(node)) ?? {};
  const bootTime = millisecondsOf(wholeBoot(run).startedAt);
  const hasChanged = async (path: string): Promise<boolean> => {
    // An optional prerequisite cannot keep the node down, so a new unit is no reason for doubt.
    if (path === unitFolder && !prerequisite.required)
      return node.once('lost unit', () => mayHaveLostUnit(boot?.unitFiles, bootTime, node));
    return (await node.once(`change of ${path}`, () => lastChangeOf(path, node.ports.files))) > bootTime;
  };
  if ((await Promise.all(dependsOn.map(hasChanged))).includes(true)) return 'changed';

  const lacksNetworkProof = isOfArea(entry, 'network') && boot?.unproved.network !== undefined;
  return lacksNetworkProof || mayHaveHadHelp(entry, run) ? 'late' : 'met';
}

/** Makes monitoring repeat a check when one of the paths changes. Its cache tracks every path that a check reads. */
export async function trackAsCacheInputs(paths: readonly string[], files: Pick<Files, 'entry'>): Promise<void> {
  await Promise.all(paths.map(path => files.entry(path)));
}
