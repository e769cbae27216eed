/** A job ahead of the daemons waits for something that muster holds back, or does not end at all. */
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, sanReturns, waitFor, withMuster, type Life } from '../../lab/support/beside-enable/life.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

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

const untilActive = (unit: string): string => until(`systemctl -q is-active ${unit}`);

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
      steps: [
        'rm /srv/san',
        boot,
        isIn('agent', 'activating'),
        withMuster(until('systemctl show -P NRestarts muster | grep -qvx 0')),
        `${kill} agent; ${isIn('agent', 'failed')}`,
        sanReturns,
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
      checks: [startsOnce('agent.service')],
    },
  ],
};

compareBesideEnable([
  jobAhead('waits for an earlier service', 'corosync', untilActive('login')),
  jobAhead('waits for corosync', 'pacemaker', untilActive('corosync')),
  jobAhead('starts a later service', 'pacemaker', 'systemctl start app || true'),
  killed,
]);
