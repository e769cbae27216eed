/** Two units tied as pacemaker.service is to corosync.service, asked for by one start of the upper one. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { SystemdJob } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { jobOf, untilState } from '../support/steps.ts';
import type { World } from '../support/world.ts';

const [below, above] = ['below.service', 'above.service'];
const slow: VirtualUnit = { name: 'slow.service', type: 'oneshot', remainAfterExit: true, heldWhile: 'activating' };
const upper: VirtualUnit = { name: above, type: 'simple', requires: [below], after: [below] };

export function describeStartsTogether(open: () => Promise<World>): void {
  describe('a start that brings what it requires with it', () => {
    let world: World;
    beforeEach(async () => {
      world = await open();
    });
    afterEach(() => world.close());

    async function begin(
      lower: Partial<VirtualUnit>,
      ...more: VirtualUnit[]
    ): Promise<{ lower: SystemdJob; upper: SystemdJob }> {
      await world.write({ name: below, type: 'notify', ...lower }, upper, ...more);
      await world.daemonReload();
      const job = await jobOf(world, above);
      return { upper: job, lower: await world.wait(world.systemd.follow(below)) };
    }
    const states = async () => {
      const all = await world.wait(world.systemd.list([below, above]));
      return all.map(({ activeState }) => activeState);
    };
    const until = (unit: string, activeState: string): Promise<void> =>
      untilState(world, unit, state => state.activeState === activeState && state.job === undefined);

    it('ends both jobs when both are up', async () => {
      const jobs = await begin({ starts: [{ takes: 100 }] });
      expect((await world.wait(jobs.lower.ended)).unit.activeState).toBe('active');
      expect((await world.wait(jobs.upper.ended)).unit.activeState).toBe('active');
    });

    it('never starts the upper one when the lower one fails', async () => {
      const jobs = await begin({ heldWhile: 'activating', starts: [{ ends: { exitStatus: 8 } }] });
      await world.release(below);
      expect((await world.wait(jobs.lower.ended)).result).toBe('failed');
      expect(await world.wait(jobs.upper.ended)).toMatchObject({ result: 'dependency', unit: { inactiveExitAt: 0 } });
    });

    it.each([below, above])('is refused as a whole when %s is masked', async masked => {
      const units = [{ name: below, type: 'notify' as const }, upper];
      await world.write(
        ...units.map(unit => (unit.name === masked ? { name: masked, loadState: 'masked' as const } : unit)),
      );
      await world.daemonReload();
      expect(await world.wait(world.systemd.start(above))).toMatchObject({ refused: { error: 'UnitMasked' } });
      expect(await states()).toEqual(['inactive', 'inactive']);
    });

    it('starts the upper one alone when a condition skips the lower one', async () => {
      const jobs = await begin({ starts: [{ ends: 'condition-unmet' }] });
      expect((await world.wait(jobs.lower.ended)).unit).toMatchObject({ activeState: 'inactive' });
      expect((await world.wait(jobs.upper.ended)).result).toBe('done');
      expect(await states()).toEqual(['inactive', 'active']);
    });

    it('starts neither when the job of the lower one is cancelled in the queue', async () => {
      const jobs = await begin({ requires: [slow.name], after: [slow.name] }, slow);
      expect(await world.wait(world.systemd.cancel(jobs.lower.id))).toBe(true);
      expect((await world.wait(jobs.lower.ended)).result).toBe('canceled');
      expect((await world.wait(jobs.upper.ended)).result).toBe('dependency');
      await world.release(slow.name);
      await until(slow.name, 'active');
      expect(await states()).toEqual(['inactive', 'inactive']);
    });

    it('brings both up although nobody is left to listen', async () => {
      const client = await world.slowly({ signals: 0, answers: 0 });
      await world.write({ name: below, type: 'notify', starts: [{ takes: 400 }] }, upper);
      await world.daemonReload();
      await client.wait(client.systemd.start(above));
      await client.close();
      await until(above, 'active');
      expect(await states()).toEqual(['active', 'active']);
    });

    it('is joined by a second one', async () => {
      const jobs = await begin({ heldWhile: 'activating' });
      expect((await jobOf(world, above)).id).toBe(jobs.upper.id);
      expect((await world.wait(world.systemd.follow(below))).id).toBe(jobs.lower.id);
      await world.release(below);
      expect((await world.wait(jobs.upper.ended)).result).toBe('done');
    });

    it('reports only the state of the unit if the job ended before it was followed', async () => {
      await begin({}).then(jobs => world.wait(jobs.upper.ended));
      const late = await world.wait(world.systemd.follow(below));
      expect(await world.wait(late.ended)).toMatchObject({ result: 'lost', unit: { activeState: 'active' } });
    });
  });
}
