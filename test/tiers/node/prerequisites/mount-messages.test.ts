import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { deploy } from '../../lab/support/site.ts';

const fstab = `tmpfs /srv/noauto tmpfs noauto 0 0
tmpfs /srv/taken tmpfs nofail 0 0
/srv/no.img /srv/failed ext4 loop,nofail 0 0
`;
const mounted = (where: string) => `[Mount]\nWhat=tmpfs\nWhere=${where}\n`;
const names = ['noauto', 'taken', 'failed', 'added', 'unread', 'own', 'skipped', 'masked'];

describe('muster check of a mount on a real node says what is missing, why it does not come by itself and what to do', () => {
  let lab: Lab;
  let node: LabNode;
  let lines: Readonly<Record<string, string>>;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    const entries = names.map(name => `  ${name}: { mount: /srv/${name} }\n`);
    const prerequisites = `${entries.join('')}  shm: { mount: /dev/shm }\n`;
    await deploy(node, { config: `version: 1\nimplicit: false\nprerequisites:\n${prerequisites}`, atBoot: false });
    await node.write('/etc/fstab', fstab);
    const folder = '/etc/systemd/system';
    await node.write(`${folder}/srv-own.mount`, mounted('/srv/own'));
    await node.write(`${folder}/srv-skipped.mount`, `[Unit]\nConditionPathExists=/never\n${mounted('/srv/skipped')}`);
    await node.write(`${folder}/local-fs.target.d/pull.conf`, '[Unit]\nWants=srv-skipped.mount\n');
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('mask', 'srv-masked.mount');
    await node.write('/etc/fstab', `${fstab}tmpfs /srv/added tmpfs nofail 0 0\n`);
    await node.systemctl('daemon-reload');
    await node.write('/etc/fstab', `${fstab}tmpfs /srv/unread tmpfs nofail 0 0\n`);
    await node.execChecked(['umount', '/srv/taken']);
    await node.systemctl('start', 'srv-skipped.mount');
    const { stdout } = await node.muster(['check', '--format', 'json']);
    const { prerequisites: seen } = JSON.parse(stdout) as {
      prerequisites: readonly { name: string; status: string; reason: string; hint?: string }[];
    };
    lines = Object.fromEntries(
      seen.map(({ name, status, reason, hint = '' }) => [name, `${status} ${reason}; ${hint}`]),
    );
  });
  afterAll(() => lab.down());

  it.each([
    ['noauto', /^unmet .* is in \/etc\/fstab with noauto, .*systemctl start srv-noauto\.mount$/],
    ['taken', /^unmet .* has been unmounted; .*systemctl start srv-taken\.mount$/],
    ['failed', /^unmet \/srv\/failed could not be mounted; .*systemctl restart srv-failed\.mount$/],
    ['added', /^unmet .*local-fs\.target gave up mounting it, or it was added after the boot/],
    ['unread', /^unmet .* has no line in \/etc\/fstab .*systemctl daemon-reload/],
    ['own', /^unmet .*no other unit pulls it in, .*systemctl start srv-own\.mount$/],
    ['skipped', /^unmet .* condition \(ConditionPathExists=\/never\); .*systemctl start srv-skipped\.mount$/],
    ['masked', /^broken .*srv-masked\.mount is masked; .*systemctl unmask srv-masked\.mount$/],
    ['shm', /^met \/dev\/shm is mounted \(tmpfs\)/],
  ])('%s', (name, expected) => {
    expect(lines[name]).toMatch(expected);
  });
});
