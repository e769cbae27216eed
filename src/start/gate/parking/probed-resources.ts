/**
 * pacemaker probes each resource when the node joins, and so finds a unit that the boot has started. It would not notice
 * a later start, and the resource could then run on two nodes. So muster's late requests leave such units out.
 */
import type { CibResource } from '../../../cluster/pacemaker/cib.ts';
import { findExclusiveUnitsStartedWith } from '../../../cluster/pacemaker/resource-units.ts';
import { pacemaker } from '../../../cluster/unit-names.ts';
import { readResourcesInTime } from '../../../prerequisites/shared/left-to-resource.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader } from '../../../system/systemd/unit-graph.ts';
import { createPacemakerReadinessCheck } from '../../daemons/pacemaker.ts';

type ProbePorts = Pick<Ports, 'clock' | 'commands' | 'files' | 'systemd'>;
export type ProbedUnitFinder = (unit: UnitFacts) => Promise<string[]>;

/** The finder returns the ids of such units that a request for its unit would start. That may be the unit itself. */
export function createProbedUnitFinder(ports: ProbePorts, signal: AbortSignal): ProbedUnitFinder {
  const { systemd } = ports;
  let resources: readonly CibResource[] | undefined;
  return async unit => {
    if (!(await systemd.list([pacemaker])).every(isUp)) return [];
    resources ??= await readResourcesInTime(ports, signal);
    const readUnit = createCachedUnitReader(systemd);
    const found = await findExclusiveUnitsStartedWith(unit, resources, readUnit, units => systemd.list(units));
    if (found.length === 0) return [];
    const { status } = await createPacemakerReadinessCheck(ports).check(signal);
    return status === 'met' ? found.map(({ id }) => id) : [];
  };
}
