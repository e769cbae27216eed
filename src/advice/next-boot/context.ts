/** Extends the facts of a node by what the checks of its next boot need. */
import { findLastClusterDaemon } from '../../cluster/unit-names.ts';
import type { Config, Prerequisite } from '../../config/config.ts';
import { listAwaitedUnits } from '../../config/prerequisite-units.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isoTimeToEpochMs } from '../../lib/iso-time.ts';
import { describeConditionSpec, listLeafSpecs } from '../../prerequisites/spec.ts';
import { buildWholeBootReport } from '../../report/boot/whole-boot.ts';
import type { Report, ReportedPrerequisite } from '../../report/json-report.ts';
import { listConfiguredDaemons } from '../../start/context/run-context.ts';
import type { RejoinGuard } from '../../start/rejoin/crash-records.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { createNodeFacts, type NodeFacts } from '../checks/node-facts.ts';
import { findResourceForbiddingStart } from '../cluster/refused-starts.ts';
import { readLatestChangeTimeInTree } from './file-changes.ts';
import { readGoodStartRecord } from './last-start/good-start-record.ts';
import { isPrerequisiteInArea, mayHaveHadManualHelp } from './last-start/manual-help.ts';
import { mayHaveLostUnitSinceBoot } from './last-start/unit-changes.ts';
import { etcSystemdUnitFolder, type PrerequisiteForecastContext } from './prerequisites/prerequisite-forecast.ts';

export interface NextBootInputs extends Pick<PrerequisiteForecastContext, 'ports' | 'signal' | 'isThorough'> {
  readonly config: Config;
  /** Says whether muster would keep this node out of the cluster at the next boot because of a crash. */
  readonly guard: RejoinGuard;
  /** Reads the last stored report of muster.service. */
  readonly lastBootRun: () => Promise<Report | undefined>;
}

export interface NextBootContext
  extends NodeFacts, Omit<PrerequisiteForecastContext, 'unit' | 'cached'>, NextBootInputs {
  /** The service with whose start the cluster is up. */
  readonly lastDaemon: string;
  /** The time limit of one check. */
  readonly timeoutMs: Milliseconds;
}

/** Even the short limit exceeds the five seconds that a connection to a dead server takes to fail. */
export function getCheckTimeoutMs({ isThorough }: Pick<NextBootInputs, 'isThorough'>): Milliseconds {
  return isThorough ? 30_000 : 7000;
}

export async function createNextBootContext(inputs: NextBootInputs): Promise<NextBootContext> {
  const { config, ports, signal } = inputs;
  const facts = createNodeFacts(config, ports, { signal, network: ports.network });
  const lastDaemon = findLastClusterDaemon(facts.services) ?? facts.services[0] ?? musterServiceUnit;
  const leaves = await flatMapAsync(
    config.prerequisites.flatMap(({ spec }) => listLeafSpecs(spec)),
    async leaf => ((await findResourceForbiddingStart(leaf, facts)) ? [] : [leaf]),
  );
  const started = leaves.flatMap(({ kind, settings }) => (kind === 'unit' && settings.start ? settings.unit : []));
  return {
    ...inputs,
    ...facts,
    lastDaemon,
    timeoutMs: getCheckTimeoutMs(inputs),
    isClusterUp: isUp(await facts.unit(lastDaemon)),
    startedByMuster: new Set(started),
    awaitedUnits: listAwaitedUnits(config, { beforeCorosync: true }),
    listedDaemons: listConfiguredDaemons(config),
    iscsiLogins: new Set(
      leaves.flatMap(({ kind, settings }) => (kind === 'iscsi' ? settings.iscsi.toLowerCase() : [])),
    ),
    lastBootRun: () => facts.cached('last boot', inputs.lastBootRun),
    name: '',
    toRemove: '',
    lastBoot: () => Promise.resolve('never'),
  };
}

/** Reports up to version 0.3.0 have no quotes around the arguments of a command. */
const withoutQuotes = (text: string): string => text.replaceAll(/'\\''|'/g, '');

export function findPrerequisiteInReport(
  { spec }: Prerequisite,
  run: Report | undefined,
): ReportedPrerequisite | undefined {
  const text = withoutQuotes(describeConditionSpec(spec));
  return run?.prerequisites.find(entry => withoutQuotes(entry.text) === text);
}

/** Returns the node as one prerequisite sees it, with the result that it had at the last boot. */
export function scopeContextToPrerequisite(prerequisite: Prerequisite, node: NextBootContext): NextBootContext {
  const { name, implicit } = prerequisite;
  const toRemove = implicit ? '' : `remove ${name} from the prerequisites`;
  return { ...node, name, toRemove, lastBoot: dependsOn => readResultAtLastBoot(prerequisite, dependsOn, node) };
}

async function readResultAtLastBoot(
  prerequisite: Prerequisite,
  dependsOn: readonly string[],
  node: NextBootContext,
): ReturnType<PrerequisiteForecastContext['lastBoot']> {
  const run = await node.lastBootRun();
  const entry = findPrerequisiteInReport(prerequisite, run);
  if (run === undefined || entry === undefined) return 'never';
  if (entry.state !== 'met') return 'missed';

  const { boot } = (await readGoodStartRecord(node)) ?? {};
  const bootTime = isoTimeToEpochMs(buildWholeBootReport(run).startedAt);
  const hasChanged = async (path: string): Promise<boolean> => {
    // An optional prerequisite cannot keep the node down, so a new unit is no reason for doubt.
    if (path === etcSystemdUnitFolder && !prerequisite.required)
      return node.cached('lost unit', () => mayHaveLostUnitSinceBoot(boot?.unitFiles, bootTime, node));
    return (
      (await node.cached(`change of ${path}`, () => readLatestChangeTimeInTree(path, node.ports.files))) > bootTime
    );
  };
  if ((await Promise.all(dependsOn.map(hasChanged))).includes(true)) return 'changed';

  const lacksNetworkProof = isPrerequisiteInArea(entry, 'network') && boot?.unproved.network !== undefined;
  return lacksNetworkProof || mayHaveHadManualHelp(entry, run) ? 'late' : 'met';
}

/** Makes monitoring repeat a check when one of the paths changes. Its cache tracks every path that a check reads. */
export async function trackAsCacheInputs(
  paths: readonly string[],
  files: Pick<FileSystemPort, 'entry'>,
): Promise<void> {
  await Promise.all(paths.map(path => files.entry(path)));
}
