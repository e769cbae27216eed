/** What package managers do to a node. */
import { boot, bootWithoutSan, sanReturns, start, type Life } from '../life.ts';

const both = ['corosync', 'pacemaker'];
/** The maintainer scripts do the same for the version that is there as for a newer one. */
const install = (...packages: readonly string[]) =>
  `dpkg --install ${packages.map(name => `/opt/packages/${name}_*.deb`).join(' ')}`;

export const packageLives: readonly Life[] = [
  {
    title: 'packages',
    suites: ['bookworm', 'trixie'],
    events: [
      { title: 'a first start', steps: [start], wanted: 'up' },
      { title: 'an upgrade of corosync', steps: [install('corosync')], wanted: 'up' },
      { title: 'an upgrade of pacemaker', steps: [install('pacemaker')], wanted: 'up' },
      { title: 'an upgrade of both', steps: [install(...both)], wanted: 'up' },
      {
        title: 'a purge and an installation of pacemaker',
        steps: ['dpkg --force-depends --purge pacemaker', install('pacemaker')],
        wanted: 'up',
      },
      { title: 'a boot after that', steps: [boot], wanted: 'up' },
    ],
  },
  {
    title: 'packages while muster waits',
    events: [
      {
        title: 'an upgrade of both, and then the SAN',
        steps: [...bootWithoutSan, install(...both), sanReturns],
        wanted: 'up',
      },
      {
        title: 'an upgrade of corosync, and then the SAN',
        steps: [...bootWithoutSan, install('corosync'), sanReturns],
        wanted: 'up',
      },
    ],
  },
  {
    title: 'a remote node',
    units: ['pacemaker_remote.service', 'pcsd.service'],
    arrange: `dpkg --force-depends --purge pacemaker\ndpkg --force-depends --install /opt/packages/pacemaker-remote_*.deb`,
    config: 'version: 1\nservices: [pacemaker_remote, pcsd]\n',
    events: [
      { title: 'a boot', steps: [boot], wanted: 'up' },
      { title: 'an upgrade', steps: [install('pacemaker-remote')], wanted: 'up' },
      { title: 'systemctl disable, and a boot', steps: ['systemctl disable pacemaker_remote', boot], wanted: 'down' },
    ],
  },
];
