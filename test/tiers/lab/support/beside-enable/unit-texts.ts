/** Texts for the units of a site. */

interface Parts {
  /** Lines of [Unit]. */
  readonly unit?: readonly string[];
  readonly start?: string;
  readonly stop?: string;
  readonly install?: string;
}

export function oneshot({
  unit = [],
  start = 'true',
  stop = 'true',
  install = 'WantedBy=multi-user.target',
}: Parts): string {
  const service = [
    'Type=oneshot',
    'RemainAfterExit=yes',
    `ExecStart=/bin/sh -ec '${start}'`,
    `ExecStop=/bin/sh -ec '${stop}'`,
  ];
  return ['[Unit]', ...unit, '[Service]', ...service, '[Install]', install, ''].join('\n');
}

/** Such a unit fails if it runs without pacemaker. It does not pull pacemaker in. */
export function usesClusterAfter(earlier: string, install = 'WantedBy=multi-user.target'): string {
  return oneshot({ unit: [`After=${earlier}`], start: 'systemctl is-active pacemaker', install });
}

/** This unit is inactive once it has run, and a second run in the same boot fails, as `ip route add` does. */
export const runsOnlyOnce = `[Unit]
Before=corosync.service
[Service]
Type=oneshot
ExecStart=/bin/mkdir /run/route
[Install]
RequiredBy=corosync.service
`;

/** Returns the files of units whose states need not be the same on both nodes, or that are not enabled. */
export function unitFiles(units: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(units).map(([unit, text]) => [`/etc/systemd/system/${unit}`, text]));
}
