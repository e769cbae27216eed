/** Lists the daemons whose readiness muster can check. */
import type { Ports } from '../ports.ts';
import { corosyncReadiness } from './corosync.ts';
import { pacemakerRemoteReadiness } from './pacemaker-remote.ts';
import { pacemakerReadiness } from './pacemaker.ts';
import { pcsdReadiness } from './pcsd.ts';
import { qdeviceReadiness } from './qdevice.ts';
import type { Readiness, ReadinessOptions } from './readiness.ts';

const checkFactories: Readonly<Record<string, (ports: Ports, options: ReadinessOptions) => Readiness>> = {
  'corosync.service': corosyncReadiness,
  'corosync-qdevice.service': qdeviceReadiness,
  'pacemaker.service': pacemakerReadiness,
  'pacemaker_remote.service': pacemakerRemoteReadiness,
  'pcsd.service': pcsdReadiness,
};

/** Returns the readiness check of a known daemon. Any other unit has none, and is ready when it is active. */
export function readinessOf(unit: string, ports: Ports, options: ReadinessOptions): Readiness | undefined {
  return checkFactories[unit]?.(ports, options);
}
