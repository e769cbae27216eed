/** systemd orders only jobs. Where it would lose an order, a transient unit holds the later jobs back. */
import { logError } from '../../../lib/debug-log.ts';
import { orderHolderPrefix, targetHolderName } from '../../muster-units.ts';
import { SystemdError, type JobHold, type JobOrder, type ListedJob, type SystemdRefusal } from '../systemd.ts';
import { toVariant } from './connection.ts';
import type { SystemdJobTracker } from './jobs.ts';
import { buildManagerCall, type SystemdManagerClient } from './manager.ts';

interface Bus {
  readonly manager: SystemdManagerClient;
  readonly jobs: SystemdJobTracker;
}

interface Holder {
  readonly unit: string;
  readonly description: string;
  readonly earlierUnits?: readonly string[];
  readonly laterUnits: readonly string[];
  /** A script and its arguments. muster stops the unit, so the script matters only if muster cannot. */
  readonly script: readonly [string, ...string[]];
}

/** No answer from systemd is no end of the job. */
const waitForEndOfJob = 'while sleep 1; do systemctl show --property=Job -- "$1" | grep -qvx "Job=$2" && break; done';
const waitForEndOfProcess =
  'left=$2; while [ "$left" -gt 0 ] && [ -d "/proc/$1" ]; do sleep 1; left=$((left - 1)); done';

/**
 * From systemd 247, a job that ignores its ordering holds no other job back either. Those jobs would run at the next
 * reload, or as soon as another job ahead of them ends.
 */
export async function releaseJob(
  job: ListedJob,
  laterUnits: readonly string[],
  { manager, jobs }: Bus,
): Promise<SystemdRefusal | undefined> {
  const unit = `${orderHolderPrefix}${job.id}-${job.unit}.service`;
  const description = `Wait for the start of ${job.unit} (muster)`;
  const script = [waitForEndOfJob, job.unit, String(job.id)] as const;
  const refusedHolder = await startHolder({ unit, description, laterUnits, script }, manager);
  if (refusedHolder) return refusedHolder;

  const refusal = await jobs.queue('StartUnit', job.unit, 'ignore-dependencies');
  const stopHolderAfterJob = async (): Promise<void> => {
    if (refusal === undefined) await (await jobs.follow(job.unit)).ended;
    await jobs.queue('StopUnit', unit, 'ignore-dependencies');
  };
  stopHolderAfterJob().catch(logError);
  return refusal;
}

export async function holdJobs(
  { target, units: laterUnits, limit, pid }: JobHold,
  { manager, jobs }: Bus,
  signal: AbortSignal,
): Promise<SystemdRefusal | undefined> {
  const unit = targetHolderName(target);
  const description = `Wait for the units ahead of ${target} (muster)`;
  const script = [waitForEndOfProcess, String(pid), String(Math.ceil(limit / 1000))] as const;
  const refusal = await startHolder({ unit, description, laterUnits, script }, manager);
  if (refusal) return refusal;

  const stopHolder = (): void => void jobs.queue('StopUnit', unit, 'ignore-dependencies').catch(logError);
  signal.addEventListener('abort', stopHolder, { once: true });
  return undefined;
}

/** The jobs wait at most this long for a request that muster fails to send. */
const requestLimitSeconds = 30;

/** Each order is a job between the two others. One more holder keeps those jobs queued until the others are there. */
export async function orderJobs(orders: readonly JobOrder[], { manager, jobs }: Bus): Promise<Disposable> {
  const first = `${orderHolderPrefix}request-${process.hrtime.bigint()}.service`;
  using release = new DisposableStack();
  release.defer(() => void jobs.queue('StopUnit', first, 'ignore-dependencies').catch(logError));
  // systemd cannot delay a device, and warns of such an order.
  const laterUnits = orders.map(({ earlier }) => earlier).filter(unit => !unit.endsWith('.device'));
  const script = [waitForEndOfProcess, String(process.pid), String(requestLimitSeconds)] as const;
  await startHolder({ unit: first, description: 'Wait for a request (muster)', laterUnits, script }, manager);

  for (const { earlier, later } of orders) {
    const unit = `${orderHolderPrefix}${process.hrtime.bigint()}-${earlier}.service`;
    const description = `Wait for the start of ${earlier} (muster)`;
    await startHolder(
      { unit, description, earlierUnits: [first, earlier], laterUnits: [later], script: [':'] },
      manager,
    );
  }
  return release.move();
}

const holderJobPattern = new RegExp(`^${orderHolderPrefix}\\d+-(.+)\\.service/start$`);

/** Shows the awaited job in the place of its holder. An older systemd lists both, and a holder that stops is no obstacle. */
export function replaceHolderJobs(jobs: readonly string[]): string[] {
  const shown = jobs.map(job => job.replace(holderJobPattern, '$1/start'));
  return [...new Set(shown)].filter(job => !job.startsWith(orderHolderPrefix));
}

async function startHolder(holder: Holder, manager: SystemdManagerClient): Promise<SystemdRefusal | undefined> {
  const call = buildManagerCall(
    'StartTransientUnit',
    'ssa(sv)a(sa(sv))',
    holder.unit,
    'ignore-requirements',
    describeHolder(holder),
    [],
  );
  try {
    await manager.ask(`start ${holder.unit}`, call, { expectedError: 'UnitExists' });
    return undefined;
  } catch (error) {
    if (!(error instanceof SystemdError) || error.isTransient) throw error;
    return { error: error.code, message: error.message };
  }
}

function describeHolder({ description, earlierUnits = [], laterUnits, script: [script, ...args] }: Holder): unknown[] {
  const command = ['/bin/sh', '-c', script, 'sh', ...args];
  // The signal of muster's stop would fail a oneshot.
  const ignoresFailure = true;
  return [
    ['Description', toVariant('s', description)],
    ['DefaultDependencies', toVariant('b', false)],
    ['Conflicts', toVariant('as', ['shutdown.target'])],
    ['After', toVariant('as', earlierUnits)],
    ['Before', toVariant('as', laterUnits)],
    ['Type', toVariant('s', 'oneshot')],
    ['ExecStart', toVariant('a(sasb)', [['/bin/sh', command, ignoresFailure]])],
    ['Environment', toVariant('as', ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'])],
    ['IgnoreOnIsolate', toVariant('b', true)],
    ['CollectMode', toVariant('s', 'inactive-or-failed')],
  ];
}
