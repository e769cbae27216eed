/** While the boot waits, systemd keeps every order around the cluster, no matter who requests a unit. */
import { expect } from 'vitest';
import { minTimeoutMs, poll } from '../../../../../harnesses/lab/poll.ts';
import { bootWaits, expectBootWaits, hasJob } from '../../boot-phases.ts';
import { dropIn } from '../../site.ts';
import { onBoth, startInOrder, startsOnce, waitsFor } from '../checks.ts';
import {
  boot,
  debian12And13,
  sanReturns,
  start,
  waitFor,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, runsOnlyOnce, unitFiles, usesClusterAfter } from '../unit-texts.ts';

const app = usesClusterAfter('pacemaker.service');

const enabled = {
  'route.service': runsOnlyOnce,
  'cloud-init.target': '[Unit]\nAfter=multi-user.target\n[Install]\nWantedBy=multi-user.target\n',
  'cloud-final.service': usesClusterAfter('multi-user.target', 'WantedBy=cloud-init.target'),
  'web.service': oneshot({ unit: ['After=remote-fs.target'], start: 'mountpoint /srv/www' }),
  'guests.socket': '[Socket]\nListenStream=/run/guests.socket\n[Install]\nWantedBy=sockets.target\n',
  'scripted.service': app,
  'boot-script.service': oneshot({ start: 'systemctl start scripted; systemctl is-active scripted' }),
  'watched.service': app,
  'upheld.service': app,
  'upholder.service': oneshot({ unit: ['Upholds=upheld.service'] }),
};

const onRequest = {
  'guests.service': '[Unit]\nAfter=pacemaker.service\n[Service]\nExecStart=/bin/sleep infinity\n',
  'timed.service': app,
  'timed.timer': '[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms\n',
  'agent.service': oneshot({ start: 'systemctl is-active watched || systemctl start --no-block watched' }),
  // A job of its own would keep the system in the state `starting`.
  'rolling-reboot.service': `[Service]
RemainAfterExit=yes
ExecStart=/bin/sh -c 'systemctl is-system-running --wait; systemctl is-active pacemaker >/run/rolling-reboot-saw'
`,
};

/** With a corosync that is slow to start, the requests meet a queued cluster on the other node too. */
const bootBothIntoWait: readonly Step[] = [
  async (node, way) => {
    const slow = `[Service]\nTimeoutStartSec=1h\nExecStartPre=/bin/sh -c 'until [ -e /srv/san ]; do sleep 0.2; done'\n`;
    if (way === 'enable') await dropIn(node, 'corosync.service', slow);
  },
  'rm /srv/san',
  boot,
  (node, way) => (way === 'muster' ? bootWaits.reach(node) : node.waitForUnit('corosync.service', 'activating')),
];

const requestUnits: readonly Step[] = [
  'systemctl start rolling-reboot agent timed.timer; nc -zU /run/guests.socket',
  async node => {
    for (const unit of ['guests.service', 'timed.service'])
      await poll(`${unit} is queued`, minTimeoutMs, () => hasJob(node, unit));
  },
];

const rollingRebootSawCluster: Check = onBoth(async (node, which) => {
  await poll('the wait has returned', minTimeoutMs, async () => (await node.unit('rolling-reboot')).mainPid === 0);
  expect(await node.read('/run/rolling-reboot-saw'), which).toBe('active\n');
});

function onceAfterPacemaker(unit: string): Check[] {
  return [startInOrder('pacemaker', unit), startsOnce(unit)];
}

function inThatBoot(title: string, ...checks: readonly Check[]): Event {
  return { title: `in that boot, ${title}`, steps: [], wanted: 'up', checks };
}

/** pacemaker.service is active before pacemaker answers. */
const setStandby = (value: 'on' | 'off'): string => `until crm_standby --node n1 --update ${value}; do sleep 0.5; done`;

export const keptOrderLives: readonly Life[] = [
  {
    title: 'orders while the boot waits',
    suites: debian12And13,
    lab: { daemons: 'dummy' },
    config: configFor(bootWaits),
    site: enabled,
    files: unitFiles(onRequest),
    arrange: `echo 'tmpfs /srv/www tmpfs _netdev,x-systemd.requires=pacemaker.service 0 0' >/etc/fstab
      systemctl enable remote-fs.target`,
    events: [
      {
        title: 'a late SAN, for which multi-user.target waits',
        steps: [...bootBothIntoWait, ...requestUnits, withMuster(expectBootWaits), sanReturns],
        wanted: 'up',
        checks: [startInOrder('corosync', 'pacemaker', 'multi-user.target')],
        quick: true,
      },
      inThatBoot('a client connects to the socket of a unit', ...onceAfterPacemaker('guests.service')),
      inThatBoot('a script of cloud-init uses the cluster', ...onceAfterPacemaker('cloud-final.service')),
      inThatBoot(
        'a boot script starts a unit and continues',
        ...onceAfterPacemaker('scripted.service'),
        startsOnce('boot-script.service'),
        startInOrder('boot-script'),
      ),
      inThatBoot('an agent starts a unit that is not active', ...onceAfterPacemaker('watched.service')),
      inThatBoot('a rolling reboot waits until the system runs', rollingRebootSawCluster),
      inThatBoot(
        'a web server follows a mount that requires pacemaker',
        startInOrder('pacemaker', 'srv-www.mount', 'remote-fs.target', 'web'),
        startsOnce('web.service'),
      ),
      inThatBoot('a timer starts a unit', ...onceAfterPacemaker('timed.service')),
      inThatBoot('one unit upholds another', ...onceAfterPacemaker('upheld.service')),
      inThatBoot('corosync requires a oneshot that has finished', startsOnce('route.service')),
      {
        title: 'corosync requires that oneshot in a boot without a wait',
        steps: [boot],
        wanted: 'up',
        checks: [startsOnce('route.service')],
      },
    ],
  },
  {
    title: 'a node in standby',
    lab: { daemons: 'dummy-pcsd' },
    config: configFor(bootWaits),
    site: {
      'end-standby.service': oneshot({
        unit: ['After=multi-user.target'],
        start: `systemctl is-active pacemaker; ${setStandby('off')}`,
      }),
    },
    events: [
      {
        title: 'a unit after multi-user.target ends standby although the SAN is late',
        steps: [
          start,
          withMuster(waitFor('muster.service')),
          'until crm_mon -1 | grep Online; do sleep 0.5; done',
          setStandby('on'),
          ...bootInto(bootWaits),
          sanReturns,
        ],
        wanted: 'up',
        checks: [
          ...onceAfterPacemaker('end-standby.service'),
          onBoth(async (node, which) =>
            expect(await node.execChecked(['crm_standby', '--node', 'n1', '--query']), which).toContain('off'),
          ),
        ],
      },
    ],
  },
  {
    title: 'an optional wait in the file of init',
    lab: { daemons: 'dummy' },
    config: 'version: 1\n',
    site: { 'last.service': usesClusterAfter('multi-user.target') },
    // A node of the lab may not set the clock, so systemd skips chrony.
    arrange: 'systemctl enable chrony',
    events: [
      {
        title: 'a unit after multi-user.target uses the cluster although the time server is away',
        steps: [
          withMuster('muster init --force'),
          // init gives 1 s to a clock that is missing already, and 10 s on a node whose time server goes away later.
          withMuster("sed -i 's/timeout: 1s/timeout: 10s/' /etc/muster/muster.yaml"),
          boot,
        ],
        wanted: 'up',
        checks: [...onceAfterPacemaker('last.service'), waitsFor(10)],
      },
    ],
  },
];
