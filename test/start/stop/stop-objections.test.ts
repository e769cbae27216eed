import { expect, test } from 'vitest';
import { findObjectionsToStop } from '../../../src/start/stop/stop-objections.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { resource } from '../support/crm-elements.ts';
import { createWorld } from '../support/world.ts';

test.each<[UnitState['activeState'], string[]]>([
  ['active', ['unmanaged']],
  ['activating', ['unmanaged']],
  ['deactivating', ['unmanaged']],
  ['inactive', []],
  ['failed', []],
])('with an unmanaged resource and a pacemaker that is %s, the objections are %j', async (activeState, codes) => {
  const { ports, host, systemd } = createWorld({
    needs: {},
    units: [],
    daemons: { corosync: { initially: 'active' }, pacemaker: { initially: 'active' } },
    cluster: { joins: 0, resources: resource('www', { managed: false }) },
    cmdline: '',
  });
  // Only systemd's answer differs, because the real crm_mon still answers while pacemaker stops its resources.
  const stateOf = (unit: string): UnitState => ({
    ...plainUnit(unit),
    activeState: unit === 'pacemaker.service' ? activeState : 'inactive',
  });
  systemd.list = units => Promise.resolve(units.map(stateOf));

  const objections = await host.clock.run(findObjectionsToStop(ports, new AbortController().signal));
  expect(objections.map(({ code }) => code)).toEqual(codes);
});

test('a remote node that gets no answer from the cluster names its own daemon', async () => {
  const { ports, host, systemd } = createWorld({
    needs: {},
    units: [],
    daemons: {},
    cluster: { joins: 0 },
    cmdline: '',
  });
  const stateOf = (unit: string): UnitState => ({
    ...plainUnit(unit),
    activeState: unit === 'pacemaker_remote.service' ? 'active' : 'inactive',
  });
  systemd.list = units => Promise.resolve(units.map(stateOf));

  const objections = await host.clock.run(findObjectionsToStop(ports, new AbortController().signal));
  expect(objections.map(({ remedy }) => remedy.split(';')[0])).toEqual([
    'check the daemons: systemctl status pacemaker_remote',
  ]);
});
