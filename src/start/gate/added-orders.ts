/** muster adds orders that an enabled node lacks: the gate, and the drop-ins that order the services of its file. */
import { listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { gateUnit, generatedDropInPath, isDropInOfMuster } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { ListedJob } from '../../system/systemd/systemd.ts';
import { listSettingValues, readUnitFileSections } from '../../system/systemd/unit-file.ts';
import type { RunContext } from '../context/run-context.ts';
import { getServiceId } from './unit-ids.ts';

const pollIntervalMs: Milliseconds = 1000;

/** The units whose jobs a job waits for. */
interface JobsAhead {
  readonly byMuster: readonly string[];
  /** The job would wait for these on an enabled node too. */
  readonly byOwnOrder: readonly string[];
}

export async function readJobsAhead({ id, unit }: ListedJob, { files, systemd }: Ports): Promise<JobsAhead> {
  const ahead = (await systemd.jobsBefore(id)).map(job => job.slice(0, job.lastIndexOf('/')));
  const { fragmentPath, dropInPaths } = await systemd.unit(unit);
  const readOrder = async (paths: readonly string[]): Promise<string[]> => {
    const sections = (await readUnitFileSections(paths.filter(Boolean), files).catch(logError)) ?? [];
    return listSettingValues(sections, 'Unit', 'After').flatMap(value => value.split(/\s+/));
  };
  const generated = await readOrder([generatedDropInPath(unit)]);
  const own = await readOrder([fragmentPath, ...dropInPaths.filter(path => !isDropInOfMuster(path))]);
  const ofMuster = [gateUnit, ...generated.filter(earlier => !own.includes(earlier))];
  return {
    byMuster: ahead.filter(earlier => ofMuster.includes(earlier)),
    byOwnOrder: ahead.filter(earlier => !ofMuster.includes(earlier)),
  };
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
