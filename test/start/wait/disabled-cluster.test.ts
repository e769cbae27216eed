import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { daemonsEnabledFlagPath, enablementSymlinkPath } from '../../../src/start/gate/cluster-enabled.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from '../gate/support/boot.ts';
import { event } from '../support/needs.ts';
import { schedules } from '../support/schedule.ts';
import { bringsUp, onlyPcsd } from '../support/stories.ts';
import type { World } from '../support/world.ts';

const link = enablementSymlinkPath('pacemaker.service');
const disable = ({ host }: World) => host.files.remove(link);
const enabled = {
  '0s': ({ host }: World) => {
    host.files.put(daemonsEnabledFlagPath);
    host.files.put(link);
  },
};

describe('a cluster that somebody disables while a boot waits', () => {
  schedules([
    {
      title: 'is not started',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      happens: { ...enabled, '3s': disable },
      comes: onlyPcsd('5s', 'held 3'),
      says: /^the cluster was disabled on this node/,
      advises: /systemctl enable pacemaker corosync/,
    },
    {
      title: 'is started when it is enabled again in time',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      happens: { ...enabled, '3s': disable, '4s': ({ host }) => host.files.put(link) },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started by hand',
      needs: { a: event('met 5s') },
      happens: { ...enabled, '3s': disable },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started where `disabled` is the work of an older muster',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      comes: bringsUp('5s'),
    },
  ]);
});

test('nor is it started if a slow service before corosync is under way by then', async () => {
  const slow: VirtualUnit = { name: 'slow.service', before: [corosync], starts: [{ takes: 60_000 }] };
  const file = 'version: 1\nservices: [slow, corosync, pacemaker]\n';
  const node = await boot({ file, enabled: [slow], gated: [slow.name] });
  node.at(40_000, () => {
    disable(node.world);
    return node.world.systemd.disable([corosync, pacemaker]);
  });
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
});

test('nor does corosync get another attempt', async () => {
  const node = await boot({ daemons: { corosync: { starts: [{ takes: 60_000, ends: { exitStatus: 8 } }, {}] } } });
  node.at(40_000, () => {
    disable(node.world);
    return node.world.systemd.disable([corosync, pacemaker]);
  });
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
});
