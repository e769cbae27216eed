/** Searches units, init scripts, rc.local and cron for commands that start the cluster daemons. It only reads. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import { findEffectiveFilesByName, listSystemdConfigFolders } from '../../system/systemd/unit-file.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { listEffectiveSettings, readBootUnitGraph, readUnitFileSettings, type BootUnitGraph } from './boot-units.ts';
import { readCronJobs } from './cron.ts';
import { createBoundedFileReader, type ClockAndSignal } from './file-reader.ts';
import { auxiliaryClusterUnits, ScriptTracer, type ScriptTracerInputs, type TracedScriptAction } from './trace.ts';

/** Something that the boot runs, and that starts a cluster daemon by a command. */
export interface ClusterStartScript {
  /** A unit, `a cron job` or the path of rc.local. */
  readonly name: string;
  readonly actions: readonly TracedScriptAction[];
  /** The units whose `systemctl disable` takes it out of the boot. It is empty if the node needs it for more. */
  readonly toDisable: readonly string[];
  /** True for a service whose early end would run its ExecStop= or restart it. */
  readonly mustKeepRunning: boolean;
}

export interface StartScriptSearchResult {
  readonly starters: readonly ClusterStartScript[];
  /** The units that a boot starts by dependencies and timers. */
  readonly bootUnits: ReadonlySet<string>;
  /** Those of them that a timer or a path unit starts, directly or not. */
  readonly triggeredUnits: ReadonlySet<string>;
  readonly failures: readonly string[];
}

interface Entry {
  readonly name: string;
  readonly toDisable?: () => string[];
  readonly mustKeepRunning?: boolean;
  readonly trace: (tracer: ScriptTracer) => Promise<void>;
}

export function searchClusterStartScripts(node: NodeFacts, limits: ClockAndSignal): Promise<StartScriptSearchResult> {
  return node.cached('starters', async () => {
    const reader = createBoundedFileReader({ ...node.files, read: (...args) => node.saved.read(...args) }, limits);
    const unitPaths = await findEffectiveFilesByName(listSystemdConfigFolders('system'), reader);
    const sources = { reader, unitPaths, isOwnName: await ownNameTest(node) };
    const boot = await readBootUnitGraph(unitPaths, reader);
    const entries = [
      ...unitEntries(boot, sources),
      ...(await initScriptEntries(sources)),
      ...(await rcLocalEntries(sources)),
      ...(await readCronJobs(reader)).map((job): Entry => ({
        name: 'a cron job',
        trace: tracer => tracer.traceCronJob(job),
      })),
    ];

    const needed = [...node.services, ...listPrerequisiteUnits(node.config).map(({ unit }) => unit)];
    const starters: ClusterStartScript[] = [];
    for (const { name, toDisable, trace, mustKeepRunning = false } of entries) {
      const tracer = new ScriptTracer(sources);
      await trace(tracer);
      const { actions } = tracer;
      if (!actions.some(({ daemon }) => daemon)) continue;
      const units = toDisable?.() ?? [];
      const isNeeded = actions.some(showsOtherPurpose) || [name, ...units].some(unit => needed.includes(unit));
      starters.push({ name, actions, mustKeepRunning, toDisable: isNeeded ? [] : units });
    }
    return {
      starters,
      bootUnits: new Set(boot.units.keys()),
      triggeredUnits: findTriggeredUnits(boot),
      failures: [...reader.failures],
    };
  });
}

/** A unit that starts the cluster in ExecStartPost= exists for its ExecStart=, whatever that is. */
function showsOtherPurpose({ daemon, stack }: TracedScriptAction): boolean {
  return daemon === undefined || stack[0]?.word === 'ExecStartPost';
}

function findTriggeredUnits({ dependencies }: BootUnitGraph): Set<string> {
  const below = Map.groupBy(dependencies, ({ from }) => from);
  const units = new Set(dependencies.flatMap(({ to, by }) => (by === 'trigger' ? to : [])));
  for (const unit of units) for (const { to } of below.get(unit) ?? []) units.add(to);
  return units;
}

/** The name of a node is often its host name with a suffix, as in `n1-ring`. */
async function ownNameTest({ files }: NodeFacts): Promise<ScriptTracerInputs['isOwnName']> {
  const [host = ''] = ((await files.read('/proc/sys/kernel/hostname')) ?? '').trim().toLowerCase().split('.');
  return name => name === 'localhost' || ['.', '-'].some(mark => `${name.toLowerCase()}.`.startsWith(host + mark));
}

function unitEntries(boot: BootUnitGraph, sources: ScriptTracerInputs): Entry[] {
  // rc.local has an entry of its own, because it also runs if its unit is not enabled.
  const units = [...boot.units.values()].filter(({ name }) => !/^(rc[-.]|after-)local\.service$/.test(name));
  return units.map(unit => ({
    name: unit.name,
    toDisable: () => (pullsInOthers(unit.name, boot, sources) ? [] : findUnitsToDisable(unit.name, boot)),
    mustKeepRunning: listEffectiveSettings(unit, 'Type').at(-1)?.value !== 'oneshot',
    trace: tracer => tracer.traceUnit(unit),
  }));
}

/** True if a unit outside the cluster, such as its storage, starts only because this one does. */
function pullsInOthers(name: string, { dependencies }: BootUnitGraph, { unitPaths }: ScriptTracerInputs): boolean {
  const isVendorTarget = (unit: string) => unit.endsWith('.target') && !unitPaths.get(unit)?.startsWith('/etc/');
  return dependencies
    .filter(
      ({ from, to }) =>
        from === name && !isVendorTarget(to) && ![...clusterDaemonUnits, ...auxiliaryClusterUnits].includes(to),
    )
    .some(({ to }) => !dependencies.some(other => other.to === to && other.from !== name));
}

/** Returns the unit itself or its timers, or nothing if the boot would start it even with those disabled. */
function findUnitsToDisable(name: string, { dependencies }: BootUnitGraph): string[] {
  const listDependents = (unit: string) => dependencies.filter(({ to }) => to === unit);
  const links = listDependents(name).flatMap(puller =>
    puller.by === 'trigger' ? listDependents(puller.from) : puller,
  );
  return links.every(({ by }) => by === 'link') ? [...new Set(links.map(({ to }) => to))] : [];
}

/** systemd runs an enabled SysV script only if no unit has its name. */
async function initScriptEntries({ reader, unitPaths }: ScriptTracerInputs): Promise<Entry[]> {
  const folders = ['/etc', '/etc/rc.d'].flatMap(root => [2, 3, 4, 5].map(level => `${root}/rc${level}.d`));
  const entries = new Map<string, Entry>();
  for (const link of (await findEffectiveFilesByName(folders, reader)).keys()) {
    const script = link.slice('S00'.length);
    const name = `${script.replace(/\.sh$/, '')}.service`;
    if (!/^S\d\d/.test(link) || unitPaths.has(name)) continue;
    // systemctl does not find a script whose name ends in .sh.
    const toDisable = () => (script.endsWith('.sh') ? [] : [name]);
    entries.set(name, { name, toDisable, trace: tracer => tracer.traceInitScript(`/etc/init.d/${script}`) });
  }
  return [...entries.values()];
}

async function rcLocalEntries({ reader, unitPaths }: ScriptTracerInputs): Promise<Entry[]> {
  if (!(await readUnitFileSettings('rc-local.service', unitPaths, reader))) return [];
  const entries = new Map<string, Entry>();
  for (const path of ['/etc/rc.local', '/etc/rc.d/rc.local', '/etc/init.d/boot.local', '/etc/init.d/after.local']) {
    const name = await reader.executable(path);
    if (name !== undefined) entries.set(name, { name, trace: tracer => tracer.traceInitScript(name) });
  }
  return [...entries.values()];
}
