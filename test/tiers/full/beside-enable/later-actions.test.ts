/** An administrator acts while muster verifies the node, or after a boot that has failed. */
import { endsHeld, endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, musterHasEnded, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const neverJoins = '{ unit: pacemaker, ready: { path: /run/joined }, readyTimeout: 15s }';
const verifies = [boot, waitFor('pacemaker.service'), waitFor('pcsd.service')] as const;
const hasReported = (text: string) => withMuster(until(`grep -qs "${text}" /run/muster/state.json`));

const stopsOnFailure: Life = {
  ...onDummies,
  title: 'onFailure: stop',
  config: `version: 1\nstack: { onFailure: stop }\nservices: [corosync, ${neverJoins}, pcsd]\n`,
  events: [
    {
      title: 'spares a cluster that somebody has restarted',
      steps: [...verifies, 'systemctl restart corosync', hasReported('service-failed'), 'touch /run/joined'],
      wanted: 'up',
      checks: [endsReady],
    },
  ],
};

const hasTwoAttempts: Life = {
  ...onDummies,
  title: 'the second attempt of the stack',
  config: `version: 1\nstack: { attempts: 2 }\nservices: [corosync, ${neverJoins}, pcsd, agent]\n`,
  site: { 'agent.service': oneshot({ unit: ['After=pacemaker.service'] }) },
  events: [
    {
      title: 'leaves a stopped service down',
      steps: [
        ...verifies,
        waitFor('agent.service'),
        'systemctl stop agent',
        hasReported('stack-retry'),
        'touch /run/joined',
      ],
      wanted: 'up',
      checks: [startsOnce('agent.service')],
    },
  ],
};

const stopsSlowly: Life = {
  ...onDummies,
  title: 'the stop of pacemaker waits for another unit',
  config: `version: 1\nservices: [corosync, ${neverJoins}, pcsd]\n`,
  site: {
    'agent.service': oneshot({
      unit: ['Requires=pacemaker.service', 'After=pacemaker.service'],
      stop: until('test -e /run/stopped'),
    }),
  },
  events: [
    {
      title: 'the run is not ready',
      steps: [
        ...verifies,
        waitFor('agent.service'),
        'systemctl stop --no-block pacemaker corosync; touch /run/joined',
        withMuster(until('[ "$(systemctl show -P MainPID muster)" = 0 ]')),
        'touch /run/stopped',
      ],
      wanted: 'down',
      checks: [endsHeld],
    },
  ],
};

const failedBoot = ['echo wrong >/srv/input', boot, isIn('corosync', 'failed'), musterHasEnded] as const;
const repair = 'echo right >/srv/input';

const generator: Life = {
  ...onDummies,
  title: 'a oneshot has prepared a wrong file for corosync',
  site: {
    'generate.service': `[Unit]
Before=corosync.service
[Service]
Type=oneshot
ExecStart=/bin/cp /srv/input /run/output
[Install]
RequiredBy=corosync.service
`,
    'agent.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }),
  },
  files: unitFiles({ 'corosync.service.d/check.conf': '[Service]\nExecStartPre=/bin/grep -q right /run/output\n' }),
  events: [
    {
      title: 'pcs cluster start runs it again',
      steps: [
        ...failedBoot,
        repair,
        'systemctl start corosync; systemctl start pacemaker',
        withEnable('start', 'agent'),
      ],
      wanted: 'up',
    },
    {
      title: 'muster up does too',
      steps: [...failedBoot, repair, withMuster('muster up'), withEnable('start', 'pacemaker', 'agent')],
      wanted: 'up',
      checks: [endsReady],
    },
  ],
};

const listsAgent: Life = {
  ...onDummies,
  title: 'a service of the file',
  config: `${parksSoon}services: [corosync, pacemaker, pcsd, agent]\n`,
  site: { 'agent.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }) },
  files: unitFiles({ 'corosync.service.d/check.conf': '[Service]\nExecStartPre=/bin/grep -q right /srv/input\n' }),
  events: [
    {
      title: 'stays stopped after a failed boot and a stop of the cluster',
      steps: [
        ...failedBoot,
        'systemctl stop pacemaker corosync',
        'systemctl stop agent',
        repair,
        'systemctl start corosync; systemctl start pacemaker',
      ],
      wanted: 'up',
      checks: [hasState('agent.service', 'inactive')],
    },
    {
      title: 'starts although it leaves the file during the wait',
      steps: [
        ...bootAndPark,
        withMuster(`sed -i 's/, agent//' /etc/muster/muster.yaml; systemctl restart --no-block muster`),
        sanReturns,
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [endsReady],
    },
  ],
};

const waitsForSan =
  'prerequisites: { san: { path: /srv/san } }\nservices: [corosync, pacemaker, pcsd, { unit: agent, requires: [san] }]';
const agentWaits = [...bootWithoutSan, waitFor('pacemaker.service'), withEnable('stop', 'agent')] as const;

const laterWait: Life = {
  ...onDummies,
  title: 'a later service waits',
  config: `version: 1\n${waitsForSan}\n`,
  site: { 'agent.service': oneshot({ unit: ['After=pacemaker.service'] }) },
  events: [
    {
      title: 'muster down stops the cluster',
      steps: [
        ...agentWaits,
        withMuster('muster down --force'),
        withEnable('stop', 'pacemaker', 'corosync', 'pcsd'),
        sanReturns,
      ],
      wanted: 'down',
      checks: [hasState('agent.service', 'inactive')],
    },
  ],
};

const storeFirst = `version: 1\nstack: { attempts: 2 }\nservices: [store, corosync, ${neverJoins}, pcsd]\n`;

function retriesWithStore(title: string, lines: readonly string[]): Life {
  return {
    ...onDummies,
    title: 'the second attempt with an earlier service',
    config: storeFirst,
    site: {
      'store.service': oneshot({ unit: ['Before=corosync.service', ...lines] }),
      'user.service': oneshot({ unit: ['Requires=store.service', 'After=store.service'] }),
    },
    events: [
      {
        title,
        steps: [...verifies, hasReported('stack-retry'), 'touch /run/joined'],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  };
}

compareBesideEnable([
  laterWait,
  retriesWithStore('brings back what requires it', []),
  retriesWithStore('comes although it refuses a stop', ['RefuseManualStop=yes']),
  stopsOnFailure,
  hasTwoAttempts,
  stopsSlowly,
  generator,
  listsAgent,
]);
