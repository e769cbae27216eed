import { listLeafSpecs } from '../../../src/prerequisites/spec.ts';
import { mountUnitName } from '../../../src/system/systemd/unit-name.ts';
import { up, type Setup } from '../../advice/next-boot/support/running-node.ts';
import type { FakeUnit } from '../../advice/support/fake-systemd.ts';
import { config } from '../../advice/support/node.ts';
import { tracking } from '../../prerequisites/explanations/clock.ts';

/** A running node that has booted with this file, and has each thing in it in the usual way. */
export function fittingNode(text: string): Setup {
  const file = text.replace(/^version: 1$/m, '');
  const leaves = config(file).prerequisites.flatMap(({ spec }) => listLeafSpecs(spec));
  const files: Record<string, string> = { '/etc/fstab': '', '/proc/1/mountinfo': '' };
  const units: Record<string, FakeUnit> = {};
  const links: Record<string, string[]> = { eth0: [] };
  const enabled = ['chrony.service'];
  const started = leaves.flatMap(({ kind, settings }) => (kind === 'unit' && settings.start ? settings.unit : []));

  for (const { kind, settings } of leaves) {
    if (kind === 'address') links['eth0']?.push(settings.address);
    if (kind === 'link') links[settings.link] = [];
    if (kind === 'device') files[settings.device] = '';
    if (kind === 'path') files[settings.type === 'directory' ? `${settings.path}/file` : settings.path] = '';
    if (kind === 'iscsi') Object.assign(files, loggedIn);
    // The cluster runs what must be inactive at boot.
    if (kind === 'unit') units[settings.unit] = { ...up, unitFileState: 'disabled' };
    if (kind === 'unit' && settings.state === 'active' && !settings.start) enabled.push(settings.unit);
    if (kind === 'mount') {
      const { mount, fstype = 'xfs', options = [] } = settings;
      const unit = mountUnitName(mount) ?? '';
      files['/etc/fstab'] += `nas:/x ${mount} ${fstype} ${started.includes(unit) ? 'noauto' : '_netdev'} 0 0\n`;
      files['/proc/1/mountinfo'] += `1 0 0:1 / ${mount} rw - ${fstype} nas:/x ${['rw', ...options].join()}\n`;
      units[unit] = up;
    }
  }
  return {
    file,
    files,
    units,
    links,
    enabled,
    lastBoot: 'met',
    commands: { timedatectl: { stdout: 'yes' }, chronyc: tracking('0.001') },
  };
}

const loggedIn = {
  '/etc/iscsi/nodes/iqn.san/10.9.0.1,3260,1/default': 'node.startup = automatic\n',
  '/sys/class/iscsi_session/session1/state': 'LOGGED_IN',
  '/sys/class/iscsi_session/session1/device/target1:0:0/1:0:0:1/block/sdb': '',
};
