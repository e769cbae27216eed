/** pacemaker does not join within 20 s, so muster stops the stack. Only the units that go down with it may return. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../../src/lib/duration.ts';
import { SystemdError } from '../../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { app, isActive, runUntilEnd } from '../../../support/verifying.ts';
import { afterBoot, lateBy, needs, stops, waitsForData, type Boot, type BootOptions } from '../../support/boot.ts';

const stopAt: Milliseconds = 20_500;
const slowPart: VirtualUnit = {
  name: 'part.service',
  partOf: [pacemaker],
  stopTakes: 80_000,
  unitFileState: 'enabled',
};

interface FailingBoot extends BootOptions {
  readonly stack?: string;
  readonly before?: string;
  readonly after?: string;
}

async function bootAndFail({ stack = 'attempts: 2', before = '', after = '', ...options }: FailingBoot): Promise<Boot> {
  const services = [before, 'corosync', '{ unit: pacemaker, readyTimeout: 20s }', after].filter(Boolean).join(', ');
  const node = await lateBy(0, { file: waitsForData(`services: [${services}]\nstack: { ${stack} }`), ...options });
  node.world.cluster.joins = Infinity;
  node.at(stopAt + 500, () => (node.world.cluster.joins = 2000));
  return node;
}

describe('a dependent that stops slowly and has no order', () => {
  test('does not delay the next attempt, and returns', async () => {
    const node = await bootAndFail({ enabled: [slowPart] });
    expect(await runUntilEnd(node)).toBe(0);
    expect([node.startsOf(pacemaker).at(-1), isActive(node, slowPart.name)]).toEqual([
      expect.closeTo(stopAt, -4),
      true,
    ]);
  });

  test('returns also if it is ordered after the targets of the boot', async () => {
    const node = await bootAndFail({ enabled: [{ ...afterBoot, requires: [pacemaker], stopTakes: 15_000 }] });
    await runUntilEnd(node);
    await node.pass(60_000);
    expect(isActive(node, afterBoot.name)).toBe(true);
  });
});

test('a unit that has stopped at the crash of pacemaker returns, although muster first stops another service', async () => {
  const bound: VirtualUnit = { name: 'bound.service', bindsTo: [pacemaker], unitFileState: 'enabled' };
  const dlm: VirtualUnit = { name: 'dlm.service', requires: [corosync], after: [corosync], before: [pacemaker] };
  const file = waitsForData('services: [corosync, dlm, pacemaker]\nstack: { attempts: 2, settle: 60s }');
  const node = await lateBy(0, { file, enabled: [bound, dlm], gated: [dlm.name] });
  node.at(15_000, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
  await runUntilEnd(node);
  expect([node.startsOf(pacemaker).length, isActive(node, bound.name)]).toEqual([2, true]);
});

describe.each(['enabled', 'units'])('if a start cancels the stop of pacemaker, a service in %s', kind => {
  async function cancelStop(service: VirtualUnit): Promise<Boot> {
    const others = { enabled: [{ ...needs, stopTakes: 15_000 }] };
    const options = kind === 'enabled' ? { enabled: [...others.enabled, service] } : { ...others, units: [service] };
    const node = await bootAndFail({ ...options, after: 'app', gated: [app.name] });
    node.systemctl(stopAt + 2000, 'start', pacemaker);
    return node;
  }

  test('returns if it has already gone down', async () => {
    const node = await cancelStop({ ...app, requires: [pacemaker] });
    expect([await runUntilEnd(node), node.startsOf(app.name).length]).toEqual([0, 2]);
  });

  test('stays down if somebody has stopped it before', async () => {
    const node = await cancelStop({ ...app, requires: [pacemaker] });
    node.systemctl(8000, 'stop', app.name);
    expect([await runUntilEnd(node), isActive(node, app.name)]).toEqual([1, false]);
  });
});

describe('a start of pacemaker brings back a service that is still stopping for muster', () => {
  test('if it is an optional one before corosync', async () => {
    const early = { name: 'early.service', stopTakes: 15_000 };
    const before = '{ unit: early, required: false }';
    const options = { enabled: [early], units: [app], gated: [early.name] };
    const node = await bootAndFail({ ...options, stack: 'onFailure: stop', before, after: 'app' });
    node.systemctl(stopAt + 3500, 'start', pacemaker);
    await runUntilEnd(node);
    expect(isActive(node, early.name)).toBe(true);
  });

  test('if it is part of pacemaker but has no order', async () => {
    const enabled = [{ name: app.name, partOf: [pacemaker], stopTakes: 6000 }, slowPart];
    const options = { enabled, gated: [app.name], daemons: { corosync: { stopTakes: 2000 } } };
    const node = await bootAndFail({ ...options, stack: 'onFailure: stop', after: 'app' });
    node.systemctl(stopAt + 1000, 'start', pacemaker);
    expect([await runUntilEnd(node), isActive(node, app.name)]).toEqual([0, true]);
  });
});

test('a service returns if somebody has cancelled its first start, but has started it since', async () => {
  const slow: VirtualUnit = {
    ...app,
    type: 'notify',
    requires: [pacemaker],
    starts: [{ takes: 12_000 }, { takes: 100 }],
  };
  const daemons = { corosync: { stopTakes: 5000 } };
  const node = await bootAndFail({ units: [slow], daemons, stack: 'onFailure: stop', after: 'app' });
  node.systemctl(6000, 'stop', app.name);
  node.systemctl(8000, 'start', app.name);
  node.systemctl(stopAt + 2500, 'start', pacemaker);
  await runUntilEnd(node);
  expect(isActive(node, app.name)).toBe(true);
});

describe('after onFailure: stop and a typed muster up', () => {
  async function failAndStart(unit: VirtualUnit, act: (node: Boot) => void): Promise<Boot> {
    const node = await bootAndFail({ stack: 'onFailure: stop', enabled: [unit] });
    act(node);
    await runUntilEnd(node);
    await node.pass(300_000);
    node.world.cluster.joins = 2000;
    node.trigger = 'manual';
    expect((await node.run('up')).code).toBe(0);
    return node;
  }

  test('a unit that has gone down with the stack runs again', async () => {
    expect(isActive(await failAndStart(needs, () => undefined), needs.name)).toBe(true);
  });

  test('a unit that was stopped before a crash of pacemaker stays down', async () => {
    const node = await failAndStart(needs, ({ systemctl, at, world }) => {
      systemctl(8000, 'stop', needs.name);
      at(12_000, () => world.systemd.kill(pacemaker, { signal: 9 }));
    });
    expect(isActive(node, needs.name)).toBe(false);
  });

  test('so does one that was still stopping for somebody else', async () => {
    const node = await failAndStart({ ...needs, stopTakes: 15_000 }, boot => boot.systemctl(8000, 'stop', needs.name));
    expect(isActive(node, needs.name)).toBe(false);
  });

  test('a finished script does not run again', async () => {
    const script = { ...needs, starts: [{ dies: { after: 1000, exitStatus: 0 } }] };
    expect((await failAndStart(script, () => undefined)).startsOf(needs.name)).toHaveLength(1);
  });
});

test('a unit that requires pacemaker returns although muster could not read it before the stop', async () => {
  const node = await bootAndFail({ enabled: [needs] });
  const { systemd } = node.world;
  const readUnit = systemd.unit.bind(systemd);
  const isStopRequested = (): boolean => stops(node).includes('stop pacemaker');
  node.at(15_000, () => {
    systemd.unit = unit =>
      unit === needs.name && !isStopRequested() ? Promise.reject(new SystemdError('systemd-late')) : readUnit(unit);
  });
  await runUntilEnd(node);
  expect([node.startsOf(pacemaker).length, isActive(node, needs.name)]).toEqual([2, true]);
});
