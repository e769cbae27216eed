import { expect, test } from 'vitest';
import { maxPrerequisites } from '../../../src/config/fields-and-defaults.ts';
import { planRun } from '../../../src/config/worst-case-plan.ts';
import type { Finding } from '../../../src/lib/messages/findings/findings.ts';
import { buildPlanJson, renderPlan } from '../../../src/report/text/plan.ts';
import { config } from '../../advice/support/node.ts';

const file = `
prerequisites:
  data:   { mount: /srv/data }
  ring0:  { address: 10.77.0.11, timeout: 1min }
  link0:  { link: eth0, timeout: 10s }
  nas:    { tcp: "nas.example.com:2049", after: [link0, ring0], stable: 5s, timeout: 2min }
  clock:  { command: [/usr/bin/chronyc, waitsync, "1"], timeout: 30s, required: false }
`;
const finding: Finding = {
  code: 'stop-order',
  severity: 'warning',
  message:
    'at power-off systemd stops srv-data.mount while pacemaker may still need it: a resource that cannot stop gets this node fenced',
  remedy: 'muster plan --fix writes the stop order',
};
const style = { columns: 80, colour: false, utf8: true };

test('the tree shows the order, the deadlines and what was found', () => {
  expect(renderPlan(planRun(config(file)), [finding], style)).toMatchInlineSnapshot(`
    "Wait for all of these; a run by hand gives up after 10min
      ├─ data             mount /srv/data                           no limit at boot
      ├─ ring0            address 10.77.0.11                        no limit at boot
      │  │                (by hand at most 1min)
      │  └─ nas           tcp nas.example.com:2049                  no limit at boot
      │                   (stable for 5s, by hand at most 2min, also after link0)
      ├─ link0            link eth0 (by hand at most 10s)           no limit at boot
      ├─ clock            command /usr/bin/chronyc waitsync 1       at most 30s
      │                   (optional)
      └─ corosync-config  corosync.conf is valid (added by muster)  no limit at boot

    Start these in order, once all prerequisites are met
      1. corosync.service    3 attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min
      2. pacemaker.service   3 attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min
      3. pcsd.service        3 attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min; starts even if the cluster does not

    By hand        muster up ends within 56min 48s, even if every step is slow

    Findings
      warning  stop-order: at power-off systemd stops srv-data.mount while pacemaker
               may still need it: a resource that cannot stop gets this node fenced
               → muster plan --fix writes the stop order
    "
  `);
});

test('the longest allowed chain is shown with a limited indent', () => {
  const singleEntry = config('prerequisites: { p0: { path: /p } }\nimplicit: false');
  const chain = Array.from({ length: maxPrerequisites }, (_, i) =>
    singleEntry.prerequisites.map(first => ({ ...first, name: `p${i}`, after: i === 0 ? [] : [`p${i - 1}`] })),
  ).flat();
  const lines = renderPlan(planRun({ ...singleEntry, prerequisites: chain }), [], style).split('\n');
  const rowOf = (i: number) => lines.find(line => new RegExp(`─ p${i} `).test(line)) ?? '';
  expect([1, 5, 6, 4999].map(i => rowOf(i).indexOf('p'))).toEqual([8, 20, 20, 20]);
  expect(rowOf(5)).not.toContain('after p4');
  expect(rowOf(6)).toContain('(after p5)');
});

test('a long name is never cut: it has a line of its own', () => {
  const long = 'a'.repeat(64);
  const other = 'b'.repeat(64);
  const text = `
implicit: false
prerequisites:
  data: { mount: /srv/data }
  ${long}: { command: [/usr/bin/check, "${'word '.repeat(40)}"], after: [data], required: false }
  ${other}: { tcp: "nas.example.com:2049", after: [${long}, data] }
`;
  expect(renderPlan(planRun(config(text)), [], style).split('\n\n')[0]).toMatchInlineSnapshot(`
    "Wait for all of these; a run by hand gives up after 10min
      └─ data    mount /srv/data                                    no limit at boot
         └─ aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
            │    command /usr/bin/check 'word word word word word   at most 10min
            │    word word word word word word word word word word word word word
            │    word word word word word word word word word word word word word
            │    word word word word word wor…
            │    (optional)
            └─ bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
                 tcp nas.example.com:2049 (also after data)         no limit at boot"
  `);
  for (const utf8 of [true, false]) {
    for (const line of renderPlan(planRun(config(text)), [], { ...style, utf8 }).split('\n'))
      expect(line.length).toBeLessThanOrEqual(80);
  }
});

test('what is waited for is shown to its end, also where that is one long word', () => {
  const disk = '/dev/disk/by-id/dm-uuid-mpath-3624a93704ee7cbd6b1d94f0500011010';
  const text = `
implicit: false
prerequisites:
  data-lun: { device: ${disk}, stable: 5s }
  state: { path: /scratch/slurm/state/of/the/controller/and/its/jobs, after: [data-lun], type: directory }
  script: { command: [/bin/sh, -c, "${'x'.repeat(2000)}"] }
`;
  const shown = renderPlan(planRun(config(text)), [], style).split('\n\n')[0];
  expect(shown).toMatchInlineSnapshot(`
    "Wait for all of these; a run by hand gives up after 10min
      ├─ data-lun  device                                           no limit at boot
      │  │         /dev/disk/by-id/dm-uuid-mpath-3624a93704ee7cbd6b1d94f0500011010
      │  │         (stable for 5s)
      │  └─ state  path                                             no limit at boot
      │            /scratch/slurm/state/of/the/controller/and/its/jobs (directory)
      └─ script    command /bin/sh -c                               no limit at boot
                   xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
                   xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
                   xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…"
  `);
});

test('nothing is wider than the terminal, with and without UTF-8', () => {
  for (const utf8 of [true, false]) {
    const text = renderPlan(planRun(config(file)), [finding], { ...style, utf8 });
    for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
    if (!utf8) expect(text).toMatch(/^[ -~\n]*$/);
  }
});

test('without prerequisites and findings it says so', () => {
  const text = renderPlan(planRun(config('implicit: false')), [], style);
  expect(text).toContain('  nothing\n');
  expect(text).toContain('No findings\n');
});

test('as JSON, times are in milliseconds and absent ones are null', () => {
  const document = buildPlanJson(planRun(config(file)), [finding], false);
  expect(document).toMatchObject({
    schema: 'muster.plan/1',
    deadlineMs: 600_000,
    criticalPath: ['data'],
    findings: [{ code: 'stop-order' }],
  });
  expect(document.prerequisites.map(({ name, timeoutMs, latestMs }) => [name, timeoutMs, latestMs])).toContainEqual([
    'nas',
    120_000,
    180_000,
  ]);
  expect(document.prerequisites.find(({ name }) => name === 'data')?.timeoutMs).toBeNull();
  expect(document.services.map(({ unit }) => unit)).toEqual(['corosync.service', 'pacemaker.service', 'pcsd.service']);
  expect(document.longestWaitMs).toBeGreaterThan(
    document.longestWait.prerequisitesMs + document.longestWait.servicesMs,
  );
});

test('the own prerequisites of a service are listed with that service', () => {
  const text = `
implicit: false
prerequisites:
  ring0: { address: 10.77.0.11 }
  shared: { mount: /srv/shared, after: [ring0], required: false }
services: [{ unit: corosync, requires: [ring0] }, pacemaker, { unit: pcsd, requires: [shared, ring0] }]
`;
  const planned = planRun(config(text));
  expect(renderPlan(planned, [], style)).toMatchInlineSnapshot(`
    "Wait for all of these; a run by hand gives up after 10min
      └─ ring0  address 10.77.0.11                                  no limit at boot

    Start these in order, once all prerequisites are met
      1. corosync.service    3 attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min
      2. pacemaker.service   3 attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min
      3. pcsd.service        waits for ring0 and shared (mount /srv/shared,
                             optional, after ring0), no limit at boot; then 3
                             attempts of 1min 30s (TimeoutStartSec), then ready
                             within 3min; starts even if the cluster does not

    By hand        muster up ends within 1h 6min, even if every step is slow

    No findings
    "
  `);
  const { gate, services, prerequisites } = buildPlanJson(planned, [], true);
  expect(gate.after).toEqual(['ring0']);
  expect(prerequisites.map(({ requiredBy }) => requiredBy)).toEqual([[], ['pcsd.service']]);
  expect(services.map(({ requires, longestRequiredMs }) => [requires, longestRequiredMs])).toEqual([
    [[], 0],
    [[], 0],
    [['shared', 'ring0'], 600_000],
  ]);
});

test('it says why an optional entry gets less time than its timeout', () => {
  const late = 'prerequisites: { a: { path: /a, timeout: 1h, required: false } }';
  const text = renderPlan(planRun(config(late)), [], style);
  expect(text).toMatch(/at most 10min\n.*\(optional, deadline ends the wait before its timeout\)/);
});
