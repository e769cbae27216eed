/** The daemons whose readiness muster can check. */
import type { Ports } from '../ports.ts';
import { corosyncReadiness, qdeviceReadiness } from './corosync.ts';
import { pacemakerRemoteReadiness } from './pacemaker-remote.ts';
import { pacemakerReadiness } from './pacemaker.ts';
import { pcsdReadiness } from './pcsd.ts';
import type { Readiness, ReadinessOptions } from './readiness.ts';

const known: Readonly<Record<string, (ports: Ports, options: ReadinessOptions) => Readiness>> = {
  'corosync.service': corosyncReadiness,
  'corosync-qdevice.service': qdeviceReadiness,
  'pacemaker.service': pacemakerReadiness,
  'pacemaker_remote.service': pacemakerRemoteReadiness,
  'pcsd.service': pcsdReadiness,
};

/** Undefined for other units. For these, active is enough. */
export function readinessOf(unit: string, ports: Ports, options: ReadinessOptions): Readiness | undefined {
  return known[unit]?.(ports, options);
}
