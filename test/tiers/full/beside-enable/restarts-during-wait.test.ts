/** The cluster runs, a later service still waits for its `requires`, and somebody restarts the cluster. */
import { hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  sanReturns,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, musterHasEnded, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const catchUpEnds = withMuster(until('[ -z "$(systemctl show -P Job muster-catch-up)" ]'));
const musterWaitsForSpool: readonly Step[] = [
  withMuster(until('journalctl -b -u muster | grep -q "agent.service: waiting for spool"')),
  catchUpEnds,
];
const agentWaits = [isIn('pacemaker', 'active'), ...musterWaitsForSpool];
const spoolIsLost = 'rm -f /srv/spool';
const spoolReturns = 'touch /srv/spool';
const afterPromptBoot = [spoolIsLost, sanReturns, boot, ...agentWaits];
const afterParking = [spoolIsLost, ...bootAndPark, sanReturns, ...agentWaits];
const restart = ['systemctl restart corosync', isIn('pacemaker', 'active'), catchUpEnds];
const secondRunBegins = withMuster(until('[ "$(systemctl show -P NRestarts muster)" != 0 ]'));

const agentWaitsForSpool = {
  ...onDummies,
  config: `${defaultConfig}  spool: { path: /srv/spool }
bootWait: 3s
services: [corosync, pacemaker, { unit: agent, requires: [spool] }]
`,
} as const;
/** After the stop, the fallback starts the unit behind the service. */
const stopAndStart = [
  'systemctl stop pacemaker corosync',
  isIn('behind', 'active'),
  musterHasEnded,
  catchUpEnds,
  'systemctl start pacemaker',
  spoolReturns,
];

const oneshotOfCorosync: Life = {
  ...agentWaitsForSpool,
  title: 'a oneshot whose work the stop of corosync undoes',
  files: {
    '/etc/systemd/system/corosync.service.d/route.conf':
      '[Service]\nExecStartPre=/usr/bin/test -d /run/route\nExecStopPost=/bin/rmdir /run/route\n',
  },
  site: {
    'route.service': runsOnlyOnce,
    'agent.service': afterCluster(),
    'behind.service': oneshot({ unit: ['After=agent.service'] }),
  },
  events: [
    { title: 'runs again after a stop', steps: [...afterParking, ...stopAndStart] },
    { title: 'and at a restart', steps: [...afterParking, ...restart, spoolReturns] },
    {
      title: 'also in a later run of muster',
      steps: [...afterParking, withMuster('systemctl kill -s KILL muster'), secondRunBegins, ...stopAndStart],
    },
  ].map(event => ({ ...event, wanted: 'up' })),
};

const withoutPacemaker: Life = {
  ...oneshotOfCorosync,
  title: 'such a oneshot on a node without pacemaker',
  units: ['corosync.service'],
  arrange: 'dpkg --force-depends --purge pacemaker',
  config: agentWaitsForSpool.config.replace('pacemaker, ', ''),
  site: {
    'route.service': runsOnlyOnce,
    'agent.service': oneshot({ unit: ['After=corosync.service'] }),
  },
  events: [
    {
      title: 'runs again at a restart',
      steps: [
        spoolIsLost,
        ...bootAndPark,
        sanReturns,
        isIn('corosync', 'active'),
        ...musterWaitsForSpool,
        'systemctl restart corosync',
        spoolReturns,
      ],
      wanted: 'up',
    },
  ],
};

const unitsOfSite: Life = {
  ...agentWaitsForSpool,
  title: 'two restarts of the cluster',
  site: {
    'agent.service': afterCluster(),
    'exporter.service': oneshot({ unit: ['After=agent.service'], install: 'WantedBy=pacemaker.service' }),
    'import.service': oneshot({ unit: ['After=pacemaker.service'], start: 'false' }),
  },
  events: [
    { title: 'keep the order, and repeat no failed job', steps: afterPromptBoot },
    { title: 'also after parking', steps: afterParking },
  ].map(({ title, steps }) => ({
    title,
    steps: [...steps, isIn('import', 'failed'), ...restart, ...restart, spoolReturns],
    wanted: 'up',
    checks: [startsOnce('import.service'), hasState('import.service', 'failed'), startInOrder('agent', 'exporter')],
  })),
};

compareBesideEnable([oneshotOfCorosync, withoutPacemaker, unitsOfSite]);
