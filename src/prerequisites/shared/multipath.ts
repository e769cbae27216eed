/**
 * Finds out whether a block device lies on a multipath map without a working path. Such a map exists, but all I/O to it
 * hangs or fails.
 */
import { basename } from 'node:path';
import { logError } from '../../lib/debug-log.ts';
import type { Ports } from '../../system/ports.ts';

type MapPorts = Pick<Ports, 'files' | 'commands'>;

interface MultipathMap {
  readonly name: string;
  /**
   * True if the map has a working path. It is also true in case of doubt, because a wrong "no" would keep the node
   * down.
   */
  readonly hasPath: boolean;
}

/** A SCSI or NVMe device in one of these states is no working path. */
const deadStates = /^(offline|transport-offline|blocked|deleted|cancel|connecting|deleting|dead)\b/;

/**
 * Returns the multipath map that a block device is, or that it lies entirely on, as a partition of the map does.
 * Returns undefined if there is none, or if muster cannot find out.
 */
export async function findMultipathMap(path: string, ports: MapPorts): Promise<MultipathMap | undefined> {
  const { files } = ports;
  const read = async (file: string) => ((await files.read(`/sys/block/${file}`)) ?? '').trim();

  try {
    let device = basename((await files.realPath(path)) ?? '');
    while (device.startsWith('dm-')) {
      const below = (await files.list(`/sys/block/${device}/slaves`)) ?? [];
      if ((await read(`${device}/dm/uuid`)).startsWith('mpath-')) {
        const name = await read(`${device}/dm/name`);
        const states = await Promise.all(below.map(disk => read(`${disk}/device/state`)));
        if (states.every(state => deadStates.test(state))) return { name, hasPath: false };
        return { name, hasPath: !(await haveAllPathsFailed(name, await read(`${device}/dev`), ports)) };
      }

      device = below.length === 1 ? (below[0] ?? '') : '';
    }
  } catch (error) {
    // The device disappeared while muster read /sys. The error is ignored, because the removal triggers another check.
    logError(error);
  }

  return undefined;
}

/**
 * True if multipathd has marked all paths of the map as failed. That can happen to connected paths too, as when the
 * array has unmapped the LUN. muster reads udev's MPATH_DEVICE_READY first, to avoid running dmsetup each time.
 */
async function haveAllPathsFailed(name: string, number: string, ports: MapPorts): Promise<boolean> {
  const udevData = (await ports.files.read(`/run/udev/data/b${number}`)) ?? '';
  if (!/^E:MPATH_DEVICE_READY=0$/m.test(udevData)) return false;
  const argv = ['dmsetup', 'status', '--noflush', '--', name];
  const options = { timeout: 5000, signal: new AbortController().signal, outside: true };
  const { exitCode, stdout } = await ports.commands.run(argv, options);
  // `dmsetup status` prints each path as `MAJOR:MINOR A` (active) or `MAJOR:MINOR F` (failed).
  return exitCode === 0 && !/ \d+:\d+ A /.test(stdout);
}
