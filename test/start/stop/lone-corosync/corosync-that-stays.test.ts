/** Whether a corosync is stopped that this run has started, by what became of its pacemaker. */
import { expect, test } from 'vitest';
import { BootJobQueue } from '../../../../src/start/gate/boot-job-queue.ts';
import { stopLoneCorosync } from '../../../../src/start/stop/lone-corosync.ts';
import type { Systemd, UnitState } from '../../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../../support/unit-details.ts';
import { contextOf } from '../../support/context.ts';

const corosync: UnitState = { ...plainUnit('corosync.service'), activeState: 'active' };
const failed: Partial<UnitState> = { activeState: 'failed', subState: 'failed' };
const startsAgain: Partial<UnitState> = { activeState: 'activating', subState: 'start' };

/** `pacemaker`: its state each time that systemd is asked. Returns what was stopped. */
async function stoppedWith(pacemaker: readonly Partial<UnitState>[], ready: readonly string[] = []): Promise<string[]> {
  const clock = createVirtualClock();
  const states = [...pacemaker];
  const stopped: string[] = [];
  const systemd: Partial<Systemd> = {
    list: units =>
      Promise.resolve(units.length === 0 ? [] : [corosync, { ...plainUnit('pacemaker.service'), ...states.shift() }]),
    settings: () => Promise.resolve(undefined),
    stop: (unit: string) => {
      stopped.push(unit);
      return Promise.resolve({ job: { id: 7, ended: Promise.resolve({ result: 'done', unit: plainUnit(unit) }) } });
    },
  };
  const context = contextOf({ clock, systemd });
  context.progress.requested.add('corosync.service');
  for (const unit of ready) context.progress.ready.add(unit);
  await clock.run(stopLoneCorosync({ context, queue: new BootJobQueue(context) }, { outcome: 'failed' }));
  return stopped;
}

test('corosync is stopped if pacemaker has failed to start', async () => {
  expect(await stoppedWith([failed])).toEqual(['corosync.service']);
});

test('corosync stays if pacemaker has worked before, because resources may still run', async () => {
  expect(await stoppedWith([failed], ['pacemaker.service'])).toEqual([]);
});

test('corosync stays until the automatic restart of pacemaker has failed too', async () => {
  expect(await stoppedWith([startsAgain, { activeState: 'active' }])).toEqual([]);
  expect(await stoppedWith([startsAgain, failed])).toEqual(['corosync.service']);
});
