/** systemd skips corosync for a condition that holds only later. The real pacemaker restarts, and so tries it again. */
import { endsReady } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  debian12And13,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const flag = '/srv/may-join';
const runHasFailed = withMuster(isIn('muster', 'failed'));
const pacemakerHasRestarted = until('[ "$(systemctl show -P NRestarts pacemaker)" -ge 1 ]');
const conditionHolds = [
  waitFor('pacemaker.service'),
  `touch ${flag}`,
  waitFor('corosync.service'),
  until('crm_mon -1 | grep -q Online'),
];

const hasCondition = `[Unit]\nConditionPathExists=${flag}\n`;

function skippedBy(title: string, lines: string): Life {
  const services = 'services: [corosync, { unit: pacemaker, readyTimeout: 20s }]';
  return {
    title,
    suites: debian11To13,
    config: `${parksSoon}rejoin: { afterUncleanShutdown: hold }\n${services}\n`,
    site: { 'app.service': afterCluster('Requires=pacemaker.service') },
    files: unitFiles({ 'corosync.service.d/condition.conf': lines }),
    events: [
      {
        title: 'the cluster starts once it holds',
        steps: [boot, runHasFailed, ...conditionHolds, waitFor('app.service')],
        wanted: 'up',
      },
      {
        title: 'also after parking',
        steps: [`rm ${flag}`, ...bootAndPark, sanReturns, runHasFailed, ...conditionHolds, waitFor('app.service')],
        wanted: 'up',
      },
      {
        title: 'muster up succeeds then',
        steps: [`rm ${flag}`, boot, runHasFailed, withMuster(`touch ${flag}; muster up`), ...conditionHolds],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'the restarts of pacemaker hold no later boot',
        steps: [`rm ${flag}`, boot, pacemakerHasRestarted, `systemctl stop pacemaker; touch ${flag}`, boot],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  };
}

const holdsDuringRun: Life = {
  title: 'the condition holds during the run',
  suites: debian11To13,
  config: `${parksSoon}services: [corosync, locks, pacemaker, app]\n`,
  site: {
    'locks.service': oneshot({ unit: ['After=corosync.service', 'Before=pacemaker.service'] }),
    'app.service': afterCluster(),
  },
  files: unitFiles({ 'corosync.service.d/condition.conf': hasCondition }),
  events: [
    {
      title: 'it succeeds, also after parking',
      steps: [...bootAndPark, sanReturns, pacemakerHasRestarted, ...conditionHolds],
      wanted: 'up',
      checks: [endsReady],
    },
  ],
};

compareBesideEnable([
  holdsDuringRun,
  skippedBy('corosync has a condition', hasCondition),
  // On Debian 11, such a skip fails the job of pacemaker, so an enabled node stays down too.
  {
    ...skippedBy('corosync has an ExecCondition=', `[Service]\nExecCondition=/usr/bin/test -e ${flag}\n`),
    suites: debian12And13,
  },
]);
