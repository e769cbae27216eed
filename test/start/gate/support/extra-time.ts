import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { plainService } from '../../../support/unit-details.ts';
import type { Boot } from './boot.ts';

/** Starts a service that is past its limit after a second. The virtual systemd knows no EXTEND_TIMEOUT_USEC=. */
export function startOnExtraTime({ world: { systemd } }: Boot, { name }: VirtualUnit): void {
  const readDetails = systemd.details.bind(systemd);
  systemd.details = async unit => {
    const details = await readDetails(unit);
    return unit === name ? { ...details, service: plainService({ timeoutStartMs: 1000 }) } : details;
  };
  systemd.administrator.start(name);
}
