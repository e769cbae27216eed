/** An upgrade, a removal, a repair or a reboot meets a boot that is not over yet. */
import { expect } from 'vitest';
import { poll } from '../../../harnesses/lab/poll.ts';
import { endsHeld, endsReady, hasState, onBoth, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  debian11To13,
  debian12And13,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const agentNeedsSan = {
  config: `version: 1
prerequisites: { san: { path: /srv/san } }
services: [corosync, pacemaker, pcsd, { unit: agent, requires: [san] }]
`,
  site: { 'agent.service': oneshot({ unit: ['After=pacemaker.service'] }) },
} as const;
const agentWaits: readonly Step[] = [...bootWithoutSan, waitFor('pacemaker.service')];
const agentStillWaits = withMuster('! systemctl is-active agent');
const upgradePacemaker = 'dpkg --install /opt/packages/pacemaker_*.deb';

/** The unit stays in its ExecStartPre= for as long as this file exists. */
const slowMark = '/srv/slow';
const slowStartOf = (unit: string): Record<string, string> => ({
  [`/etc/systemd/system/${unit}.service.d/slow.conf`]: `[Service]\nExecStartPre=/bin/sh -c '! rm ${slowMark} || exec sleep 1000'\n`,
});
const isInSlowStart = until(`[ ! -e ${slowMark} ]`);

const upgrade: Life = {
  ...agentNeedsSan,
  title: 'an upgrade of pacemaker',
  suites: debian12And13,
  files: slowStartOf('pacemaker'),
  events: [
    {
      title: 'leaves a later service waiting',
      steps: [...agentWaits, upgradePacemaker, agentStillWaits, sanReturns],
      wanted: 'up',
      checks: [endsReady, startsOnce('agent.service')],
    },
    {
      title: 'during its own start keeps corosync running',
      steps: [`touch ${slowMark}`, boot, isInSlowStart, upgradePacemaker],
      wanted: 'up',
      checks: [endsReady, startsOnce('corosync.service')],
    },
  ],
};

const removal: Life = {
  ...onDummies,
  ...agentNeedsSan,
  title: 'muster uninstall',
  events: [
    {
      title: 'leaves the run its time while a later service waits',
      steps: [
        ...agentWaits,
        withMuster('muster uninstall; [ "$(systemctl show -P TimeoutStartUSec muster)" = 1h ]'),
        agentStillWaits,
        sanReturns,
      ],
      wanted: 'up',
    },
  ],
};

const untilRestarts = (count: number): Step =>
  withMuster(until(`[ "$(systemctl show -P NRestarts muster)" -ge ${count} ]`));

const crashLoop: Life = {
  ...onDummies,
  title: 'muster.service keeps crashing under a running cluster',
  files: {
    '/etc/systemd/system/muster.service.d/crash.conf': `[Service]\nExecStartPre=/bin/sh -c '[ ! -e /run/crash ] || kill -KILL $$$$'\n`,
  },
  events: [
    {
      title: 'and its repair undoes no stop of the cluster',
      steps: [
        boot,
        waitFor('pacemaker.service'),
        withMuster(`${isIn('muster', 'active')}; touch /run/crash; systemctl restart --no-block muster`),
        untilRestarts(2),
        'systemctl stop pacemaker corosync',
        // The journal then no longer shows the last start by hand.
        untilRestarts(16),
        'rm -f /run/crash',
      ],
      wanted: 'down',
      checks: [endsHeld],
    },
  ],
};

function rebootDuringStartOf(unit: string): Life {
  return {
    title: `a reboot during ExecStartPre= of ${unit}`,
    suites: debian11To13,
    config: 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n',
    files: slowStartOf(unit),
    events: [
      {
        title: 'holds no node',
        steps: [`touch ${slowMark}`, boot, isInSlowStart, boot],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  };
}

const softReboot: Step = async node => {
  await node.systemctl('soft-reboot');
  const count = async (): Promise<string> => (await node.exec(['systemctl', 'show', '-P', 'SoftRebootsCount'])).stdout;
  await poll('it is up again', 60_000, async () => (await count()).trim() === '1', 100);
};

const attaches: Life = {
  ...onDummies,
  title: 'a soft-reboot',
  suites: ['trixie'],
  config: 'version: 1\nprerequisites: { attach: { unit: attach, start: true } }\n',
  files: unitFiles({
    'attach.service': `[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo >>/run/attached'\n[Install]\nWantedBy=multi-user.target\n`,
  }),
  events: [
    {
      title: 'runs a oneshot with start: true again',
      steps: [
        withEnable('enable', 'attach'),
        boot,
        waitFor('pacemaker.service'),
        withMuster(isIn('muster', 'active')),
        softReboot,
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
      checks: [
        hasState('muster.service', 'active'),
        onBoth(async (node, which) => expect(await node.read('/run/attached'), which).toBe('\n\n')),
      ],
    },
  ],
};

compareBesideEnable([
  upgrade,
  removal,
  crashLoop,
  rebootDuringStartOf('corosync'),
  rebootDuringStartOf('pacemaker'),
  attaches,
]);
