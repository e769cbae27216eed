/** systemd drops a wanted unit from the boot if another unit conflicts with it. A late request must not bring it back. */
import { hasState, neverStarts, startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster, repairMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, startWithoutMuster, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

type Starter = Pick<Event, 'title' | 'steps' | 'fallsBack'>;

const byMuster: Starter = { title: 'muster', steps: [sanReturns] };
const byFallback: Starter = { title: 'the fallback', steps: [breakMuster], fallsBack: true };
const byHand: Starter = { title: 'a person', steps: ['systemctl start pacemaker'] };
const withoutRun: Starter = { title: 'a person after the run', steps: startWithoutMuster };

function leavesItOut({ title, steps, ...rest }: Starter): Event {
  return {
    ...rest,
    title: `${title} leaves it out`,
    steps: [repairMuster, ...bootAndPark, ...steps],
    wanted: 'up',
    checks: [startInOrder('app', 'postfix'), neverStarts('sendmail.service')],
  };
}

function leavesItToRunningRival(starter: Starter): Event {
  const running = ['app.service', 'postfix.service'].map(unit => hasState(unit, 'active'));
  return { ...leavesItOut(starter), checks: [...running, neverStarts('sendmail.service')] };
}

/** These units are down during the wait, so only a request with all other dependencies starts the waiting ones. */
const endedRequirements = {
  'spool.service': '[Service]\nExecStart=/bin/true\n',
  'prepare.service': '[Service]\nExecStart=/bin/true\n',
};

const wantedByUnit: Life = {
  ...onDummies,
  title: 'a dropped unit that a waiting unit wants',
  config: parksSoon,
  site: {
    'web.service': afterCluster('Wants=sendmail.service', 'Requires=spool.service'),
    'app.service': afterCluster('After=web.service', 'Wants=sendmail.service', 'Requires=prepare.service'),
    'postfix.service': afterCluster('After=app.service', 'Conflicts=sendmail.service'),
  },
  files: unitFiles({ ...endedRequirements, 'sendmail.service': oneshot({ install: '' }) }),
  events: [byMuster, byHand, withoutRun, byFallback].map(leavesItOut),
};

const wantedByService: Life = {
  ...wantedByUnit,
  title: 'a dropped unit that a service wants',
  config: `${parksSoon}services: [corosync, pacemaker, app]\n`,
  files: unitFiles({
    ...endedRequirements,
    'sendmail.service': oneshot({ unit: ['After=pacemaker.service'], install: '' }),
  }),
  events: [byMuster, byHand, byFallback].map(leavesItOut),
};

/** muster requests these units one after the other. The first request also stops the marker of the dropped unit. */
const wantedByLateUnits: Life = {
  ...wantedByUnit,
  title: 'a dropped unit that late units want',
  config: `${defaultConfig}  spool: { path: /srv }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: agent, requires: [spool] }]\n`,
  site: {
    ...wantedByUnit.site,
    'agent.service': afterCluster('Before=web.service'),
    'news.service': afterCluster('After=app.service', 'Before=postfix.service', 'Wants=sendmail.service'),
  },
  events: [byMuster].map(leavesItOut),
};

/** A person's start of pacemaker starts the wanted unit, as on any node. */
const wantedByDaemon: Life = {
  ...wantedByUnit,
  title: 'a dropped unit that pacemaker wants',
  site: {
    'postfix.service': afterCluster('After=app.service', 'Conflicts=sendmail.service'),
    'app.service': afterCluster(),
    'sendmail.service': oneshot({ install: 'WantedBy=pacemaker.service' }),
  },
  files: {},
  events: [byMuster, byFallback].map(leavesItOut),
};

/** The request for the waiting unit pulls pacemaker in while that still has its job. */
const wantedThroughDaemon: Life = {
  ...wantedByDaemon,
  title: 'a dropped unit that a waiting unit wants through pacemaker',
  site: { ...wantedByDaemon.site, 'app.service': afterCluster('Requires=pacemaker.service') },
};

/** The winner of the conflict does not wait, and the file names it. */
const droppedForPrerequisite: Life = {
  ...onDummies,
  title: 'a unit dropped for a prerequisite',
  config: `${defaultConfig}  mail: postfix.service\nbootWait: 3s\n`,
  site: {
    'postfix.service': oneshot({ unit: ['Conflicts=sendmail.service'] }),
    'app.service': afterCluster(),
    'sendmail.service': oneshot({ install: 'WantedBy=pacemaker.service' }),
  },
  events: [byMuster, byFallback].map(leavesItToRunningRival),
};

const droppedBeforeTypedRun: Life = {
  ...droppedForPrerequisite,
  title: 'a unit dropped for a running one',
  config: `${parksSoon}services: [corosync, pacemaker, app]\n`,
  site: {
    ...droppedForPrerequisite.site,
    'app.service': afterCluster('Wants=sendmail.service'),
    'sendmail.service': oneshot({ install: '' }),
  },
  events: [{ title: '`muster up`', steps: [withMuster(`systemctl stop muster; ${sanReturns}; muster up`)] }].map(
    leavesItToRunningRival,
  ),
};

/** fail2ban has such a line for each firewall that it knows. */
const partOfIdleUnit: Life = {
  ...onDummies,
  title: 'a waiting part of an idle unit',
  config: parksSoon,
  site: {
    'postfix.service': oneshot({ unit: ['Conflicts=sendmail.service'] }),
    'app.service': afterCluster('PartOf=sendmail.service postfix.service'),
  },
  files: unitFiles({ 'sendmail.service': oneshot({ install: '' }) }),
  events: [byMuster, withoutRun, byFallback].map(leavesItToRunningRival),
};

const serviceOfIdleUnit: Life = {
  ...partOfIdleUnit,
  title: 'a service that is part of an idle unit',
  config: `${parksSoon}services: [corosync, pacemaker, app]\n`,
  site: {
    ...partOfIdleUnit.site,
    'postfix.service': oneshot({ unit: ['Conflicts=sendmail.service', 'After=muster-fallback.service'] }),
  },
  events: [byMuster].map(leavesItToRunningRival),
};

const setVersion = (version: number): string =>
  `sed -i 's/version: .*/version: ${version}/' /etc/corosync/corosync.conf`;

const rivalOfDaemon: Life = {
  ...onDummies,
  title: 'a dropped unit that pacemaker conflicts with',
  site: { 'app.service': afterCluster('Wants=standalone.service') },
  files: unitFiles({
    'standalone.service': oneshot({ install: '' }),
    'pacemaker.service.d/conflict.conf': '[Unit]\nConflicts=standalone.service\n',
  }),
  events: [
    {
      title: 'an early start leaves it out',
      steps: [setVersion(9), boot, waitFor('app.service'), setVersion(2), withEnable('start', 'pacemaker')],
      wanted: 'up',
      checks: [neverStarts('standalone.service')],
    },
  ],
};

compareBesideEnable([
  wantedByUnit,
  wantedByLateUnits,
  wantedByService,
  wantedByDaemon,
  wantedThroughDaemon,
  droppedForPrerequisite,
  droppedBeforeTypedRun,
  partOfIdleUnit,
  serviceOfIdleUnit,
  rivalOfDaemon,
]);
