/** Reports the start scripts of a node, and daemons that run although muster finds nothing that starts them. */
import { adaptCommandsToNode, buildEnableClusterCommand } from '../../cluster/remedies.ts';
import { findLastClusterDaemon } from '../../cluster/unit-names.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatShortList, joinClauses } from '../../lib/text/phrasing.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { readStoredBoots } from '../../report/history/store.ts';
import { isClusterDisabled } from '../../start/gate/cluster-enabled.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import type { ClockAndSignal } from './file-reader.ts';
import { adviseDisablingStartScript, describeStartScript } from './remedies.ts';
import { searchClusterStartScripts, type StartScriptSearchResult } from './search.ts';

interface OtherStarters extends StartScriptSearchResult {
  /** A disabled daemon that runs, although neither muster nor anything that it found has started it. */
  readonly unexplained: string | undefined;
}

export async function findOtherClusterStarters(node: NodeFacts, limits: ClockAndSignal): Promise<OtherStarters> {
  const daemon = findLastClusterDaemon(node.services);
  // With a file that lists no daemon, it is right that something else starts them.
  if (daemon === undefined)
    return { starters: [], bootUnits: new Set(), triggeredUnits: new Set(), failures: [], unexplained: undefined };

  const [search, facts] = await Promise.all([searchClusterStartScripts(node, limits), node.unit(daemon)]);
  const runsDisabled = facts.unitFileState === 'disabled' && isUp(facts);
  const isFound = search.starters.length > 0 || search.bootUnits.has(daemon);
  if (!runsDisabled || isFound || (await wasStartedByMuster(daemon, node)))
    return { ...search, unexplained: undefined };
  return { ...search, unexplained: daemon };
}

async function wasStartedByMuster(daemon: string, { files }: NodeFacts): Promise<boolean> {
  const bootId = (await files.read('/proc/sys/kernel/random/boot_id'))?.trim();
  const filesOfThisBoot = { ...files, list: () => Promise.resolve([`${bootId ?? ''}.json`]) };
  const boots = await readStoredBoots({
    files: filesOfThisBoot,
    folder: '/var/lib/muster/boots',
    notice: () => undefined,
  });
  return boots
    .flatMap(({ runs }) => runs)
    .flatMap(({ services }) => services)
    .some(({ unit, foundActive, requestedMs }) => unit === daemon && !foundActive && requestedMs !== null);
}

/** `muster up` passes no `limits`, and does not search. */
export async function checkOtherClusterStarters(node: NodeFacts, limits?: ClockAndSignal): Promise<Finding[]> {
  return limits ? describeOtherClusterStarters(await findOtherClusterStarters(node, limits), node) : [];
}

/** `node` may be newer than the search, so that the remedies fit the node after `muster install`. */
export async function describeOtherClusterStarters(found: OtherStarters, node: NodeFacts): Promise<Finding[]> {
  const { starters, unexplained, failures } = found;
  const takeOver = await adviseTakeover(node);
  const buildRemedy = (last: string) =>
    joinClauses('check that all it waits for or sets up is a prerequisite', takeOver, `only then ${last}`);

  const findings = starters.map((starter): Finding => {
    const message = `${describeStartScript(starter)}. That can happen before the prerequisites are met`;
    return {
      code: 'autostart',
      severity: 'warning',
      message,
      remedy: buildRemedy(adviseDisablingStartScript(starter)),
    };
  });

  if (unexplained !== undefined) {
    const message = `${unexplained} runs although it was disabled, so something else may start it at boot, without waiting for the prerequisites. muster found no such line in units, their scripts, rc.local or cron`;
    const remedy = `unless you started it by hand, look for a script, another host or configuration management that does; ${buildRemedy('switch it off')}`;
    findings.push({ code: 'autostart', severity: 'note', message, remedy });
  }

  if (failures.length > 0) {
    const message = `not checked: some files that may start the cluster (${replaceControlCharacters(formatShortList(failures, 3))})`;
    const remedy = 'see what this means: muster explain not-visible';
    findings.push({ code: 'not-visible', severity: 'note', message, remedy });
  }
  return findings;
}

/** Returns the step without which the node would have nothing to start its cluster, once the script is off. */
async function adviseTakeover(node: NodeFacts): Promise<string | undefined> {
  const { config, files } = node;
  const commands: string[] = [];
  if ((await node.unit(musterServiceUnit)).unitFileState !== 'enabled') commands.push('muster install');
  if (await isClusterDisabled(config, { files, systemd: node }))
    commands.push(buildEnableClusterCommand(config.services));
  return commands.length > 0
    ? adaptCommandsToNode(`let muster start the cluster: ${commands.join('; ')}`, files)
    : undefined;
}
