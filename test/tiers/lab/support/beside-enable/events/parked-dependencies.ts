/** A waiting unit starts if all that it requires is there, and not before. */
import { hasState, neverStarts, startInOrder } from '../checks.ts';
import {
  bootAndPark,
  bootWithoutSan,
  debian11To13,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, until } from '../waiting-unit-steps.ts';

const onDummies = { suites: debian11To13, lab: { daemons: 'dummy' } } as const;

const givesUp: Life = {
  title: 'a web interface that wants corosync',
  ...onDummies,
  config: `${parksSoon}services: [{ unit: keys, attempts: 1 }, corosync, pacemaker]\n`,
  site: {
    'keys.service': oneshot({
      unit: ['Before=corosync.service'],
      start: 'false',
      install: 'RequiredBy=corosync.service',
    }),
    'web.service': oneshot({ unit: ['Wants=corosync.service', 'After=corosync.service'] }),
  },
  events: [
    {
      title: 'starts when muster gives up',
      steps: [...bootAndPark, sanReturns, musterHasEnded],
      wanted: 'down',
      checks: [hasState('web.service', 'active')],
    },
  ],
};

/** A node without GFS2 cannot mount one, so a drop-in makes it a tmpfs. The service stands in for the device. */
const sharedMount: Life = {
  title: 'a shared mount whose volume times out',
  ...onDummies,
  config: parksSoon,
  site: { 'app.service': oneshot({ unit: ['RequiresMountsFor=/shared'] }) },
  files: {
    '/etc/fstab': 'shared /shared gfs2 nofail,x-systemd.requires=volume.service 0 0\n',
    ...unitFiles({
      'shared.mount.d/type.conf': '[Mount]\nType=tmpfs\n',
      'volume.service': oneshot({ start: `timeout 10 sh -c "${until('systemctl -q is-active corosync')}"` }),
    }),
  },
  events: [
    {
      title: 'starts with the cluster',
      steps: [...bootAndPark, withMuster(until('systemctl -q is-failed volume')), sanReturns],
      wanted: 'up',
      checks: [hasState('app.service', 'active')],
    },
  ],
};

const lacksRequirement: Life = {
  title: 'a unit that wants the cluster',
  ...onDummies,
  config: parksSoon,
  site: {
    'login.service': oneshot({ unit: ['After=pacemaker.service'], start: 'false' }),
    'app.service': afterCluster('Wants=pacemaker.service', 'Requires=login.service', 'After=login.service'),
  },
  events: [
    {
      title: 'stays down if the login fails',
      steps: [...bootAndPark, sanReturns],
      wanted: 'up',
      checks: [neverStarts('app.service')],
    },
  ],
};

const refusesStop: Life = {
  title: 'a unit that refuses a stop',
  ...onDummies,
  site: {
    'api.service': afterCluster(),
    'guests.service': oneshot({ unit: ['After=api.service', 'RefuseManualStart=yes', 'RefuseManualStop=yes'] }),
  },
  events: [
    {
      title: 'keeps its order if the gate is killed',
      steps: [
        ...bootWithoutSan,
        withMuster(`${until('ls /run/muster/boot-waits.*')}; systemctl kill -s KILL muster-gate`),
        waitFor('multi-user.target'),
        sanReturns,
      ],
      wanted: 'up',
      checks: [startInOrder('pacemaker', 'api', 'guests')],
    },
  ],
};

export const parkedDependencyLives: readonly Life[] = [givesUp, sharedMount, lacksRequirement, refusesStop];
