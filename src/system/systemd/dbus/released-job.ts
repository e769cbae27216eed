/**
 * From systemd 247, a job that ignores its ordering holds no other job back either. Those jobs would run at the next
 * reload, or as soon as another job ahead of them ends. So a transient unit holds them until the released job has ended.
 */
import { logError } from '../../../lib/debug-log.ts';
import { orderHolderPrefix } from '../../muster-units.ts';
import { SystemdError, type ListedJob, type SystemdRefusal } from '../systemd.ts';
import { toVariant } from './connection.ts';
import type { SystemdJobTracker } from './jobs.ts';
import { buildManagerCall, type SystemdManagerClient } from './manager.ts';

interface Bus {
  readonly manager: SystemdManagerClient;
  readonly jobs: SystemdJobTracker;
}

/** muster stops the unit, so this script matters only after a kill. No answer from systemd is no end of the job. */
const waitForEndOfJob = 'while sleep 1; do systemctl show --property=Job -- "$1" | grep -qvx "Job=$2" && break; done';

export async function releaseJob(
  job: ListedJob,
  laterUnits: readonly string[],
  { manager, jobs }: Bus,
): Promise<SystemdRefusal | undefined> {
  const holder = `${orderHolderPrefix}${job.id}-${job.unit}.service`;
  const properties = describeHolder(job, laterUnits);
  const call = buildManagerCall(
    'StartTransientUnit',
    'ssa(sv)a(sa(sv))',
    holder,
    'ignore-requirements',
    properties,
    [],
  );
  try {
    await manager.ask(`start ${holder}`, call, { expectedError: 'UnitExists' });
  } catch (error) {
    if (!(error instanceof SystemdError) || error.isTransient) throw error;
    return { error: error.code, message: error.message };
  }

  const refusal = await jobs.queue('StartUnit', job.unit, 'ignore-dependencies');
  const stopHolderAfterJob = async (): Promise<void> => {
    if (refusal === undefined) await (await jobs.follow(job.unit)).ended;
    await jobs.queue('StopUnit', holder, 'ignore-dependencies');
  };
  stopHolderAfterJob().catch(logError);
  return refusal;
}

const holderJobPattern = new RegExp(`^${orderHolderPrefix}\\d+-(.+)\\.service/start$`);

/** Shows the released job in the place of its holder. An older systemd lists both, and a holder that stops is no obstacle. */
export function replaceHolderJobs(jobs: readonly string[]): string[] {
  const shown = jobs.map(job => job.replace(holderJobPattern, '$1/start'));
  return [...new Set(shown)].filter(job => !job.startsWith(orderHolderPrefix));
}

function describeHolder({ id, unit }: ListedJob, laterUnits: readonly string[]): unknown[] {
  const command = ['/bin/sh', '-c', waitForEndOfJob, 'sh', unit, String(id)];
  // The signal of muster's stop would fail a oneshot.
  const ignoresFailure = true;
  return [
    ['Description', toVariant('s', `Wait for the start of ${unit} (muster)`)],
    ['DefaultDependencies', toVariant('b', false)],
    ['Conflicts', toVariant('as', ['shutdown.target'])],
    ['Before', toVariant('as', laterUnits)],
    ['Type', toVariant('s', 'oneshot')],
    ['ExecStart', toVariant('a(sasb)', [['/bin/sh', command, ignoresFailure]])],
    ['Environment', toVariant('as', ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'])],
    ['IgnoreOnIsolate', toVariant('b', true)],
    ['CollectMode', toVariant('s', 'inactive-or-failed')],
  ];
}
