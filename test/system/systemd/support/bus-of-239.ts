/**
 * A relay that makes the signals of a newer systemd look like those of systemd 239, which RHEL 8 has. That version does not
 * report the job of a unit unless the unit's state changes too. It reports only the last of several quick changes, and only
 * after the JobRemoved that belongs to it.
 *
 * As a program it serves the socket that systemd hands to it, in front of the system bus.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { eachMessage } from './bus-messages.ts';

/** Changes within this many milliseconds count as one turn of systemd's event loop. */
const turn = 2;
/** The first signal of a unit tells of a new state only if that state is younger than this many microseconds. */
const recent = 2_000_000n;

export function serveAs239(busSocket: string): Server {
  return createServer(client => {
    const bus = connect(busSocket);
    client.pipe(bus);
    bus.on('data', eachMessage(filterFor(client)));
    client.on('error', () => bus.destroy()).on('close', () => bus.destroy());
    bus.on('error', () => client.destroy()).on('close', () => client.destroy());
  });
}

function filterFor(client: Socket): (message: Buffer, isSignal: boolean) => void {
  const reported = new Map<string, bigint>();
  const pending = new Map<string, Buffer>();
  const flush = (): void => {
    for (const message of pending.values()) client.write(message);
    pending.clear();
  };

  return (message, isSignal) => {
    const change = isSignal ? unitChangeIn(message) : undefined;
    if (change === undefined) {
      // A signal of systemd is never older than an answer that has come before it.
      if (!isSignal) flush();
      client.write(message);
      return;
    }

    const { path, changedAt } = change;
    const before = reported.get(path);
    const isNew = before === undefined ? changedAt + recent > process.hrtime.bigint() / 1000n : changedAt !== before;
    reported.set(path, changedAt);
    if (!isNew && !pending.has(path)) return;
    if (pending.size === 0) setTimeout(flush, turn);
    pending.set(path, message);
  };
}

/** Recognises a PropertiesChanged of the interface Unit by one of its properties, which is a number of 8 aligned bytes. */
function unitChangeIn(signal: Buffer): { path: string; changedAt: bigint } | undefined {
  const key = 'StateChangeTimestampMonotonic\0\x01t\0';
  const at = signal.indexOf(key);
  const path = /\/org\/freedesktop\/systemd1\/unit\/\w+/.exec(signal.toString('latin1'))?.[0];
  if (at < 0 || path === undefined) return undefined;
  return { path, changedAt: signal.readBigUInt64LE(Math.ceil((at + key.length) / 8) * 8) };
}

if (process.argv[1] === import.meta.filename) serveAs239('/run/dbus/system_bus_socket').listen({ fd: 3 });
