/** Finds the prerequisites without which a daemon itself cannot start, so that muster does not offer to skip them. */
import { listSbdDisks } from '../../cluster/sbd.ts';
import { clusterDaemonUnits, sbdUnits } from '../../cluster/unit-names.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { listLeafSpecs } from '../../prerequisites/spec.ts';
import { readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

export async function findUnskippablePrerequisites(node: NodeFacts): Promise<Finding[]> {
  const daemons = await Promise.all(clusterDaemonUnits.filter(unit => node.services.includes(unit)).map(node.unit));
  const needed = new Set(
    daemons.flatMap(({ requires, requisite, bindsTo }) => [...requires, ...requisite, ...bindsTo]),
  );
  const sbdFindings = sbdUnits.some(unit => needed.has(unit)) ? await checkSingleSbdDisk(node) : [];
  return [...(await checkRequiredUnits(needed, node)), ...sbdFindings];
}

function checkRequiredUnits(needed: ReadonlySet<string>, node: NodeFacts): Promise<Finding[]> {
  const awaited = listPrerequisiteUnits(node.config).filter(
    entry => needed.has(entry.unit) && entry.prerequisite.required && !entry.alternative,
  );
  return flatMapAsync(awaited, async ({ unit, prerequisite }) =>
    isUp(await node.unit(unit)) ? [] : [describeUnskippable(prerequisite.name, `a cluster daemon requires ${unit}`)],
  );
}

/** Files from before the kind `sbd` name that disk as a `device` or `path`. */
async function checkSingleSbdDisk({ config, files }: NodeFacts): Promise<Finding[]> {
  const [disk, ...others] = listSbdDisks((await readDaemonEnvironmentFile('sbd', files)).values);
  if (disk === undefined || others.length > 0 || (await files.type(disk)) !== undefined) return [];
  return config.prerequisites
    .filter(({ spec }) => listLeafSpecs(spec).some(({ settings }) => Object.values(settings).includes(disk)))
    .map(({ name }) => describeUnskippable(name, `sbd needs ${disk}`));
}

function describeUnskippable(prerequisite: string, reason: string): Finding {
  const message = `${reason}, so the cluster cannot start without ${prerequisite}, even if you skip it`;
  return {
    code: 'needed-by-daemon',
    severity: 'note',
    message,
    remedy: `if it does not come: muster check ${shellQuote(prerequisite)}`,
    prerequisite,
  };
}
