/** The kernel command line, system.conf and the drop-ins for all services also reach the units of muster. */
import { executable } from '../../../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../../../harnesses/lab/poll.ts';
import { bootHasEnded, bootWaits, untilTwoMoreHeartbeats } from '../../boot-phases.ts';
import { endsReady, hasState, startInOrder, startsOnce } from '../checks.ts';
import { breakMuster } from '../fault-steps.ts';
import {
  boot,
  nothingHasStarted,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Life,
  type Step,
} from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../unit-texts.ts';
import { afterCluster, until } from '../waiting-unit-steps.ts';

interface Settings extends Pick<Life, 'title' | 'files' | 'suites'> {
  readonly cmdline?: readonly string[];
}

function systemConf(...lines: readonly string[]): Record<string, string> {
  return { '/etc/systemd/system.conf.d/site.conf': ['[Manager]', ...lines, ''].join('\n') };
}

function dropInFor(services: readonly string[], line: string): Record<string, string> {
  return unitFiles(Object.fromEntries(services.map(name => [`${name}.service.d/own.conf`, `[Service]\n${line}\n`])));
}

const allSettings: readonly Settings[] = [
  {
    title: 'log options on the kernel command line',
    // The tools of a newer systemd ignore them.
    suites: ['bullseye'],
    cmdline: ['systemd.log_target=journal', 'systemd.log_location=1'],
  },
  {
    title: 'an odd DefaultEnvironment=',
    files: {
      ...systemConf('DefaultEnvironment=PATH=/opt/bin:$PATH POSIXLY_CORRECT=1 SYSTEMD_COLORS=1 SYSTEMD_LOG_LEVEL=err'),
      // The dummies are scripts.
      ...dropInFor(['corosync', 'pacemaker', 'pcsd', 'pcsd-ruby'], 'Environment=PATH=/usr/bin:/bin'),
    },
  },
  {
    title: 'a short DefaultTimeoutStopSec=',
    files: {
      ...systemConf('DefaultTimeoutStopSec=100ms'),
      ...dropInFor(['db', 'cache'], 'TimeoutStopSec=1min'),
    },
  },
  {
    title: 'Restart= for all services',
    files: unitFiles({ 'service.d/restart.conf': '[Service]\nRestart=on-failure\nRestartSec=3s\n' }),
  },
  {
    title: 'a slow Restart= with the exemption of the manual',
    files: unitFiles({
      'service.d/restart.conf': '[Service]\nRestart=on-failure\nRestartSec=15s\n',
      'muster-look-.service.d/restart.conf': '',
    }),
  },
];

const config = `version: 1
${bootWaits.fields}prerequisites:
  san: { command: [test, -e, /srv/san] }
  no-backup: { not: { command: [test, -e, /run/backup] } }
`;

const site = {
  'route.service': runsOnlyOnce,
  'cache.service': oneshot({}),
  'db.service': afterCluster(),
  'shop.service': afterCluster('Wants=cache.service'),
};
const startsAsInBoot = [startInOrder('corosync', 'pacemaker', 'shop'), startsOnce('route.service')];

/** A failed command stays until its `RestartSec=` has passed, and systemd refuses the restart. */
const leavesNoCommand: Check = async muster => {
  const isGone = async () => (await muster.systemctl('list-units', '--all', '--no-legend', 'muster-look-*')) === '';
  await poll('no unit of a command is left', minTimeoutMs, isGone);
};

function lifeWith({ cmdline = [], ...settings }: Settings): Life {
  const bootWithCmdline: Step = async node => {
    await node.poweroff();
    await node.boot({ cmdline });
  };
  const bootAndKillGate = [
    ...bootInto(bootWaits).map(step => (step === boot ? bootWithCmdline : step)),
    withMuster('systemctl kill -s KILL muster-gate'),
    waitFor('multi-user.target'),
    withMuster(untilTwoMoreHeartbeats),
    nothingHasStarted,
  ];
  return {
    ...onDummies,
    ...settings,
    install: `${executable} install`,
    config,
    site,
    events: [
      {
        title: 'muster runs its commands, and starts what nobody has stopped',
        steps: [...bootAndKillGate, 'systemctl stop db cache', sanReturns],
        wanted: 'up',
        checks: [...startsAsInBoot, endsReady, leavesNoCommand, hasState('muster-stop-order.target', 'active')],
      },
      {
        title: 'the fallback steps in',
        steps: [...bootAndKillGate, 'systemctl stop db cache', breakMuster],
        wanted: 'up',
        fallsBack: true,
        checks: startsAsInBoot,
      },
    ],
  };
}

const guardsRejoin: Life = {
  title: 'the rejoin guard with strict defaults',
  lab: { daemons: 'dummy-pcsd' },
  suites: onDummies.suites,
  config: 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n',
  files: systemConf('DefaultStartLimitIntervalSec=1h', 'DefaultStartLimitBurst=1'),
  events: [
    {
      title: 'a proper stop after a failure of corosync is no crash',
      steps: [
        'systemctl start corosync; systemctl kill -s KILL corosync',
        until('systemctl -q is-failed corosync && systemctl is-active muster-guard | grep -qx inactive'),
        'systemctl reset-failed corosync; systemctl start corosync',
        boot,
      ],
      wanted: 'up',
    },
  ],
};

const limitsJobs: Life = {
  title: 'JobTimeoutSec=',
  ...onDummies,
  config: configFor(bootWaits),
  site,
  files: unitFiles({ 'multi-user.target.d/limit.conf': '[Unit]\nJobTimeoutSec=15min\n' }),
  events: [
    {
      title: 'a long one leaves the jobs queued',
      steps: [...bootInto(bootWaits), sanReturns],
      wanted: 'up',
      checks: startsAsInBoot,
    },
    {
      title: 'muster parks before a short one ends',
      steps: [
        node => node.write('/etc/systemd/system/pacemaker.service.d/limit.conf', '[Unit]\nJobTimeoutSec=40s\n'),
        ...bootInto(bootHasEnded),
        sanReturns,
      ],
      wanted: 'up',
      checks: startsAsInBoot,
    },
  ],
};

export const systemSettingLives: readonly Life[] = [...allSettings.map(lifeWith), guardsRejoin, limitsJobs];
