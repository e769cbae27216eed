/**
 * StartUnit has no condition, but a try-restart has one: systemd drops it if the unit is inactive. So muster restarts a
 * transient unit that requires the one to start, and that ends with each watched unit. A slice needs no process.
 */
import { untilAborted } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { ConditionalStart, StartLinks } from '../systemd.ts';
import { toVariant } from './connection.ts';
import type { SystemdJobTracker } from './jobs.ts';
import { buildManagerCall, type SystemdManagerClient } from './manager.ts';

interface Bus {
  readonly manager: SystemdManagerClient;
  readonly jobs: SystemdJobTracker;
}

type QueuedJobRow = [id: number, jobPath: string, unit: string];

export async function prepareConditionalStart(
  unit: string,
  links: StartLinks,
  { manager, jobs }: Bus,
  signal: AbortSignal,
): Promise<ConditionalStart> {
  // A dash would put the slice into a parent slice, which would stay.
  const slice = `muster_request_${process.hrtime.bigint()}.slice`;
  // A slice that systemd could not make is inactive, so `send` then queues nothing.
  await untilAborted(startSlice(slice, unit, links, { manager, jobs }), signal).catch(logError);

  const call = buildManagerCall('EnqueueUnitJob', 'sss', slice, 'try-restart', 'fail');
  const findJobId = (reply: readonly unknown[]): number | undefined =>
    (reply.at(-1) as QueuedJobRow[]).find(([, , name]) => name === unit)?.[0];
  return {
    async send() {
      const answer = await jobs.requestByCall(unit, { call, findJobId }, signal);
      return 'job' in answer ? answer.job : undefined;
    },
    [Symbol.dispose]: () => manager.send(buildManagerCall('StopUnit', 'ss', slice, 'ignore-dependencies')),
  };
}

async function startSlice(
  slice: string,
  unit: string,
  { watched, conflicts, wants = [] }: StartLinks,
  { manager, jobs }: Bus,
): Promise<void> {
  const properties = [
    ['Description', toVariant('s', `Request for ${unit} (muster)`)],
    ['Requires', toVariant('as', [unit])],
    ['Wants', toVariant('as', wants)],
    ['PartOf', toVariant('as', watched)],
    ['Conflicts', toVariant('as', conflicts)],
  ];
  const call = buildManagerCall('StartTransientUnit', 'ssa(sv)a(sa(sv))', slice, 'ignore-dependencies', properties, []);
  await manager.ask(`start ${slice}`, call, { expectedError: 'UnitExists' });
  const job = await jobs.follow(slice);
  await job.ended;
}
