import { expect, test } from 'vitest';
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../../../src/cluster/unit-names.ts';
import {
  daemonsEnabledFlagPath,
  enablementSymlinkPath,
  isClusterDisabled,
} from '../../../src/start/gate/cluster-enabled.ts';
import { installRecordPath, musterServiceUnit } from '../../../src/system/muster-units.ts';
import { createWorld } from '../support/world.ts';

interface Case {
  readonly services?: readonly string[];
  readonly linked?: readonly string[];
  readonly hasMark?: boolean;
  /** The files that install.json lists. */
  readonly recorded?: readonly string[];
  readonly unitFileState?: string;
  readonly diskFails?: boolean;
}

test.each<[string, boolean, Case]>([
  ['both daemons are disabled', true, {}],
  ['only pacemaker is disabled, as crmsh does it', true, { linked: [corosync] }],
  ['only corosync is disabled', false, { linked: [pacemaker] }],
  ['pacemaker is enabled for another target', false, { unitFileState: 'enabled' }],
  ['muster 0.1.0 has disabled the daemons', false, { hasMark: false, recorded: [] }],
  ['systemctl revert has removed the flag', true, { hasMark: false, recorded: [daemonsEnabledFlagPath] }],
  ['the disk cannot be read', false, { diskFails: true }],
  ['corosync is the only daemon, and disabled', true, { services: [corosync], linked: [pacemaker] }],
  ['an enabled pacemaker starts the only daemon', false, { services: [corosync], unitFileState: 'enabled' }],
  ['corosync is the only daemon, and enabled', false, { services: [corosync], linked: [corosync] }],
  ['pacemaker_remote is disabled', true, { services: [pacemakerRemote], linked: [pacemaker] }],
  ['the file has no daemon', false, { services: [pcsd] }],
])('if %s, the answer is %s', async (_, isDisabled, setup) => {
  const { services = [corosync, pacemaker], linked = [], hasMark = true, unitFileState = 'disabled' } = setup;
  const units = [{ name: pacemakerRemote }];
  const { host, ports } = createWorld({
    needs: {},
    daemons: { pacemaker: { unitFileState } },
    units,
    cluster: {},
    cmdline: '',
  });
  await Promise.all(
    [daemonsEnabledFlagPath, ...services.map(enablementSymlinkPath)].map(path => host.files.remove(path)),
  );
  if (hasMark) host.files.put(daemonsEnabledFlagPath);
  const files = (setup.recorded ?? []).map(path => ({ path }));
  host.files.put(installRecordPath, { text: JSON.stringify({ complete: true, files }) });
  host.files.put(enablementSymlinkPath(musterServiceUnit));
  if (setup.diskFails) host.files.fail(daemonsEnabledFlagPath, 'input/output error');
  // These links point at nothing, and count all the same.
  for (const unit of linked) host.files.put(enablementSymlinkPath(unit), { type: 'symlink', target: '/gone' });
  expect(await isClusterDisabled({ services: services.map(unit => ({ unit })) }, ports)).toBe(isDisabled);
});
