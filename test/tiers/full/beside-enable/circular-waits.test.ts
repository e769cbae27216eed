/** A job ahead of the daemons waits for something that muster holds back, or does not end at all. */
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, sanReturns, waitFor, withMuster, type Life } from '../../lab/support/beside-enable/life.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

function jobAhead(title: string, daemon: string, start: string): Life {
  return {
    ...onDummies,
    title: `a job ahead of ${daemon}`,
    config: 'version: 1\ndeadline: 8s\nservices: [login, corosync, pacemaker, app]\n',
    site: {
      'login.service': oneshot({}),
      'app.service': oneshot({}),
      'prepare.service': oneshot({ unit: [`Before=${daemon}.service`], start }),
    },
    events: [{ title, steps: [boot, waitFor('pacemaker.service')], wanted: 'up', checks: [endsReady] }],
  };
}

const agentHangs = [
  'rm /srv/san',
  boot,
  isIn('agent', 'activating'),
  withMuster(until('! systemctl list-jobs | grep -q muster-gate')),
] as const;

const killed: Life = {
  ...onDummies,
  title: 'a hanging unit that pacemaker wants',
  config: 'version: 1\ndeadline: 8s\nprerequisites: { san: { path: /srv/san } }\n',
  site: {
    'agent.service': oneshot({
      unit: ['Before=pacemaker.service'],
      start: 'exec sleep infinity',
      install: 'WantedBy=pacemaker.service',
    }),
  },
  events: [
    {
      title: 'does not hang again after a kill',
      steps: [...agentHangs, `${kill} agent; ${isIn('agent', 'failed')}`, sanReturns, waitFor('pacemaker.service')],
      wanted: 'up',
      checks: [startsOnce('agent.service')],
    },
  ],
};

const losesDevice: Life = {
  ...killed,
  site: {
    'link.service':
      '[Service]\nExecStart=/bin/sleep infinity\nRestart=always\nRestartSec=2s\n[Install]\nWantedBy=multi-user.target\n',
    'agent.service': oneshot({
      unit: ['BindsTo=link.service', 'After=link.service', 'Before=pacemaker.service'],
      start: 'test -e /run/repaired || exec sleep infinity',
      install: 'WantedBy=pacemaker.service',
    }),
  },
  events: [
    {
      title: 'starts again if systemd has ended its start',
      steps: [
        ...agentHangs,
        `touch /run/repaired; ${kill} link; ${isIn('agent', 'failed')}; ${isIn('link', 'active')}`,
        withEnable('start', 'agent'),
        sanReturns,
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([
  jobAhead('waits for an earlier service', 'corosync', until('systemctl -q is-active login')),
  jobAhead('starts a later service', 'pacemaker', 'systemctl start app || true'),
  killed,
  losesDevice,
]);
