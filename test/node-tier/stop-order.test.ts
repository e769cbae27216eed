import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { poll } from '../lab/poll.ts';
import { Lab } from '../lab/lab.ts';
import type { LabNode } from '../lab/lab-node.ts';
import {
  addUnit,
  awaitBootRun,
  clusterWasNeverStarted,
  deploy,
  dropIn,
  enable,
  readReport,
} from '../lab-tier/support/site.ts';
import { entries, story } from '../lab-tier/support/story.ts';
import { useNode } from './support/use-node.ts';

const config = `version: 1
prerequisites:
  storage: { unit: storage.service }
`;
const storage = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/touch /run/storage
ExecStop=/bin/rm /run/storage
[Install]
WantedBy=multi-user.target
`;
/** A resource on that storage, which pacemaker stops: it takes 2 s, and fails when the storage is gone by then. */
const stopResource = `#!/bin/sh
sleep 2
[ -e /run/storage ] && echo stopped >>/var/log/resource || echo storage gone >>/var/log/resource
`;

describe('a power-off with a resource that takes its time to stop', () => {
  let lab: Lab;
  let node: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await deploy(node, { config });
    await addUnit(node, 'storage.service', storage);
    await node.write('/opt/stop-resource', stopResource, 0o755);
    await dropIn(node, 'pacemaker.service', '[Service]\nExecStop=/opt/stop-resource\n');
    await node.boot();
    await awaitBootRun(node);
  });
  afterAll(() => lab.down());

  it('takes its storage away while it stops, when nothing orders the two; the report warned of that', async () => {
    const { findings } = await readReport(node);
    const found = findings.find(({ code }) => code === 'stop-order');
    expect(found?.message).toContain('storage.service');
    expect(found?.remedy).toContain('muster plan --fix');
    await node.poweroff();
    expect(await node.read('/var/log/resource')).toBe('storage gone\n');
    expect(await stopped(node, 'storage.service')).toBeLessThan(await stopped(node, 'pacemaker.service'));
  });

  it('leaves it its storage until Pacemaker has stopped, once muster plan --fix has written the order', async () => {
    await node.write('/var/log/resource', '');
    await node.boot();
    await awaitBootRun(node);
    const fixed = await node.muster(['plan', '--fix']);
    expect(fixed.exitCode, fixed.stderr).toBe(0);
    expect(fixed.stdout).not.toContain('stop-order');
    await node.poweroff();
    expect(await node.read('/var/log/resource')).toBe('stopped\n');
    expect(await stopped(node, 'storage.service')).toBeGreaterThan(await stopped(node, 'pacemaker.service'));
  });
});

describe('units that are optional or only in the stop order', () => {
  let node: LabNode;
  const oneshot = (start: string) => `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=${start}\n`;
  useNode(made => (node = made), {
    config: `version: 1
stopAfterPacemaker: [sap, hangs, after-boot]
prerequisites:
  storage: { unit: storage.service, required: false, timeout: 1min }
`,
    prepare: async made => {
      await addUnit(made, 'storage.service', storage);
      await addUnit(made, 'after-boot.service', `[Unit]\nAfter=multi-user.target\n${oneshot('/bin/true')}`);
      await made.write('/etc/systemd/system/sap.service', oneshot('/bin/true'));
      await made.write('/etc/systemd/system/hangs.service', oneshot('/bin/sleep infinity'));
      await made.write('/opt/stop-resource', stopResource, 0o755);
      await dropIn(made, 'pacemaker.service', '[Service]\nExecStop=/opt/stop-resource\n');
    },
  });

  it('hold corosync back only while they have a job, and stop after pacemaker', async () => {
    await node.muster(['plan', '--fix']);
    await enable(node, 'muster.service');
    await enable(node, 'hangs.service');
    await node.poweroff();
    await node.boot();
    await poll('muster waits for the job', 60_000, async () =>
      /jobs that come first.*hangs/.test(await node.journal('muster.service')),
    );
    expect(await clusterWasNeverStarted(node)).toBe(true);
    await node.systemctl('stop', 'hangs.service');
    await awaitBootRun(node);
    expect((await readReport(node)).outcome).toBe('ready');
    await node.systemctl('start', 'sap.service');
    await node.poweroff();
    for (const unit of ['storage.service', 'sap.service'])
      expect(await stopped(node, unit)).toBeGreaterThan(await stopped(node, 'pacemaker.service'));
  });

  it('do not keep the node down if their start never ends', async () => {
    await node.write('/etc/muster/muster.d/short.yaml', 'deadline: 2s\nimplicit: false\n');
    await node.boot();
    await node.waitForUnit('muster.service');
    const { outcome, findings } = await readReport(node);
    expect(outcome).toMatch(/^(?:ready|degraded)$/);
    expect(findings.map(({ code }) => code)).toContain('job-given-up');
  });
});

/** When systemd said that a unit was stopped, in the newest boot. */
async function stopped(node: LabNode, unit: string): Promise<number> {
  const told = await entries(node, '_PID=1', `UNIT=${unit}`);
  const last = told.findLast(({ message }) => message.startsWith('Stopped '));
  if (last === undefined) throw new Error(`${unit} was not stopped\n${await story(node)}`);
  return last.at;
}
