/** Says which services muster may start although the file has no `start: true` for them. */
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { CommandRunner } from '../../system/ports.ts';
import { parseUnitType } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { listSocketUnits } from '../node/listening-sockets.ts';
import { readUnitsStartedByPacemaker } from './units.ts';

export async function checkSocketActivatedServices(
  node: NodeFacts,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<Finding[]> {
  const entries = listPrerequisiteUnits(node.config);
  const awaited = entries.filter(({ state, started }) => state === 'active' && !started).map(({ unit }) => unit);
  const services = [...new Set(awaited)].filter(unit => parseUnitType(unit) === 'service');
  if (services.length === 0) return [];

  const states = await node.states(entries.map(({ unit }) => unit));
  const activated = new Set((await listSocketUnits(commands, signal)).flat());
  const resources = await readUnitsStartedByPacemaker(node);
  const onDemand = services.filter(unit => !resources.includes(unit) && activated.has(states.get(unit)?.id ?? unit));
  return onDemand.map(unit => {
    const message = `${unit} can run on demand. muster starts it once if nothing else does, and it stays met while its socket listens`;
    return { code: 'on-demand', severity: 'note', message, remedy: 'nothing to do' };
  });
}
