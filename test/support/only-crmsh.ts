import type { VirtualFiles } from '../harnesses/simulation/host.ts';

/** As on SLES. */
export function onlyCrmsh(files: VirtualFiles): void {
  files.put('/usr/sbin/crm');
  files.remove('/usr/sbin/pcs');
}
