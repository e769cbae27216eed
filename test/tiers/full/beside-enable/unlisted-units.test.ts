/** After parking, a timer or a person starts or stops a unit that muster.yaml does not list. */
import { hasState, neverStarts, startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles, usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, startWithoutMuster, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const yearly = '[Timer]\nOnActiveSec=1y\nAccuracySec=100ms\n[Install]\nWantedBy=timers.target\n';
const timerFires = `mkdir /run/systemd/system/job.timer.d
printf '[Timer]\\nOnActiveSec=1ms\\n' >/run/systemd/system/job.timer.d/now.conf
systemctl daemon-reload; systemctl restart job.timer`;
const jobFails = [...bootAndPark, timerFires, withMuster(isIn('job', 'failed'))];

const timers: Life = {
  ...onDummies,
  title: 'the job of a timer that fails after parking',
  config: parksSoon,
  site: { 'job.timer': yearly, 'yearly.timer': yearly },
  files: unitFiles({
    'job.service': usesClusterAfter('pacemaker.service\nWants=store.service', ''),
    'store.service': oneshot({ install: '' }),
    'yearly.service': usesClusterAfter('pacemaker.service', ''),
  }),
  events: [
    {
      title: 'runs again with the cluster',
      steps: [...jobFails, sanReturns, isIn('job', 'active')],
      wanted: 'up',
      checks: [neverStarts('yearly.service')],
    },
    {
      title: 'does not undo the stop of a unit that it wants',
      steps: [...jobFails, isIn('store', 'active'), 'systemctl stop store', sanReturns, isIn('job', 'active')],
      wanted: 'up',
      checks: [hasState('store.service', 'inactive')],
    },
    {
      title: 'stays down after a stop',
      steps: [...jobFails, 'systemctl stop job', sanReturns],
      wanted: 'up',
      checks: [hasState('job.service', 'failed')],
    },
  ],
};

const throughCorosync: Life = {
  ...onDummies,
  title: 'a request for a unit that needs only corosync',
  config: parksSoon,
  site: {
    'dlm.service': oneshot({ unit: ['Requires=corosync.service', 'After=corosync.service'] }),
    'locks.service': oneshot({ unit: ['After=dlm.service'] }),
    'app.service': oneshot({ unit: ['Requires=dlm.service', 'After=dlm.service locks.service'] }),
  },
  events: [
    {
      title: 'keeps the order of the parked units',
      steps: [...bootAndPark, 'systemctl start app', sanReturns],
      wanted: 'up',
      checks: [startInOrder('dlm', 'locks', 'app')],
    },
  ],
};

const stopStatd = [...bootAndPark, 'systemctl stop statd; systemctl daemon-reload'];

/** These are the dependencies of nfs-server.service. */
const boundRequirement: Life = {
  ...onDummies,
  title: 'a unit that wants a stopped one, and requires a bound one',
  config: parksSoon,
  site: {
    'nfs.service': oneshot({
      unit: ['After=pacemaker.service mountd.service', 'Requires=mountd.service', 'Wants=statd.service'],
    }),
  },
  files: unitFiles({
    'mountd.service': oneshot({ unit: ['BindsTo=nfs.service'], install: '' }),
    'statd.service': oneshot({ install: '' }),
  }),
  events: [
    {
      title: 'starts with that requirement',
      steps: [...stopStatd, sanReturns],
      wanted: 'up',
      checks: [startInOrder('mountd', 'nfs'), hasState('statd.service', 'inactive')],
    },
  ],
};

const skippedRequirement: Life = {
  ...onDummies,
  title: 'a unit that wants a stopped one, and requires a skipped one',
  config: parksSoon,
  site: {
    'nfs.service': oneshot({
      unit: ['After=pacemaker.service gssd.service', 'Requires=gssd.service', 'Wants=statd.service'],
    }),
  },
  files: unitFiles({
    'gssd.service': oneshot({ unit: ['ConditionPathExists=/etc/krb5.keytab'], install: '' }),
    'statd.service': oneshot({ install: '' }),
  }),
  events: [
    { title: 'muster starts it', steps: [...stopStatd, sanReturns] },
    { title: 'the script starts it', steps: [...stopStatd, ...startWithoutMuster] },
  ].map(event => ({ ...event, wanted: 'up', checks: [hasState('statd.service', 'inactive')] })),
};

/** systemctl masks no unit whose file is in /etc. */
const maskSidecar = 'ln -sf /dev/null /etc/systemd/system/sidecar.service; systemctl daemon-reload';

function laterRequirement(title: string, earlier: string, services: string): Life {
  return {
    ...onDummies,
    title: `${title} requires a later one, and both want a stopped one`,
    config: `${defaultConfig}  spool: { path: /srv }\nbootWait: 3s\nservices: [${services}]\n`,
    site: {
      'agent.service': oneshot({ unit: ['After=pacemaker.service'] }),
      'app.service': oneshot({ unit: [`After=${earlier}`, 'Requires=sidecar.service', 'Wants=statd.service'] }),
      'sidecar.service': oneshot({ unit: ['After=app.service', 'Wants=statd.service'] }),
    },
    files: unitFiles({ 'statd.service': oneshot({ install: '' }) }),
    events: [
      {
        title: 'both start',
        steps: [...stopStatd, sanReturns],
        wanted: 'up',
        checks: [startInOrder('app', 'sidecar'), hasState('statd.service', 'inactive')],
      },
      {
        title: 'both stay down if the later one is masked',
        steps: [...stopStatd, withMuster(maskSidecar), withEnable('stop', 'sidecar'), sanReturns],
        wanted: 'up',
        checks: [neverStarts('app.service')],
      },
    ],
  };
}

const lateRequirement: Life = {
  ...onDummies,
  title: 'a unit requires a late one, and wants a stopped one',
  config: `${defaultConfig}  spool: { path: /srv }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: agent, requires: [spool] }]\n`,
  site: {
    'agent.service': oneshot({ unit: ['After=pacemaker.service'] }),
    'app.service': oneshot({ unit: ['After=pacemaker.service', 'Requires=sidecar.service', 'Wants=statd.service'] }),
    'sidecar.service': oneshot({ unit: ['After=agent.service'] }),
    'web.service': oneshot({ unit: ['After=app.service'] }),
  },
  files: unitFiles({ 'statd.service': oneshot({ install: '' }) }),
  events: [
    {
      title: 'a start by hand keeps the order',
      steps: [...stopStatd, 'systemctl start pacemaker', sanReturns],
      wanted: 'up',
      checks: [startInOrder('app', 'web'), hasState('statd.service', 'inactive')],
    },
  ],
};

compareBesideEnable([
  timers,
  lateRequirement,
  throughCorosync,
  boundRequirement,
  skippedRequirement,
  laterRequirement('a unit', 'pacemaker.service', 'corosync, pacemaker'),
  laterRequirement('a late unit', 'agent.service', 'corosync, pacemaker, { unit: agent, requires: [spool] }'),
]);
