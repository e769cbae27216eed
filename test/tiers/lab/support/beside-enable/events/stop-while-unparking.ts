/** A stop wins although muster-unpark.service has already chosen the units that it requests. */
import { expect } from 'vitest';
import { bootHasEnded, bootWaits } from '../../boot-phases.ts';
import { neverStarts } from '../checks.ts';
import { debian11To13, sanReturns, waitFor, withMuster, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, until, warnsOfNoUnit, withEnable } from '../waiting-unit-steps.ts';

const needsCluster = afterCluster('Requires=pacemaker.service');

/** Gives the order before a call of muster-unpark.service. It resets the failures once it has chosen the units. */
function whileUnparking(order: string, before = 'reset-failed'): Step {
  const script = `#!/bin/sh
case "$*" in *${before}*) rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl ${order} ;; esac
exec /bin/systemctl "$@"
`;
  return withMuster(node => node.write('/usr/sbin/systemctl', script, 0o755));
}

const stopsWhileUnparking: Life = {
  lab: { daemons: 'dummy' },
  title: 'a stop while the parked units are requested',
  suites: debian11To13,
  config: configFor(bootHasEnded),
  site: { 'app.service': needsCluster, 'agent.service': needsCluster },
  events: [
    {
      title: 'that of the cluster wins',
      steps: [
        ...bootInto(bootHasEnded),
        whileUnparking('stop corosync'),
        sanReturns,
        musterHasEnded,
        withEnable('stop', 'pacemaker', 'corosync'),
        'rm -f /usr/sbin/systemctl',
      ],
      wanted: 'down',
      checks: [neverStarts('corosync.service')],
    },
    {
      title: 'that of a unit wins, and the other unit starts',
      steps: [whileUnparking('stop app'), 'systemctl start pacemaker', withEnable('start', 'agent')],
      wanted: 'up',
      checks: [neverStarts('app.service'), warnsOfNoUnit],
    },
    {
      title: 'a restart of muster in that moment cancels no job',
      steps: [
        'rm -f /usr/sbin/systemctl',
        ...bootInto(bootHasEnded),
        whileUnparking(`restart --no-block muster; ${until('journalctl -b -u muster | grep -q "interrupted after"')}`),
        sanReturns,
      ],
      wanted: 'up',
      checks: [async muster => expect(await muster.journal()).not.toContain('Dependency failed')],
    },
    {
      title: 'that of a unit outlasts the stop of pacemaker before it',
      steps: [
        'rm -f /usr/sbin/systemctl',
        ...bootInto(bootHasEnded),
        withMuster('systemctl stop muster'),
        musterHasEnded,
        whileUnparking('stop pacemaker'),
        withMuster('! systemctl start pacemaker'),
        'systemctl stop pacemaker; systemctl stop app; systemctl start pacemaker',
        withEnable('start', 'agent'),
      ],
      wanted: 'up',
    },
  ],
};

function rightBeforeRequest(order: string): Step[] {
  return [
    'rm -f /usr/sbin/systemctl',
    ...bootInto(bootHasEnded),
    whileUnparking(order, '--job-mode=fail*app.service'),
    sanReturns,
  ];
}

/** The stop of pacemaker ends the script before it has looked for the stop of db. */
const stopsAroundRequest = `#!/bin/sh
case "$*" in *--job-mode=fail*app.service*)
  rm "$0"; ln -s /bin/systemctl "$0"
  /bin/systemctl stop db; /bin/systemctl "$@"; /bin/systemctl stop --no-block pacemaker; exec sleep infinity ;;
esac
exec /bin/systemctl "$@"
`;

const stopsBeforeRequest: Life = {
  ...stopsWhileUnparking,
  title: 'a stop after the last check before that request',
  site: {
    'db.service': oneshot({}),
    'app.service': afterCluster('Requires=db.service'),
    'agent.service': needsCluster,
  },
  events: [
    {
      title: 'that of a unit wins',
      steps: [...rightBeforeRequest('stop app'), waitFor('agent.service'), withEnable('stop', 'app')],
      wanted: 'up',
      checks: [neverStarts('app.service'), warnsOfNoUnit],
    },
    {
      title: 'that of its requirement wins',
      steps: [...rightBeforeRequest('stop db'), waitFor('agent.service'), withEnable('stop', 'db')],
      wanted: 'up',
      checks: [neverStarts('app.service'), warnsOfNoUnit],
    },
    {
      title: 'it outlasts a stop of pacemaker',
      steps: [
        'rm -f /usr/sbin/systemctl',
        ...bootInto(bootHasEnded),
        withMuster(node => node.write('/usr/sbin/systemctl', stopsAroundRequest, 0o755)),
        sanReturns,
        musterHasEnded,
        withEnable('stop', 'db', 'pacemaker'),
      ],
      ...onlyPacemakerStops,
      checks: [async muster => expect((await muster.unit('db.service')).activeState).toBe('inactive')],
    },
    {
      title: 'a restart of its requirement is no stop',
      steps: [...rightBeforeRequest('restart db'), waitFor('app.service')],
      wanted: 'up',
    },
  ],
};

/** Without its flag, muster-unpark.service leaves the parked units to the fallback, whose watch is about to end. */
function asWatchEnds(order: string, start = 'start pacemaker'): Step[] {
  return [
    'rm -f /usr/sbin/systemctl',
    withMuster('ln -s /bin/systemctl /usr/sbin/systemctl'),
    ...bootInto(bootHasEnded),
    withMuster('systemctl kill -s STOP muster-fallback; systemctl stop muster'),
    withMuster(`rm /run/muster/unpark /usr/sbin/systemctl; /bin/systemctl ${start}`),
    whileUnparking(order, '--job-mode=fail*app.service'),
    withMuster('systemctl kill -s CONT muster-fallback'),
    musterHasEnded,
    withMuster('test -L /usr/sbin/systemctl'),
  ];
}

const stopsAsWatchEnds: Life = {
  ...stopsWhileUnparking,
  title: 'a stop just as the watch ends',
  files: unitFiles({
    'delay.service': oneshot({
      unit: ['Before=corosync.service'],
      start: until('! /bin/systemctl -q is-active muster-fallback'),
    }),
  }),
  events: [
    {
      title: 'that of pacemaker wins',
      steps: [...asWatchEnds('stop pacemaker'), withEnable('stop', 'pacemaker')],
      ...onlyPacemakerStops,
    },
    {
      title: 'that of corosync wins',
      steps: [...asWatchEnds('stop corosync'), withEnable('stop', 'corosync')],
      wanted: 'down',
    },
    {
      title: 'a start after it wins',
      steps: asWatchEnds('stop pacemaker; /bin/systemctl start --no-block pacemaker'),
      wanted: 'up',
    },
    {
      title: 'that of an unused daemon changes nothing',
      steps: asWatchEnds('stop pacemaker_remote', 'start --no-block delay pacemaker'),
      wanted: 'up',
    },
  ],
};

const stopsAfterRequest = `#!/bin/sh
case "$*" in *--job-mode=fail*app.service*)
  rm "$0"; ln -s /bin/systemctl "$0"
  /bin/systemctl "$@"; exec /bin/systemctl stop corosync ;;
esac
exec /bin/systemctl "$@"
`;

const stopAfterFallbackRequest: Life = {
  ...stopsWhileUnparking,
  title: 'a stop right after the fallback has passed a request on',
  config: configFor(bootWaits),
  events: [
    {
      title: 'costs no waiting unit its start',
      steps: [
        withMuster('ln -s /bin/systemctl /usr/sbin/systemctl'),
        ...bootInto(bootWaits),
        withMuster('systemctl kill -s STOP muster; systemctl stop corosync; rm /usr/sbin/systemctl'),
        withMuster(node => node.write('/usr/sbin/systemctl', stopsAfterRequest, 0o755)),
        withMuster(`systemctl start --no-block pacemaker; ${until('! systemctl list-jobs | grep -q muster-gate')}`),
        withMuster('test -L /usr/sbin/systemctl; systemctl kill -s KILL muster; systemctl stop muster'),
        musterHasEnded,
        'systemctl start pacemaker',
      ],
      wanted: 'up',
    },
  ],
};

const startAsWatchEnds: Life = {
  ...stopsWhileUnparking,
  title: 'a start just as the watch ends',
  config: configFor(bootWaits),
  events: [
    {
      title: 'brings back the units that a stop has cancelled',
      steps: [
        withMuster('ln -s /bin/systemctl /usr/sbin/systemctl'),
        ...bootInto(bootWaits),
        withMuster('systemctl kill -s STOP muster-fallback; systemctl stop muster'),
        withMuster('systemctl stop corosync; rm /usr/sbin/systemctl'),
        whileUnparking('start --no-block pacemaker', 'ExecMainStatus*muster.service'),
        withMuster('systemctl kill -s CONT muster-fallback'),
        musterHasEnded,
        withMuster('test -L /usr/sbin/systemctl'),
      ],
      wanted: 'up',
    },
  ],
};

export const stopWhileUnparkingLives: readonly Life[] = [
  stopsWhileUnparking,
  stopsBeforeRequest,
  stopsAsWatchEnds,
  stopAfterFallbackRequest,
  startAsWatchEnds,
];
