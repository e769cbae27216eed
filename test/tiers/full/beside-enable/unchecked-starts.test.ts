/** Somebody starts a unit past muster. The node comes up as with `systemctl enable`, and muster claims no more than it knows. */
import { expect } from 'vitest';
import { neverStarts } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, statusSays, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const crash: Step = async node => {
  await node.waitForBoot();
  await node.crash();
  await node.boot();
};

const afterHold: Life = {
  ...onDummies,
  title: 'a start of pacemaker after a hold',
  config: `${defaultConfig}rejoin: { afterUncleanShutdown: hold }\nservices: [corosync, pacemaker, agent]\n`,
  site: { 'agent.service': afterCluster() },
  events: [
    {
      title: 'ends the hold in the status',
      steps: [
        boot,
        isIn('agent', 'active'),
        crash,
        withMuster(isIn('muster', 'failed')),
        'systemctl start pacemaker',
        isIn('agent', 'active'),
        'systemctl stop agent',
      ],
      wanted: 'up',
      checks: [statusSays(/^(?!.*HELD).*agent is inactive/)],
    },
  ],
};

const withoutAnswer: Life = {
  ...onDummies,
  title: 'a start of a service whose check has no answer',
  config: `${defaultConfig}  time: { clock: synchronised }
services: [corosync, pacemaker, { unit: agent, requires: [time] }]
`,
  site: { 'agent.service': afterCluster() },
  arrange: 'ln -sf /bin/false "$(command -v timedatectl)"',
  events: [
    {
      title: 'makes the run degraded',
      steps: [
        boot,
        isIn('pacemaker', 'active'),
        withMuster(until('journalctl -b -u muster | grep -q "timedatectl: no answer"')),
        'systemctl start agent',
      ],
      wanted: 'up',
      checks: [async muster => expect(await readReport(muster)).toMatchObject({ outcome: 'degraded' })],
    },
  ],
};

const forgottenOneshot: Life = {
  ...onDummies,
  title: 'a new oneshot before a running cluster',
  files: {
    ...unitFiles({ 'route.service': '[Service]\nType=oneshot\nExecStart=/bin/true\n' }),
    '/root/new.yaml': 'version: 1\nservices: [route, corosync, pacemaker]\n',
  },
  events: [
    {
      title: 'does not count as one that has run',
      steps: [
        boot,
        withMuster(isIn('muster', 'active')),
        withMuster('muster up --config /root/new.yaml 2>&1 | tr -s " \\n" " " | grep -q "does not remember"'),
      ],
      wanted: 'up',
      checks: [neverStarts('route.service')],
    },
  ],
};

compareBesideEnable([afterHold, withoutAnswer, forgottenOneshot]);
