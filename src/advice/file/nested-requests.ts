/** A unit may start a service itself, as in `ExecStartPost=systemctl restart exporter`. It then waits for that service. */
import { logError } from '../../lib/debug-log.ts';
import { listUnitsAwaitedBy } from '../../system/systemd/blocking-requests.ts';
import { listSettingValues, readUnitFileSections } from '../../system/systemd/unit-file.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** Returns the other services of the file whose start commands request this one. It does not look into scripts. */
export async function findServicesRequesting(unit: string, node: NodeFacts): Promise<string[]> {
  const names = [unit, (await node.unit(unit)).id];
  const others = node.services.filter(other => other !== unit);
  const requests = await Promise.all(others.map(other => readRequestedUnits(other, node)));
  return others.filter((_, index) => requests[index]?.some(name => names.includes(name)));
}

function readRequestedUnits(unit: string, node: NodeFacts): Promise<string[]> {
  return node.cached(`requests of ${unit}`, async () => {
    const { fragmentPath, dropInPaths } = await node.unit(unit);
    const sections = await readUnitFileSections([fragmentPath, ...dropInPaths].filter(Boolean), node.saved).catch(
      logError,
    );
    const lines = ['ExecStartPre', 'ExecStart', 'ExecStartPost'].flatMap(key =>
      listSettingValues(sections ?? [], 'Service', key),
    );
    return lines.flatMap(listForegroundCommands).flatMap(command => listUnitsAwaitedBy(skipToSystemctl(command)));
  });
}

function listForegroundCommands(line: string): string[] {
  const script = line.replace(/^[-@:+!]*/, '').replaceAll(/["'(){}]/g, ' ');
  const commands = script.split(/;|&&|\|\|?/).map(command => command.trim());
  return commands.filter(command => !command.endsWith('&'));
}

/** Any words may come first, such as `then` or `flock`. A request that is missed keeps the cluster down, whereas a false one costs only an order. */
function skipToSystemctl(command: string): string[] {
  const words = command.split(/\s+/);
  const first = words.findIndex(word => /(^|bin\/)(systemctl|systemd-run|ssh|podman|docker)$/.test(word));
  return first === -1 ? [] : words.slice(first);
}
