/** The program of the arm64 package brings up a node of this machine, under emulation. */
import { execFileSync } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { armEmulator, armLibraries } from '../../../../scripts/packages/architectures.ts';
import { root } from '../../../../scripts/packages/description.ts';
import { currentRelease } from '../../../../scripts/packages/release.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { killPcsdSoon, orderBy } from '../../lab/support/site.ts';

const { deb, rpm } = currentRelease('arm64');

describe.runIf(process.arch === 'x64')('the packages for arm64', () => {
  it('name their architecture', () => {
    const ask = (program: string, ...argv: string[]) =>
      execFileSync(program, argv, { cwd: `${root}dist`, encoding: 'utf8' });
    expect(ask('dpkg-deb', '--field', `muster_${deb}_arm64.deb`, 'Architecture')).toBe('arm64\n');
    expect(ask('rpm', '-qp', '--queryformat', '%{ARCH}', `muster-${rpm}-1.aarch64.rpm`)).toBe('aarch64');
  });

  it('have a program that waits, starts the cluster and sees it work', async () => {
    await using lab = await Lab.create();
    const node = lab.node('n1');
    await killPcsdSoon(node);
    await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { ring: { address: 10.77.0.11 } }\n');
    await cp(armEmulator, await node.path('/opt/arm64/qemu'), { dereference: true });
    await cp(`${armLibraries}/lib`, await node.path('/opt/arm64/lib'), { recursive: true, verbatimSymlinks: true });
    await node.boot();
    await node.waitForBoot();
    await node.execChecked(['dpkg-deb', '--extract', `/opt/muster-src/dist/muster_${deb}_arm64.deb`, '/opt/arm64']);

    // The build has emulated another processor.
    const program = ['/opt/arm64/qemu', '-cpu', 'neoverse-n1', '-L', '/opt/arm64', '/opt/arm64/usr/sbin/muster'];
    const { exitCode, stdout, stderr } = await node.exec([...program, 'up', '--format', 'json'], { timeout: 240_000 });
    expect(exitCode, stderr).toBe(0);
    const report = JSON.parse(stdout) as Report;
    expect(report).toMatchObject({ outcome: 'ready', cluster: { quorate: true, dc: 'n1' } });
    expect(orderBy(report, 'requestedMs')).toEqual(['corosync.service', 'pacemaker.service', 'pcsd.service']);
  });
});
