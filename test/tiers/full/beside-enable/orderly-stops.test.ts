/** The rejoin guard holds a node only after a crash, and none of these stops is one. */
import { endsReady } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  debian11To13,
  waitFor,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { isInSlowStart, slowMark, slowStartOf } from '../../lab/support/beside-enable/slow-start.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, musterHasEnded, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const holdsAfterCrash = { suites: debian11To13, config: 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n' };
const isUp = [waitFor('pacemaker.service'), withMuster(isIn('muster', 'active'))] as const;

function startsAfter(title: string, ...steps: Step[]): Event {
  return { title, steps: [...steps, boot], wanted: 'up', checks: [endsReady] };
}

function rebootDuringStartOf(unit: string, command: string): Life {
  return {
    ...holdsAfterCrash,
    title: `ExecStartPre= of ${unit}`,
    files: slowStartOf(unit, command),
    events: [startsAfter('a reboot during it', `touch ${slowMark}`, boot, isInSlowStart)],
  };
}

const stopDuringStartOfGuard: Life = {
  ...holdsAfterCrash,
  title: 'the start of the guard',
  files: unitFiles({
    'muster-guard.service.d/slow.conf': `[Service]\nExecStartPost=/bin/sh -c '${until(`! test -e ${slowMark}`)}'\n`,
  }),
  events: [
    {
      title: 'a stop during it',
      steps: [
        `touch ${slowMark}`,
        boot,
        withMuster(until('[ "$(systemctl show -P SubState muster-guard)" = start-post ]')),
        withMuster(`systemctl stop muster-guard corosync pacemaker; rm ${slowMark}`),
        boot,
      ],
      wanted: 'up',
      checks: [endsReady],
    },
  ],
};

compareBesideEnable([
  stopDuringStartOfGuard,
  rebootDuringStartOf('corosync', 'exec sleep 1000'),
  // The child outlives the stop, because pacemaker has KillMode=process.
  rebootDuringStartOf('pacemaker', 'sleep 1000; true'),
  {
    ...holdsAfterCrash,
    title: 'an orderly stop',
    files: unitFiles({ 'pacemaker.service.d/skip.conf': '[Service]\nExecCondition=/usr/bin/test ! -e /srv/skip\n' }),
    events: [
      startsAfter('of only the guard', boot, ...isUp, withMuster('systemctl stop muster-guard')),
      startsAfter(
        'by corosync-cfgtool',
        ...isUp,
        'systemctl stop pacemaker; corosync-cfgtool -H',
        'while systemctl -q is-active corosync; do sleep 0.2; done',
      ),
      startsAfter(
        'after ExecCondition=',
        ...isUp,
        'touch /srv/skip',
        boot,
        waitFor('multi-user.target'),
        musterHasEnded,
        'rm /srv/skip',
      ),
    ],
  },
]);
