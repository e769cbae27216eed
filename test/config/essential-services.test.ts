import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../src/cluster/unit-names.ts';
import { listEssentialServices } from '../../src/config/essential-services.ts';
import { config } from '../advice/support/node.ts';
import type { VirtualUnit } from '../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from '../start/gate/support/boot.ts';

test('only required services up to pacemaker can keep the cluster down', () => {
  const file = 'services: [pcsd, a, { unit: b, required: false }, { unit: corosync, evenIfHeld: true }, pacemaker, c]';
  expect(listEssentialServices(config(file))).toEqual(['a.service', corosync, pacemaker]);
});

const agent = '{ unit: agent, evenIfHeld: true, ready: { path: /run/never }, readyTimeout: 5s }';
const onKernelWord = { type: 'ConditionKernelCommandLine', parameter: 'agent', negated: false, triggering: false };

describe.each([
  `services: [${agent}, corosync, pacemaker]`,
  `services: [corosync, ${agent}, pacemaker]`,
  `services: [${agent}, corosync, pacemaker]\nstack: { attempts: 2, onFailure: stop }`,
])('with %j', services => {
  test.each<[string, Omit<VirtualUnit, 'name'>, number]>([
    ['is masked', { loadState: 'masked' }, 4],
    ['is missing', { loadState: 'not-found' }, 4],
    ['fails', { starts: [{ takes: 10, ends: { exitStatus: 1 } }] }, 1],
    ['hangs', { type: 'oneshot', starts: [{ ends: 'never' }] }, 1],
    ['never answers', {}, 1],
    [
      'lacks its word on the kernel command line',
      { conditions: [onKernelWord], starts: [{ ends: 'condition-unmet' }] },
      3,
    ],
  ])('the cluster starts once and stays up if the agent %s', async (_, fault, exitStatus) => {
    const node = await lateBy(21_000, { file: waitsForData(services), units: [{ name: 'agent.service', ...fault }] });
    expect((await node.run('up')).code).toBe(exitStatus);
    expect([node.startsOf(pacemaker).length, node.world.systemd.activeUnits([pacemaker])]).toEqual([1, [pacemaker]]);
  });
});

test('corosync does not run alone for the further attempts of such a service', async () => {
  const units = [{ name: 'agent.service', starts: [{ takes: 80_000, ends: { exitStatus: 1 } }] }];
  const node = await lateBy(0, { file: waitsForData(`services: [corosync, ${agent}, pacemaker]`), units });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(90_000);
});
