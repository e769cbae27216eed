import { describe, expect, it } from 'vitest';
import { unitFileTemplates, unitShellScripts } from '../../../src/commands/install/embedded/texts.ts';
import { fillUnitTemplate, packageInstallPaths } from '../../../src/commands/install/layout.ts';
import { rejoinGuardFolder, rejoinGuardUnit } from '../../../src/start/rejoin/crash-records.ts';
import { contractSuites } from '../../harnesses/lab/debian-tree.ts';
import { PrivateManager } from './support/private-manager.ts';

/** What Linux got after the filter sets of systemd 239 were written. glibc falls back to older calls only after ENOSYS. */
const newCalls = 'rseq pidfd_open clone3 close_range openat2 faccessat2 epoll_pwait2 futex_waitv fchmodat2';
const guard = '/etc/systemd/system/muster-guard';
const oldFilter = `[Service]\nSystemCallFilter=~${newCalls}\n`;
const daemon = '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n';
const failsAtFault = 'ExecStop=/bin/sh -c "test ! -e /run/fault"\n';

describe.each(contractSuites)('with a filter that knows no new system calls, on %s', suite => {
  it('the guard tells an orderly stop of the cluster from a failed one', async () => {
    await using manager = await PrivateManager.start({
      suite,
      scope: 'system',
      units: {
        'muster-guard': unitShellScripts['muster-guard']!,
        [rejoinGuardUnit]: fillUnitTemplate(unitFileTemplates[rejoinGuardUnit]!, { ...packageInstallPaths, guard }),
        [`${rejoinGuardUnit}.d/old.conf`]: oldFilter,
        'corosync.service': `[Unit]\nWants=${rejoinGuardUnit}\n${daemon}`,
        'pacemaker.service': `[Unit]\nRequires=corosync.service\nAfter=corosync.service\n${daemon}${failsAtFault}`,
      },
    });
    const marks = async () => (await manager.exec(['ls', rejoinGuardFolder])).stdout.trim();
    for (const [prepare, mark] of [
      ['true', 'clean'],
      ['touch /run/fault', 'running'],
    ] as const) {
      await manager.systemctlChecked('start', 'pacemaker.service');
      expect(await marks(), await manager.log()).toBe('running');
      await manager.exec(['sh', '-c', prepare]);
      await manager.systemctlChecked('stop', 'corosync.service', rejoinGuardUnit);
      expect(await marks(), await manager.log()).toBe(mark);
    }
  });

  it('muster can run systemctl at boot', async () => {
    const filter = [...unitFileTemplates['muster.service']!.matchAll(/^SystemCall.*$/gm)].join('\n');
    const asks = '[Service]\nType=oneshot\nExecStart=/bin/sh -c "systemctl show --property=Version"\n';
    await using manager = await PrivateManager.start({
      suite,
      scope: 'system',
      units: { 'asks.service': `${asks}${filter}\n`, 'asks.service.d/old.conf': oldFilter },
    });
    const { exitCode, stderr } = await manager.systemctl('start', 'asks.service');
    expect([exitCode, stderr], await manager.log()).toEqual([0, '']);
  });
});
