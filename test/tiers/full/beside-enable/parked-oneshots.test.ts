/** A parked oneshot of the file runs while D-Bus is away. It must neither run again nor count as stopped. */
import { expect } from 'vitest';
import { endsReady, onBoth, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { bootAndPark, onDummies, sanReturns, waitFor, withMuster } from '../../lab/support/beside-enable/life.ts';
import { files, interruptAt, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const config = `version: 1
prerequisites: { san: { path: /srv/san }, share: { path: /run/share } }
bootWait: 3s
deadline: 20s
services: [corosync, pacemaker, job, { unit: agent, requires: [share] }]
`;

const signalRelay = (name: string): string => `systemctl kill --kill-who=main -s ${name} relay`;
const untilLogged = (text: string): string => until(`journalctl -b -u muster | grep -q "${text}"`);
const awaitsSilence = until('[ -e /run/silent ] || ! [ -e /etc/systemd/system/relay.service ]');

/** The oneshot stays queued behind this unit until the bus is silent, so muster sees nothing of its run. */
const ahead = `[Unit]\nAfter=pacemaker.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c '${awaitsSilence}'\n`;
const job = `[Unit]
Wants=ahead.service
After=pacemaker.service ahead.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo run >>/run/runs'
[Install]
WantedBy=multi-user.target
`;

const runsInSilence = [
  interruptAt('NoMethod no-unit', 'true'),
  ...bootAndPark,
  sanReturns,
  withMuster(`${isIn('ahead', 'activating')}; ${untilLogged('job.service: .*queued')}`),
  withMuster(`${signalRelay('STOP')}; touch /run/silent`),
  `${until('test -e /run/runs')}; ${isIn('job', 'inactive')}`,
];

const runsOnce = onBoth(async (node, which) => expect(await node.read('/run/runs'), `runs ${which}`).toBe('run\n'));

compareBesideEnable([
  {
    ...onDummies,
    title: 'a parked oneshot that runs while D-Bus is away',
    config,
    site: { 'job.service': job, 'agent.service': afterCluster() },
    files: { ...files, ...unitFiles({ 'ahead.service': ahead }) },
    events: [
      { title: 'counts as finished after a lost connection', busReturns: signalRelay('KILL') },
      { title: 'also if its signals only come late', busReturns: signalRelay('CONT') },
    ].map(({ title, busReturns }) => ({
      title,
      steps: [
        ...runsInSilence,
        withMuster(busReturns),
        withMuster(nextRunHasBegun),
        'touch /run/share',
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [runsOnce, startsOnce('pacemaker.service'), endsReady],
    })),
  },
]);
