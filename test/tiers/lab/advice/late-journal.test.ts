import { describe, expect, it } from 'vitest';
import { suites } from '../../../harnesses/lab/debian-tree.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { deploy, upByHand } from '../support/site.ts';

const config = 'version: 1\nimplicit: false\nservices: [{ unit: corosync, attempts: 1 }, pacemaker]\n';

/** journald is frozen until this stand-in has failed, as it can be for a moment on a busy node. */
const sbd = (logs: string): string => `[Unit]
Before=corosync.service
OnFailure=thaw.service
[Service]
Type=forking
ExecStartPre=pkill -STOP systemd-journal
ExecStart=sh -c '! ${logs} Opening device /dev/sbd failed'
[Install]
RequiredBy=corosync.service
`;

describe.each(pickSuitesForTurn(suites))('the late journal of %s hides no cause', suite => {
  it.each([
    ['on standard output', 'echo'],
    ['by syslog', 'logger -t sbd'],
  ])('that a process logs %s before it exits', async (_, logs) => {
    await using lab = await Lab.create({ suite, daemons: 'dummy' });
    const node = lab.node('n1');
    await deploy(node, { config, atBoot: false });
    await node.write('/etc/systemd/system/sbd.service', sbd(logs));
    await node.write('/etc/systemd/system/thaw.service', '[Service]\nExecStart=pkill -CONT systemd-journal\n');
    await node.boot();
    await node.waitForBoot();
    await node.execChecked(['systemctl', 'enable', 'sbd']);

    const { report } = await upByHand(node, config);
    expect(report.diagnosis?.cause?.code, JSON.stringify(report.diagnosis, null, 1)).toBe('sbd-device');
    expect(report.reason).toContain('it needs a unit that did not start: sbd.service (failed)');
  });
});
