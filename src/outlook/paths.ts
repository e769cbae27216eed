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
const creatorConfigPaths = [unitFolder, ownTmpfiles];

/** `neededBy` is a unit that cannot start without the path, and so cannot be what makes it. */
export async function pathOutlook(wantedPath: string, node: RunningNode, neededBy?: string): Promise<Outlook> {
  const { files } = node.ports;
  const path = (await files.realPath(wantedPath)) ?? wantedPath;
  if (/^\/dev\//.test(path) && (await files.type(path)) === 'block') return deviceOutlook(wantedPath, node);
  if (/^\/(proc|sys|dev(?!\/shm))\//.test(path))
    return byLastBoot(node, `the kernel makes ${wantedPath}`, ['/etc/modules-load.d', '/etc/modules']);

  const parentMounts = (await mountTable(node)).filter(mount => `${path}/`.startsWith(`${mount.path}/`));
  const parentMount = parentMounts.sort((left, right) => left.path.length - right.path.length).at(-1);
  if (parentMount && path !== parentMount.path && /^(tmpfs|ramfs)$/.test(parentMount.type))
    return forecastVolatilePath({ path, folder: parentMount.path, neededBy }, node);
  if (
    path.startsWith('/tmp/') &&
    (await readTmpfilesLines(node)).some(line => line.type === 'D' && line.path === '/tmp')
  )
    return forecastVolatilePath({ path, folder: '/tmp', neededBy }, node);
  return parentMount ? mountOutlook({ mount: parentMount.path }, node) : returns;
}

interface Volatile {
  readonly path: string;
  readonly folder: string;
  readonly neededBy: string | undefined;
}

/** Predicts whether something makes the path again after a boot has emptied `folder`. */
async function forecastVolatilePath(volatile: Volatile, node: RunningNode): Promise<Outlook> {
  const { path, folder } = volatile;
  const { files, clock } = node.ports;
  const made = (await readTmpfilesLines(node))
    .filter(({ type }) => /^[fFdDvqQpLcbC]$/.test(type))
    .map(line => line.path);
  if (made.includes(path)) return returns;

  const entry = await files.entry(path);
  const doubt = `a reboot empties ${folder}, and muster cannot tell what makes ${path} again`;
  if (entry === undefined || (await isInDaemonFolder(volatile, made, node)))
    return byLastBoot(node, doubt, creatorConfigPaths);

  // Convert the file's change time to the monotonic clock, to compare it with the start times of services. The extra 20
  // ms allow for file timestamps, which lag by up to one kernel tick.
  const madeAt = clock.now() - (clock.wallTime().getTime() - entry.changedAt) + 20;
  if ((await serviceStartingAt(madeAt, node)) !== undefined) return byLastBoot(node, doubt, creatorConfigPaths);

  const reason = `a reboot empties ${folder}, and muster knows of nothing that makes ${path} again`;
  const remedy = orRemove(`create it in a unit that starts at boot, or with a line in ${ownTmpfiles}`, node);
  return lostUnlessSeen(node, lost('made-by-hand', reason, remedy), creatorConfigPaths);
}

/**
 * True if the path lies in a daemon's folder, so that the daemon may create it again after a reboot. muster recognises
 * such a folder because systemd-tmpfiles creates it, or because it is named after an enabled service.
 */
async function isInDaemonFolder(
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

function readTmpfilesLines(node: RunningNode): Promise<TmpfilesLine[]> {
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
  forecastMatch: (path: string, node: RunningNode) => Promise<Outlook>,
): Promise<Outlook> {
  const { matches } = await expand(pattern, node.ports.files);
  if (matches.length < count) return notKnown(`${pattern} has too few matches`);
  return atLeastOf(count, await Promise.all(matches.map(path => forecastMatch(path, node))));
}
