import { corosync } from '../../cluster/units.ts';
import { guardUnit } from '../../guard/places.ts';
import { usesGuard } from '../../guard/rejoin-guard.ts';
import { isUp } from '../../systemd/unit-state.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';

/** `rejoin:` needs the guard unit, which records how the cluster went down. */
export async function checkGuard({ config, ...sight }: Sight): Promise<Finding[]> {
  if (!usesGuard(config.rejoin)) return [];
  const { loadState, unitFileState } = await sight.unit(guardUnit);
  if (loadState === 'loaded' && unitFileState.startsWith('enabled')) return [];
  const what =
    loadState === 'loaded'
      ? `is ${unitFileState || 'not enabled'}`
      : `is ${loadState === 'not-found' ? 'not installed' : loadState}`;
  return [
    {
      code: 'guard-missing',
      severity: config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning',
      message: `rejoin: is set, but ${guardUnit} ${what}, so muster would not notice a crash of this node`,
      remedy: 'install and enable it: muster install; it takes effect when corosync starts next',
    },
  ];
}

/** The guard starts with corosync, so it misses a cluster that ran before `muster install`. A run starts it by itself. */
export async function checkGuardWatches(sight: Sight): Promise<Finding[]> {
  if (sight.config.rejoin.pause === 0) return [];
  const [guard, ring] = await Promise.all([sight.unit(guardUnit), sight.unit(corosync)]);
  if (guard.unitFileState !== 'enabled' || isUp(guard) || !isUp(ring)) return [];
  const message = `${guardUnit} does not watch the running cluster yet, so there would be no pause after the next crash`;
  return [{ code: 'guard-missing', severity: 'warning', message, remedy: `systemctl start ${guardUnit}` }];
}
