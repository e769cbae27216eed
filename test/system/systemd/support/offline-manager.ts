import type { BusCall, BusCallResult, BusSignal } from '../../../../src/system/systemd/dbus/connection.ts';
import { SystemdManagerClient } from '../../../../src/system/systemd/dbus/manager.ts';

/** A client that never connects. The test delivers its signals and answers its urgent calls. */
export class OfflineManager extends SystemdManagerClient {
  readonly calls: { readonly member: string; readonly settle: ((end: BusCallResult) => void) | undefined }[] = [];

  constructor() {
    super('/no/such/bus', { first: 1000, later: 1000 });
  }

  override send({ member }: BusCall, settle?: (end: BusCallResult) => void): void {
    this.calls.push({ member, settle });
  }

  deliver(signal: BusSignal): void {
    this.onSignal(signal);
  }
}
