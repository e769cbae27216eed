/** deploy/ansible on a node that takes itself for SLES: Debian's zypper installs the .rpm on it. */
import { execFileSync } from 'node:child_process';
import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { currentRelease } from '../../../../scripts/packages/release.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { openControlNode, packageFile, rollOut } from '../../lab/support/packages/control-node.ts';
import { rpm } from '../../lab/support/packages/package-manager.ts';
import { buildSystemPackage } from '../../lab/support/packages/rpm-system.ts';
import { cluster } from '../../lab/support/site.ts';

const slow = { timeout: 300_000 };

describe('the Ansible role on SLES', () => {
  let lab: Lab;
  let node: LabNode;

  const site = (more: object = {}) => ({
    n1: { muster_package: packageFile(rpm), muster_config: { version: 1 }, ...more },
  });
  const installed = async () => (await node.exec(['rpm', '--query', 'muster'])).stdout;

  beforeAll(async () => {
    lab = await Lab.create({ daemons: 'dummy' });
    node = lab.node('n1');
    await node.boot();
    await node.waitForBoot();
    await node.systemctl('enable', '--now', ...cluster);
    await node.write(
      '/etc/os-release',
      'NAME="SLES"\nVERSION="15-SP4"\nVERSION_ID="15.4"\nID="sles"\nID_LIKE="suse"\n',
    );
    await bringZypper(node);
    await openControlNode(lab);
  }, slow.timeout);

  afterAll(() => lab.down());

  it('installs the .rpm with zypper', slow, async () => {
    const { exitCode, stdout } = await rollOut(lab, site());
    expect(exitCode, stdout).toBe(0);
    expect(await installed()).toContain(`muster-${currentRelease().rpm}-1.`);
    expect((await node.unit('muster.service')).unitFileState).toBe('enabled');
  });

  it('has nothing to do the second time', slow, async () => {
    expect(await rollOut(lab, site())).toMatchObject({ exitCode: 0, changed: { n1: 0 } });
  });

  it('removes it', slow, async () => {
    const { exitCode, stdout } = await rollOut(lab, site({ muster_state: 'absent' }));
    expect(exitCode, stdout).toBe(0);
    expect(await installed()).toContain('package muster is not installed');
  });
});

/** zypper and what it runs. */
const programs = ['/usr/bin/zypper', '/usr/bin/rpmdb2solv', '/usr/bin/repo2solv', '/usr/bin/rpms2solv'];

/** Those of this machine with their libraries, and a database of packages that provides what SLES does. */
async function bringZypper(node: LabNode): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-sles-'));
  try {
    const system = buildSystemPackage(folder, { systemd: '249.11-150400.8', dbus: 'dbus-1', symbols: [31, 30, 13] });
    await copyFile(system, await node.path('/root/system.rpm'));
    // Debian 12 has the database below /root, where zypper does not look.
    await node.write('/etc/rpm/macros', '%_dbpath /var/lib/rpm\n');
    await node.execChecked(['rpm', '--root', '/', '--install', '/root/system.rpm']);
  } finally {
    await rm(folder, { recursive: true });
  }
  const copy = 'mkdir "$0"; ldd "$@" | grep -o "\\s/[^ :]*" | sort -u | xargs cp -Lt "$0" "$@"';
  execFileSync('sh', ['-c', copy, await node.path('/opt/zypper'), ...programs]);
  const start = '#!/bin/sh\nexec /opt/zypper/ld-linux* --library-path /opt/zypper "/opt/zypper/${0##*/}" "$@"\n';
  for (const program of programs) await node.write(program, start, 0o755);
}
