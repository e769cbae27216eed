/** What each exit status means. `muster --help`, the man page and docs/commands.md show this table. */
export const exitStatuses: readonly (readonly [status: string, meaning: string])[] = [
  [
    '0',
    'the services work; a missing prerequisite was optional, skipped, or found missing while the cluster was already running',
  ],
  [
    '1',
    'a service does not work; check: a required prerequisite is unmet, or a * is no pattern; plan: an error was found',
  ],
  ['2', 'wrong usage'],
  ['3', 'held: the node may not join (rejoin guard, or nocluster on the kernel command line)'],
  ['4', 'a required prerequisite or a service is broken, so waiting cannot help'],
  ['75', 'another run is in progress'],
  ['78', 'the prerequisites file is invalid'],
  ['124', 'a deadline passed'],
  ['130, 143', 'interrupted by SIGINT or SIGTERM'],
];
