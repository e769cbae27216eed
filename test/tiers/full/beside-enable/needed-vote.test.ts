/** pacemaker fails on one of the two running nodes of three. The other node needs its vote for quorum. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs } from '../../../harnesses/lab/poll.ts';
import { boot } from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { countStarts, story } from '../../lab/support/journal.ts';

const untilQuorate = until('corosync-quorumtool -s | grep -q "^Quorate: *Yes"');
const failingPacemaker = `${untilQuorate}
if [ -e /run/typed.pid ]; then kill -s INT "$(cat /run/typed.pid)"; fi
exit 1
`;

let lab: Lab;
let peer: LabNode;
let node: LabNode;

const run = (member: LabNode, script: string): Promise<string> =>
  member.execChecked(['sh', '-ec', script], { timeout: minTimeoutMs });

async function expectNodeToVote(): Promise<void> {
  const states = (await node.units('corosync.service', 'pacemaker.service')).map(({ activeState }) => activeState);
  expect(states[0], await story(node)).toBe('active');
  expect(states[1]).not.toBe('active');
  await run(peer, untilQuorate);
}

beforeAll(async () => {
  lab = await Lab.create({ nodes: 3, daemons: 'dummy-pcsd' });
  [peer, node] = [lab.node('n1'), lab.node('n2')];
  await node.write('/root/fail', failingPacemaker);
  await node.write(
    '/etc/systemd/system/pacemaker.service.d/fail.conf',
    '[Service]\nExecStartPre=/bin/sh /root/fail\nRestart=no\n',
  );
  await node.write('/etc/muster/muster.yaml', 'version: 1\n');
  await Promise.all([peer.boot(), node.boot()]);
  await peer.systemctl('start', 'corosync');
  await node.systemctl('enable', 'corosync', 'pacemaker');
});
afterAll(() => lab.down());

it('with systemctl enable, corosync goes on voting', async () => {
  await boot(node);
  await run(node, isIn('pacemaker', 'failed'));
  await expectNodeToVote();
});

it('with muster, it does so after the boot has given up', async () => {
  expect(await node.installMuster()).toMatchObject({ exitCode: 0 });
  await boot(node);
  await run(node, isIn('muster', 'failed'));
  await expectNodeToVote();
  expect(await countStarts(node, 'corosync.service')).toBe(1);
});

it('and after Ctrl-C in a typed run', async () => {
  await node.systemctl('stop', 'corosync');
  const typed = await node.exec(['sh', '-c', 'echo $$ >/run/typed.pid; exec muster up'], { timeout: minTimeoutMs });
  expect(typed.exitCode, typed.stderr).toBe(130);
  await expectNodeToVote();
});

it('and after a stop of a unit that pacemaker requires', async () => {
  const units = unitFiles({
    'store.service': oneshot({ unit: ['Before=pacemaker.service'], install: 'RequiredBy=pacemaker.service' }),
    'locks.service': oneshot({ unit: ['After=corosync.service', 'Before=pacemaker.service'] }),
    'corosync.service.d/slow.conf': `[Service]\nExecStartPost=/bin/sh -c '${until('test -e /run/go')}'\n`,
  });
  for (const [path, text] of Object.entries(units)) await node.write(path, text);
  await node.write('/etc/muster/muster.yaml', 'version: 1\nservices: [corosync, locks, pacemaker]\n');
  await run(node, 'systemctl enable store locks; muster install --refresh');
  await boot(node);
  await run(node, `${untilQuorate}; systemctl stop store; touch /run/go; ${isIn('muster', 'failed')}`);
  await expectNodeToVote();
});
