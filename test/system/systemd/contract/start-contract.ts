import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SystemdRefusal } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { ends, expectEnd, oneshot } from '../support/start-ends.ts';
import { ended, jobOf, untilState } from '../support/steps.ts';
import type { World } from '../support/world.ts';

interface RefusalCase {
  readonly title: string;
  readonly units: readonly VirtualUnit[];
  readonly start: string;
  readonly error: string;
  readonly message?: string;
}

const refusals: readonly RefusalCase[] = [
  {
    title: 'a masked unit',
    units: [{ name: 'masked.service', loadState: 'masked' }],
    start: 'masked.service',
    error: 'UnitMasked',
  },
  {
    title: 'a unit that does not exist',
    units: [],
    start: 'missing.service',
    error: 'NoSuchUnit',
    message: 'missing.service',
  },
  {
    title: 'a broken unit file',
    units: [{ name: 'bad.service', loadState: 'bad-setting' }],
    start: 'bad.service',
    error: 'BadUnitSetting',
  },
  {
    title: 'a required unit that does not exist, which is named',
    units: [oneshot('needs-missing.service', { requires: ['absent.service'] })],
    start: 'needs-missing.service',
    error: 'NoSuchUnit',
    message: 'absent.service',
  },
  {
    title: 'RefuseManualStart=',
    units: [{ name: 'dependency-only.target', refuseManualStart: true }],
    start: 'dependency-only.target',
    error: 'OnlyByDependency',
  },
  {
    title: 'an order that is a cycle',
    units: [
      oneshot('egg.service', { requires: ['hen.service'], after: ['hen.service'] }),
      oneshot('hen.service', { requires: ['egg.service'], after: ['egg.service'] }),
    ],
    start: 'egg.service',
    error: 'TransactionOrderIsCyclic',
  },
  { title: 'a name without a type', units: [], start: 'corosync', error: 'InvalidArgs', message: 'corosync' },
  { title: 'a template without an instance', units: [], start: 'template@.service', error: 'InvalidArgs' },
];

/** How starts end and are refused: the table of systemd's own behaviour. `open` is called once. */
export function describeStarts(open: () => Promise<World>): void {
  describe('a start', () => {
    let world: World;
    beforeAll(async () => {
      world = await open();
      const units = new Map([...ends, ...refusals].flatMap(({ units }) => units.map(unit => [unit.name, unit])));
      await world.write(...units.values());
      await world.daemonReload();
    });
    afterAll(() => world.close());

    it.each(ends)('$title', end => expectEnd(world, end));

    it.each(refusals)('is refused: $title', async ({ start, error, message = '' }) => {
      const request = await world.wait(world.systemd.start(start));
      expect(request).toMatchObject({
        refused: { error, message: expect.stringContaining(message) as string } satisfies SystemdRefusal,
      });
    });

    it('of a unit that is active already is done at once and starts nothing', async () => {
      await world.write({ name: 'once.service', type: 'simple' });
      await world.daemonReload();
      const first = await ended(world, 'once.service');
      const second = await ended(world, 'once.service');
      expect(second.result).toBe('done');
      expect(second.unit.invocationId).toBe(first.unit.invocationId);
      expect(first.unit.invocationId).toMatch(/^[0-9a-f]{32}$/);
    });

    it('of a program that does not exist is done, and the unit fails right after', async () => {
      await world.write({
        name: 'no-program.service',
        type: 'simple',
        starts: [{ dies: { after: 1, exitStatus: 203 } }],
      });
      await world.daemonReload();
      expect((await ended(world, 'no-program.service')).result).toBe('done');
      await untilState(world, 'no-program.service', state => state.activeState !== 'active');
      const { activeState, service } = await world.wait(world.systemd.details('no-program.service'));
      expect(activeState).toBe('failed');
      expect(service).toMatchObject({ result: 'exit-code', mainExitStatus: 203 });
    });

    it('is refused by the start limit till the failure is reset', async () => {
      const startLimit = { burst: 2, interval: 60_000 };
      await world.write(oneshot('limited.service', { startLimit, starts: [{ ends: { exitStatus: 1 } }] }));
      await world.daemonReload();
      const results = [];
      for (let i = 0; i < 3; i++) results.push(await ended(world, 'limited.service'));
      const limited = results[2]!.unit;
      expect(results.map(({ result }) => result)).toEqual(['failed', 'failed', 'failed']);
      expect(limited.invocationId).toBe(results[1]!.unit.invocationId);
      await world.wait(world.systemd.resetFailed('limited.service'));
      const again = await ended(world, 'limited.service');
      expect(again.unit.invocationId).not.toBe(limited.invocationId);
    });

    it('that is requested twice is one job', async () => {
      await world.write(oneshot('merged.service', { heldWhile: 'activating', remainAfterExit: true }));
      await world.daemonReload();
      const first = await jobOf(world, 'merged.service');
      const second = await jobOf(world, 'merged.service');
      expect(second.id).toBe(first.id);
      await world.release('merged.service');
      expect((await world.wait(first.ended)).result).toBe('done');
      expect((await world.wait(second.ended)).result).toBe('done');
    });

    it('that is cancelled ends so, and the unit goes on activating', async () => {
      await world.write(oneshot('cancelled.service', { starts: [{ ends: 'never' }] }));
      await world.daemonReload();
      const job = await jobOf(world, 'cancelled.service');
      await untilState(world, 'cancelled.service', ({ activeState }) => activeState === 'activating');
      expect(await world.wait(world.systemd.cancel(job.id))).toBe(true);
      const end = await world.wait(job.ended);
      expect(end).toMatchObject({ result: 'canceled', unit: { activeState: 'activating' } });
      expect(await world.wait(world.systemd.cancel(job.id))).toBe(false);
    });

    it('that the administrator stops is canceled', async () => {
      await world.write(oneshot('overruled.service', { starts: [{ ends: 'never' }] }));
      await world.daemonReload();
      const job = await jobOf(world, 'overruled.service');
      await untilState(world, 'overruled.service', ({ activeState }) => activeState === 'activating');
      await world.administratorStops('overruled.service');
      expect((await world.wait(job.ended)).result).toBe('canceled');
    });

    it('waits in the queue behind a unit that it is ordered after, which is reported', async () => {
      await world.write(
        oneshot('ahead.service', { heldWhile: 'activating' }),
        oneshot('behind.service', { after: ['ahead.service'], remainAfterExit: true }),
      );
      await world.daemonReload();
      const ahead = await jobOf(world, 'ahead.service');
      const behind = await jobOf(world, 'behind.service');
      expect(await world.wait(world.systemd.jobsBefore(behind.id))).toEqual(['ahead.service/start']);
      expect(await world.wait(world.systemd.list(['behind.service']))).toMatchObject([
        { activeState: 'inactive', job: { id: behind.id, type: 'start' } },
      ]);
      await world.release('ahead.service');
      expect((await world.wait(behind.ended)).unit.activeState).toBe('active');
      expect((await world.wait(ahead.ended)).result).toBe('done');
      expect(await world.wait(world.systemd.jobsBefore(behind.id))).toEqual([]);
    });
  });
}
