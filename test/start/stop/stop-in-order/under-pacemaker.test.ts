/** muster never stops corosync under a pacemaker that may still run resources. */
import { expect, test } from 'vitest';
import { stopUnitsInReverseOrder } from '../../../../src/start/stop/stop-in-order.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { createWorld } from '../../support/world.ts';

const corosync = 'corosync.service';
const pacemaker = 'pacemaker.service';

/** Stops `units` on a node whose corosync is active. Returns the result of each, and the stops that systemd got. */
async function stop(units: readonly string[], ofPacemaker: Partial<VirtualUnit>) {
  const daemons = { corosync: { initially: 'active' }, pacemaker: ofPacemaker } as const;
  const { host, ports } = createWorld({ needs: {}, daemons, units: [], cluster: {}, cmdline: 'quiet' });
  const requested: string[] = [];
  const systemd = {
    ...ports.systemd,
    stop(unit: string) {
      requested.push(unit);
      return ports.systemd.stop(unit);
    },
  };

  const stopping = stopUnitsInReverseOrder(units, { ...ports, systemd }, () => undefined, new AbortController());
  return { services: await host.clock.run(stopping), requested };
}

test.each<[string, Partial<VirtualUnit>]>([
  ['active', { initially: 'active' }],
  ['deactivating', { initially: 'stopping', stopTakes: 60_000 }],
])('corosync keeps running while pacemaker is %s', async (state, ofPacemaker) => {
  const { services, requested } = await stop([corosync], ofPacemaker);
  expect(requested).toEqual([]);
  expect(services).toMatchObject([
    { unit: corosync, result: 'failed', detail: `${pacemaker} is ${state}, so corosync must keep running` },
  ]);
});

test('corosync keeps running if the stop of pacemaker fails', async () => {
  const { services, requested } = await stop([corosync, pacemaker], { initially: 'active', stopFails: 'timeout' });
  expect(requested).toEqual([pacemaker]);
  expect(services.map(({ result }) => result)).toEqual(['failed', 'not asked']);
});

test('corosync stops once pacemaker has stopped', async () => {
  const { services, requested } = await stop([corosync, pacemaker], { initially: 'active' });
  expect(requested).toEqual([pacemaker, corosync]);
  expect(services.map(({ result }) => result)).toEqual(['stopped', 'stopped']);
});
