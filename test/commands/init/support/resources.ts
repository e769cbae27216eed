/** Short forms of the resources that the tests of `muster init` put into a CIB. */
import { primitive } from '../../../advice/support/cib.ts';

export const lun = '/dev/disk/by-id/wwn-0x600a';
export const stopped = '<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes>';

export const ocf = (id: string, type: string, parameters = {}): string =>
  primitive(id, `ocf:heartbeat:${type}`, parameters);
export const onDevice = (device: string, id = 'fs'): string =>
  ocf(id, 'Filesystem', { device, directory: `/srv/${id}` });
export const group = (...members: readonly string[]): string => `<group id="g">${members.join('')}</group>`;
export const disabled = (resource: string): string =>
  resource.replace('<instance_attributes', `${stopped}<instance_attributes`);
export const pool = ocf('pool', 'ZFS', { pool: 'tank' });
