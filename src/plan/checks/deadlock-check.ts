import { typed } from '../../systemd/unit-name.ts';
import { behindTheGate } from '../behind-the-gate.ts';
import type { Finding } from '../finding.ts';
import { waysFrom } from '../ordered-after.ts';
import { prerequisiteUnits } from '../prerequisite-units.ts';
import type { Sight } from '../sight.ts';

/** At boot, these have a job until the first run of muster ends. */
export const waitForMuster = ['muster.service', 'multi-user.target'];

/**
 * Prerequisites that wait for a service of muster, or for a unit that systemd starts only after muster. A unit that is
 * only ordered after a service is fine, because that service has no job yet.
 */
export async function checkDeadlock(sight: Sight): Promise<Finding[]> {
  const prerequisites = prerequisiteUnits(sight.config).filter(({ state }) => state !== 'inactive');
  const behind = behindTheGate(sight.config);
  const services = sight.config.services.map(({ unit }) => unit);
  const units = prerequisites.map(({ unit }) => unit);
  const ways = await waysFrom(waitForMuster, units, sight);
  return prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative }): Finding[] => {
    // The run continues without it, through an alternative or after its timeout.
    const severity = alternative || !required ? 'warning' : 'error';
    // A prerequisite of later services may start with the services before them.
    const [first = ''] = behind.get(name) ?? services;
    if (services.slice(0, services.indexOf(first)).includes(unit)) return [];
    if (services.includes(unit)) return [{ ...ownService(name, unit, behind.has(name) ? first : undefined), severity }];
    const way = ways.get(unit);
    return way ? [{ ...circle(name, way.length > 1 ? way : ['muster.service', unit]), severity }] : [];
  });
}

/** `first`: the first service that requires the prerequisite; undefined if muster waits for it before corosync. */
function ownService(name: string, unit: string, first: string | undefined): Omit<Finding, 'severity'> {
  const itself = `and ${unit} requires ${name}`;
  const later = `which muster starts only after ${first === undefined ? 'all prerequisites' : `${first}, and ${first} requires ${name}`}`;
  return {
    code: 'deadlock',
    prerequisite: name,
    message: `prerequisite ${name} waits for ${unit}, ${first === unit ? itself : later}`,
    remedy: `remove ${name} from the prerequisites, or ${unit} from the services`,
  };
}

function circle(name: string, way: readonly string[]): Omit<Finding, 'severity'> {
  const [first, last] = [way[0] ?? '', way.at(-1) ?? ''];
  const through = way.length > 2 ? ` (through ${way.slice(1, -1).join(', ')})` : '';
  return {
    code: 'deadlock',
    prerequisite: name,
    message: `prerequisite ${name} waits for ${last}, which systemd starts at boot only after ${first}${through}. muster and ${last} would wait for each other`,
    remedy: cloudInitEnd.includes(last)
      ? 'wait for cloud-config.service instead, the last stage of cloud-init before multi-user.target'
      : `${removeOrder(way)}; or remove ${name} from the prerequisites`,
  };
}

const cloudInitEnd = ['cloud-final.service', 'cloud-init.target'];

/** A drop-in can only add to After=, so the whole unit has to be edited. */
export function removeOrder(way: readonly string[]): string {
  const [first, last] = [way[0] ?? '', way.at(-1) ?? ''];
  return way.length > 2
    ? `change the start order so that ${last} does not come after ${first}`
    : `remove After=${first} from ${last}: systemctl edit --full ${typed(last)}`;
}
