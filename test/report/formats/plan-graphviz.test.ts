import { expect, test } from 'vitest';
import { planRun } from '../../../src/config/worst-case-plan.ts';
import { renderPlanAsGraphviz } from '../../../src/report/formats/plan-graphviz.ts';
import { config } from '../../advice/support/node.ts';
import { node } from '../../commands/support/node.ts';

test('arrows go from what is waited for to what waits, through the gate to the services', () => {
  const text = `
implicit: false
prerequisites:
  ring0: { address: 10.77.0.11, timeout: 1min }
  nas: { tcp: "nas.example.com:2049", after: [ring0], required: false, stable: 5s }
  shared: { mount: /srv/shared }
services: [corosync, pacemaker, { unit: pcsd, requires: [shared] }]
`;
  expect(
    renderPlanAsGraphviz(planRun(config(text)), [{ code: 'autostart', severity: 'error', message: '', remedy: '' }]),
  ).toMatchInlineSnapshot(`
      "digraph muster {
        rankdir=LR;
        label="By hand, muster up ends within 1h 6min, even if every step is\\nslow\\nFindings: 1 error (muster plan)";
        fontname="sans-serif"; node [shape=box, fontname="sans-serif"]; edge [fontname="sans-serif"];
        subgraph cluster_prerequisites {
          label="Wait for all of these\\na run by hand gives up after 10min"; style=rounded;
          "prerequisite ring0" [label="ring0\\naddress 10.77.0.11\\nby hand at most 1min\\nno limit at boot"];
          "prerequisite nas" [label="nas\\ntcp nas.example.com:2049\\noptional, stable for 5s\\nat most 10min", style=dashed];
        }
        gate [shape=diamond, label="all are met together"];
        "prerequisite shared" [label="shared\\nmount /srv/shared\\nno limit at boot"];
        "service corosync.service" [shape=component, label="corosync.service\\n3 attempts of 1min 30s\\nready within 3min"];
        "service pacemaker.service" [shape=component, label="pacemaker.service\\n3 attempts of 1min 30s\\nready within 3min"];
        "service pcsd.service" [shape=component, label="pcsd.service\\n3 attempts of 1min 30s\\nready within 3min\\nstarts even if the cluster does not"];
        "prerequisite ring0" -> "prerequisite nas";
        "prerequisite nas" -> gate;
        gate -> "service corosync.service";
        "service corosync.service" -> "service pacemaker.service" [penwidth=2];
        "service pacemaker.service" -> "service pcsd.service" [penwidth=2];
        "prerequisite shared" -> "service pcsd.service" [label="requires"];
      }
      "
    `);
});

test('the special characters of Graphviz are escaped', () => {
  const text = String.raw`
implicit: false
prerequisites:
  data: { path: '/srv/"a\nb" & <c>; }' }
`;
  const dot = renderPlanAsGraphviz(planRun(config(text)), []);
  expect(dot).toContain(String.raw`label="data\npath /srv/\"a\\nb\" &amp; <c>; }\nno limit at boot"`);
});

test('long disk names keep their distinguishing end', () => {
  const disk = '/dev/disk/by-id/dm-uuid-mpath-3624a93704ee7cbd6b1d94f05000110';
  const text = `
implicit: false
prerequisites: { data: { device: ${disk}10 }, log: { device: ${disk}11 }, other: { device: "${disk}/${'x'.repeat(60)}12" } }
`;
  const dot = renderPlanAsGraphviz(planRun(config(text)), []);
  expect(dot).toContain(String.raw`label="data\ndevice\n${disk}10\nno limit at boot"`);
  expect(dot).toContain(String.raw`label="log\ndevice\n${disk}11\nno limit at boot"`);
  expect(dot).toContain(String.raw`${disk}/\n${'x'.repeat(60)}12\nno limit at boot"`);
});

test('without prerequisites the gate comes first', () => {
  const dot = renderPlanAsGraphviz(planRun(config('implicit: false')), []);
  expect(dot).toContain('gate -> "service corosync.service";');
  expect(dot).not.toContain('-> gate');
});

test('muster plan --format dot prints it and nothing else, with the exit status of the findings', async () => {
  const { code, out, err } = await node().run('plan', '--format', 'dot');
  expect([code, err]).toEqual([0, '']);
  expect(out).toMatch(/^digraph muster \{\n[^]*\n\}\n$/);
  expect(out).toContain('"prerequisite ready"');
});
