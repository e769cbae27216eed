/** A boot whose daemons are active at once, and whose verification takes minutes. */
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import { boot, type Boot, runRepeatedly, type BootOptions } from '../gate/support/boot.ts';

export const app = { name: 'app.service', type: 'simple', after: [pacemaker] } as const;
const web = { ...app, name: 'web.service' } as const;

/** This service becomes ready after 100 s. */
export const slowWeb = '{ unit: web, ready: { path: /srv/web } }';
export const withSlowWeb = `services: [corosync, pacemaker, pcsd, app, ${slowWeb}]`;

export async function bootWith(yaml: string, options: BootOptions = {}): Promise<Boot> {
  const listed = [app, web].filter(({ name }) => yaml.includes(name.replace('.service', '')));
  const node = await boot({
    file: `version: 1\n${yaml}\n`,
    enabled: listed,
    gated: listed.map(({ name }) => name),
    daemons: { pacemaker: { restartAfter: 1000, stopTakes: 1000, successStatus: 100 } },
    ...options,
  });
  node.at(100_000, () => node.world.host.files.put('/srv/web'));
  return node;
}

/** Does what `pcs cluster stop` and `pcs cluster start` do. */
export function stopAndStartCluster(node: Boot, time: Milliseconds): void {
  node.systemctl(time, 'stop', pacemaker);
  node.systemctl(time + 2000, 'stop', corosync);
  node.systemctl(time + 5000, 'start', corosync);
  node.systemctl(time + 6000, 'start', pacemaker);
}

export const isActive = (node: Boot, unit: string): boolean => node.world.systemd.activeUnits([unit]).length > 0;

/** Returns a file whose last service waits for /srv/data. */
export function webWaitsForData(earlier: string, first = ''): string {
  const services = [first, 'corosync', 'pacemaker', earlier, '{ unit: web, requires: [data] }'].filter(Boolean);
  return `prerequisites: { data: { path: /srv/data } }\nservices: [${services.join(', ')}]`;
}

/** Repeats the run as systemd does, and returns the last exit status. */
export async function runUntilEnd(node: Boot, maxRuns = 5): Promise<number | undefined> {
  return (await runRepeatedly(node, maxRuns)).at(-1);
}

/** The simulation has no SIGKILL, so this undoes what the run has written after its SIGTERM. */
export async function runUntilKilled(node: Boot, time: Milliseconds): Promise<void> {
  const { stores, world } = node;
  const files = new Map<string, string>();
  node.at(time, () => {
    for (const path of stores.names()) files.set(path, stores.text(path) ?? '');
    world.signal('SIGTERM');
  });
  await node.run('up');
  for (const [path, text] of files) stores.put(path, text);
  await node.pass(1000);
}
