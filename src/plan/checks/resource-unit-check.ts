import { readCib } from '../../cluster/cib.ts';
import { isUnitName, typed } from '../../systemd/unit-name.ts';
import { clusterProvides } from '../cluster-provides.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';

/** Units that are resources of the cluster, and that systemd starts at boot as well. */
export async function checkResourceUnits(sight: Sight): Promise<Finding[]> {
  const cib = await readCib(sight.files);
  const found = (cib ? clusterProvides(cib) : []).flatMap(({ by, units }) =>
    units.filter(isUnitName).map(async (unit): Promise<Finding[]> => {
      if ((await sight.unit(unit)).unitFileState !== 'enabled') return [];
      const effect = by.isCloned ? 'before the resources that it needs' : 'on two nodes at once';
      return [
        {
          code: 'resource-enabled',
          severity: by.isCloned ? 'note' : 'warning',
          message: `${unit} is enabled, but the cluster resource ${by.id} (${by.agent}) starts it too. After a boot it may run ${effect}`,
          remedy: `leave its start to the cluster: systemctl disable ${typed(unit)}`,
        },
      ];
    }),
  );
  return (await Promise.all(found)).flat();
}
