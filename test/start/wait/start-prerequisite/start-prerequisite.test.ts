import { describe, expect, test } from 'vitest';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualClock } from '../../../harnesses/simulation/clock.ts';
import { loginCommand, scanCommand, setIscsiSessions } from '../../../harnesses/simulation/iscsi.ts';
import type { VirtualSystemd } from '../../../harnesses/simulation/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { event, type Need } from '../../support/needs.ts';
import { play, schedules, type Schedule } from '../../support/schedule.ts';
import { bringsUp, onlyPcsd } from '../../support/stories.ts';
import type { World } from '../../support/world.ts';

/** `start: true` of a service of that name. */
function started(unit: Partial<VirtualUnit> = {}, options: Need['options'] = {}): Need {
  return {
    spec: name => ({ kind: 'unit', settings: { unit: `${name}.service`, state: 'active', start: true } }),
    story: [],
    // Of what is met when the schedules do not ask.
    polled: true,
    unit: name => ({ name: `${name}.service`, starts: [{ takes: 2000 }], ...unit }),
    options,
  };
}

/** The next answer to a question about a unit never comes, as while a reload keeps systemd busy. */
function silenceOnce(systemd: VirtualSystemd, clock: VirtualClock): void {
  const unit = systemd.unit.bind(systemd);
  systemd.unit = async () => {
    systemd.unit = unit;
    await clock.sleep(25_000, new AbortController().signal);
    throw new SystemdError('systemd-silent', { call: 'GetAll', socket: '/run/dbus/system_bus_socket', waited: '25s' });
  };
}

describe('start: true', () => {
  schedules([
    {
      title: 'is requested at once and waited for',
      needs: { store: started() },
      comes: ['0s start store', ...bringsUp('2s')],
    },
    {
      title: 'waits for what it comes after',
      needs: { a: event('met 3s'), store: started({}, { after: ['a'] }) },
      comes: ['3s start store', ...bringsUp('5s')],
    },
    { title: 'asks for nothing that runs', needs: { store: started({ initially: 'active' }) }, comes: bringsUp('0s') },
    {
      title: 'starts what failed before',
      needs: { store: started({ initially: 'failed' }) },
      comes: ['0s start store', ...bringsUp('2s')],
      neverTells: ['prerequisite-broken'],
    },
    {
      title: 'starts a part of a combination',
      needs: {
        a: event('met'),
        store: {
          ...started(),
          spec: name => ({ kind: 'all', settings: { parts: [started().spec(name), event('met').spec('a')] } }),
        },
      },
      comes: ['0s start store', ...bringsUp('2s')],
    },
    {
      title: 'reports that the start failed',
      needs: { store: started({ starts: [{ takes: 1000, ends: { exitStatus: 3 } }] }) },
      comes: ['0s start store', ...onlyPcsd('1s', 'broken 4')],
      says: /^prerequisite store is broken: store\.service exited with an error \(status 3\), and nothing starts it again$/,
    },
    {
      title: 'reports that systemd refused',
      needs: { store: started({ loadState: 'masked' }) },
      comes: ['0s start store', ...onlyPcsd('0s', 'broken 4')],
      says: /store\.service is masked; muster could not start store\.service, because it is masked/,
    },
    {
      title: 'is requested once the bus is back, however long that takes',
      needs: { a: event('met 3s'), store: started({}, { after: ['a'] }) },
      happens: { '2s': ({ systemd }) => systemd.loseBus(), '63s': ({ systemd }) => systemd.restoreBus() },
      comes: ['63s start store', ...bringsUp('65s')],
    },
    {
      title: 'is requested once systemd answers questions again',
      needs: { a: event('met 3s'), store: started({}, { after: ['a'] }) },
      happens: { '2s': ({ systemd, host }) => silenceOnce(systemd, host.clock) },
      comes: ['28s start store', ...bringsUp('30s')],
    },
    {
      title: 'reports that what it requires did not start',
      needs: { store: started({ requires: ['shelf.service'], after: ['shelf.service'] }) },
      units: [{ name: 'shelf.service', starts: [{ takes: 1000, ends: { exitStatus: 1 } }] }],
      deadline: '5s',
      comes: ['0s start store', ...onlyPcsd('5s', 'late 124')],
      says: /store\.service is inactive; muster tried to start store\.service, but it needs a unit that did not start/,
    },
    {
      title: 'starts nothing that would bring up the cluster',
      needs: { store: started({ wants: ['shelf.service'] }) },
      units: [{ name: 'shelf.service', requires: ['corosync.service'] }],
      deadline: '5s',
      comes: onlyPcsd('5s', 'late 124'),
      says: /muster starts store\.service only once corosync\.service runs, which it pulls in/,
    },
    ...([undefined, 'failed'] as const).map(initially => ({
      title: `a dry run starts nothing, and does not wait for what ${initially === undefined ? 'is inactive' : 'failed before'}`,
      needs: { store: started(initially ? { initially } : {}) },
      dryRun: true,
      comes: ['0s degraded 0'],
      says: /would start the services then; not checked, because muster up starts a unit for it first: store$/,
      neverTells: ['prerequisite-broken'],
    })),
    {
      title: 'a dry run goes on with what comes after it: checked once, too',
      needs: {
        store: started(),
        there: event('met', { after: ['store'] }),
        later: event('lost', { after: ['store'] }),
        last: event('lost', { after: ['later'] }),
      },
      dryRun: true,
      comes: ['0s degraded 0'],
      says: /first: store, later, last$/,
    },
    {
      title: 'a dry run waits for the rest',
      needs: { store: started(), a: event('met 3s') },
      dryRun: true,
      comes: ['3s degraded 0'],
    },
    {
      title: 'a dry run takes what runs as it is',
      needs: { store: started({ initially: 'active' }) },
      dryRun: true,
      comes: ['0s ready 0'],
    },
    {
      title: 'a dry run reports what no start can repair',
      needs: { store: started({ loadState: 'masked' }) },
      dryRun: true,
      comes: ['0s broken 4'],
      says: /store\.service is masked/,
    },
    {
      title: 'a dry run reports a start that would bring up the cluster',
      needs: { store: started({ requires: ['corosync.service'] }) },
      dryRun: true,
      deadline: '5s',
      comes: ['5s late 124'],
      says: /only once corosync\.service runs/,
    },
    {
      title: 'a stop request comes first',
      needs: { a: event('met 3s'), store: started({}, { after: ['a'] }) },
      happens: { '2s': world => world.signal('SIGTERM') },
      comes: ['2s interrupted 143'],
    },
  ]);
});

describe('start: true at boot', () => {
  const fails = { takes: 1000, ends: { exitStatus: 3 } };
  const works = { takes: 1000 };
  const starts = (...times: readonly number[]) => times.map(time => `${time}s start store`);
  const retries = (...times: readonly number[]) => times.flatMap(time => [`${time}s reset store`, ...starts(time)]);

  schedules([
    {
      title: 'starts a failed unit again, with pauses that grow to 10 s',
      trigger: 'boot',
      needs: { store: started({ starts: [fails, fails, fails, fails, fails, works] }) },
      comes: [...starts(0), ...retries(3, 8, 17, 28, 39), ...bringsUp('40s')],
      neverTells: ['prerequisite-broken'],
    },
    {
      title: 'goes on until the deadline, and says so',
      trigger: 'boot',
      deadline: '6s',
      needs: { store: started({ starts: [fails] }) },
      comes: [...starts(0), ...retries(3), ...onlyPcsd('6s', 'late 124')],
      says: /store\.service exited with an error \(status 3\), and muster starts it again/,
    },
    {
      title: 'starts an optional unit again while something else is awaited, but does not wait for it',
      trigger: 'boot',
      needs: { lun: event('met 5s'), store: started({ starts: [fails, { takes: 120_000 }] }, { required: false }) },
      comes: [...starts(0), ...retries(3), ...bringsUp('5s', 'degraded')],
    },
    {
      title: 'waits for further starts of an optional unit until its own timeout',
      trigger: 'boot',
      needs: { store: started({ starts: [fails, { takes: 120_000 }] }, { required: false, timeout: '5s' }) },
      comes: [...starts(0), ...retries(3), ...bringsUp('5s', 'degraded')],
    },
    {
      title: 'does not wait for an optional combination with such a unit either',
      trigger: 'boot',
      needs: {
        lun: event('met 5s'),
        store: {
          ...started({ starts: [fails, { takes: 120_000 }] }, { required: false }),
          spec: name => ({ kind: 'all', settings: { parts: [started().spec(name)] } }),
        },
      },
      comes: [...starts(0), ...retries(3), ...bringsUp('5s', 'degraded')],
    },
    {
      title: 'does not undo the stop of an administrator',
      trigger: 'boot',
      deadline: '30s',
      needs: { store: started({ starts: [fails, { takes: 120_000 }] }) },
      happens: { '5s': ({ systemd }) => systemd.administrator.stop('store.service') },
      comes: [...starts(0), ...retries(3), ...onlyPcsd('30s', 'late 124')],
    },
    {
      title: 'leaves a unit down that was stopped after its start, and says how to start it',
      trigger: 'boot',
      deadline: '30s',
      needs: { lun: event('met 10s'), store: started({ starts: [works] }) },
      happens: { '5s': ({ systemd }) => systemd.administrator.stop('store.service') },
      comes: [...starts(0), ...onlyPcsd('30s', 'late 124')],
      advises: /to start it: systemctl start store\.service/,
    },
    {
      title: 'starts a unit again that an isolate has stopped',
      trigger: 'boot',
      needs: { lun: event('met 10s'), store: started({ starts: [works] }) },
      happens: {
        '5s': ({ systemd }) => {
          systemd.write({ name: 'muster-once.service', type: 'oneshot', starts: [{ takes: 100 }] });
          systemd.daemonReload();
          systemd.administrator.start('muster-once.service');
          systemd.administrator.stop('store.service');
        },
      },
      comes: [...starts(0, 7), ...bringsUp('10s')],
    },
    {
      title: 'a long invocation repeats a cancelled start after each deadline, as a restart would',
      attempt: 5,
      tried: '7200s',
      deadline: '600s',
      needs: { store: started({ starts: [{ takes: 120_000 }, works] }) },
      happens: { '5s': ({ systemd }) => systemd.administrator.stop('store.service') },
      comes: [...starts(0, 607), ...bringsUp('608s')],
    },
    {
      title: 'makes no job while only the stagger is left',
      trigger: 'boot',
      stack: { stagger: 60_000 },
      needs: { store: started({ starts: [fails] }, { required: false }) },
      comes: [...starts(0), ...bringsUp('31s', 'degraded')],
    },
  ]);
});

describe('iscsi', () => {
  const iscsi: Need = {
    spec: () => ({ kind: 'iscsi', settings: { iscsi: 'any' } }),
    story: [],
    polled: true,
    unit: undefined,
    options: {},
  };
  /** The times of the logins. The one numbered `works` makes a session. */
  async function loginsOf(works: number, schedule: Partial<Schedule>): Promise<{ times: number[]; outcome: string }> {
    const times: number[] = [];
    const earlier = ({ host: { clock, commands, files } }: World): Promise<void> => {
      setIscsiSessions(files, ...(works === 0 ? [{}] : []));
      commands.answer(scanCommand, {});
      commands.answer(loginCommand, () => {
        if (times.push(clock.now() / 1000) === works) setIscsiSessions(files, {});
        return {};
      });
      return Promise.resolve();
    };
    const { result } = await play({ title: '', comes: [], needs: { iscsi }, earlier, ...schedule });
    return { times, outcome: result.outcome };
  }

  test('logs in every 5 s until that works, also by hand', async () => {
    expect(await loginsOf(3, {})).toEqual({ times: [0, 5, 10], outcome: 'ready' });
  });

  test('goes on while it is met and a LUN is missing', async () => {
    expect(await loginsOf(0, { needs: { iscsi, lun: event('met 12s') } })).toEqual({
      times: [5, 10],
      outcome: 'ready',
    });
  });

  test('does nothing if all is there', async () => {
    expect(await loginsOf(0, {})).toEqual({ times: [], outcome: 'ready' });
  });

  test('is not waited for in a dry run, which logs in to nothing', async () => {
    expect(await loginsOf(1, { dryRun: true })).toEqual({ times: [], outcome: 'degraded' });
  });
});
