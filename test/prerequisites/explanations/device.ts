import type { VirtualFile } from '../../harnesses/simulation/host.ts';
import { specOf, type Explanation } from '../support/explain.ts';
import type { World } from '../support/world.ts';

const path = '/dev/mapper/data';
const unit = 'dev-mapper-data.device';
const spec = specOf('device', { device: path });

/** `udev`: as systemd has the device, or false where there is no udev. */
export const deviceIs =
  (file: VirtualFile | undefined, udev: 'done' | 'at work' | false) =>
  ({ files, systemd }: World): void => {
    systemd.failing = undefined;
    if (file) files.put(path, file);
    else files.remove(path);
    if (udev === false) files.remove('/run/udev/control');
    else files.put('/run/udev/control', { type: 'socket' });
    systemd.set(unit, udev === 'done' ? { activeState: 'active', subState: 'plugged' } : { loadState: 'not-found' });
  };

const block = { type: 'block' } as const;

export const devices: readonly Explanation[] = [
  { title: 'there', spec, world: deviceIs(block, 'done'), status: 'met', reason: `${path} exists` },
  {
    title: 'there, in a container without udev',
    spec,
    world: deviceIs(block, false),
    status: 'met',
    reason: `${path} exists (there is no udev to say whether it is ready)`,
  },
  {
    title: 'not there',
    spec,
    world: deviceIs(undefined, 'at work'),
    status: 'unmet',
    reason: `${path} does not exist`,
    hint: 'its disk or the path to it is missing; see: lsblk',
  },
  {
    title: 'a pattern, which stands for itself alone',
    spec: specOf('device', { device: '/dev/disk/by-id/dm-uuid-mpath-*' }),
    world: ({ files }) => files.remove('/dev/disk/by-id/dm-uuid-mpath-*'),
    status: 'unmet',
    reason: '/dev/disk/by-id/dm-uuid-mpath-* does not exist',
    hint: 'a pattern has only `*`, and needs `count:` with the number of devices',
  },
  {
    title: 'udev is at work on it, or says that it is not to be used',
    spec,
    world: deviceIs(block, 'at work'),
    status: 'unmet',
    reason: `${path} exists, but udev has not finished with it`,
    hint: `see: udevadm info ${path}; SYSTEMD_READY=0 means that it must not be used yet`,
  },
  {
    title: 'something else is there',
    spec,
    world: deviceIs({ type: 'file' }, 'at work'),
    status: 'unmet',
    reason: `${path} is a file, not a block device`,
  },
  {
    title: 'systemd does not answer',
    spec,
    world: world => {
      deviceIs(block, 'done')(world);
      world.systemd.failing = 'no answer within 10s';
    },
    status: 'unknown',
    reason: `${path} cannot be checked: no answer within 10s`,
  },
];
