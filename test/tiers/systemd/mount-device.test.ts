import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/prerequisites/condition.ts';
import { createMountUnitRules } from '../../../src/prerequisites/kinds/storage/mount.ts';
import { createUnitCondition } from '../../../src/prerequisites/shared/unit/unit-condition.ts';
import { connectSystemd } from '../../../src/system/systemd/dbus/client.ts';
import { suites } from '../../harnesses/lab/debian-tree.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { PrivateManager } from './support/private-manager.ts';

const path = '/srv/data';
const unit = 'srv-data.mount';
const device = 'dev-disk-by\\x2dlabel-data.device';
const check = 'systemd-fsck@dev-sdb.service';
const disk = '/dev/disk/by-label/data';

/** Cluster nodes of the lab know no devices, as containers do not. */
describe.each(suites)('a mount whose device is missing, by the systemd of %s', suite => {
  let manager: PrivateManager;
  let look: () => Promise<Observation>;
  let close: () => void;

  beforeAll(async () => {
    manager = await PrivateManager.start({ suite, scope: 'system' });
    // systemd has device units only where it may write to /sys.
    await manager.exec(['mount', '-o', 'remount,rw', '/sys']);
    await manager.reexec();
    await manager.writeUnit(unit, `[Mount]\nWhat=${disk}\nWhere=${path}\n`);
    const systemd = connectSystemd({ bus: 'system', address: manager.busAddress });
    close = () => systemd.close();
    const ports = { ...createVirtualHost({ otherCommands: () => ({ exitCode: 1 }) }), systemd };
    look = () => createUnitCondition(unit, createMountUnitRules(path), ports).check(new AbortController().signal);
  });
  afterAll(async () => {
    close();
    await manager.stop();
  });

  it('names the device', async () => {
    await manager.daemonReload();
    expect(await look()).toEqual({
      status: 'unmet',
      reason: `${path} is not mounted, because its device ${disk} is not there`,
      hint: `systemd will not mount it by itself; once the device is there: systemctl start ${unit}`,
    });
  });

  it('names the device that a start job waits for', async () => {
    await manager.systemctlChecked('start', '--no-block', unit);
    expect(await look()).toEqual({
      status: 'unmet',
      reason: `${path} is not mounted yet, because its mount waits for the device ${disk}`,
      hint: 'systemd gives up after 90s, or after x-systemd.device-timeout=; see: lsblk',
    });
    await manager.systemctlChecked('stop', unit, device);
  });

  it('names the check of the file system that failed', async () => {
    await manager.writeUnit('systemd-fsck@.service', '[Service]\nType=oneshot\nExecStart=/bin/false\n');
    await manager.writeUnit(
      unit,
      `[Unit]\nRequires=${check}\nAfter=${check}\n[Mount]\nWhat=tmpfs\nWhere=${path}\nType=tmpfs\n`,
    );
    await manager.daemonReload();
    await manager.exec(['systemctl', 'start', unit]);
    expect(await look()).toEqual({
      status: 'unmet',
      reason: `${path} is not mounted, because the check of its file system failed`,
      hint: `see why: journalctl -b -u ${check}; after the repair: systemctl start ${unit}`,
    });
  });
});
