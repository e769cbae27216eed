/** `device: PATH`: a block device is there, and udev is done with it. Lives on D-Bus signals and inotify. */
import * as z from 'zod/mini';
import { ignoreAbort, oneAtATime, untilAborted } from '../lib/async.ts';
import { noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { deviceUnitName, simplifyPath } from '../systemd/unit-name.ts';
import type { Condition, Kind, Observation } from './condition.ts';
import { countField, describePattern, needsPattern, pathsOf } from './path.ts';

export interface DeviceSettings {
  /** Without doubled or trailing slashes. */
  readonly device: string;
  readonly count?: number | undefined;
}

/** The socket of udev. Containers have no udev, and systemd has no device units there. */
const udevSocket = '/run/udev/control';
const retryAfter = 2000;

const devicePath = z.pipe(
  noted(
    z.string({ error: 'must be the path of a block device, such as `/dev/mapper/data`' }).check(
      z.refine(text => isDevicePath(text), {
        error: issue => badDevice(String(issue.input)),
      }),
    ),
    { pattern: '^/+dev/', examples: ['/dev/mapper/data', '/dev/disk/by-id/wwn-0x5000c500a1b2c3d4', '/dev/drbd0'] },
  ),
  z.transform(text => simplifyPath(text) ?? text),
);

export const device: Kind<DeviceSettings> = {
  key: 'device',
  metWhen: 'the block device exists and udev has finished with it',
  polled: false,
  schema: z
    .strictObject({ device: devicePath, count: countField })
    .check(z.refine(({ device, count }) => count === undefined || device.includes('*'), needsPattern)),
  describe: ({ device, count }) => `device ${describePattern(device, count)}`,
  condition: (settings, _polling, ports) => deviceCondition(settings, ports),
};

function badDevice(text: string): string {
  const shown = text.slice(0, 60);
  const [, tag, value = ''] = /^(UUID|LABEL|PARTUUID|PARTLABEL)="?([^"]+?)"?$/.exec(shown) ?? [];
  const meant = tag === undefined ? `/dev/${shown}` : `/dev/disk/by-${tag.toLowerCase()}/${nameByUdev(value)}`;
  const example = tag !== undefined || /^[a-z]+[\w-]*$/.test(text) ? meant : '/dev/mapper/data';
  return `\`${shown}\` cannot be a device: write its path below \`/dev\`, such as \`${example}\``;
}

/** udev escapes characters that a device name must not contain: `my\x20data`. */
export function nameByUdev(label: string): string {
  return label.replaceAll(
    /[^\w#+\-.:=@\u0080-\u{10FFFF}]/gu,
    sign => `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

function isDevicePath(text: string): boolean {
  const simple = simplifyPath(text);
  return simple !== undefined && /^\/dev\/./.test(simple) && deviceUnitName(simple) !== undefined;
}

function deviceCondition({ device, count }: DeviceSettings, ports: Ports): Condition {
  const paths = pathsOf(device, count, ports.files);
  const look = () => paths.observe(path => observe(path, ports));
  return {
    look: signal => untilAborted(look(), signal),
    watch(tell, signal) {
      const lookNow = oneAtATime(async () => {
        const observation = await look();
        if (signal.aborted) return;
        tell(observation);
        if (observation.status === 'unknown')
          void ports.clock.sleep(retryAfter, signal).then(lookNow, ignoreAbort(signal));
      });
      ports.files.watch(udevSocket, lookNow, signal);
      paths.watch((path, until) => {
        const unit = path.endsWith('/*') ? undefined : deviceUnitName(path);
        ports.files.watch(path, lookNow, until);
        if (unit !== undefined) ports.systemd.watch(unit, lookNow, until);
      }, signal);
      lookNow();
    },
    freshFor: undefined,
  };
}

async function observe(path: string, { files, systemd }: Ports): Promise<Observation> {
  try {
    const type = await files.type(path);
    if (type === undefined) {
      return {
        status: 'unmet',
        reason: `${path} does not exist`,
        hint: /[*?[]/.test(path)
          ? 'a pattern has only `*`, and needs `count:` with the number of devices'
          : 'its disk or the path to it is missing; see: lsblk',
      };
    }
    if (type !== 'block') return { status: 'unmet', reason: `${path} is a ${type}, not a block device` };
    if ((await files.type(udevSocket)) === undefined) {
      return { status: 'met', reason: `${path} exists (there is no udev to say whether it is ready)` };
    }
    // A match of a pattern may be too long for the name of a unit.
    const unit = deviceUnitName(path);
    if (unit === undefined || isUp((await systemd.list([unit]))[0])) return { status: 'met', reason: `${path} exists` };
    return {
      status: 'unmet',
      reason: `${path} exists, but udev has not finished with it`,
      hint: `see: udevadm info ${path}; SYSTEMD_READY=0 means that it must not be used yet`,
    };
  } catch (error) {
    const why = messageOf(error);
    return { status: 'unknown', reason: `${path} cannot be checked: ${why}` };
  }
}
