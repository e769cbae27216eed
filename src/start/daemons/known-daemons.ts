/** Lists the daemons whose readiness muster can check. */
import type { Ports } from '../../system/ports.ts';
import { createCorosyncReadinessCheck } from './corosync.ts';
import { createPacemakerRemoteReadinessCheck } from './pacemaker-remote.ts';
import { createPacemakerReadinessCheck } from './pacemaker.ts';
import { createPcsdReadinessCheck } from './pcsd.ts';
import { createQdeviceReadinessCheck } from './qdevice.ts';
import type { ReadinessCheck, ReadinessOptions } from './readiness.ts';

const checkFactories: Readonly<Record<string, (ports: Ports, options: ReadinessOptions) => ReadinessCheck>> = {
  'corosync.service': createCorosyncReadinessCheck,
  'corosync-qdevice.service': createQdeviceReadinessCheck,
  'pacemaker.service': createPacemakerReadinessCheck,
  'pacemaker_remote.service': createPacemakerRemoteReadinessCheck,
  'pcsd.service': createPcsdReadinessCheck,
};

/** Returns the readiness check of a known daemon. Any other unit has none, and is ready when it is active. */
export function createBuiltInReadinessCheck(
  unit: string,
  ports: Ports,
  options: ReadinessOptions,
): ReadinessCheck | undefined {
  return checkFactories[unit]?.(ports, options);
}
