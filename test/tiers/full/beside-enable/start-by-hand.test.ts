/** The cluster is down, and somebody starts it: with systemctl on the enabled node, and with muster on the other. */
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, withMuster, type Life, type Step } from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const bootAndStop: readonly Step[] = [
  boot,
  isIn('pacemaker', 'active'),
  withMuster(isIn('muster', 'active')),
  'systemctl stop login pacemaker corosync; rmdir /run/route',
];
const flagsAreGone = until('! ls -d /run/muster/finished.* 2>/dev/null');

/** systemctl would make one request for each unit, and so might repeat the oneshot itself. The target needs only one. */
function startWith(command: string, firstTry = ''): Step {
  const plain = `${firstTry}systemctl start multi-user.target`;
  return (node, way) => node.execChecked(['sh', '-ec', way === 'muster' ? command : plain]);
}

function runsOneshotOnce(title: string, fields: string, login: readonly string[] = []): Life {
  return {
    ...onDummies,
    title,
    config: `version: 1\n${fields}\n`,
    site: { 'route.service': runsOnlyOnce, 'login.service': oneshot({ unit: [...login, 'After=route.service'] }) },
    events: [
      { title: 'runs once with `muster up`', steps: [...bootAndStop, startWith('muster up')] },
      {
        title: 'runs again with the next start of the cluster',
        steps: [
          flagsAreGone,
          'systemctl stop pacemaker corosync; rmdir /run/route; systemctl start pacemaker; test -d /run/route',
        ],
      },
      {
        title: 'runs once with a restart of muster.service',
        steps: [...bootAndStop, startWith('systemctl restart muster'), 'test -d /run/route'],
      },
    ].map(event => ({ ...event, wanted: 'up', checks: [endsReady] })),
  };
}

const failsOnce = 'touch /run/fails';
const failedStart: Life = {
  ...onDummies,
  title: 'a failed start of corosync that undoes its oneshot',
  config: 'version: 1\nservices: [route, login, { unit: corosync, attempts: 2 }, pacemaker]\n',
  files: {
    '/etc/systemd/system/corosync.service.d/route.conf': `[Service]
ExecStartPre=/bin/sh -c 'test -d /run/route || exit 1; [ ! -e /run/fails ] || { rm -r /run/route; [ -e /run/broken ] || rm /run/fails; exit 1; }'
`,
  },
  site: { 'route.service': runsOnlyOnce, 'login.service': oneshot({}) },
  events: [
    {
      title: 'is repaired by the retry',
      steps: [...bootAndStop, failsOnce, startWith('muster up', '! systemctl start pacemaker; ')],
    },
    {
      title: 'or by a start that follows at once',
      steps: [
        ...bootAndStop,
        `${failsOnce} /run/broken`,
        withMuster('! muster up'),
        'rm /run/fails',
        startWith('muster up'),
      ],
    },
  ].map(event => ({ ...event, wanted: 'up', checks: [endsReady] })),
};

const chainOfPrerequisites: Life = {
  ...onDummies,
  title: 'a prerequisite that requires the oneshot of another',
  config: `version: 1
prerequisites:
  route: { unit: route, state: finished, start: true }
  login: { unit: login, start: true, after: [route] }
`,
  site: {
    'route.service': runsOnlyOnce.replace('RequiredBy=corosync.service', 'WantedBy=multi-user.target'),
    'login.service': oneshot({ unit: ['Requires=route.service', 'After=route.service'] }),
  },
  events: [
    {
      title: 'runs it once, although neither is enabled',
      steps: [withMuster('systemctl disable route login'), boot],
      wanted: 'up',
      checks: [endsReady, startsOnce('route.service')],
    },
  ],
};

compareBesideEnable([
  failedStart,
  chainOfPrerequisites,
  runsOneshotOnce('a listed oneshot of corosync', 'services: [route, login, corosync, pacemaker]'),
  runsOneshotOnce('a oneshot of corosync and of a service', 'services: [login, corosync, pacemaker]', [
    'Requires=route.service',
  ]),
  runsOneshotOnce('a listed oneshot of both', 'services: [route, login, corosync, pacemaker]', [
    'Requires=route.service',
  ]),
]);
