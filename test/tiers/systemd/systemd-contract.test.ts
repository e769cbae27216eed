import { contractSuites, defaultSuite, isFull } from '../../harnesses/lab/debian-tree.ts';
import { describeSystemd } from '../../system/systemd/contract/contract.ts';
import { openRealWorld } from '../../system/systemd/support/real-world.ts';

for (const suite of contractSuites) {
  describeSystemd(`the systemd of ${suite} over D-Bus`, () => openRealWorld(suite));
  if (suite === 'bookworm-backports')
    describeSystemd(`the systemd of ${suite} over dbus-broker`, () => openRealWorld(suite, 'dbus-broker'));
}

if (isFull)
  describeSystemd('a systemd with the signals of 239', () => openRealWorld(defaultSuite, 'as of systemd 239'));
