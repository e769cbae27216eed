/** Every exit status of muster, and what it means. */

export const exitStatus = {
  success: 0,
  failure: 1,
  /** The command line is wrong. */
  usage: 2,
  /** muster holds the node back after a crash, or the kernel command line has `nocluster`. */
  held: 3,
  /** A required prerequisite or a service needs a repair. */
  broken: 4,
  /** Another run is in progress. sysexits.h calls this EX_TEMPFAIL. */
  inProgress: 75,
  /** The prerequisites file is invalid. sysexits.h calls this EX_CONFIG. */
  invalidFile: 78,
  /** A deadline passed. timeout(1) uses the same status. */
  late: 124,
  /** A shell reports SIGINT as 128 plus its number. */
  sigint: 130,
  /** A shell reports SIGTERM as 128 plus its number. muster uses this for every interruption except SIGINT. */
  sigterm: 143,
} as const;

/**
 * The exit statuses of `muster status --check`, which follow the convention of Nagios plugins and not muster's usual
 * statuses.
 */
export const nagiosExitStatus = { OK: 0, WARNING: 1, CRITICAL: 2, UNKNOWN: 3 } as const;

/** The meaning of each exit status. `muster --help`, the man page and docs/commands.md show this table. */
export const exitStatusMeanings: readonly (readonly [status: string, meaning: string])[] = [
  [
    '0',
    'the services work; a missing prerequisite was optional, skipped, or found missing while the cluster was already running',
  ],
  [
    '1',
    'a service does not work; check: a required prerequisite is unmet, or a name has a *, which muster does not expand; plan: an error was found',
  ],
  ['2', 'wrong usage'],
  ['3', 'held: the node may not join (rejoin guard, nocluster, or somebody has stopped it)'],
  ['4', 'a required prerequisite or a service is broken and needs a repair'],
  ['75', 'another run is in progress'],
  ['78', 'the prerequisites file is invalid'],
  ['124', 'a deadline passed; at boot also any other wait that goes on, so that systemd starts muster again'],
  ['130, 143', 'interrupted by SIGINT or SIGTERM'],
];
