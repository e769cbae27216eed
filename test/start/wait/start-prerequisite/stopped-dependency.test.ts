/** The unit of a prerequisite with `start: true` keeps failing, and a unit that it pulls in goes down. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, type Boot } from '../../gate/support/boot.ts';

const [store, daemon] = ['store.service', 'daemon.service'];
const fails = { takes: 1000, ends: { exitStatus: 1 } };

/** The sixth start of the storage works. Without a stop, it comes at 39 s. */
function bootWith(
  ofStore: Partial<VirtualUnit>,
  ofDaemon: Partial<VirtualUnit> = {},
  others: readonly VirtualUnit[] = [],
): Promise<Boot> {
  return boot({
    file: 'version: 1\nprerequisites: { store: { unit: store, start: true } }\n',
    units: [
      { name: store, after: [daemon], starts: [fails, fails, fails, fails, fails, {}], ...ofStore },
      { name: daemon, stopTakes: 10, ...ofDaemon },
      ...others,
    ],
  });
}

test.each([{ wants: [daemon] }, { requires: [daemon] }])('with %j, no retry undoes its stop', async dependency => {
  const node = await bootWith(dependency);
  node.systemctl(22_000, 'stop', daemon);
  const { code, err } = await node.run('up');
  expect([code, node.startsOf(daemon).length]).toEqual([124, 1]);
  expect(err).toContain('because somebody has stopped daemon.service');
});

test('the retries go on once somebody starts it again', async () => {
  const node = await bootWith({ wants: [daemon] });
  node.systemctl(22_000, 'stop', daemon);
  node.systemctl(200_000, 'start', daemon);
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(230_000);
});

test.each([0, 1])('they do not pause if it ends by itself with status %i', async exitStatus => {
  const node = await bootWith({ wants: [daemon] }, { starts: [{ dies: { after: 22_000, exitStatus } }, {}] });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(50_000);
});

test('nor do they if systemd stops it with a unit that is away for a moment', async () => {
  const link: VirtualUnit = {
    name: 'link.service',
    restartAfter: 2000,
    starts: [{ dies: { after: 22_000, exitStatus: 1 } }, {}],
  };
  const node = await bootWith({ requires: [daemon] }, { bindsTo: [link.name], after: [link.name] }, [link]);
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(50_000);
});
