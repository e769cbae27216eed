import { describe } from 'vitest';
import { daemonsEnabledFlagPath, enablementSymlinkPath } from '../../../src/start/gate/cluster-enabled.ts';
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
