import { poll } from '../lab/poll.ts';
import type { Outside, Server } from './outside.ts';

/** A LUN. multipath calls it by its `wwid`. */
export interface Lun {
  readonly number: number;
  readonly wwid: string;
}

const targetName = 'iqn.2004-01.com.example:san';
export const portals = ['10.9.0.1', '10.9.1.1'] as const;

/** An iSCSI array with one target, on both storage networks of a lab. Its LUNs keep their data while it is off. */
export class IscsiArray {
  readonly #outside: Outside;
  #daemon: Server | undefined;

  constructor(outside: Outside) {
    this.#outside = outside;
  }

  /** All three steps in which an array comes up. */
  async start(luns: readonly Lun[]): Promise<void> {
    await this.openPortals();
    await this.map(luns);
    await this.exportTarget();
  }

  /** After a power cut. The array takes connections, and refuses each login. */
  async openPortals(): Promise<void> {
    await this.stop();
    this.#daemon = await this.#outside.start(['tgtd', '--foreground', '--iscsi', 'portal=0.0.0.0:3260']);
    const create = () => this.#admin('target', 'new', '--targetname', targetName).then(Boolean, () => false);
    await poll('tgtd answers', 60_000, create, 100);
  }

  async exportTarget(): Promise<void> {
    await this.#admin('target', 'bind', '--initiator-address', 'ALL');
  }

  async map(luns: readonly Lun[]): Promise<void> {
    for (const { number, wwid } of luns) {
      await this.#outside.run(['truncate', '--size=128M', fileOf(wwid)]);
      await this.#admin('logicalunit', 'new', '--lun', String(number), '--backing-store', fileOf(wwid));
      // tgt takes the digits for the NAA identifier, which is a WWID without its leading 3.
      await this.#admin('logicalunit', 'update', '--lun', String(number), '--params', `scsi_id=${wwid.slice(1)}`);
    }
  }

  async unmap({ number }: Lun): Promise<void> {
    await this.#admin('logicalunit', 'delete', '--lun', String(number));
  }

  async stop(): Promise<void> {
    await this.#daemon?.kill();
  }

  /** Keeps the data of a LUN, or brings it back. No node may use it meanwhile. */
  async save({ wwid }: Lun): Promise<void> {
    await this.#outside.run(['cp', '--sparse=always', fileOf(wwid), `${fileOf(wwid)}.saved`]);
  }

  async restore({ wwid }: Lun): Promise<void> {
    await this.#outside.run(['cp', '--sparse=always', `${fileOf(wwid)}.saved`, fileOf(wwid)]);
  }

  async #admin(mode: string, operation: string, ...more: readonly string[]): Promise<true> {
    await this.#outside.run(['tgtadm', '--lld', 'iscsi', '--mode', mode, '--op', operation, '--tid', '1', ...more]);
    return true;
  }
}

const fileOf = (wwid: string): string => `/run/lun-${wwid}.raw`;
