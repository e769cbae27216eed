/** How the client takes a refusal. The contract tests show what a real systemd makes of the calls. */
import { expect, test, vi } from 'vitest';
import { SystemdJobTracker } from '../../../../src/system/systemd/dbus/jobs.ts';
import { releaseJob, replaceHolderJobs } from '../../../../src/system/systemd/dbus/order-holders.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { OfflineManager } from '../support/offline-manager.ts';

const job = { id: 7, unit: 'store.service', type: 'start' };

test('the job stays queued if systemd refuses the unit that would keep the order', async () => {
  const manager = new OfflineManager();
  const jobs = new SystemdJobTracker(manager);
  const queue = vi.spyOn(jobs, 'queue');
  vi.spyOn(manager, 'ask').mockRejectedValue(new SystemdError('systemd-refused', { purpose: 'start', reason: 'no' }));
  expect(await releaseJob(job, ['app.service'], { manager, jobs })).toMatchObject({ error: 'systemd-refused' });
  expect(queue).not.toHaveBeenCalled();
});

test('the unit that keeps the order stops if systemd refuses the start of the service', async () => {
  const manager = new OfflineManager();
  const jobs = new SystemdJobTracker(manager);
  const refusal = { error: 'OnlyByDependency', message: '' };
  const queue = vi.spyOn(jobs, 'queue').mockResolvedValue(refusal);
  vi.spyOn(manager, 'ask').mockResolvedValue(undefined);
  expect(await releaseJob(job, ['app.service'], { manager, jobs })).toBe(refusal);
  expect(queue).toHaveBeenLastCalledWith('StopUnit', 'muster-look-at-7-store.service.service', 'ignore-dependencies');
});

test.each([
  [['muster-look-at-7-login@san.service.service/start'], ['login@san.service/start']],
  [['srv.mount/start', 'muster-look-at-7-srv.mount.service/start'], ['srv.mount/start']],
  [['muster-gate.service/start', 'muster-look-at-7-store.service.service/stop'], ['muster-gate.service/start']],
])('a job that waits for %j shows as waiting for %j', (listed, shown) => {
  expect(replaceHolderJobs(listed)).toEqual(shown);
});
