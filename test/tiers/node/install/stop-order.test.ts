import { describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { installAtBoot } from '../../lab/support/deploy.ts';
import { readJournalEntries, story } from '../../lab/support/journal.ts';
import { addUnit, awaitBootRun, dropIn, enable, readFindings, readReport } from '../../lab/support/site.ts';
import { useNode } from '../support/use-node.ts';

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
  let node: LabNode;
  useNode(made => (node = made), {
    atBoot: true,
    prepare: async off => {
      await addUnit(off, 'storage.service', storage);
      await off.write('/opt/stop-resource', stopResource, 0o755);
      await dropIn(off, 'pacemaker.service', '[Service]\nExecStop=/opt/stop-resource\n');
    },
  });

  it('takes its storage away while it stops, if the file has changed since muster ran; muster plan warns of that', async () => {
    await awaitBootRun(node);
    await node.write('/etc/muster/muster.yaml', config);
    const found = (await readFindings(node)).find(({ code }) => code === 'stop-order');
    expect(found?.message).toContain('storage.service');
    expect(found?.remedy).toContain('muster plan --fix');
    await node.poweroff();
    expect(await node.read('/var/log/resource')).toBe('storage gone\n');
    expect(await stopped(node, 'storage.service')).toBeLessThan(await stopped(node, 'pacemaker.service'));
  });

  it('leaves it its storage until pacemaker has stopped, because the next run writes the order', async () => {
    await node.write('/var/log/resource', '');
    await node.boot();
    await awaitBootRun(node);
    expect((await readFindings(node)).map(({ code }) => code)).not.toContain('stop-order');
    await node.poweroff();
    expect(await node.read('/var/log/resource')).toBe('stopped\n');
    expect(await stopped(node, 'storage.service')).toBeGreaterThan(await stopped(node, 'pacemaker.service'));
  });

  it('writes the order again before a restart by hand, but does not delay the restart after a crash', async () => {
    const order = '/etc/systemd/system/muster-stop-order.target.d/60-muster.conf';
    const waitForRestart = `until [ "$(systemctl show -P NRestarts pacemaker)" = 1 ]; do sleep 0.2; done`;
    await node.boot();
    await awaitBootRun(node);
    await node.execChecked(['sh', '-ec', `echo After=old.service >>${order}; systemctl kill -s KILL pacemaker`]);
    await node.execChecked(['sh', '-c', waitForRestart]);
    await node.waitForUnit('pacemaker.service');
    expect(await node.read(order)).toContain('old.service');
    await node.waitForUnit('muster-stop-order.service');
    await node.systemctl('restart', 'pacemaker.service');
    expect(await node.read(order)).not.toContain('old.service');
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

  it('stop after a pacemaker that was running before muster plan --fix, also without muster install', async () => {
    await node.systemctl('start', 'pacemaker.service', 'sap.service');
    const fixed = await node.muster(['plan', '--fix']);
    expect(fixed.exitCode, fixed.stderr).toBe(0);
    await node.poweroff();
    for (const unit of ['storage.service', 'sap.service'])
      expect(await stopped(node, unit)).toBeGreaterThan(await stopped(node, 'pacemaker.service'));
  });

  it('delay no start, even if their own start never ends', async () => {
    await installAtBoot(node);
    await enable(node, 'hangs.service');
    await node.boot();
    await awaitBootRun(node);
    expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
    expect(await node.unit('hangs.service')).toMatchObject({ activeState: 'activating' });
    expect(await node.unit('muster-stop-order.target')).toMatchObject({ activeState: 'active' });
  });
});

/** When systemd said that a unit was stopped, in the newest boot. */
async function stopped(node: LabNode, unit: string): Promise<number> {
  const logged = await readJournalEntries(node, '_PID=1', `UNIT=${unit}`);
  const last = logged.findLast(({ message }) => message.startsWith('Stopped '));
  if (last === undefined) throw new Error(`${unit} was not stopped\n${await story(node)}`);
  return last.at;
}
