/** D-Bus refuses some of muster's calls. An enabled node needs none of them, and systemctl goes around the bus. */
import { endsReady, startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  debian12And13,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const life = {
  lab: { daemons: 'dummy' },
  suites: debian12And13,
  config: `${parksSoon}services: [early, corosync, pacemaker, agent]\n`,
  site: {
    'early.service': oneshot({ unit: ['Before=corosync.service'] }),
    'agent.service': afterCluster(),
    'shop.service': afterCluster(),
  },
} as const;
const inOrder = startInOrder('early', 'corosync', 'pacemaker', 'shop');

function configureBus(text: string): Step {
  return withMuster(node => node.write('/etc/dbus-1/system.d/site.conf', `<busconfig>${text}</busconfig>`));
}

function deny(method: string): Step {
  const rule = `<deny send_interface="org.freedesktop.systemd1.Manager" send_member="${method}"/>`;
  return configureBus(`<policy user="root">${rule}</policy>`);
}

function promptAndLate(
  title: string,
  fault: Step,
  end: Pick<Event, 'checks' | 'fallsBack' | 'fallbackMessage'>,
): Event[] {
  const isUp = waitFor('agent.service');
  return [
    { title: `${title}, in a prompt boot`, steps: [fault, sanReturns, boot, isUp], wanted: 'up', ...end },
    { title: `${title}, after parking`, steps: [fault, ...bootAndPark, sanReturns, isUp], wanted: 'up', ...end },
  ];
}

const withoutHelp = { checks: [inOrder, endsReady] };
const quota = configureBus('<limit name="max_replies_per_connection">2</limit>');

compareBesideEnable([
  {
    ...life,
    title: 'a refused call',
    events: [
      ...promptAndLate('a tight quota', quota, withoutHelp),
      ...['EnqueueUnitJob', 'RefUnit', 'StopUnit', 'CancelJob', 'GetJobBefore'].flatMap(method =>
        promptAndLate(method, deny(method), withoutHelp),
      ),
      ...promptAndLate('StartUnit', deny('StartUnit'), {
        checks: [inOrder],
        fallsBack: true,
        fallbackMessage: 'so systemd has started',
      }),
    ],
  },
]);
