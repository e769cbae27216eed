/** Predicts whether a file is there again after a boot. */
import { dirname } from 'node:path';
import { expand } from '../kinds/path-pattern.ts';
import { deviceOutlook } from './devices.ts';
import { mountOutlook, mountTable } from './mounts.ts';
import {
  byLastBoot,
  lost,
  lostUnlessSeen,
  orRemove,
  returns,
  unitFolder,
  atLeastOf,
  notKnown,
  type Outlook,
  type RunningNode,
} from './outlook.ts';
import { outputOf } from './owners.ts';
import { serviceStartingAt } from './units.ts';

const ownTmpfiles = '/etc/tmpfiles.d';
const makers = [unitFolder, ownTmpfiles];

/** `neededBy` is a unit that cannot start without the path, and so cannot be what makes it. */
export async function pathOutlook(given: string, node: RunningNode, neededBy?: string): Promise<Outlook> {
  const { files } = node.ports;
  const path = (await files.realPath(given)) ?? given;
  if (/^\/dev\//.test(path) && (await files.type(path)) === 'block') return deviceOutlook(given, node);
  if (/^\/(proc|sys|dev(?!\/shm))\//.test(path))
    return byLastBoot(node, `the kernel makes ${given}`, ['/etc/modules-load.d', '/etc/modules']);

  const holders = (await mountTable(node)).filter(mount => `${path}/`.startsWith(`${mount.path}/`));
  const holder = holders.sort((left, right) => left.path.length - right.path.length).at(-1);
  if (holder && path !== holder.path && /^(tmpfs|ramfs)$/.test(holder.type))
    return volatileOutlook({ path, folder: holder.path, neededBy }, node);
  if (path.startsWith('/tmp/') && (await tmpfilesLines(node)).some(line => line.type === 'D' && line.path === '/tmp'))
    return volatileOutlook({ path, folder: '/tmp', neededBy }, node);
  return holder ? mountOutlook({ mount: holder.path }, node) : returns;
}

interface Volatile {
  readonly path: string;
  readonly folder: string;
  readonly neededBy: string | undefined;
}

/** Predicts whether something makes the path again after a boot has emptied `folder`. */
async function volatileOutlook(volatile: Volatile, node: RunningNode): Promise<Outlook> {
  const { path, folder } = volatile;
  const { files, clock } = node.ports;
  const made = (await tmpfilesLines(node)).filter(({ type }) => /^[fFdDvqQpLcbC]$/.test(type)).map(line => line.path);
  if (made.includes(path)) return returns;

  const entry = await files.entry(path);
  const doubt = `a reboot empties ${folder}, and muster cannot tell what makes ${path} again`;
  if (entry === undefined || (await hasOwner(volatile, made, node))) return byLastBoot(node, doubt, makers);

  // Convert the file's change time to the monotonic clock, to compare it with the start times of services. The extra 20
  // ms allow for file timestamps, which lag by up to one kernel tick.
  const madeAt = clock.now() - (clock.wallTime().getTime() - entry.changedAt) + 20;
  if ((await serviceStartingAt(madeAt, node)) !== undefined) return byLastBoot(node, doubt, makers);

  const reason = `a reboot empties ${folder}, and muster knows of nothing that makes ${path} again`;
  const remedy = orRemove(`create it in a unit that starts at boot, or with a line in ${ownTmpfiles}`, node);
  return lostUnlessSeen(node, lost('made-by-hand', reason, remedy), makers);
}

/**
 * True if the path lies in a daemon's folder, so that the daemon may create it again after a reboot. muster recognises
 * such a folder because systemd-tmpfiles creates it, or because it is named after an enabled service.
 */
async function hasOwner(
  { path, folder, neededBy }: Volatile,
  made: readonly string[],
  node: RunningNode,
): Promise<boolean> {
  if (dirname(path) !== folder && made.includes(dirname(path))) return true;
  const name = /^[\w-]+/.exec(path.slice(folder.length + 1))?.[0];
  if (name === undefined || `${name}.service` === neededBy) return false;
  return (await node.unit(`${name}.service`)).unitFileState === 'enabled';
}

interface TmpfilesLine {
  readonly type: string;
  readonly path: string;
}

function tmpfilesLines(node: RunningNode): Promise<TmpfilesLine[]> {
  return node.once('tmpfiles', async () => {
    const stdout = await outputOf(['systemd-tmpfiles', '--cat-config'], node);
    return [...stdout.matchAll(/^[ \t]*([A-Za-z])\S*[ \t]+"?([/%][^\s"]*)/gm)].map(([, type = '', path = '']) => ({
      type,
      path: path.replace(/^(%t|\/var\/run)(?=\/)/, '/run').replace(/\/+$/, ''),
    }));
  });
}

export async function matchesOutlook(
  pattern: string,
  count: number,
  node: RunningNode,
  outlookOf: (path: string, node: RunningNode) => Promise<Outlook>,
): Promise<Outlook> {
  const { matches } = await expand(pattern, node.ports.files);
  if (matches.length < count) return notKnown(`${pattern} has too few matches`);
  return atLeastOf(count, await Promise.all(matches.map(path => outlookOf(path, node))));
}
