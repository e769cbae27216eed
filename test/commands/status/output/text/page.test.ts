import { describe, expect, it } from 'vitest';
import { renderStatusText } from '../../../../../src/commands/status/output/text.ts';
import type { DaemonStatus, MusterServiceStatus, StatusView } from '../../../../../src/commands/status/view.ts';
import { renderLiveFrame } from '../../../../../src/report/live/progress-lines.ts';
import * as runs from '../../../../report/support/runs.ts';
import {
  corosync,
  fold,
  gate,
  pacemaker,
  pcsd,
  prerequisite,
  reportOf,
  stream,
} from '../../../../report/support/stream.ts';
import { unknownNode } from '../../support/view.ts';

const style = { columns: 80, colour: false, utf8: true };
const daemons: readonly DaemonStatus[] = [
  { unit: 'corosync.service', active: 'active', enabled: 'disabled', ready: true, detail: 'member of the cluster' },
  { unit: 'pacemaker.service', active: 'active', enabled: 'disabled', ready: false, detail: 'node alpha is pending' },
  { unit: 'pcsd.service', active: 'inactive', enabled: 'enabled', ready: undefined, detail: '' },
];
const status = (view: Partial<StatusView>) => `\n${renderStatusText({ ...unknownNode, daemons, ...view }, style)}`;

describe('the status', () => {
  it('shows what a run in progress waits for, with the time until now', () => {
    const report = reportOf(runs.lateBoot().filter(({ at }) => at < 25_000));
    expect(status({ report, running: { pid: 412, sinceWritten: 4000 } })).toMatchInlineSnapshot(`
      "
      in progress for 4s on alpha (by systemd, pid 412)
      Waiting 4s, no limit at boot: 1 of 4 met
        data   4s                   /srv/data: not mounted
        san    4s                   10.9.0.1:3260: connection refused
        clock  4s of 30s, optional  not synchronised
        to do:   - srv-data.mount is inactive and nothing starts it:
                     systemctl start srv-data.mount
                 - to start without them:
                     muster skip data san
      Daemon Status:
        corosync: active/disabled   ready
        pacemaker: active/disabled  not ready: node alpha is pending
        pcsd: inactive/enabled
      "
    `);
  });

  it('describes stable and optional prerequisites and the wait of the boot as the live view does', () => {
    const settling = stream(
      [
        prerequisite('san', 'tcp', 'tcp 10.9.0.1:3260'),
        prerequisite('nas', 'tcp', 'tcp nas:2049', { required: false, timeout: 20_000 }),
      ],
      {
        attempt: { number: 2, triedMs: 180_000, last: 'late: san' },
        earlier: {
          tookMs: 180_000,
          isOver: false,
          endedBy: '',
          waits: [{ kind: 'prerequisite', name: 'san', detail: '', fromMs: 0, toMs: 180_000 }],
        },
      },
    ).emit({ type: 'prerequisite-watched', name: 'san' }, { type: 'prerequisite-watched', name: 'nas' });
    settling
      .at(1000)
      .observe('san', 'met', '10.9.0.1:3260: open')
      .observe('nas', 'unmet', 'nas:2049: no answer within 2s');
    const text = status({
      report: reportOf(settling.events, 2000),
      running: { pid: 412, sinceWritten: 0 },
      daemons: [],
    });
    expect(text).toBe(
      `
in progress for 3min 2s on alpha (by systemd, pid 412)
Waiting 3min 2s, no limit at boot: 0 of 2 met
  san  3min 2s              met, not stable yet: 10.9.0.1:3260: open
  nas  2s of 20s, optional  nas:2049: no answer within 2s
`,
    );
    const live = renderLiveFrame(fold(settling.events), 2000, { ...style, rows: 24 });
    for (const line of live.slice(1)) expect(text).toContain(`${line}\n`);
  });

  it('shows what holds up corosync, and not what only a service behind pacemaker needs', () => {
    const queued = stream([prerequisite('shared', 'mount', 'mount /srv/shared', { requiredBy: [pcsd] })]).emit(
      { type: 'prerequisite-watched', name: 'shared' },
      { type: 'gate-blocked', jobs: ['iscsi.service/start'] },
    );
    const text = status({ report: reportOf(queued.events), running: { pid: 412, sinceWritten: 0 } });
    expect(text).toContain('  waiting for systemd jobs that come first: iscsi.service/start\n');
    expect(renderLiveFrame(fold(queued.events), 2000, { ...style, rows: 24 }).join('\n')).toContain(
      'systemd jobs that come first: iscsi.service/start',
    );
  });

  it('puts the observation on its own line below a long name', () => {
    const name = 'postgres-data-of-the-hamburg-cluster';
    const waiting = stream([prerequisite(name, 'mount', 'mount /srv/pg')]).emit({ type: 'prerequisite-watched', name });
    waiting.at(1000).observe(name, 'unmet', '/srv/pg: not mounted');
    const text = status({ report: reportOf(waiting.events), running: { pid: 412, sinceWritten: 0 }, daemons: [] });
    expect(text).toMatch(new RegExp(`\n {2}${name} \\S+\n {4}/srv/pg: not mounted\n`));
  });

  it('shows what a run in progress starts', () => {
    const report = reportOf(runs.goodBoot().filter(({ at }) => at < 8000));
    expect(status({ report, running: { pid: 412, sinceWritten: 0 } })).toMatchInlineSnapshot(`
      "
      in progress for 7.3s on alpha (by systemd, pid 412)
      Verifying for 2.1s: 2 of 3 ready
        pacemaker.service: active, not ready yet (1.7s): node alpha is pending
      Daemon Status:
        corosync: active/disabled   ready
        pacemaker: active/disabled  not ready: node alpha is pending
        pcsd: inactive/enabled
      "
    `);
  });

  it('shows the start of a service and its time limit, with the time until now', () => {
    const verifying = stream([])
      .emit(gate)
      .start(corosync, 300)
      .ready(corosync, '')
      .emit({ type: 'service-requested', unit: pacemaker, attempt: 1 })
      .emit({ type: 'service-active', unit: pacemaker, limit: 180_000 })
      .at(2300)
      .emit({ type: 'service-observed', unit: pacemaker, status: 'unmet', reason: 'node alpha is pending' });
    const text = status({ report: reportOf(verifying.events), running: { pid: 412, sinceWritten: 68_000 } });
    expect(text).toContain(`
  pacemaker.service: active, not ready yet (1min 10s of 3min):
    node alpha is pending
`);
  });

  it('takes the latest observation from the report if the events lack it', () => {
    const flapping = stream([prerequisite('shared', 'mount', 'mount /srv/shared', { requiredBy: [pcsd] })])
      .emit({ type: 'prerequisite-watched', name: 'shared' }, gate)
      .emit({ type: 'service-waiting', unit: pcsd, prerequisites: ['shared'] });
    for (let look = 1; look <= 9; look += 1) flapping.observe('shared', 'unmet', `look ${look}`);
    const text = status({ report: reportOf(flapping.events), running: { pid: 412, sinceWritten: 0 } });
    expect(text).toContain('  pcsd.service: waiting for shared (look 9; 0, no limit at boot)\n');
  });

  it('shows the last run with what to do', () => {
    expect(status({ report: reportOf(runs.lateBoot()) })).toMatchInlineSnapshot(`
      "
      LATE on alpha: muster keeps waiting, with no limit at boot
        why:     in the last run, san was not met within its timeout of 2min; last
                 seen: 10.9.0.1:3260: no answer within 2s
        to do:   - look at the storage server and the way to it:
                     nc -vz 10.9.0.1 3260
                 - muster tries again by itself
        last start: 2026-03-01 03:12:09 +01:00, by systemd, took 2min 2s
      Daemon Status:
        corosync: active/disabled   ready
        pacemaker: active/disabled  not ready: node alpha is pending
        pcsd: inactive/enabled
      "
    `);
  });

  it('leads with a daemon that has stopped working since a good run, and gives the run one line', () => {
    expect(status({ report: reportOf(runs.loneNodeOfTwo()) })).toMatchInlineSnapshot(`
      "
      NOT WORKING on alpha: pacemaker: node alpha is pending; pcsd is inactive
        to do:   - wait for it, and see why it is not ready:
                     muster up
                 - if it hangs:
                     muster up --recover
        last start: ready, 2026-03-01 03:12:09 +01:00, by systemd, took 23s
      Daemon Status:
        corosync: active/disabled   ready
        pacemaker: active/disabled  not ready: node alpha is pending
        pcsd: inactive/enabled
      "
    `);
  });

  it('does not call a node broken for a service that a degraded run already lacked', () => {
    const report = reportOf(runs.goodBoot());
    const services = report.services.map(service =>
      service.unit === pcsd ? { ...service, state: 'failed' as const } : service,
    );
    const up = daemons.map(daemon => ({ ...daemon, active: 'active', ready: true }));
    const now = up.map(daemon => (daemon.unit === pcsd ? { ...daemon, active: 'failed', ready: undefined } : daemon));
    const degraded = { ...report, outcome: 'degraded' as const, services };
    expect(status({ report: degraded, daemons: now })).toMatch(/^\nDEGRADED on alpha: /);
    expect(status({ report, daemons: now })).toMatch(/^\nNOT WORKING on alpha: pcsd/);
  });

  it('counts a finished oneshot as working', () => {
    const report = reportOf(runs.goodBoot());
    const now = daemons.map(daemon => ({
      ...daemon,
      active: daemon.unit === pcsd ? 'inactive' : 'active',
      ready: undefined,
    }));
    expect(status({ report, daemons: now, finished: [pcsd] })).toMatch(/^\nREADY on alpha: /);
    expect(status({ report, daemons: now })).toMatch(/^\nNOT WORKING on alpha: pcsd/);
  });

  it('says that the cluster is down if it was stopped after the run', () => {
    const down = daemons.map(daemon => ({ ...daemon, active: 'inactive', ready: undefined, detail: '' }));
    const text = status({ report: reportOf(runs.goodBoot()), daemons: down });
    expect(text).toContain('\nDOWN on alpha: corosync, pacemaker and pcsd are inactive\n');
    expect(text).toContain('  to do:   muster up\n');
  });

  it('shows the current state of the cluster, and not that of the last run', () => {
    const report = reportOf(runs.loneNodeOfTwo());
    const up = daemons.map(daemon => ({ ...daemon, active: 'active', ready: true }));
    expect(status({ report, daemons: up })).not.toContain('cluster:');
    const cluster = { quorate: true, waitForAll: true, dc: 'beta', standby: null, maintenance: null };
    expect(status({ report, daemons: up, cluster })).toContain('  cluster: quorate; DC beta\n');
  });

  it('says that every service works as long as every one does', () => {
    const report = reportOf(runs.goodBoot());
    const up = daemons.map(daemon => ({ ...daemon, active: 'active', ready: true }));
    expect(status({ report, daemons: up })).toContain('READY on alpha: every service works\n');
    // Without root not all can be looked at.
    const unseen = up.map(daemon => ({ ...daemon, ready: undefined }));
    expect(status({ report, daemons: unseen })).toContain('READY on alpha: every service works\n');
  });

  it('counts an active service without a readiness check as working', () => {
    const up = daemons.map(daemon => ({ ...daemon, active: 'active', ready: true }));
    const own = { unit: 'app.service', active: 'active', enabled: 'disabled', ready: undefined, detail: '' };
    const report = reportOf(runs.lateBoot());
    expect(status({ report, daemons: [...up, own] })).toMatch(/^\nWORKING /);
    const unseen = { ...own, detail: 'cannot be told without root' };
    expect(status({ report, daemons: [...up, unseen] })).toMatch(/^\nLATE /);
    // The run asked it, and it was not ready.
    const [first] = report.services;
    const services = [...report.services, { ...first!, unit: 'app.service', state: 'active' as const }];
    expect(status({ report: { ...report, services }, daemons: [...up, own] })).toMatch(/^\nLATE /);
  });

  it('says so if the services work after a failed run', () => {
    const up = daemons.map(daemon => ({ ...daemon, active: 'active', ready: true }));
    expect(status({ report: reportOf(runs.lateBoot()), daemons: up })).toContain(
      'WORKING on alpha: every service works now\n  last start: not ready, 2026-03-01 03:12:09 +01:00, by systemd, took 2min 2s\n',
    );
  });

  it.each([
    ['corosync without pacemaker', 'active', 'inactive', 'STRANDED: corosync runs without pacemaker'],
    ['corosync without a pacemaker that failed', 'active', 'failed', 'STRANDED: corosync runs without pacemaker'],
    ['pacemaker without corosync', 'failed', 'active', 'NO COROSYNC: pacemaker runs without corosync'],
  ])('begins with %s, and says what to do', (_, corosync, pacemaker, first) => {
    const [ringDaemon, second] = daemons as [DaemonStatus, DaemonStatus];
    const now = [
      { ...ringDaemon, active: corosync },
      { ...second, active: pacemaker },
    ];
    const lines = status({ report: reportOf(runs.goodBoot()), daemons: now })
      .trim()
      .split('\n');
    expect(lines[0]).toContain(first);
    expect(lines.slice(1, 4).join('\n')).toMatch(/ {2}to do: .*\n +muster up/);
    expect(lines.every(line => line.length <= 80)).toBe(true);
  });

  it.each([
    ['both', 'active', 'active'],
    ['none', 'inactive', 'failed'],
    ['a pacemaker that is being started', 'active', 'activating'],
    ['a pacemaker that is being stopped', 'active', 'deactivating'],
  ])('does not call a node stranded that has %s', (_, corosync, pacemaker) => {
    const [first, second] = daemons as [DaemonStatus, DaemonStatus];
    const now = [
      { ...first, active: corosync },
      { ...second, active: pacemaker },
    ];
    expect(status({ report: reportOf(runs.goodBoot()), daemons: now })).toMatch(/^\nNOT WORKING on alpha: /);
  });

  it('does not call a node stranded while a run is about to start pacemaker', () => {
    const [first, second] = daemons as [DaemonStatus, DaemonStatus];
    const report = reportOf(runs.goodBoot().filter(({ at }) => at < 5521));
    const now = [first, { ...second, active: 'inactive', ready: undefined, detail: '' }];
    expect(status({ report, running: { pid: 412, sinceWritten: 0 }, daemons: now })).toMatch(
      /^\nIN BETWEEN: corosync is running, pacemaker is not yet\nin progress for /,
    );
  });

  it('reports a killed run, and advises no action if systemd restarts muster', () => {
    const report = reportOf(runs.lateBoot().filter(({ at }) => at < 25_000));
    expect(status({ report })).toContain('ENDED WITHOUT A REPORT on alpha: muster was killed or the machine went down');
    expect(status({ report })).toContain('\n  to do:   continue from the current state:\n             muster up\n');
    const bootUnit = { ...(unknownNode.bootUnit as MusterServiceStatus), active: 'activating', isStarting: true };
    expect(status({ report, bootUnit })).toContain(
      '\n  to do:   nothing, because muster.service keeps trying by itself until it works\n',
    );
  });

  it('shows the daemons in the words of pcs status', () => {
    expect(status({})).toMatchInlineSnapshot(`
      "
      NO RUN in this boot on alpha: muster.service was not started
        to do:   muster up
      Daemon Status:
        corosync: active/disabled   ready
        pacemaker: active/disabled  not ready: node alpha is pending
        pcsd: inactive/enabled
      "
    `);
  });

  it('names muster down while muster.service is about to start the cluster', () => {
    const down = daemons.map(daemon => ({ ...daemon, active: 'inactive' }));
    const bootUnit = { ...(unknownNode.bootUnit as MusterServiceStatus), active: 'activating', isStarting: true };
    expect(status({ daemons: down, bootUnit })).toContain('muster down');
    expect(status({ daemons: down }) + status({ bootUnit })).not.toContain('muster down');
  });

  it('stays short with many unmet prerequisites', () => {
    const names = Array.from({ length: 200 }, (_, i) => `p${i}`);
    const many = stream(names.map(name => prerequisite(name, 'unit', `unit ${name}`)));
    for (const name of names) many.emit({ type: 'prerequisite-watched', name });
    const lines = status({ report: reportOf(many.events), running: { pid: 1, sinceWritten: 0 } }).split('\n');
    expect(lines.length).toBeLessThanOrEqual(12);
    expect(lines).toContain('  and 197 more: p3, p4, p5, p6, p7, p8 and 191 more');
  });
});
