/** Without a package, muster lies in /usr/local. An enabled node does not need that mount. */
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, bootAndPark, onDummies, parksSoon, sanReturns, waitFor } from '../../lab/support/beside-enable/life.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';

const files = unitFiles({
  'usr-local.mount': `[Unit]
DefaultDependencies=no
Wants=server.service
After=server.service
[Mount]
What=/usr/local
Where=/usr/local
Options=bind,nofail
LazyUnmount=yes
[Install]
WantedBy=local-fs.target
`,
  'server.service': `[Unit]
DefaultDependencies=no
Conflicts=shutdown.target
ConditionPathExists=/srv/no-server
[Service]
Type=oneshot
ExecStart=/bin/sleep infinity
`,
});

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
      {
        title: 'it does not end before the cluster runs',
        steps: ['touch /srv/no-server', boot, waitFor('pacemaker.service', 180_000), 'systemctl stop server'],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
]);
