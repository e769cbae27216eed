import type { VirtualFiles } from '../simulation/host.ts';

/** As on SLES. */
export function onlyCrmsh(files: VirtualFiles): void {
  files.put('/usr/sbin/crm');
  files.remove('/usr/sbin/pcs');
}
