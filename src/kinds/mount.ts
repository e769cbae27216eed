/** `mount: PATH`: something is mounted exactly there. Watched through systemd's .mount unit, which follows the kernel. */
import * as z from 'zod/mini';
import { lookAgain, oneAtATime, untilAborted, type OneAtATime } from '../lib/async.ts';
import { noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import type { Files, Ports } from '../ports.ts';
import { isDevice, isUp, startIsQueued, type UnitDetails, type UnitState } from '../systemd/systemd.ts';
import { mountUnitName, pathOfUnit, simplifyPath, typed } from '../systemd/unit-name.ts';
import { lookAt, unmetConditions, whyNotLoaded, whySkipped } from '../systemd/why.ts';
import type { Condition, Kind, Observation } from './condition.ts';
import { absolutePathPattern } from './fields.ts';
import { unitCondition, type UnitContext, type UnitJudge } from './unit.ts';

export interface MountSettings {
  /** Without doubled or trailing slashes. */
  readonly mount: string;
  readonly fstype?: string | undefined;
  /** All of them, of the mount or of its file system. */
  readonly options?: readonly string[] | undefined;
  /** Read from its flags, because a test would write to it. */
  readonly writable?: boolean | undefined;
}

const mountPoint = z.pipe(
  noted(
    z.string({ error: 'must be the path of a mount point, such as `/srv/data`' }).check(
      z.refine(text => unitOf(text) !== undefined && !isDevicePath(text), {
        error: issue => badMountPoint(String(issue.input)),
      }),
    ),
    { pattern: absolutePathPattern, examples: ['/srv/data'] },
  ),
  z.transform(text => simplifyPath(text) ?? text),
);

const fileSystemType = z.string({ error: 'must be the type of a file system, such as `xfs` or `nfs4`' }).check(
  z.refine(text => /^[\w.-]{1,64}$/.test(text), {
    error: 'must be the type of a file system, such as `xfs` or `nfs4`',
  }),
);

/** Options that mount(8) and systemd keep to themselves. */
const notOfTheKernel = /^(defaults|_netdev|nofail|(no)?auto|(no)?users?|owner|group|(X|x)-.*|comment=.*)$/;

const option = z.string({ error: 'must be a mount option, such as `noatime`' }).check(
  z.refine(text => /^[^\s,]{1,200}$/.test(text), { error: 'must be one mount option, such as `noatime`' }),
  z.refine(text => !notOfTheKernel.test(text), {
    error: issue => `\`${String(issue.input)}\` is for mount and systemd only: a mounted file system does not show it`,
  }),
);

export const mount: Kind<MountSettings> = {
  key: 'mount',
  metWhen: 'something is mounted exactly there',
  polled: false,
  schema: z.strictObject({
    mount: mountPoint,
    fstype: noted(z.optional(fileSystemType), {
      description: 'the file system type that findmnt shows',
      examples: ['xfs', 'nfs4'],
    }),
    options: noted(z.optional(z.array(option)), {
      description: 'mount options that findmnt must show',
      examples: [['noatime']],
    }),
    writable: noted(z.optional(z.boolean()), {
      description: '`true`: it must not be read-only',
      default: false,
    }),
  }),
  describe: ({ mount, fstype, options = [], writable }) =>
    ['mount', mount, fstype, ...options, writable === true ? 'writable' : undefined]
      .filter(word => word !== undefined)
      .join(' '),
  condition: (settings, _polling, ports) => {
    const { mount } = settings;
    const unit = unitOf(mount);
    if (unit === undefined) throw new Error(`no mount unit can stand for ${mount}`);
    const mounted = unitCondition(unit, judgeMount(mount), ports);
    const { fstype, options = [], writable = false } = settings;
    return fstype === undefined && options.length === 0 && !writable ? mounted : asWanted(settings, mounted, ports);
  },
};

/** systemd reports whether it is mounted. The kernel's table shows its options, also after a remount. */
function asWanted(wanted: MountSettings, mounted: Condition, { files }: Ports): Condition {
  const inspect = (seen: Observation) =>
    seen.status === 'met' ? judgeByTable(wanted.mount, wanted, files) : Promise.resolve(seen);
  let lookNow: OneAtATime | undefined;
  return {
    look: async signal => untilAborted(inspect(await mounted.look(signal)), signal),
    watch(tell, signal) {
      let seen: Observation | undefined;
      const demand = oneAtATime(async () => {
        const observation = seen && (await inspect(seen));
        if (observation && !signal.aborted) tell(observation);
      });
      mounted.watch(observation => {
        seen = observation;
        demand();
      }, signal);
      files.watchMounts(demand, signal);
      lookNow = demand;
    },
    freshFor: undefined,
    catchUp: () => lookAgain(lookNow),
  };
}

/** Something that is mounted, not a mount point. */
function isDevicePath(path: string): boolean {
  return /^\/+dev\/+((disk|mapper)\/|(sd|vd|xvd|nvme|dm-|md|drbd)\w*\d*$)/.test(path);
}

function badMountPoint(text: string): string {
  const shown = text.slice(0, 60);
  if (isDevicePath(text))
    return `\`${shown}\` is a device: write where it is mounted, such as \`/srv/data\`, or \`device: ${shown}\``;
  if (/^(\w+=|[\w.[\]:-]+:\/|\/\/)/.test(text))
    return `\`${shown}\` is what is mounted: write where, such as \`/srv/data\``;
  return `\`${shown}\` cannot be a mount point: write its path from the root without \`..\`, such as \`/srv/data\``;
}

function unitOf(path: string): string | undefined {
  const simple = simplifyPath(path);
  return simple === undefined ? undefined : mountUnitName(simple);
}

// What the state of a .mount unit means for `mount:`. Pure. A mount can always be made by hand, so little is broken.

export function judgeMount(path: string): UnitJudge {
  return {
    byState: state => byState(path, state),
    byDetails: (details, context) => byDetails(path, details, context),
  };
}

function byState(path: string, state: UnitState): Observation | undefined {
  const { name, activeState } = state;
  if (isUp(state)) return { status: 'met', reason: `${path} is mounted` };
  if (state.loadState === 'masked') return notLoaded(path, state);
  if (state.loadState === 'not-found') {
    return unmet(
      `${path} is not mounted`,
      `it has no line in /etc/fstab and no unit ${name}; after adding one: systemctl daemon-reload; if the path has a symbolic link in it, give the real path; if autofs mounts it, use command: [ls, ${path}]`,
    );
  }
  if (activeState === 'activating') return unmet(`${path} is being mounted`);
  if (activeState === 'deactivating') return unmet(`${path} is being unmounted`);
  return undefined;
}

function byDetails(path: string, details: UnitDetails, { starters, lacking }: UnitContext): Observation {
  const { name } = details;
  const device = lacking.find(isDevice);
  const check = lacking.find(state => !isDevice(state));
  const unusable = notLoaded(path, details);
  if (unusable) return unusable;
  if (startIsQueued(details)) return queued(path, name, device);
  if (details.activeState === 'failed') {
    const hint = `nothing mounts it again; ${lookAt(name)}; then: systemctl restart ${typed(name)}`;
    return unmet(`${path} could not be mounted`, hint);
  }
  const automount = starters.find(starter => starter.endsWith('.automount'));
  if (automount !== undefined) {
    return unmet(
      `${path} is not mounted`,
      `${automount} mounts it only at the first access; to mount it now: systemctl start ${typed(name)}`,
    );
  }
  if (unmetConditions(details) !== '') {
    const { fact, remedy } = whySkipped(details);
    return unmet(`${path} is not mounted, because ${name} ${fact}`, remedy);
  }
  if (check) {
    return unmet(
      `${path} is not mounted, because the check of its file system failed`,
      `see why: journalctl -b -u ${typed(check.name)}; after the repair: systemctl start ${typed(name)}`,
    );
  }
  if (device) {
    return unmet(
      `${path} is not mounted, because its device ${pathOfUnit(device.name)} is not there`,
      `systemd will not mount it by itself; once the device is there: systemctl start ${typed(name)}`,
    );
  }
  return unmet(`${path} is not mounted`, `${whyNone(details)}; to mount it: systemctl start ${typed(name)}`);
}

function queued(path: string, name: string, device: UnitState | undefined): Observation {
  if (!device) {
    return unmet(
      `${path} is not mounted yet, because its mount is queued`,
      `see what it waits for: systemctl list-jobs --before ${typed(name)}`,
    );
  }
  return unmet(
    `${path} is not mounted yet, because its mount waits for the device ${pathOfUnit(device.name)}`,
    'systemd gives up after 90s, or after x-systemd.device-timeout=; see: lsblk',
  );
}

function whyNone(details: UnitDetails): string {
  const { wantedBy, requiredBy, boundBy, upheldBy, fragmentPath, activeExitAt } = details;
  const [puller] = [...requiredBy, ...wantedBy, ...boundBy, ...upheldBy];
  const isInFstab = fragmentPath.startsWith('/run/systemd/generator');
  if (puller === undefined)
    return `${isInFstab ? 'it is in /etc/fstab with noauto' : 'no other unit pulls it in'}, so nothing mounts it`;
  // A mount that failed has become inactive, too, but was never active.
  if (activeExitAt > 0) return 'it was mounted and has been unmounted';
  return `${puller} gave up mounting it, or it was added after the boot`;
}

function unmet(reason: string, hint?: string): Observation {
  return { status: 'unmet', reason, ...(hint === undefined ? {} : { hint }) };
}

function notLoaded(path: string, unit: UnitState & { readonly loadError?: string }): Observation | undefined {
  const why = whyNotLoaded(unit.name, unit);
  if (!why) return undefined;
  const fstab = why.code === 'unit-bad' ? '; if it comes from /etc/fstab, correct its line there' : '';
  return {
    status: 'broken',
    reason: `${path} is not mounted, because ${unit.name} ${why.fact}`,
    hint: why.remedy + fstab,
  };
}

// Compares a mount point in the kernel's mount table with what the file wants.

/** All optional: what is undefined is not asked. */
export interface WantedOfMount {
  readonly fstype?: string | undefined;
  readonly options?: readonly string[] | undefined;
  readonly writable?: boolean | undefined;
}

/** The table of systemd counts, but only root can read it. */
const tables = ['/proc/1/mountinfo', '/proc/self/mountinfo'] as const;

interface MountLine {
  readonly fstype: string;
  /** Of the mount and of the file system beneath it. */
  readonly options: readonly (readonly string[])[];
}

async function judgeByTable(path: string, wanted: WantedOfMount, files: Files): Promise<Observation> {
  try {
    const text =
      (await files.read(tables[0], mostRead).catch(() => undefined)) ?? (await files.read(tables[1], mostRead));
    return judge(path, wanted, lineOf(path, text ?? ''));
  } catch (error) {
    const why = messageOf(error);
    return { status: 'unknown', reason: `${path} is mounted, but the table of mounts cannot be read: ${why}` };
  }
}

/** Hosts with many containers have thousands of mounts, each about 200 bytes. */
const mostRead = 16 * 1024 * 1024;

/** proc_pid_mountinfo(5). Of several mounts at the same place the last one is seen. */
function lineOf(path: string, table: string): MountLine | undefined {
  const line = table.split('\n').findLast(text => unescape(text.split(' ')[4] ?? '') === path);
  const [mount = '', fileSystem = ''] = line?.split(' - ') ?? [];
  const [fstype, , superOptions = ''] = fileSystem.split(' ');
  if (fstype === undefined || fstype === '') return undefined;
  return { fstype, options: [(mount.split(' ')[5] ?? '').split(','), superOptions.split(',')] };
}

/** Space, tab, newline, backslash and hash come as `\040` and the like. */
function unescape(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

/** Accepts the names of mount(8) and /etc/fstab too, which say `nfs` for version 4 and leave out `fuse.`. */
function isCalled(wanted: string, fstype: string): boolean {
  return fstype === wanted || fstype === `fuse.${wanted}` || (wanted === 'nfs' && fstype === 'nfs4');
}

function judge(path: string, wanted: WantedOfMount, line: MountLine | undefined): Observation {
  if (!line) return { status: 'unmet', reason: `${path} is mounted, but not in the table of mounts` };
  if (wanted.fstype !== undefined && !isCalled(wanted.fstype, line.fstype)) {
    return {
      status: 'unmet',
      reason: `${path} is mounted, but as ${line.fstype}, not ${wanted.fstype}`,
      hint: `mount the right file system there, or correct the prerequisite to \`fstype: ${line.fstype}\``,
    };
  }
  const writable = wanted.writable === true || wanted.options?.includes('rw') === true;
  if (writable && line.options.flat().some(option => option === 'ro' || option === 'emergency_ro')) {
    return {
      status: 'unmet',
      reason: `${path} is mounted read-only`,
      hint: `the kernel does that after a disk error, so see: journalctl -k; if there was none: mount -o remount,rw ${path}`,
    };
  }
  const missing = (wanted.options ?? []).filter(option => !line.options.some(options => options.includes(option)));
  if (missing.length > 0) {
    return {
      status: 'unmet',
      reason: `${path} is mounted without ${missing.join(', ')}`,
      hint: `correct its options in /etc/fstab, then: mount -o remount ${path}; to see the present ones: findmnt ${path}`,
    };
  }
  return { status: 'met', reason: `${path} is mounted (${line.fstype})` };
}
