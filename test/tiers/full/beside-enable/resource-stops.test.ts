/** No order of muster makes the stop of a resource fail, because that would get the node fenced. */
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const log = '/srv/stops';
const note = (text: string): string => `echo ${text} >>${log}`;
const bootCompletely = [boot, waitFor('pacemaker.service'), withMuster(waitFor('muster.service'))];
const web = `--xml-text '<primitive id="web" class="systemd" type="web"/>'`;
const createWeb = until(`cibadmin --create --scope resources ${web}`);
const webRuns = until('systemctl -q is-active web && crm_resource --locate --resource web 2>&1 | grep -q "running on"');
const onPacemaker = { suites: debian11To13, lab: { daemons: 'dummy-pcsd' } } as const;

const readLog = async (node: LabNode): Promise<string[]> => (await node.read(log)).trim().split('\n');
const orderIsBack = withMuster(until('systemctl show -P After proxy | grep -q pacemaker.service'));

const killAfterRestart = 'restart proxy && systemctl kill -s KILL "muster-look-stop-*"';

const hasNotBlocked: Step = async node => expect(await readLog(node)).toEqual(['web-stops']);

/** The request of the resource gives up after 15 s, so that a blocked one does not hang the node. */
function stopWith(title: string, request: string, steps: readonly Step[], check = hasNotBlocked): Event {
  const arrange = `echo 'timeout 15 systemctl ${request}; [ $? != 124 ] || ${note('web-is-blocked')}' >/srv/request; : >${log}`;
  return { title, steps: [webRuns, arrange, ...steps, check, orderIsBack], wanted: 'up' };
}

const stopsHaveKeptOrder: Step = async (node, way) => {
  const stops = await readLog(node);
  expect(stops.toSorted()).toEqual(['docker', 'login', 'pacemaker', 'web']);
  expect(stops.indexOf('web')).toBeLessThan(stops.indexOf('docker'));
  if (way === 'muster') expect(stops.indexOf('pacemaker')).toBeLessThan(stops.indexOf('login'));
};

/** systemd picks the job that it drops at random, so the test has several rounds. */
const rebootWithNewResource = (title: string, ...steps: Step[]): Event => ({
  title,
  steps: [
    withMuster('muster install --refresh; systemctl show -P After docker | grep -q pacemaker.service'),
    createWeb,
    webRuns,
    ...steps,
    `: >${log}`,
    ...bootCompletely,
    withMuster('journalctl -b -1 | grep "deleted to break ordering cycle"'),
    stopsHaveKeptOrder,
    webRuns,
    `cibadmin --delete ${web}`,
    until('! systemctl -q is-active web && ! grep -q \'primitive id="web"\' /var/lib/pacemaker/cib/cib.xml'),
  ],
  wanted: 'up',
});

function remoteResourceInStopOrder(unit: string, text: string): Life {
  // The stand-in for pacemaker_remote uses this drop-in as the real one does.
  const ofPacemaker = `/run/systemd/system/${unit}.d/50-pacemaker.conf`;
  return {
    ...onDummies,
    title: `the resource ${unit} of a remote node`,
    units: ['pacemaker_remote.service'],
    config: `${defaultConfig}services: [{ unit: pacemaker_remote, ready: { path: /srv/san } }]\nstopAfterPacemaker: [${unit}]\n`,
    files: {
      ...unitFiles({
        [unit]: text,
        'pacemaker_remote.service': oneshot({ stop: 'sh /srv/stop-web' }),
      }),
      '/srv/stop-web': `rm -f ${ofPacemaker}; systemctl daemon-reload; timeout 15 systemctl stop ${unit} || ${note('blocked')}`,
    },
    events: [
      {
        title: 'stops at a reboot',
        steps: [
          boot,
          waitFor('pacemaker_remote.service'),
          withMuster(waitFor('muster.service')),
          node => node.write(ofPacemaker, '[Unit]\nBefore=pacemaker_remote.service\n'),
          `systemctl daemon-reload; systemctl start ${unit}`,
          boot,
          async node => expect(await readLog(node)).toEqual(['web']),
        ],
        wanted: 'up',
      },
    ],
  };
}

compareBesideEnable([
  {
    ...onPacemaker,
    title: 'a resource that requests a later service',
    config: `${defaultConfig}services: [corosync, pacemaker, proxy]\n`,
    site: { 'proxy.service': `${oneshot({})}[Service]\nExecReload=/bin/true\n` },
    files: unitFiles({ 'web.service': oneshot({ stop: `sh /srv/request; ${note('web-stops')}` }) }),
    events: [
      { title: 'a boot', steps: [...bootCompletely, createWeb], wanted: 'up' },
      stopWith('a reload at a stop of the cluster', 'reload proxy', [
        'systemctl stop corosync; systemctl start pacemaker',
      ]),
      stopWith('a restart at a restart of pacemaker', 'restart proxy', ['systemctl restart pacemaker']),
      stopWith('and if the unit that lifts the order is killed', killAfterRestart, ['systemctl restart pacemaker']),
      // The other node blocks only if the service has stopped by then, and that is a race.
      stopWith('a reload at a reboot', 'reload proxy', bootCompletely, withMuster(hasNotBlocked)),
    ],
  },
  {
    ...onPacemaker,
    title: 'a new resource that needs a later service',
    config: `${defaultConfig}  login: { unit: login.service }\nservices: [corosync, pacemaker, docker]\n`,
    site: { 'docker.service': oneshot({ stop: note('docker') }), 'login.service': oneshot({ stop: note('login') }) },
    files: unitFiles({
      'web.service': oneshot({ unit: ['Requires=docker.service', 'After=docker.service'], stop: note('web') }),
      'pacemaker.service.d/note.conf': `[Service]\nExecStopPost=/bin/sh -c '${note('pacemaker')}'\n`,
    }),
    events: [
      { title: 'a boot', steps: bootCompletely, wanted: 'up' },
      ...[1, 2, 3, 4].map(round => rebootWithNewResource(`a reboot skips no stop, round ${round}`)),
      {
        title: 'a stop of the unused pacemaker_remote',
        steps: ['systemctl stop pacemaker_remote', withMuster(waitFor('muster-stop-order.service'))],
        wanted: 'up',
      },
      rebootWithNewResource('and a reboot after it'),
      ...[1, 2, 3, 4].map(round =>
        rebootWithNewResource(
          `also with a read-only /etc, round ${round}`,
          'mount -o bind,ro /etc/systemd /etc/systemd',
        ),
      ),
    ],
  },
  {
    ...onPacemaker,
    title: 'a resource that requests a unit that was parked',
    config: parksSoon,
    site: {
      'proxy.service': `${oneshot({ unit: ['After=corosync.service multi-user.target'] })}[Service]\nExecReload=/bin/true\n`,
    },
    files: unitFiles({ 'web.service': oneshot({ stop: `sh /srv/request; ${note('web-stops')}` }) }),
    events: [
      { title: 'a late boot', steps: [...bootAndPark, sanReturns, orderIsBack, createWeb], wanted: 'up' },
      stopWith('a reload at a stop of pacemaker', 'reload proxy', [
        'systemctl stop pacemaker; systemctl start pacemaker',
      ]),
    ],
  },
  remoteResourceInStopOrder('web.service', oneshot({ stop: note('web') })),
  remoteResourceInStopOrder(
    'web.socket',
    `[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\n[Socket]\nListenStream=/run/web\nAccept=yes\nExecStopPost=/bin/sh -c '${note('web')}'\n`,
  ),
]);
