import { describe, expect, test } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, dataComes, type Boot } from '../../../start/gate/support/boot.ts';

const service = 'virt.service';
const socket: VirtualUnit = { name: 'virt.socket', initially: 'active', before: [service] };
const exitsWhenIdle: VirtualUnit = {
  name: service,
  triggeredBy: [socket.name],
  starts: [{ takes: 1000, dies: { after: 2000 } }],
};

/** The service has long exited when the data comes, after 10 s. */
async function bootWith(changes: Partial<VirtualUnit> = {}, entry = `{ unit: ${service} }`): Promise<Boot> {
  const file = `version: 1\ndeadline: 30s\nprerequisites: { virt: ${entry}, data: { path: /srv/data } }\n`;
  const node = await boot({ file, units: [socket, { ...exitsWhenIdle, ...changes }] });
  dataComes(node, 10_000);
  return node;
}

const requestsOf = (node: Boot): string[] => node.requests().filter(request => request.includes('virt'));

describe('a service that runs on demand', () => {
  test.each([`{ unit: ${service} }`, `{ unit: ${service}, start: true }`, `{ all: [{ unit: ${service} }] }`])(
    'is started once, and stays met after its exit: %s',
    async entry => {
      const node = await bootWith({}, entry);
      expect((await node.run('up')).code).toBe(0);
      expect(node.startsOf(service)).toEqual([1000]);
      expect(node.startsOf(pacemaker)).toEqual([10_300]);
      expect((await node.run('check')).out).toContain('has run, and virt.socket');
    },
  );

  test('is left to Pacemaker if it is a resource', async () => {
    const node = await bootWith();
    node.world.host.files.put(cibPath, { text: cib(primitive('virt', 'systemd:virt')) });
    expect((await node.run('up')).code).toBe(0);
    expect(requestsOf(node)).toEqual([]);
  });

  test('is started although the CIB is damaged', async () => {
    const node = await bootWith();
    node.world.host.files.put(cibPath, { text: 'damaged' });
    await node.run('up');
    expect(node.startsOf(service)).toEqual([1000]);
  });

  test('gets no request if it has a job', async () => {
    const node = await bootWith({ initially: 'starting' });
    expect((await node.run('up')).code).toBe(0);
    expect(requestsOf(node)).toEqual([]);
  });

  test('is unmet while its socket does not listen', async () => {
    const node = await bootWith();
    node.systemctl(5000, 'stop', socket.name);
    node.systemctl(20_000, 'start', socket.name);
    await node.run('up');
    expect(node.startsOf(pacemaker)).toEqual([20_300]);
  });

  test('is started once a late socket listens', async () => {
    const node = await bootWith();
    node.world.systemd.administrator.stop(socket.name);
    await node.pass(0);
    node.systemctl(20_000, 'start', socket.name);
    await node.run('up');
    expect(node.startsOf(pacemaker)).toEqual([21_300]);
  });

  test.each([
    ['while it starts', 500],
    ['while it runs', 2000],
  ])('stays unmet after a stop %s, also in the next run', async (_, time) => {
    const node = await bootWith();
    node.systemctl(time, 'stop', service);
    expect((await node.run('up')).code).toBe(124);
    expect((await node.run('check')).out).toContain('somebody has stopped virt.service');
    node.systemctl(50_000, 'start', service);
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(pacemaker)).toEqual([51_300]);
  });

  test.each(['condition-unmet', 'assert-unmet', 'exec-condition', { exitStatus: 1 }] as const)(
    'is unmet, and gets no second start, after a start that ends with %j',
    async ends => {
      const node = await bootWith({ starts: [{ takes: 10, ends }] });
      expect((await node.run('up')).code).toBe(124);
      expect(requestsOf(node)).toHaveLength(1);
    },
  );

  test.each([`{ not: { unit: ${service} } }`, `{ unit: ${service}, state: inactive }`])(
    'is not started, and counts as down, for %s',
    async entry => {
      const node = await bootWith({}, entry);
      node.systemctl(4000, 'start', service);
      expect((await node.run('up')).code).toBe(0);
      expect(requestsOf(node)).toEqual([]);
    },
  );

  test('is started by neither a check nor a dry run', async () => {
    const node = await bootWith();
    node.trigger = 'manual';
    expect((await node.run('check')).out).toContain('has not run yet');
    expect((await node.run('up', '--dry-run')).code).toBe(0);
    expect(requestsOf(node)).toEqual([]);
  });
});

test('a service without a socket is not started', async () => {
  const node = await bootWith({ triggeredBy: [] });
  expect((await node.run('up')).code).toBe(124);
  expect(requestsOf(node)).toEqual([]);
});

test('a service that is bound to pacemaker is unmet if somebody stops it before muster has parked anything', async () => {
  const file = 'version: 1\ndeadline: 30s\nprerequisites: [virt, { path: /srv/data }]\n';
  const node = await boot({ file, enabled: [{ name: service, bindsTo: [pacemaker] }] });
  node.systemctl(5000, 'stop', service);
  dataComes(node, 10_000);
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test('a service that pulls in a service of the file is left to its first client', async () => {
  const store = { name: 'store.service' };
  const node = await boot({
    file: `version: 1\nprerequisites: [${service}]\nservices: [store, corosync, pacemaker]`,
    enabled: [store],
    gated: [store.name],
    units: [socket, { ...exitsWhenIdle, wants: [store.name], after: [store.name] }],
  });
  expect([(await node.run('up')).code, node.startsOf(service)]).toEqual([0, []]);
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});
