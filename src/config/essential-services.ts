/** Says which services others wait for. A required service with `evenIfHeld`, such as pcsd, fails the run, but keeps nothing down. */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../cluster/unit-names.ts';
import type { Config, Service } from './config.ts';

export function blocksNextServices(service: Service): boolean {
  return service.required && !isIndependent(service);
}

/** True for a service that runs with or without the cluster. */
export function isIndependent({ unit, evenIfHeld }: Service): boolean {
  return evenIfHeld && !clusterDaemonUnits.includes(unit);
}

/** Returns the units of the services without which the cluster stays down. */
export function listEssentialServices({ services }: Config): string[] {
  const later = listServicesAfterDaemons(services);
  return services.filter(service => blocksNextServices(service) && !later.includes(service)).map(({ unit }) => unit);
}
