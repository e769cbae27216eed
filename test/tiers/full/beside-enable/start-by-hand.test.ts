/** The cluster is down, and somebody starts it: with systemctl on the enabled node, and with muster on the other. */
import { endsReady } from '../../lab/support/beside-enable/checks.ts';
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

function startWith(command: string): Step {
  return (node, way) => node.execChecked(['sh', '-ec', way === 'muster' ? command : 'systemctl start login pacemaker']);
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

compareBesideEnable([
  runsOneshotOnce('a listed oneshot of corosync', 'services: [route, login, corosync, pacemaker]'),
  runsOneshotOnce('a oneshot of corosync and of a service', 'services: [login, corosync, pacemaker]', [
    'Requires=route.service',
  ]),
  runsOneshotOnce('a listed oneshot of both', 'services: [route, login, corosync, pacemaker]', [
    'Requires=route.service',
  ]),
]);
