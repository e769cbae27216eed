/** muster parks a service to keep the order of its file. A boot target, a timer or a socket then starts a later unit. */
import { hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, killMuster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const usesAgentAfter = (earlier: string, install = 'WantedBy=multi-user.target'): string =>
  oneshot({ unit: [`After=${earlier}`], start: 'systemctl is-active agent', install });
const slowAfter = (...unit: string[]): string => oneshot({ unit, start: 'sleep 1' });
const importFollowsAgent = [startInOrder('agent', 'import'), startsOnce('import.service')];

const betweenDaemons: Life = {
  ...onDummies,
  title: 'a service between the daemons that systemd does not order there',
  config: `${defaultConfig}bootWait: 1h\nservices: [corosync, dlm, pacemaker, { unit: agent, requires: [san] }]\n`,
  site: {
    'dlm.service': slowAfter('After=corosync.service'),
    'volume.service': slowAfter('After=dlm.service', 'Before=remote-fs.target'),
    'agent.service': oneshot({ unit: ['After=pacemaker.service'], start: until('systemctl -q is-active web') }),
    'web.service': oneshot({ unit: ['Wants=remote-fs.target', 'After=remote-fs.target'] }),
  },
  events: [
    {
      title: 'keeps the order through remote-fs.target, and adds none',
      steps: [boot],
      wanted: 'up',
      checks: [startInOrder('dlm', 'volume', 'web')],
    },
  ],
};

const spoolIsLost = 'rm -f /srv/spool';
const spoolReturns = 'touch /srv/spool';
const agentWaits: readonly Step[] = [
  waitFor('multi-user.target'),
  withMuster(until('journalctl -b -u muster | grep -q "spool: not met"')),
  isIn('pacemaker', 'active'),
];
const afterPromptBoot = [spoolIsLost, sanReturns, boot, ...agentWaits];
const afterParking = [spoolIsLost, ...bootAndPark, sanReturns, ...agentWaits];
const bothBoots = [
  { title: 'runs again after the service', steps: afterPromptBoot },
  { title: 'also if the cluster was parked', steps: afterParking },
];
const importFails = withMuster(isIn('import', 'failed'));

const agentWaitsForSpool = (bootWait: string): Pick<Life, 'suites' | 'lab' | 'config'> => ({
  ...onDummies,
  config: `${defaultConfig}  spool: { path: /srv/spool }
bootWait: ${bootWait}
services: [corosync, pacemaker, { unit: agent, requires: [spool] }]
`,
});
const importAfterBoot = {
  'agent.service': slowAfter('After=pacemaker.service'),
  'import.service': usesAgentAfter('multi-user.target'),
};

const withinBootWait: Life = {
  ...agentWaitsForSpool('10min'),
  title: 'a unit after multi-user.target within bootWait',
  site: importAfterBoot,
  events: [
    { title: 'follows a service that need not wait', steps: [spoolReturns, boot], checks: importFollowsAgent },
    { title: 'follows a service that waits', steps: [...afterPromptBoot, spoolReturns], checks: importFollowsAgent },
    { title: 'waits for no killed muster', steps: [...afterPromptBoot, killMuster, importFails, spoolReturns] },
  ].map(event => ({ ...event, wanted: 'up' })),
};

const afterBootWait: Life = {
  ...agentWaitsForSpool('3s'),
  title: 'a unit after multi-user.target that fails after bootWait',
  site: importAfterBoot,
  events: bothBoots.map(({ title, steps }) => ({ title, steps: [...steps, importFails, spoolReturns], wanted: 'up' })),
};

const timerFires = `mkdir /run/systemd/system/import.timer.d
printf '[Timer]\\nOnActiveSec=1ms\\n' >/run/systemd/system/import.timer.d/now.conf
systemctl daemon-reload; systemctl restart import.timer`;

const jobOfTimer: Life = {
  ...agentWaitsForSpool('3s'),
  title: 'the job of a timer that fails while a service waits',
  site: {
    'agent.service': afterCluster(),
    'import.timer': '[Timer]\nOnActiveSec=1y\nAccuracySec=100ms\n[Install]\nWantedBy=timers.target\n',
  },
  files: unitFiles({ 'import.service': usesAgentAfter('agent.service', '') }),
  events: bothBoots.map(({ title, steps }) => ({
    title,
    steps: [...steps, timerFires, importFails, spoolReturns, isIn('import', 'active')],
    wanted: 'up',
  })),
};

const failedTrigger: Life = {
  ...agentWaitsForSpool('3s'),
  title: 'a path unit that fails while a service waits',
  site: {
    'agent.service': afterCluster(),
    'import.path': '[Path]\nPathExists=/run/upload\n[Install]\nWantedBy=paths.target\n',
  },
  files: unitFiles({ 'import.service': usesAgentAfter('agent.service', '') }),
  events: bothBoots.map(({ title, steps }) => ({
    title,
    steps: [
      ...steps,
      'touch /run/upload',
      withMuster(isIn('import.path', 'failed')),
      spoolReturns,
      isIn('import', 'active'),
    ],
    wanted: 'up',
    checks: [hasState('import.path', 'active')],
  })),
};

compareBesideEnable([betweenDaemons, withinBootWait, afterBootWait, jobOfTimer, failedTrigger]);
