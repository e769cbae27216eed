/** muster adds orders that an enabled node lacks: the gate, and the drop-ins that order the services of its file. */
import { listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { gateUnit, generatedDropInPath, isDropInOfMuster } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { ListedJob } from '../../system/systemd/systemd.ts';
import { listSettingValues, readUnitFileSections } from '../../system/systemd/unit-file.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import type { RunContext } from '../context/run-context.ts';
import { getServiceId } from './unit-ids.ts';

type OrderPorts = Pick<Ports, 'files' | 'systemd'>;
type OrderKey = 'After' | 'Before';

const pollIntervalMs: Milliseconds = 1000;

/** The units whose jobs a job waits for. */
interface JobsAhead {
  readonly byMuster: readonly string[];
  /** The job would wait for these on an enabled node too. */
  readonly byOwnOrder: readonly string[];
}

export async function readJobsAhead({ id, unit }: ListedJob, ports: OrderPorts): Promise<JobsAhead> {
  const ahead = (await ports.systemd.jobsBefore(id)).map(job => job.slice(0, job.lastIndexOf('/')));
  const ofMuster = [gateUnit, ...(await findUnitsAheadOnlyByMuster(unit, ports))];
  return {
    byMuster: ahead.filter(earlier => ofMuster.includes(earlier)),
    byOwnOrder: ahead.filter(earlier => !ofMuster.includes(earlier)),
  };
}

/** systemd does not say where an order comes from, so this reads the files of both units. */
export async function findUnitsAheadOnlyByMuster(unit: string, ports: OrderPorts): Promise<string[]> {
  const generated = await readOrder(unit, 'After', [generatedDropInPath(unit)], ports);
  if (generated.length === 0) return [];
  const readOwnOrder = async (name: string, key: OrderKey): Promise<string[]> => {
    const { id, fragmentPath, dropInPaths } = await ports.systemd.unit(name);
    return readOrder(id, key, [fragmentPath, ...dropInPaths.filter(path => !isDropInOfMuster(path))], ports);
  };
  const [{ id }, own] = await Promise.all([ports.systemd.unit(unit), readOwnOrder(unit, 'After')]);
  return flatMapAsync(generated, async earlier =>
    own.includes(earlier) || (await readOwnOrder(earlier, 'Before')).includes(id) ? [] : [earlier],
  );
}

/** Returns ids, because a file may name a unit by an alias. */
async function readOrder(unit: string, key: OrderKey, paths: readonly string[], ports: OrderPorts): Promise<string[]> {
  const sections = (await readUnitFileSections(paths.filter(Boolean), ports.files).catch(logError)) ?? [];
  const instance = /@(.*)\.[^.]+$/.exec(unit)?.[1] ?? '';
  const values = listSettingValues(sections, 'Unit', key).flatMap(value => value.split(/\s+/));
  const names = values.map(value => value.replaceAll('%i', instance)).filter(isUnitName);
  return names.length === 0 ? [] : (await ports.systemd.list(names)).map(({ id }) => id);
}

/**
 * The start of a service may go on after muster has given it up. This lets the job of a later service run once only
 * muster's order behind such services holds it.
 */
export async function releaseFromGivenUpServices(
  job: ListedJob,
  context: RunContext,
  signal: AbortSignal,
): Promise<void> {
  const { config, ports, progress } = context;
  const givenUp = listServicesAfterDaemons(config.services)
    .filter(({ unit }) => progress.attempts.has(unit) && !progress.started.has(unit))
    .map(({ unit }) => getServiceId(context, unit))
    .filter(unit => unit !== job.unit);
  if (givenUp.length === 0) return;

  for (;;) {
    const { byMuster, byOwnOrder } = await readJobsAhead(job, ports);
    signal.throwIfAborted();
    if (byMuster.length === 0) return;
    if (byOwnOrder.length === 0 && byMuster.every(unit => givenUp.includes(unit))) break;
    await ports.clock.sleep(pollIntervalMs, signal);
  }
  await ports.systemd.releaseJob(job);
}
