/** A later run finds the daemons running, and goes on waiting for the `requires` of a service. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import { lateBy, type Boot } from '../../gate/support/boot.ts';

const app = { name: 'app.service', after: [pacemaker] };
const file = `version: 1
prerequisites: { data: { path: /srv/data }, share: { path: /srv/share } }
services: [corosync, pacemaker, { unit: app, requires: [share] }]`;
const inSecondRun = 700_000;

async function runTwice(act: (node: Boot) => void): Promise<Report> {
  const node = await lateBy(0, { file, enabled: [app], gated: [app.name] });
  act(node);
  expect((await node.run('up')).code).toBe(124);
  return JSON.parse((await node.run('up', '--format', 'json')).out) as Report;
}

test('a stop of pacemaker holds the node', async () => {
  const { outcome, reason } = await runTwice(node => node.systemctl(inSecondRun, 'stop', pacemaker));
  expect([outcome, reason]).toEqual(['held', expect.stringMatching(/^somebody stopped pacemaker/)]);
});

test('the report blames pacemaker for its crash, and not the waiting service', async () => {
  const crash = (node: Boot): void => node.at(inSecondRun, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
  const { outcome, reason } = await runTwice(crash);
  expect([outcome, reason]).toEqual(['failed', expect.stringMatching(/^pacemaker\.service does not work/)]);
});
