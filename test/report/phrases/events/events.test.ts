import { describe, expect, it } from 'vitest';
import { createPlainProgressFormatter } from '../../../../src/report/phrases/events.ts';
import type { RunEvent, RunEventBody } from '../../../../src/start/events/run-event.ts';
import { narrated } from '../../support/narrated.ts';
import * as runs from '../../support/runs.ts';
import { corosync, gate, prerequisite, stream } from '../../support/stream.ts';

const text = (events: readonly RunEvent[]) => narrated(events).join('\n');
const startRun = () =>
  stream([prerequisite('a', 'tcp', 'tcp 10.9.0.1:3260')]).emit({ type: 'prerequisite-watched', name: 'a' });
const last = (...bodies: RunEventBody[]) =>
  narrated(
    startRun()
      .at(2000)
      .emit(...bodies).events,
  ).slice(2);

describe('the journal lines', () => {
  it('report a good boot', () => {
    expect(text(runs.goodBoot())).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on alpha: 4 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for data (mount /srv/data), ring0 (address 10.77.0.11), san (tcp 10.9.0.1:3260) and corosync-config (a valid corosync.conf)
      <6>data: not met: /srv/data: not mounted
      <6>ring0: not met: 10.77.0.11: on no interface
      <6>corosync-config: not met: corosync -t: No valid name found for local host
      <6>ring0: met after 2.1s: 10.77.0.11: on ens3
      <6>san: not met: 10.9.0.1:3260: connection refused
      <6>corosync-config: met after 2.3s: corosync.conf is valid
      <6>data: met after 3s: /srv/data: mounted (xfs)
      <6>san: met after 5.2s, waited 3.1s: 10.9.0.1:3260: a connection opened
      <6>all prerequisites met after 5.2s, san last
      <6>corosync.service: start requested at 5.2s
      <6>corosync.service: active at 5.5s, started in 320ms
      <6>pacemaker.service: start requested at 5.5s
      <6>pacemaker.service: active at 5.6s, started in 31ms
      <6>corosync.service: ready at 5.5s: member of the cluster with 2 nodes
      <6>pcsd.service: start requested at 5.6s
      <6>pcsd.service: active at 7.3s, started in 1.7s
      <6>pcsd.service: ready at 7.3s: answers on /run/pcsd.socket
      <6>pacemaker.service: active, not ready yet: node alpha is pending
      <6>cluster: quorate; DC beta
      <6>pacemaker.service: ready at 8.2s: node alpha is online
      <6>ready after 8.2s: corosync, pacemaker and pcsd work"
    `);
  });

  it('report a late boot, with error priority for required prerequisites', () => {
    expect(text(runs.lateBoot())).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on alpha: 4 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for data (mount /srv/data), ring0 (address 10.77.0.11), san (tcp 10.9.0.1:3260) and clock (clock synchronised, at most 30s, optional)
      <6>ring0: met after 3ms: 10.77.0.11: on ens3
      <6>data: not met: /srv/data: not mounted
      <6>data: to do: srv-data.mount is inactive and nothing starts it:
      <6>    systemctl start srv-data.mount
      <6>clock: not met: not synchronised
      <6>san: not met: 10.9.0.1:3260: connection refused
      <4>clock: not met within its timeout of 30s (optional); last seen: not synchronised
      <6>san: not met: 10.9.0.1:3260: no answer within 2s
      <3>san: not met within its timeout of 2min; last seen: 10.9.0.1:3260: no answer within 2s
      <4>corosync.service: not started: the cluster cannot start now
      <4>pacemaker.service: not started: the cluster cannot start now
      <6>pcsd.service: start requested at 2min
      <6>pcsd.service: active at 2min 2s, started in 1.5s
      <6>pcsd.service: ready at 2min 2s: answers on /run/pcsd.socket
      <3>not ready after 2min 2s: san was not met within its timeout of 2min; last seen: 10.9.0.1:3260: no answer within 2s
      <3>to do: look at the storage server and the way to it:
      <3>    nc -vz 10.9.0.1 3260
      <3>muster tries again by itself"
    `);
  });

  it('report each failed attempt with its journal lines', () => {
    expect(text(runs.retriedBoot())).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on alpha: 4 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for data (mount /srv/data), ring0 (address 10.77.0.11), san (tcp 10.9.0.1:3260) and corosync-config (a valid corosync.conf)
      <6>data: not met: /srv/data: not mounted
      <6>ring0: not met: 10.77.0.11: on no interface
      <6>corosync-config: not met: corosync -t: No valid name found for local host
      <6>ring0: met after 2.1s: 10.77.0.11: on ens3
      <6>san: not met: 10.9.0.1:3260: connection refused
      <6>corosync-config: met after 2.3s: corosync.conf is valid
      <6>data: met after 3s: /srv/data: mounted (xfs)
      <6>san: met after 5.2s, waited 3.1s: 10.9.0.1:3260: a connection opened
      <6>all prerequisites met after 5.2s, san last
      <6>corosync.service: start requested at 5.2s
      <4>corosync.service: attempt 1 ended after 89ms: failed (exit-code): exited with status 8
      <4>  | Mar 01 03:12:14 alpha corosync[1711]:   [MAIN  ] parse error in config: parser error: Missing closing brace
      <4>  | Mar 01 03:12:14 alpha corosync[1711]:   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.
      <6>corosync.service: next attempt in 2s
      <6>corosync.service: start requested at 7.3s, attempt 2
      <4>corosync.service: attempt 2 ended after 90ms: failed (exit-code): exited with status 8
      <4>  | Mar 01 03:12:14 alpha corosync[1711]:   [MAIN  ] parse error in config: parser error: Missing closing brace
      <4>  | Mar 01 03:12:14 alpha corosync[1711]:   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.
      <6>corosync.service: next attempt in 4s
      <6>corosync.service: start requested at 11s, attempt 3
      <6>corosync.service: active at 12s, started in 320ms
      <6>pacemaker.service: start requested at 12s
      <6>pacemaker.service: active at 12s, started in 30ms
      <6>pcsd.service: start requested at 12s
      <6>pcsd.service: active at 13s, started in 1.7s
      <6>corosync.service: ready at 14s: member of the cluster with 2 nodes
      <6>pcsd.service: ready at 14s: answers on /run/pcsd.socket
      <6>cluster: quorate; DC beta
      <6>pacemaker.service: ready at 14s: node alpha is online
      <6>ready after 14s: corosync, pacemaker and pcsd work; corosync.service needed 3 attempts"
    `);
  });

  it('report that a lone corosync is stopped', () => {
    expect(text(runs.loneCorosyncBoot())).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on alpha: 4 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for data (mount /srv/data), ring0 (address 10.77.0.11), san (tcp 10.9.0.1:3260) and corosync-config (a valid corosync.conf)
      <6>data: not met: /srv/data: not mounted
      <6>ring0: not met: 10.77.0.11: on no interface
      <6>corosync-config: not met: corosync -t: No valid name found for local host
      <6>ring0: met after 2.1s: 10.77.0.11: on ens3
      <6>san: not met: 10.9.0.1:3260: connection refused
      <6>corosync-config: met after 2.3s: corosync.conf is valid
      <6>data: met after 3s: /srv/data: mounted (xfs)
      <6>san: met after 5.2s, waited 3.1s: 10.9.0.1:3260: a connection opened
      <6>all prerequisites met after 5.2s, san last
      <6>corosync.service: start requested at 5.2s
      <6>corosync.service: active at 5.5s, started in 320ms
      <6>pacemaker.service: start requested at 5.5s
      <4>pacemaker.service: attempt 1 ended after 39ms: failed (exit-code): exited with status 127
      <4>  | Mar 01 03:12:15 alpha pacemakerd[1719]: error while loading shared libraries: libcrmcommon.so.34
      <3>pacemaker.service: failed after 1 attempt
      <4>corosync.service: being stopped: pacemaker is down, and a node without it must not vote
      <4>corosync.service: stopped
      <6>pcsd.service: start requested at 6.1s
      <6>pcsd.service: active at 7.6s, started in 1.5s
      <6>pcsd.service: ready at 7.7s: answers on /run/pcsd.socket
      <3>failed after 7.7s: pacemaker.service did not start: failed (exit-code): exited with status 127
      <3>to do: see journalctl -b -u pacemaker.service, mend it, then:
      <3>    muster up"
    `);
  });

  it('report a stack that was up already without speaking of a wait', () => {
    expect(text(runs.allUpAlready())).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on alpha: 1 prerequisite, then corosync.service, pacemaker.service and pcsd.service
      <6>corosync.service: already running
      <6>pacemaker.service: already running
      <6>pcsd.service: already running
      <6>checking 1 prerequisite once, without waiting
      <6>ring0: met after 12ms: 10.77.0.11: on ens3
      <6>corosync.service: ready at 60ms: member of the cluster with 2 nodes
      <6>pacemaker.service: ready at 60ms: node alpha is online
      <6>pcsd.service: ready at 60ms: answers on /run/pcsd.socket
      <6>cluster: quorate; DC beta; this node is in standby
      <6>ready after 60ms: all was up already; nothing was started"
    `);
  });

  it('report a reason when it first appears and when it changes, not again', () => {
    const unmet = (reason: string): RunEventBody => ({
      type: 'prerequisite-observed',
      name: 'a',
      status: 'unmet',
      reason,
    });
    expect(last(unmet('refused'), unmet('refused'), unmet('no answer'), unmet('no answer'), unmet('refused'))).toEqual([
      '<6>a: not met: refused',
      '<6>a: not met: no answer',
      '<6>a: not met: refused',
    ]);
  });

  it.each<[string, RunEventBody, string[]]>([
    [
      'a look that failed',
      { type: 'prerequisite-observed', name: 'a', status: 'unknown', reason: 'EIO', hint: 'see dmesg' },
      ['<6>a: unknown: EIO; see dmesg'],
    ],
    [
      'the queue',
      { type: 'gate-blocked', jobs: ['time-sync.target/start'] },
      ['<6>all prerequisites are met; waiting for systemd jobs that come first: time-sync.target/start'],
    ],
    ['an order to stop', { type: 'stop-requested', cause: 'SIGTERM', deferred: false }, ['<4>told to stop (SIGTERM)']],
    ['a shutdown', { type: 'stop-requested', cause: 'shutdown', deferred: false }, ['<4>the system is shutting down']],
    ['something lost', { type: 'prerequisite-lost', name: 'a', reason: 'refused' }, ['<4>a: lost: refused']],
    [
      'a service left out',
      { type: 'service-skipped', unit: corosync, cause: 'dry-run', detail: 'x' },
      ['<6>corosync.service: not started: dry run'],
    ],
    [
      'a corosync left alone',
      { type: 'lone-corosync', state: 'left', detail: 'stopLoneCorosync: false' },
      ['<4>corosync.service: left running without pacemaker: stopLoneCorosync: false'],
    ],
    [
      'a note',
      { type: 'finding', finding: { code: 'gap', severity: 'note', message: 'm', remedy: '' } },
      ['<6>finding gap: m'],
    ],
    [
      'an error found',
      { type: 'finding', finding: { code: 'deadlock', severity: 'error', message: 'm', remedy: 'r' } },
      ['<3>finding deadlock: m', '<3>r'],
    ],
  ])('report %s', (_, body, lines) => {
    expect(last(body)).toEqual(lines);
  });

  it('report what was lost again, and go on', () => {
    const events = startRun()
      .at(1000)
      .meet('a', 'open')
      .at(1500)
      .emit({ type: 'prerequisite-lost', name: 'a', reason: 'refused' });
    expect(narrated(events.at(2000).meet('a', 'open').emit(gate).events).slice(2)).toEqual([
      '<6>a: met after 1s: open',
      '<4>a: lost: refused',
      '<6>a: met after 2s: open',
      '<6>all prerequisites met after 2s',
    ]);
  });

  it('put a priority before every line, whatever a reason holds', () => {
    const events = startRun().observe('a', 'unmet', 'one\n<0>two\u001b[31m').events;
    const lines = narrated([...events, ...runs.loneCorosyncBoot().slice(1)]);
    expect(lines.filter(line => !/^<[346]>[^\n\u001b]*$/.test(line))).toEqual([]);
  });

  it('name the first of very many prerequisites', () => {
    const many = stream(Array.from({ length: 1000 }, (_, i) => prerequisite(`p${i}`, 'unit', `unit p${i}`)));
    const lines = narrated(many.emit({ type: 'prerequisite-watched', name: 'p0' }).events);
    expect(lines[1]).toMatch(/p19 \(unit p19\) and 980 more$/);
  });
});

describe('the plain progress', () => {
  it.each([
    ['a good boot', runs.goodBoot()],
    ['a failed one', runs.loneCorosyncBoot()],
  ])('is the journal without priorities: %s', (_, events) => {
    const lines = events.flatMap(createPlainProgressFormatter({ utf8: true }));
    expect(lines).toEqual(narrated(events).map(line => line.slice(3)));
  });
});
