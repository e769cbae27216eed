/** What happens to pcsd, and what tools restart while muster waits. */
import { expect } from 'vitest';
import { laterByAtMost } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  nothingHasStarted,
  parksSoon,
  sanReturns,
  withMuster,
  type Life,
  type Step,
} from '../life.ts';

/**
 * Decides as needrestart 3.6 does: it evaluates the files of conf.d, and restarts each service that no pattern of
 * override_rc excludes. Its arguments are the services that use a replaced library.
 */
const needrestart = `#!/usr/bin/perl
use strict;
my %nrconf = (override_rc => { qr(^dbus) => 0 });
foreach my $file (sort </etc/needrestart/conf.d/*.conf>) {
  eval do { local (@ARGV, $/) = $file; <> };
  die "Error parsing $file: $@" if $@;
}
foreach my $unit (@ARGV) {
  my ($pattern) = grep { $unit =~ /$_/ } keys %{ $nrconf{override_rc} };
  if (defined $pattern && !$nrconf{override_rc}{$pattern}) { print "deferred $unit\\n"; next }
  system('systemctl', 'restart', $unit) == 0 or die "$unit has not restarted";
  print "restarted $unit\\n";
}
`;

const runNeedrestart: Step = async node => {
  const outdated = ['muster.service', 'muster-fallback.service', 'pcsd.service'];
  expect(await node.execChecked(['perl', '/root/needrestart', ...outdated], { timeout: 120_000 })).toBe(
    'deferred muster.service\ndeferred muster-fallback.service\nrestarted pcsd.service',
  );
};

export const restartLives: readonly Life[] = [
  {
    title: 'restarts, and a pcsd that goes',
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    files: { '/root/needrestart': needrestart },
    // A file that names pcsd asks for more than the default list does.
    config: `${parksSoon}services: [corosync, pacemaker, pcsd]\n`,
    events: [
      {
        title: 'try-restart of the daemons, and then the SAN',
        steps: [
          ...bootAndPark,
          'systemctl try-restart corosync',
          'systemctl try-restart pacemaker',
          nothingHasStarted,
          sanReturns,
        ],
        wanted: 'up',
      },
      {
        title: 'needrestart, and then the SAN',
        steps: [...bootAndPark, withMuster(runNeedrestart), nothingHasStarted, sanReturns],
        wanted: 'up',
      },
      {
        title: 'pcsd is masked, and a boot',
        steps: [sanReturns, 'systemctl mask pcsd', boot],
        wanted: 'up',
        checks: [laterByAtMost(0)],
      },
      {
        title: 'pcs is removed, and a boot',
        steps: ['systemctl unmask pcsd', 'dpkg --force-depends --remove pcs', boot],
        wanted: 'up',
        checks: [laterByAtMost(0)],
      },
    ],
  },
];
