/** Caches the fact that all units which resources need are up, so that monitoring searches again only after a change. */
import { hash } from 'node:crypto';
import { cibPath } from '../../cluster/pacemaker/cib.ts';
import { fstabPath } from '../../cluster/storage/fstab.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';

/** The first line is a digest of the inputs and of the states of the needed units. The others name these units. */
const cachePath = `${musterRunFolder}/needs`;

/** systemd makes its generator folder anew at each reload, so that stands for all unit files. */
const inputPaths = [cibPath, fstabPath, '/run/systemd/generator'];
/** No input shows a new symbolic link or a change in the name service. */
const lifetime: Milliseconds = 3_600_000;

export async function computeNeedsCacheKey({ prerequisites }: Config, { files, clock }: Ports): Promise<string> {
  const changes = await Promise.all(inputPaths.map(async path => (await files.entry(path))?.changedAt));
  return JSON.stringify([changes, prerequisites, Math.floor(clock.now() / lifetime)]);
}

export async function areNeedsCachedAsMet(cacheKey: string, { files, systemd }: Ports): Promise<boolean> {
  const [digest, ...units] = ((await files.read(cachePath)) ?? '').split('\n');
  return digest === computeDigest(cacheKey, await systemd.list(units));
}

export async function cacheNeedsAsMet(cacheKey: string, units: readonly UnitState[], { files }: Ports): Promise<void> {
  // A full /run only costs the next check some time.
  await files
    .write(cachePath, [computeDigest(cacheKey, units), ...units.map(({ id }) => id)].join('\n'), 0o600)
    .catch(logError);
}

function computeDigest(cacheKey: string, units: readonly UnitState[]): string {
  return hash('sha256', cacheKey + units.map(({ activeState }) => activeState).join());
}
