import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eachMessage } from './bus-messages.ts';
import type { Delays } from './world.ts';

/** A way to a bus on which signals, or answers to calls, take their time: also so that a signal overtakes an answer. It loses the signals that `drops` picks. */
export async function openSlowBus(address: string, delays: Delays, drops?: (signal: Buffer) => boolean) {
  const folder = await mkdtemp(join(tmpdir(), 'slow-bus-'));
  const path = join(folder, 'bus');
  const ends = new Set<Socket>();
  const server = createServer(client => {
    const bus = connect(address.replace(/^unix:path=/, ''));
    const late = (message: Buffer, delay: number) => {
      if (delay > 0) setTimeout(() => client.write(message), delay);
      else client.write(message);
    };
    client.pipe(bus);
    bus.on(
      'data',
      eachMessage((message, isSignal) => {
        if (isSignal && drops?.(message)) return;
        late(message, isSignal ? delays.signals : delays.answers);
      }),
    );
    for (const [end, other] of [
      [client, bus],
      [bus, client],
    ] as const) {
      ends.add(end);
      end.once('error', () => end.destroy()).once('close', () => other.destroy());
    }
  });
  await new Promise<void>(resolve => server.listen(path, resolve));
  return {
    address: `unix:path=${path}`,
    async close() {
      for (const end of ends) end.destroy();
      server.close();
      await rm(folder, { recursive: true });
    },
  };
}
