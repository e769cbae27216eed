import type { BusCall, BusSignal, CallEnd } from '../../src/systemd/dbus-connection.ts';
import { ManagerClient } from '../../src/systemd/manager.ts';

/** A client that never connects. The test delivers its signals and answers its urgent calls. */
export class OfflineManager extends ManagerClient {
  readonly calls: { readonly member: string; readonly settle: ((end: CallEnd) => void) | undefined }[] = [];

  constructor() {
    super('/no/such/bus', { first: 1000, later: 1000 });
  }

  override send({ member }: BusCall, settle?: (end: CallEnd) => void): void {
    this.calls.push({ member, settle });
  }

  deliver(signal: BusSignal): void {
    this.onSignal(signal);
  }
}
