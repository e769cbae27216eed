/** What the stop order must do at a power-off, and must not do to a boot. */
import { expect } from 'vitest';
import { waitsFor } from '../checks.ts';
import { boot, debian11To13, defaultConfig, waitFor, withMuster, type Event, type Life, type Step } from '../life.ts';
import { oneshot } from '../unit-texts.ts';

const log = '/srv/stops';
const note = (text: string) => `echo ${text} >>${log}`;
/** As the real units, which have no order with pacemaker. */
const storage = (name: string) =>
  oneshot({
    unit: ['DefaultDependencies=no', 'Conflicts=shutdown.target', 'Before=shutdown.target'],
    stop: note(name),
    install: 'WantedBy=sysinit.target',
  });

const systemctlWrapper = '/usr/sbin/systemctl';
/** systemctl fails like this during a re-exec of systemd. */
const dropsFirstRequest = `#!/bin/sh
case $* in start*muster-stop-order.target) if mkdir /run/dropped 2>/dev/null; then exit 1; fi ;; esac
exec /bin/systemctl "$@"
`;

const powerOff: Step = async node => await node.poweroff();
const powerOn: Step = async node => await node.boot();

/** Without muster these units stop in any order, so only muster's node has to keep this one. */
const stoppedInOrder = withMuster(async node => {
  const stops = (await node.read(log)).trim().split('\n');
  expect(stops.slice(0, 3)).toEqual(['agent', 'pacemaker-begins', 'pacemaker-ends']);
  expect(stops.slice(3).toSorted()).toEqual(['blk-availability', 'iscsi-shutdown', 'login']);
});

const resourceHasStopped: Step = async node => {
  const results = (await node.read('/var/log/pacemaker/pacemaker.log')).match(
    /Result of stop operation for db on n1: .*/g,
  );
  expect(results).toEqual([expect.stringMatching(/n1: (?:0 \()?ok/i)]);
};

const dbBecomesResource: readonly Event[] = [
  { title: 'a boot', steps: [boot], wanted: 'up' },
  {
    title: 'a power-off and a boot',
    steps: [
      'until cibadmin --query >/dev/null; do sleep 0.2; done',
      `cibadmin --create --scope resources --xml-text '<primitive id="db" class="systemd" type="db"/>'`,
      'until crm_resource --locate --resource db 2>&1 | grep -q "running on"; do sleep 0.2; done',
      powerOff,
      resourceHasStopped,
      powerOn,
      waitFor('db.service'),
    ],
    wanted: 'up',
  },
];

export const stopOrderLives: readonly Life[] = [
  {
    title: 'the stop order',
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    // The stops take their time, so that a unit which does not wait for them shows.
    site: {
      'agent.service': oneshot({ stop: `sleep 1; ${note('agent')}` }),
      'login.service': oneshot({ start: '[ ! -e /srv/hang ] || sleep infinity', stop: note('login') }),
      'blk-availability.service': storage('blk-availability'),
      'iscsi-shutdown.service': storage('iscsi-shutdown'),
    },
    files: {
      '/etc/systemd/system/pacemaker.service.d/note.conf': `[Service]\nExecStop=/bin/sh -c '${note('pacemaker-begins')}; sleep 1'\nExecStopPost=/bin/sh -c '${note('pacemaker-ends')}'\n`,
    },
    config: `${defaultConfig}  login: { unit: login.service, required: false, timeout: 5s }\nservices: [corosync, pacemaker, pcsd, agent]\n`,
    events: [
      { title: 'a boot', steps: [boot], wanted: 'up', quick: true },
      {
        title: 'a later service stops before pacemaker, and the storage after it',
        steps: [`: >${log}`, powerOff, stoppedInOrder, powerOn],
        wanted: 'up',
        quick: true,
      },
      {
        title: 'the order also holds if systemd drops the first request for it',
        steps: [
          node => node.write(systemctlWrapper, dropsFirstRequest, 0o755),
          boot,
          withMuster(waitFor('muster-stop-order.service')),
          waitFor('agent.service'),
          withMuster('test -e /run/dropped'),
          `rm ${systemctlWrapper}; : >${log}`,
          powerOff,
          stoppedInOrder,
          powerOn,
        ],
        wanted: 'up',
      },
      {
        title: 'an optional unit whose start hangs costs its timeout',
        steps: [
          'touch /srv/hang',
          boot,
          waitFor('pacemaker.service'),
          waitFor('agent.service'),
          'systemctl stop login',
        ],
        wanted: 'up',
        checks: [waitsFor(5)],
      },
    ],
  },
  {
    title: 'a unit of the stop order that becomes a resource',
    suites: debian11To13,
    lab: { daemons: 'dummy-pcsd' },
    files: { '/etc/systemd/system/db.service': '[Service]\nExecStart=/bin/sleep infinity\n' },
    config: `${defaultConfig}stopAfterPacemaker: [db]\n`,
    events: dbBecomesResource,
  },
  {
    title: 'a resource ahead of blk-availability, as iscsid is',
    suites: debian11To13,
    lab: { daemons: 'dummy-pcsd' },
    site: { 'blk-availability.service': oneshot({ unit: ['After=db.service'] }) },
    files: { '/etc/systemd/system/db.service': '[Service]\nExecStart=/bin/sleep infinity\n' },
    events: dbBecomesResource,
  },
];
