import type { Clock } from '../../../src/system/ports.ts';
import { SystemdError, type BusCallTimeouts, type Systemd } from '../../../src/system/systemd/systemd.ts';

interface Connection {
  readonly patience: BusCallTimeouts;
  readonly clock: Clock;
  readonly closed: () => void;
}

/** All calls share it, because a stack trace for each would cost seconds. */
const abortReason = new Error('answered');

/** A connection to the virtual systemd, whose calls fail after `patience`, as the real one's do. Closing ends this one only. */
export function impatient(systemd: Systemd, { patience, clock, closed }: Connection): Systemd {
  let answered = false;
  const ask = async <Answer>(call: string, answer: Promise<Answer>): Promise<Answer> => {
    const over = new AbortController();
    const longest = answered ? patience.later : patience.first;
    const limit = clock.sleep(longest, over.signal).then(() => {
      throw new SystemdError('bus-silent', {
        call,
        socket: '/run/dbus/system_bus_socket',
        waited: `${longest / 1000}s`,
        reason: 'it takes connections but does not answer',
      });
    });
    limit.catch(() => undefined);
    try {
      const got = await Promise.race([answer, limit]);
      answered = true;
      return got;
    } finally {
      over.abort(abortReason);
    }
  };
  return {
    watch: (unit, tell, signal) => systemd.watch(unit, tell, signal),
    watchName: (name, tell, signal) => systemd.watchName(name, tell, signal),
    name: name => ask('name', systemd.name(name)),
    list: units => ask('list', systemd.list(units)),
    details: unit => ask('details', systemd.details(unit)),
    unit: unit => ask('unit', systemd.unit(unit)),
    settings: unit => ask('settings', systemd.settings(unit)),
    order: (unit, direction) => ask('order', systemd.order(unit, direction)),
    expectStarts: units => systemd.expectStarts(units),
    follow: unit => ask('follow', systemd.follow(unit)),
    start: unit => ask('start', systemd.start(unit)),
    prepareStart: (unit, links, signal) => ask('prepareStart', systemd.prepareStart(unit, links, signal)),
    stop: unit => ask('stop', systemd.stop(unit)),
    stopReplacingJobs: unit => ask('stopReplacingJobs', systemd.stopReplacingJobs(unit)),
    stopAlone: unit => ask('stopAlone', systemd.stopAlone(unit)),
    releaseJob: job => ask('releaseJob', systemd.releaseJob(job)),
    holdJobs: (hold, signal) => ask('holdJobs', systemd.holdJobs(hold, signal)),
    orderJobs: orders => ask('orderJobs', systemd.orderJobs(orders)),
    startAlone: unit => ask('startAlone', systemd.startAlone(unit)),
    startAloneAndFollow: unit => ask('startAloneAndFollow', systemd.startAloneAndFollow(unit)),
    startAtOnce: unit => ask('startAtOnce', systemd.startAtOnce(unit)),
    cancel: job => ask('cancel', systemd.cancel(job)),
    resetFailed: unit => ask('resetFailed', systemd.resetFailed(unit)),
    jobsBefore: job => ask('jobsBefore', systemd.jobsBefore(job)),
    restarts: unit => ask('restarts', systemd.restarts(unit)),
    jobsAfter: job => ask('jobsAfter', systemd.jobsAfter(job)),
    systemState: () => ask('systemState', systemd.systemState()),
    version: () => ask('version', systemd.version()),
    changingUnits: () => ask('changingUnits', systemd.changingUnits()),
    failedUnits: () => ask('failedUnits', systemd.failedUnits()),
    unitFiles: () => ask('unitFiles', systemd.unitFiles()),
    enable: units => ask('enable', systemd.enable(units)),
    disable: units => ask('disable', systemd.disable(units)),
    reload: () => ask('reload', systemd.reload()),
    close: closed,
  };
}
