/** A later run finds the daemons running, and goes on waiting for the `requires` of a service. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, type Boot, type BootOptions } from '../../gate/support/boot.ts';

const app = { name: 'app.service', after: [pacemaker] };
const file = `version: 1
prerequisites: { data: { path: /srv/data }, share: { path: /srv/share } }
services: [corosync, pacemaker, { unit: app, requires: [share] }]`;
const inSecondRun = 700_000;

async function runTwice(act: (node: Boot) => void, options: BootOptions = {}): Promise<Report> {
  const node = await lateBy(0, { file, enabled: [app], gated: [app.name], ...options });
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

function shareComes(node: Boot): void {
  node.at(inSecondRun, () => node.world.host.files.put('/srv/share'));
}

test.each<Partial<VirtualUnit>>([{ type: 'notify' }, { type: 'oneshot' }, { type: 'oneshot', stopFails: 'signal' }])(
  'an optional service between the daemons stays down after a stop of its start, as %j',
  async kind => {
    const order = { after: [corosync], before: [pacemaker] };
    const locks = { name: 'locks.service', ...order, stopTakes: 50, starts: [{ takes: 15_000 }], ...kind };
    const withLocks = file.replace('corosync,', 'corosync, { unit: locks, required: false },');
    const stopLocks = (node: Boot): void => {
      node.systemctl(5000, 'stop', locks.name);
      shareComes(node);
    };
    const { outcome, reason } = await runTwice(stopLocks, { file: withLocks, units: [locks] });
    expect([outcome, reason]).toEqual(['degraded', expect.stringMatching(/locks.*somebody has stopped it/)]);
  },
);

test('a restart of pacemaker does not repeat a oneshot that somebody has run during its wait', async () => {
  const options = { enabled: [{ ...app, type: 'oneshot' }], daemons: { pacemaker: { restartAfter: 1000 } } } as const;
  const runByHand = (node: Boot): void => {
    node.at(100_000, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
    node.systemctl(50_000, 'start', app.name);
    shareComes(node);
  };
  const { services } = await runTwice(runByHand, options);
  expect(services.at(-1)).toMatchObject({ state: 'ready', attempts: [] });
});
