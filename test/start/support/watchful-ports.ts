/** Ports that note what is still open, and every request as it is made. */
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import type { Ports } from '../../../src/system/ports.ts';
import type { JobRequestResult, SystemdJob } from '../../../src/system/systemd/systemd.ts';

export type Method = 'start' | 'stop' | 'cancel' | 'reset';

export interface Request {
  readonly at: Milliseconds;
  readonly method: Method;
  readonly unit: string;
  /** Of corosync: in one transaction with pacemaker. */
  readonly together: boolean;
}

export interface WatchfulPorts {
  readonly ports: Ports;
  readonly requests: readonly Request[];
  /** Starts whose job has not ended. */
  readonly outstanding: ReadonlySet<string>;
  /** Units that systemd was told of before their start. */
  readonly expected: ReadonlySet<string>;
  /** The run tells of a start. */
  tellRequested(unit: string): void;
  /** What was begun and has neither ended nor been given up. */
  leftOpen(): string[];
}

/**
 * `onRequest` is called before the request goes to systemd. A start of pacemaker that `bringsCorosync` with it is noted as one of corosync, and
 * that of pacemaker when the run tells of it.
 */
export function watchPorts(
  inner: Ports,
  onRequest: (request: Request) => void,
  bringsCorosync: () => boolean,
): WatchfulPorts {
  const requests: Request[] = [];
  const outstanding = new Set<string>();
  const expected = new Set<string>();
  const open = new Set<string>();
  const watches = new Set<string>();
  const units = new Map<number, string>();
  let serial = 0;
  /** A start of pacemaker that came with corosync's. */
  let untold = false;

  async function during<Value>(what: string, work: Promise<Value>): Promise<Value> {
    const name = `${what} (${++serial})`;
    open.add(name);
    try {
      return await work;
    } finally {
      open.delete(name);
    }
  }

  function note(method: Method, unit: string, together = false): void {
    const request = { at: inner.clock.now(), method, unit, together };
    onRequest(request);
    requests.push(request);
  }

  function follow(unit: string, job: SystemdJob): void {
    units.set(job.id, unit);
    outstanding.add(unit);
    const end = (): void => void outstanding.delete(unit);
    job.ended.then(end, end);
  }

  function noteJob(method: 'start' | 'stop', unit: string): void {
    const together = method === 'start' && unit === pacemaker && bringsCorosync();
    untold = together;
    note(method, together ? corosync : unit, together);
  }

  function ask(method: 'start' | 'stop', unit: string): Promise<JobRequestResult> {
    noteJob(method, unit);
    const answer = inner.systemd[method](unit).then(request => {
      if (method === 'start' && 'job' in request) follow(unit, request.job);
      return request;
    });
    return during(`${method} ${unit}`, answer);
  }

  const { clock, systemd, commands, network } = inner;
  const ports: Ports = {
    ...inner,
    clock: { ...clock, sleep: (duration, signal) => during(`sleep ${duration}`, clock.sleep(duration, signal)) },
    commands: { ...commands, run: (argv, options) => during(argv.join(' '), commands.run(argv, options)) },
    network: {
      ...network,
      connect: (target, timeout, signal) => during('connect', network.connect(target, timeout, signal)),
    },
    systemd: {
      ...systemd,
      watch(unit, tell, signal) {
        const name = `watch ${unit} (${++serial})`;
        watches.add(name);
        signal.addEventListener('abort', () => watches.delete(name), { once: true });
        systemd.watch(unit, tell, signal);
      },
      list: names => during('list', systemd.list(names)),
      details: unit => during(`details ${unit}`, systemd.details(unit)),
      unit: unit => during(`unit ${unit}`, systemd.unit(unit)),
      settings: unit => during(`settings ${unit}`, systemd.settings(unit)),
      order: (unit, direction) => during(`order ${unit}`, systemd.order(unit, direction)),
      start: unit => ask('start', unit),
      async prepareStart(unit, links, signal) {
        const start = await during(`prepare ${unit}`, systemd.prepareStart(unit, links, signal));
        const send = async (): Promise<SystemdJob | undefined> => {
          noteJob('start', unit);
          const job = await during(`start ${unit}`, start.send());
          if (job) follow(unit, job);
          return job;
        };
        return { ...start, send };
      },
      async follow(unit) {
        const job = await during(`follow ${unit}`, systemd.follow(unit));
        follow(unit, job);
        return job;
      },
      stop: unit => ask('stop', unit),
      cancel(jobId) {
        note('cancel', units.get(jobId) ?? String(jobId));
        return during('cancel', systemd.cancel(jobId));
      },
      expectStarts(units) {
        for (const unit of units) expected.add(unit);
        inner.systemd.expectStarts(units);
      },
      resetFailed(unit) {
        note('reset', unit);
        return during('reset', systemd.resetFailed(unit));
      },
    },
  };
  function tellRequested(unit: string): void {
    if (unit !== pacemaker || !untold) return;
    untold = false;
    requests.push({ at: inner.clock.now(), method: 'start', unit, together: true });
  }

  return { ports, requests, outstanding, expected, tellRequested, leftOpen: () => [...open, ...watches] };
}
