/** What keeps muster from running, or only looks as if it would. */
import { executable } from '../../../../../harnesses/lab/lab-node.ts';
import { poll } from '../../../../../harnesses/lab/poll.ts';
import { faultMark, laterByAtMost, startInOrder, stepsInAfter } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  debian12And13,
  nothingHasStarted,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { oneshot } from '../unit-texts.ts';

export const program = '/usr/local/sbin/muster';
export const cutShort = `rm -f ${program}; head -c 50m ${executable} >${program}; chmod +x ${program}`;
const signal = (name: string) => `systemctl kill --kill-who=main --signal=${name} muster`;

const site = {
  'after.service': oneshot({ unit: ['After=pacemaker.service'] }),
  'requires.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }),
};
const inTheirOrder = ['after', 'requires'].map(unit => startInOrder('corosync', 'pacemaker', unit));

function cannotRun(title: string, ...steps: readonly Step[]): Event {
  return { title, steps, wanted: 'up', fallsBack: true, checks: [stepsInAfter(15), ...inTheirOrder] };
}

const secondAttemptGivesSigns: Step = async node =>
  await poll(
    'a later invocation has written a heartbeat',
    0,
    async () => {
      const { restarts, invocationId } = await node.unit('muster.service');
      const heartbeat = await node.read('/run/muster/life').catch(() => '');
      return restarts > 0 && heartbeat.startsWith('alive') && heartbeat.includes(invocationId);
    },
    200,
  );

export const damageLives: readonly Life[] = [
  {
    title: 'a damaged program',
    config: parksSoon,
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    site,
    install: `${executable} install`,
    events: [
      cannotRun(
        'it is cut short while muster waits',
        ...bootAndPark,
        withMuster(`${cutShort}; touch ${faultMark}; ${signal('KILL')}`),
      ),
      cannotRun('it is cut short', withMuster(cutShort), sanReturns, boot),
      cannotRun('it is empty', withMuster(`: >${program}`), boot),
      cannotRun('it is missing', withMuster(`rm ${program}`), boot),
      cannotRun('it is not executable', withMuster(`install -m 644 ${executable} ${program}`), boot),
      cannotRun(
        'DefaultLimitAS=1G',
        withMuster(`chmod +x ${program}`),
        'echo DefaultLimitAS=1G >>/etc/systemd/system.conf',
        boot,
      ),
      {
        title: 'a boot after the repair',
        steps: ["sed -i '/^DefaultLimitAS/d' /etc/systemd/system.conf", boot],
        wanted: 'up',
        checks: [laterByAtMost(0), ...inTheirOrder],
      },
    ],
  },
];

const readOnlyState = oneshot({
  unit: ['DefaultDependencies=no', 'After=local-fs.target', 'Before=sysinit.target'],
  start: 'rm -rf /var/lib/muster; mount --bind -o ro /var/lib /var/lib',
  install: 'WantedBy=sysinit.target',
});

const crashWithoutPause = `
  install /root/crash ${program}
  mkdir -p /etc/systemd/system/muster.service.d
  printf '[Service]\\nRestartSec=0\\n' >/etc/systemd/system/muster.service.d/no-pause.conf`;

export const lossLives: readonly Life[] = [
  {
    title: 'lost files',
    config: parksSoon,
    suites: debian12And13,
    lab: { daemons: 'dummy' },
    site,
    files: { '/etc/systemd/system/read-only.service': readOnlyState },
    events: [
      {
        title: '/var/lib is read-only, and /var/lib/muster is lost',
        steps: ['systemctl enable read-only', ...bootAndPark, 'systemctl is-active read-only', sanReturns],
        wanted: 'up',
        checks: inTheirOrder,
      },
      { title: 'a boot after the repair', steps: ['systemctl disable read-only', boot], wanted: 'up' },
      {
        title: '/etc/muster is deleted, and the last valid file counts',
        steps: ['rm -r /etc/muster', ...bootAndPark, sanReturns],
        wanted: 'up',
        checks: inTheirOrder,
      },
      cannotRun('no file, and no last valid one', 'rm -rf /etc/muster /var/lib/muster/last-valid.json', boot),
      cannotRun(
        'an invalid file, and no last valid one',
        'mkdir -p /etc/muster; echo "prerequisite: {" >/etc/muster/muster.yaml',
        boot,
      ),
    ],
  },
  {
    title: 'a program that crashes after a second',
    suites: debian12And13,
    lab: { daemons: 'dummy' },
    site,
    files: { '/root/crash': '#!/bin/sh\nsleep 1\nkill -KILL $$\n' },
    events: [cannotRun('and has a process at every look', withMuster(crashWithoutPause), boot)],
  },
  {
    title: 'a system bus that fails',
    suites: debian11To13,
    lab: { daemons: 'dummy-pcsd' },
    site,
    files: {
      '/etc/systemd/system/dbus.service.d/fail.conf': '[Service]\nExecStartPre=/usr/bin/test ! -e /srv/no-bus\n',
    },
    // Without the bus, logind keeps the boot from ending, with or without muster.
    arrange: 'systemctl mask systemd-logind',
    events: [cannotRun('a boot', 'touch /srv/no-bus', boot)],
  },
];

export const hangLives: readonly Life[] = [
  {
    title: 'a muster that hangs',
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    site,
    config: `${parksSoon}deadline: 10s\n`,
    events: [
      {
        title: 'in a later attempt',
        steps: [
          ...bootAndPark,
          withMuster(secondAttemptGivesSigns),
          nothingHasStarted,
          // The silence begins with the last sign.
          withMuster(`${signal('STOP')}; cp -p /run/muster/life ${faultMark}`),
          waitFor('pacemaker.service', 150_000),
        ],
        wanted: 'up',
        fallsBack: true,
        checks: [stepsInAfter(120), ...inTheirOrder],
      },
    ],
  },
];
