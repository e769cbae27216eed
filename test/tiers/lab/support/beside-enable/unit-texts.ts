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
