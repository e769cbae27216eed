/** What `muster install` and `muster uninstall` say, with a package and without one. */
const folder = '/etc/systemd/system';
const own = [
  'muster-guard.service',
  'muster-unpark.service',
  'muster-stop-order.service',
  'muster.service',
  'muster-gate.service',
];

export const quickGuard = `${folder}/muster-guard.service.d/60-muster.conf`;
export const stopOrder = `${folder}/muster-stop-order.target.d/60-muster.conf`;

/** The units of an installation by hand, in the order in which they are written before the boot unit. */
export const unitFiles = [
  'muster-boot.target',
  'muster-catch-up.service',
  'muster-fallback.service',
  'muster-gate.service',
  'muster-guard.service',
  'muster-once.service',
  'muster-requested.target',
  'muster-stop-order.service',
  'muster-stop-order.target',
  'muster-unpark.service',
  'muster-waiting.target',
  'muster-wanted.target',
  'parked-by-muster@.target',
].map(name => `${folder}/${name}`);

export const scripts = ['/etc/systemd/muster-fallback', '/etc/systemd/muster-guard'];

export const takeover = [
  ...own.map(unit => `enable ${unit}`),
  'write /etc/systemd/system-preset/50-muster.preset (keeps presets from disabling muster)',
  'write /etc/needrestart/conf.d/muster.conf (needrestart leaves a waiting muster alone)',
  `write ${folder}/pcsd.service.d/50-muster.conf (pcsd.service starts pcsd-ruby.service too)`,
  `write ${quickGuard} (without rejoin settings, corosync does not wait for the guard)`,
  `write ${stopOrder} (the stop order)`,
  `write ${folder}/muster.service.d/50-enabled.conf (muster starts the cluster as long as it is enabled)`,
  'reload the unit files of systemd',
];

export const takenBack = [
  ...own.toReversed().map(unit => `disable ${unit}`),
  `remove ${quickGuard}`,
  `remove ${stopOrder}`,
];

export const lastRemovals = [
  'remove /etc/systemd/system-preset/50-muster.preset',
  'remove /etc/needrestart/conf.d/muster.conf',
  `remove ${folder}/pcsd.service.d/50-muster.conf`,
  `remove ${folder}/muster.service.d/50-enabled.conf`,
  'reload the unit files of systemd',
  'delete the record of the installation (/var/lib/muster/install.json)',
  '/etc/muster and the reports in /var/lib/muster stay',
  'from the next boot on, systemd starts the cluster without muster',
];
