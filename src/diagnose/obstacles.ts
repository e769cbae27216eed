/** What keeps a cluster from doing its work although all daemons of this node run. */
import { cibPath, readCib } from '../cluster/cib.ts';
import { inOwnTool } from '../cluster/crmsh.ts';
import { corosync, pacemaker, writtenStopOrder } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { timedOut, within } from '../lib/race.ts';
import { fullDisk, saveCib } from '../plan/checks/space-check.ts';
import { clusterProvides } from '../plan/cluster-provides.ts';
import type { Obstacle } from '../plan/finding.ts';
import type { Ports } from '../ports.ts';
import { missingPeers } from './missing-peers.ts';

const timeout: Milliseconds = 2000;

/** `units`: the services that run. Bounded in time, and never rejects: what cannot be checked is left out. */
export async function findObstacles(units: readonly string[], ports: Ports, signal: AbortSignal): Promise<Obstacle[]> {
  const ofDisk = async () => {
    const full = await fullDisk(units, ports.files);
    if (!units.includes(pacemaker)) return full;
    return [...(full.length > 0 ? full : await unsavedCib(ports, signal)), ...(await resourcesInStopOrder(ports))];
  };
  const looks = [
    ...(units.includes(corosync) ? [missingPeers(units.includes(pacemaker), ports, signal)] : []),
    within(ofDisk(), 2 * timeout, ports.clock, signal).then(found => (found === timedOut ? [] : found)),
  ];
  const found = (await Promise.all(looks.map(look => look.catch(() => [])))).flat();
  return Promise.all(found.map(async one => ({ ...one, remedy: await inOwnTool(one.remedy, ports.files) })));
}

/** Both signs are needed: the log line stays after a repair, and `cibadmin --bump` raises the epoch without a write. */
async function unsavedCib({ commands, files }: Ports, signal: AbortSignal): Promise<Obstacle[]> {
  const ask = async (...argv: string[]) => (await commands.run(argv, { timeout, signal })).stdout;
  const log = await ask('journalctl', '-b', '-t', 'pacemaker-based', '-p', 'err', '--output=cat', '--lines=1000');
  if (!/Disabling (?:CIB )?disk writes/.test(log)) return [];
  const epochOf = (cib = '') => Number(/\sepoch="(\d+)"/.exec(cib)?.[1] ?? 0);
  const live = epochOf(await ask('cibadmin', '--query', '--xpath', '/cib', '--no-children'));
  if (epochOf(await files.read(cibPath, 4096)) >= live) return [];
  return [
    {
      code: 'cib-unsaved',
      severity: 'warning',
      effect: 'changes of the configuration are not saved',
      blocks: false,
      message: `pacemaker has not written ${cibPath} since a write failed, so this node loses later changes when it stops`,
      remedy: `find the error and fix it: journalctl -b -t pacemaker-based -p err; ${saveCib}`,
    },
  ];
}

/** A unit may become a resource long after muster has ordered it, and nobody runs `muster plan` then. */
async function resourcesInStopOrder({ files }: Ports): Promise<Obstacle[]> {
  const ordered = await writtenStopOrder(files);
  const cib = ordered.length > 0 ? await readCib(files).catch(() => undefined) : undefined;
  const unit =
    cib &&
    clusterProvides(cib)
      .flatMap(({ units }) => units)
      .find(one => ordered.includes(one));
  if (unit === undefined) return [];
  return [
    {
      code: 'stop-order',
      severity: 'warning',
      effect: 'the next shutdown would hang',
      blocks: false,
      message: `${unit} has become a resource, but systemd would still stop it only after pacemaker`,
      remedy: 'write the stop order again: muster plan --fix',
    },
  ];
}
