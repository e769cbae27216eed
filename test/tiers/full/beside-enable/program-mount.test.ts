/** muster needs /var/lib/muster, and without a package /usr/local. An enabled node needs neither mount. */
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  type Event,
} from '../../lab/support/beside-enable/life.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';

const bindMount = (path: string): string => `[Unit]
DefaultDependencies=no
Wants=server.service
After=server.service
[Mount]
What=${path}
Where=${path}
Options=bind,nofail
LazyUnmount=yes
[Install]
WantedBy=local-fs.target
`;

const files = unitFiles({
  'usr-local.mount': bindMount('/usr/local'),
  'server.service': `[Unit]
DefaultDependencies=no
Conflicts=shutdown.target
ConditionPathExists=/srv/no-server
[Service]
Type=oneshot
ExecStart=/bin/sleep infinity
`,
});

const neverEnds: Event = {
  title: 'it does not end before the cluster runs',
  steps: ['touch /srv/no-server', boot, waitFor('pacemaker.service', 180_000), 'systemctl stop server'],
  wanted: 'up',
  fallsBack: true,
};

compareBesideEnable([
  {
    ...onDummies,
    title: 'a mount of /usr/local',
    config: parksSoon,
    files,
    arrange: 'systemctl enable usr-local.mount',
    events: [
      {
        title: 'it is stopped while muster waits',
        steps: [...bootAndPark, 'systemctl is-active usr-local.mount && systemctl stop usr-local.mount', sanReturns],
        wanted: 'up',
      },
      neverEnds,
    ],
  },
  {
    ...onDummies,
    title: 'a mount of /var/lib/muster',
    files: { ...files, ...unitFiles({ 'var-lib-muster.mount': bindMount('/var/lib/muster') }) },
    arrange: 'systemctl enable var-lib-muster.mount',
    events: [neverEnds],
  },
]);
