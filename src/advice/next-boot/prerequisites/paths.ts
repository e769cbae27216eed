/** Predicts whether a file is there again after a boot. */
import { dirname } from 'node:path';
import { expandPathGlob } from '../../../prerequisites/shared/path-pattern.ts';
import { readToolOutput } from '../run-tool.ts';
import { forecastDevice } from './devices.ts';
import { forecastMount, readCachedMountTable } from './mounts.ts';
import {
  appendRemovalAdvice,
  combineForecasts,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessMetAtLastBoot,
  lostAfterReboot,
  metAfterReboot,
  unknownAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';
import { findServiceStartingAt } from './units.ts';

const ownTmpfiles = '/etc/tmpfiles.d';
const creatorConfigPaths = [etcSystemdUnitFolder, ownTmpfiles];

/** `neededBy` is a unit that cannot start without the path, and so cannot be what makes it. */
export async function forecastPath(
  wantedPath: string,
  node: PrerequisiteForecastContext,
  neededBy?: string,
): Promise<PrerequisiteForecast> {
  const { files } = node.ports;
  const path = (await files.realPath(wantedPath)) ?? wantedPath;
  if (/^\/dev\//.test(path) && (await files.type(path)) === 'block') return forecastDevice(wantedPath, node);
  if (/^\/(proc|sys|dev(?!\/shm))\//.test(path))
    return forecastFromLastBoot(node, `the kernel makes ${wantedPath}`, ['/etc/modules-load.d', '/etc/modules']);

  const parentMounts = (await readCachedMountTable(node)).filter(mount => `${path}/`.startsWith(`${mount.path}/`));
  const parentMount = parentMounts.sort((left, right) => left.path.length - right.path.length).at(-1);
  if (parentMount && path !== parentMount.path && /^(tmpfs|ramfs)$/.test(parentMount.type))
    return forecastVolatilePath({ path, folder: parentMount.path, neededBy }, node);
  if (
    path.startsWith('/tmp/') &&
    (await readTmpfilesLines(node)).some(line => line.type === 'D' && line.path === '/tmp')
  )
    return forecastVolatilePath({ path, folder: '/tmp', neededBy }, node);
  return parentMount ? forecastMount({ mount: parentMount.path }, node) : metAfterReboot;
}

interface Volatile {
  readonly path: string;
  readonly folder: string;
  readonly neededBy: string | undefined;
}

/** Predicts whether something makes the path again after a boot has emptied `folder`. */
async function forecastVolatilePath(
  volatile: Volatile,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const { path, folder } = volatile;
  const { files, clock } = node.ports;
  const made = (await readTmpfilesLines(node))
    .filter(({ type }) => /^[fFdDvqQpLcbC]$/.test(type))
    .map(line => line.path);
  if (made.includes(path)) return metAfterReboot;

  const entry = await files.entry(path);
  const doubt = `a reboot empties ${folder}, and muster cannot tell what makes ${path} again`;
  if (entry === undefined || (await isInDaemonFolder(volatile, made, node)))
    return forecastFromLastBoot(node, doubt, creatorConfigPaths);

  // Convert the file's change time to the monotonic clock, to compare it with the start times of services. The extra 20
  // ms allow for file timestamps, which lag by up to one kernel tick.
  const madeAt = clock.now() - (clock.wallTime().getTime() - entry.changedAt) + 20;
  if ((await findServiceStartingAt(madeAt, node)) !== undefined)
    return forecastFromLastBoot(node, doubt, creatorConfigPaths);

  const reason = `a reboot empties ${folder}, and muster knows of nothing that makes ${path} again`;
  const remedy = appendRemovalAdvice(`create it in a unit that starts at boot, or with a line in ${ownTmpfiles}`, node);
  return forecastLossUnlessMetAtLastBoot(node, lostAfterReboot('made-by-hand', reason, remedy), creatorConfigPaths);
}

/**
 * True if the path lies in a daemon's folder, so that the daemon may create it again after a reboot. muster recognises
 * such a folder because systemd-tmpfiles creates it, or because it is named after an enabled service.
 */
async function isInDaemonFolder(
  { path, folder, neededBy }: Volatile,
  made: readonly string[],
  node: PrerequisiteForecastContext,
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

function readTmpfilesLines(node: PrerequisiteForecastContext): Promise<TmpfilesLine[]> {
  return node.cached('tmpfiles', async () => {
    const stdout = await readToolOutput(['systemd-tmpfiles', '--cat-config'], node);
    return [...stdout.matchAll(/^[ \t]*([A-Za-z])\S*[ \t]+"?([/%][^\s"]*)/gm)].map(([, type = '', path = '']) => ({
      type,
      path: path.replace(/^(%t|\/var\/run)(?=\/)/, '/run').replace(/\/+$/, ''),
    }));
  });
}

export async function forecastGlobMatches(
  pattern: string,
  count: number,
  node: PrerequisiteForecastContext,
  forecastMatch: (path: string, node: PrerequisiteForecastContext) => Promise<PrerequisiteForecast>,
): Promise<PrerequisiteForecast> {
  const { matches } = await expandPathGlob(pattern, node.ports.files);
  if (matches.length < count) return unknownAfterReboot(`${pattern} has too few matches`);
  return combineForecasts(count, await Promise.all(matches.map(path => forecastMatch(path, node))));
}
