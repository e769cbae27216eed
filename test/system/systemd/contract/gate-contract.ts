/** Jobs that wait behind a start that never ends, and the requests that take them off the queue and bring them back. */
import { assert, afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ConditionalStart } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { jobOf, untilState } from '../support/steps.ts';
import type { World } from '../support/world.ts';

const [gate, daemon, app] = ['gate.service', 'daemon.service', 'app.service'];
const shut: VirtualUnit = { name: gate, type: 'oneshot', starts: [{ ends: 'never' }] };
const behind: VirtualUnit = { name: daemon, type: 'simple', after: [gate] };
const onTop: VirtualUnit = { name: app, type: 'simple', requires: [daemon], after: [daemon] };
const rival: VirtualUnit = { name: 'rival.service', conflicts: [app], after: [app], refuseManualStop: true };
const part: VirtualUnit = { name: 'part.target', partOf: [daemon] };

export function describeGate(open: () => Promise<World>): void {
  describe('jobs behind a gate', () => {
    let world: World;
    beforeEach(async () => {
      world = await open();
    });
    afterEach(() => world.close());

    async function load(...changed: VirtualUnit[]): Promise<void> {
      await world.write(shut, behind, onTop, part, ...changed);
      await world.daemonReload();
    }
    async function stateOf(unit: string): Promise<string> {
      const [state] = await world.wait(world.systemd.list([unit]));
      return [state?.activeState, state?.job?.type].filter(word => word !== undefined).join(' ');
    }
    const until = (unit: string, activeState: string): Promise<void> =>
      untilState(world, unit, state => state.activeState === activeState && state.job === undefined);

    it('lists the jobs that wait for a job itself, and none once it is gone', async () => {
      await load();
      const first = await jobOf(world, gate);
      const last = await jobOf(world, app);
      const middle = await world.wait(world.systemd.follow(daemon));
      const after = (id: number) => world.wait(world.systemd.jobsAfter(id));
      expect(await after(first.id)).toEqual([{ id: middle.id, unit: daemon, type: 'start' }]);
      expect(await after(middle.id)).toEqual([{ id: last.id, unit: app, type: 'start' }]);
      expect(await after(last.id)).toEqual([]);
      await world.wait(world.systemd.cancel(middle.id));
      expect(await after(middle.id)).toEqual([]);
    });

    it.each(['unit', 'details'] as const)('gives the type of a queued job in the answer of %s', async method => {
      await load();
      await jobOf(world, gate);
      const { id } = await jobOf(world, daemon);
      expect((await world.wait(world.systemd[method](daemon))).job).toEqual({ id, type: 'start' });
    });

    it('lets them run when the gate is stopped alone', async () => {
      await load();
      await jobOf(world, gate);
      const job = await jobOf(world, app);
      expect(await world.wait(world.systemd.stopAlone(gate))).toBeUndefined();
      expect((await world.wait(job.ended)).result).toBe('done');
    });

    it('takes one job by a stop alone, which fails no job that requires it and stops no part of it', async () => {
      await load({ ...onTop, after: [gate, daemon] });
      await world.wait((await jobOf(world, part.name)).ended);
      await jobOf(world, gate);
      await jobOf(world, app);
      const job = await world.wait(world.systemd.follow(daemon));
      expect(await world.wait(world.systemd.stopAlone(daemon))).toBeUndefined();
      expect((await world.wait(job.ended)).result).toBe('canceled');
      await until(daemon, 'inactive');
      expect([await stateOf(app), await stateOf(part.name)]).toEqual(['inactive start', 'active']);
    });

    it('replaces the job of a unit and of one that requires it by an ordinary stop', async () => {
      await load();
      await jobOf(world, gate);
      const job = await jobOf(world, app);
      expect(await world.wait(world.systemd.stopReplacingJobs(daemon))).toBeUndefined();
      expect((await world.wait(job.ended)).result).toBe('canceled');
      await until(daemon, 'inactive');
    });

    it('leaves the job of a unit that refuses a stop by hand', async () => {
      await load({ ...behind, refuseManualStop: true });
      await jobOf(world, gate);
      await jobOf(world, daemon);
      expect(await world.wait(world.systemd.stopAlone(daemon))).toMatchObject({ error: 'OnlyByDependency' });
      expect(await stateOf(daemon)).toBe('inactive start');
    });

    it('starts a unit alone in its order, without what it wants', async () => {
      await load({ name: app, type: 'simple', wants: [daemon], after: [gate] });
      await jobOf(world, gate);
      expect(await world.wait(world.systemd.startAlone(app))).toBeUndefined();
      expect([await stateOf(app), await stateOf(daemon)]).toEqual(['inactive start', 'inactive']);
      await world.wait(world.systemd.stopAlone(gate));
      await until(app, 'active');
      expect(await stateOf(daemon)).toBe('inactive');
    });

    it('tells the result of a start alone, although systemd skips the unit at once', async () => {
      await load({ name: app, wants: [daemon], starts: [{ ends: 'condition-unmet' }] });
      const request = await world.wait(world.systemd.startAloneAndFollow(app));
      assert('job' in request);
      expect([(await world.wait(request.job.ended)).result, await stateOf(daemon)]).toEqual(['done', 'inactive']);
    });

    it('lets one job pass the shut gate by a start at once', async () => {
      await load();
      await jobOf(world, gate);
      const job = await jobOf(world, daemon);
      expect(await world.wait(world.systemd.startAtOnce(daemon))).toBeUndefined();
      expect([(await world.wait(job.ended)).result, await stateOf(gate)]).toEqual(['done', 'activating start']);
    });

    it('keeps the jobs behind a released one waiting, even at a reload', async () => {
      await load({ ...behind, type: 'oneshot', starts: [{ ends: 'never' }] }, { ...onTop, requires: [] });
      await jobOf(world, gate);
      const { id } = await jobOf(world, daemon);
      const later = await jobOf(world, app);
      expect(await world.wait(world.systemd.releaseJob({ id, unit: daemon, type: 'start' }))).toBeUndefined();
      await untilState(world, daemon, state => state.activeState === 'activating');
      await world.daemonReload();
      expect(await stateOf(app)).toBe('inactive start');
      expect(await world.wait(world.systemd.jobsBefore(later.id))).toEqual([`${daemon}/start`]);

      await world.wait(world.systemd.stopAlone(daemon));
      expect((await world.wait(later.ended)).result).toBe('done');
    });

    it.each([
      { end: 'the signal', limit: 3_600_000, aborts: true },
      { end: 'the limit', limit: 1000, aborts: false },
    ])('holds a queued job until $end', async ({ limit, aborts }) => {
      await load();
      const first = await jobOf(world, gate);
      const held = await jobOf(world, daemon);
      const end = new AbortController();
      expect(
        await world.wait(world.systemd.holdJobs({ target: part.name, units: [daemon], limit, pid: 1 }, end.signal)),
      ).toBeUndefined();
      await world.wait(world.systemd.cancel(first.id));
      if (aborts) {
        await world.daemonReload();
        expect(await stateOf(daemon)).toBe('inactive start');
        end.abort();
      }
      expect((await world.wait(held.ended)).result).toBe('done');
    });

    it('orders two jobs that have no order of their own', async () => {
      await load({ ...behind, after: [] });
      // The earlier job comes first, because the holder cannot see this process from the manager's PID namespace.
      await jobOf(world, gate);
      const order = await world.wait(world.systemd.orderJobs([{ earlier: gate, later: daemon }]));
      const later = await jobOf(world, daemon);
      order[Symbol.dispose]();
      await untilState(world, gate, state => state.activeState === 'activating');
      await world.daemonReload();
      expect(await stateOf(daemon)).toBe('inactive start');
      expect(await world.wait(world.systemd.jobsBefore(later.id))).toEqual([`${gate}/start`]);

      await world.wait(world.systemd.stopAlone(gate));
      expect((await world.wait(later.ended)).result).toBe('done');
    });

    it('pulls nothing in at a start at once', async () => {
      await load();
      await world.wait(world.systemd.startAtOnce(app));
      await until(app, 'active');
      expect(await stateOf(daemon)).toBe('inactive');
    });

    it.each<[string, Partial<VirtualUnit>]>([
      ['UnitMasked', { loadState: 'masked' }],
      ['OnlyByDependency', { refuseManualStart: true }],
    ])('refuses a start alone with %s', async (error, file) => {
      await load({ ...onTop, ...file });
      expect(await world.wait(world.systemd.startAlone(app))).toMatchObject({ error });
    });

    const prepare = (...conflicts: string[]): Promise<ConditionalStart> =>
      world.wait(world.systemd.prepareStart(app, { watched: [daemon], conflicts }, new AbortController().signal));

    it('starts nothing until a conditional start is sent, and then gives the job of the unit', async () => {
      await load();
      using start = await prepare();
      expect([await stateOf(app), await stateOf(daemon)]).toEqual(['inactive', 'inactive']);
      const job = await world.wait(start.send());
      expect(await world.wait(job!.ended)).toMatchObject({
        result: 'done',
        unit: { name: app, activeState: 'active' },
      });
      expect(await stateOf(daemon)).toBe('active');
    });

    it('keeps the queued jobs of a conditional start that is disposed of', async () => {
      await load();
      await jobOf(world, gate);
      const start = await prepare();
      const job = await world.wait(start.send());
      start[Symbol.dispose]();
      await world.wait(world.systemd.stopAlone(gate));
      expect((await world.wait(job!.ended)).result).toBe('done');
    });

    it('leaves a wanted unit and its user out of a conditional start that conflicts with it', async () => {
      const [store, user, log] = ['store.service', 'user.service', 'log.service'];
      await load(
        { ...onTop, wants: [user], after: [store, user, log] },
        { name: user, type: 'simple', requires: [store] },
        { name: store, type: 'simple', wants: [log] },
        { name: log, type: 'simple' },
      );
      const links = { watched: [], conflicts: [store], wants: [user, log] };
      using start = await world.wait(world.systemd.prepareStart(app, links, new AbortController().signal));
      const job = await world.wait(start.send());
      await world.wait(job!.ended);
      expect([await stateOf(store), await stateOf(user), await stateOf(log)]).toEqual([
        'inactive',
        'inactive',
        'active',
      ]);
    });

    it.each([app, daemon])('drops a conditional start after a stop of %s', async unit => {
      await load();
      using start = await prepare();
      await world.administratorStops(unit);
      expect(await world.wait(start.send())).toBeUndefined();
      // A busy systemd answers requests before it runs the stop jobs.
      for (const stopped of [app, daemon]) await until(stopped, 'inactive');
      expect([await stateOf(app), await stateOf(daemon)]).toEqual(['inactive', 'inactive']);
    });

    it.each([
      { what: 'is queued', dependent: onTop, state: 'inactive' },
      { what: 'is refused', dependent: { ...onTop, loadState: 'masked' }, state: 'active' },
    ] as const)(
      'leaves a conflicting unit and its part $state once a conditional start $what',
      async ({ dependent, state }) => {
        await load(dependent, rival, { ...part, partOf: [rival.name], after: [rival.name] });
        await world.wait((await jobOf(world, rival.name)).ended);
        await world.wait((await jobOf(world, part.name)).ended);
        using start = await prepare(rival.name);
        expect(await stateOf(rival.name)).toBe('active');
        const job = await world.wait(start.send());
        if (job) await world.wait(job.ended);
        expect([await stateOf(rival.name), await stateOf(part.name)]).toEqual([state, state]);
      },
    );

    it('gives no job for the conditional start of a masked unit', async () => {
      await load({ ...onTop, loadState: 'masked' });
      using start = await prepare();
      expect(await world.wait(start.send())).toBeUndefined();
    });

    it('stops a part of a unit that is down at a stop, and not at a try-restart', async () => {
      await load();
      await world.wait((await jobOf(world, part.name)).ended);
      await world.administratorTriesRestart(daemon);
      expect([await stateOf(part.name), await stateOf(daemon)]).toEqual(['active', 'inactive']);
      await world.administratorStops(daemon);
      await until(part.name, 'inactive');
    });
  });
}
