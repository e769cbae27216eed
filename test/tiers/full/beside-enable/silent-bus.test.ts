/** muster hears nothing from systemd for a while, in the middle of its start. */
import { expect } from 'vitest';
import { endsHeld, endsReady, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  onDummies,
  waitFor,
  withMuster,
  type Check,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import {
  afterEnabledBoot,
  files,
  interruptAt,
  kill,
  relayedLife,
} from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const signalRelay = (name: string): string => `systemctl kill --kill-who=main -s ${name} relay`;
const untilLogged = (text: string): string => until(`journalctl -b -u muster | grep -q "${text}"`);
const fallSilent = `${signalRelay('STOP')}; touch /run/silent`;
const awaitsSilence = until('[ -e /run/silent ] || ! [ -e /etc/systemd/system/relay.service ]');

/** The unit ends its start only once the bus is silent. */
function bootIntoSilence(unit: string): Step[] {
  return [
    interruptAt('NoMethod no-unit', 'true'),
    boot,
    withMuster(`${untilLogged(`${unit}.service: start`)}; ${isIn(unit, 'activating')}; ${fallSilent}`),
  ];
}
const runTimesOut = withMuster(untilLogged('did not answer'));

function routeOnDisk(script: string): string {
  return `[Unit]\nRequires=disk.service\nAfter=disk.service\n[Service]\nType=oneshot\nExecStart=/bin/sh -c '${script}'\n`;
}

function routeHasRun(times: number): Check {
  return async muster => expect(await muster.read('/run/runs')).toBe('run\n'.repeat(times));
}

const denial = `<busconfig><policy user="root">
<deny send_destination="org.freedesktop.systemd1" send_path="/org/freedesktop/systemd1/unit/middle_2eservice"/>
</policy></busconfig>`;

/** Once corosync runs, D-Bus refuses each question about the service that follows it. */
function refusalBetweenDaemons(order: readonly string[]): Life {
  const policy = '/etc/dbus-1/system.d/deny.conf';
  const reload = 'busctl call org.freedesktop.DBus / org.freedesktop.DBus ReloadConfig';
  const deny = `[Service]\nExecStartPost=+/bin/sh -c 'cp /opt/deny.conf ${policy}; ${reload}'\n`;
  return {
    ...onDummies,
    title: `an error of D-Bus before ${order.length > 0 ? 'an ordered' : 'a parked'} service`,
    config: 'version: 1\nservices: [corosync, middle, pacemaker]\n',
    site: { 'middle.service': oneshot({ unit: order }) },
    files: { '/opt/deny.conf': denial, ...unitFiles({ 'corosync.service.d/deny.conf': deny }) },
    events: [
      {
        title: 'keeps no daemon down',
        steps: [boot, waitFor('pacemaker.service')],
        wanted: 'up',
        fallsBack: true,
        fallbackMessage: 'so systemd has started the remaining units',
      },
    ],
  };
}

compareBesideEnable([
  {
    ...relayedLife,
    title: 'a lost connection',
    config: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    site: {
      'route.service': oneshot({
        unit: ['Before=corosync.service'],
        start: `mkdir /run/route; ${awaitsSilence}`,
      }).replace('RemainAfterExit=yes\n', ''),
    },
    events: [
      {
        title: 'repeats no oneshot that has finished',
        steps: [...bootIntoSilence('route'), withMuster(`${isIn('route', 'inactive')}; ${signalRelay('KILL')}`)],
        wanted: 'up',
        checks: [startsOnce('route.service'), endsReady],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a requirement that fails during the silence',
    config: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    site: {},
    files: {
      ...files,
      ...unitFiles({
        'route.service': routeOnDisk('echo run >>/run/runs'),
        'disk.service': `[Service]\nType=oneshot\nExecStart=/bin/sh -c '! [ -e /run/fail ] || { ${awaitsSilence}; rm /run/fail; false; }'\n`,
      }),
    },
    events: [
      {
        title: 'does not make an earlier run of a oneshot count',
        steps: [
          interruptAt('NoMethod no-unit', 'true'),
          boot,
          withMuster(`${isIn('muster', 'active')}; muster down; touch /run/fail; systemctl restart --no-block muster`),
          withMuster(`${isIn('disk', 'activating')}; ${untilLogged('route.service: .*queued')}; ${fallSilent}`),
          withMuster(`${isIn('disk', 'failed')}; ${signalRelay('KILL')}; ${isIn('pacemaker', 'active')}`),
        ],
        wanted: 'up',
        checks: [routeHasRun(2), endsReady],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a requirement that fails after the job',
    config: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    site: {},
    files: {
      ...files,
      ...unitFiles({
        'route.service': routeOnDisk(`echo run >>/run/runs; ${awaitsSilence}`),
        'disk.service': '[Service]\nExecStart=/bin/sleep infinity\n',
      }),
    },
    events: [
      {
        title: 'repeats no oneshot',
        steps: [
          ...bootIntoSilence('route'),
          withMuster(`${isIn('route', 'inactive')}; ${kill} disk; ${isIn('disk', 'failed')}; ${signalRelay('KILL')}`),
        ],
        wanted: 'up',
        checks: [routeHasRun(1), endsReady],
      },
    ],
  },
  ...[[], ['After=corosync.service', 'Before=pacemaker.service']].map(refusalBetweenDaemons),
  {
    ...relayedLife,
    title: 'a timeout between the daemons',
    config: 'version: 1\nservices: [corosync, middle, pacemaker]\n',
    site: { 'middle.service': oneshot({ start: awaitsSilence }) },
    events: [
      {
        title: 'leaves corosync in the cluster',
        steps: [
          ...bootIntoSilence('middle'),
          runTimesOut,
          withMuster(signalRelay('CONT')),
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('corosync.service'), endsReady],
      },
      {
        title: 'loses no stop of the cluster',
        steps: [
          ...bootIntoSilence('middle'),
          runTimesOut,
          withMuster(`systemctl stop corosync; ${signalRelay('CONT')}`),
          afterEnabledBoot('systemctl stop corosync'),
        ],
        wanted: 'down',
        checks: [startsOnce('corosync.service'), endsHeld],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a service that crashes during the silence',
    config: 'version: 1\nservices: [corosync, { unit: pacemaker, ready: { path: /run/joined } }, app]\n',
    site: { 'app.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' },
    events: [
      {
        title: 'does not count as ready',
        steps: [
          interruptAt('NoMethod no-unit', 'true'),
          boot,
          withMuster(`${untilLogged('app.service: ready')}; ${fallSilent}`),
          withMuster(`${kill} app; ${isIn('app', 'failed')}; touch /run/joined`),
          runTimesOut,
          withMuster(signalRelay('CONT')),
          afterEnabledBoot(`${kill} app`),
        ],
        wanted: 'up',
        checks: [async muster => expect((await readReport(muster)).reason).toMatch(/^app.service .* gone down/)],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a request that times out',
    config: 'version: 1\nprerequisites:\n  store: { unit: store.service, start: true }\n',
    site: {},
    files: { ...files, ...unitFiles({ 'store.service': oneshot({}) }) },
    events: [
      {
        title: 'is repeated for a prerequisite',
        steps: [interruptAt('StartUnit store', 'true', 'drop'), boot, waitFor('pacemaker.service')],
        wanted: 'up',
        checks: [startInOrder('corosync', 'pacemaker'), endsReady],
      },
    ],
  },
]);
