/** What changes during the boot counts, although muster has seen something else at first. */
import { endsReady, hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { typeMusterUp } from '../../lab/support/beside-enable/phase-steps.ts';
import { oneshot, unitFiles, usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const conf = '/etc/corosync/corosync.conf';
const countingCorosync = '#!/bin/sh\n/usr/sbin/corosync "$@" || { status=$?; echo >>/run/failures; exit $status; }\n';
const provideAgent = 'cp /srv/agent.service /run/systemd/system; systemctl daemon-reload';
const endsOnSignal = until('[ -e /run/go ]');
/** The pause before the next try is longest just after a failed one. */
const untilFailures = (count: number): string => until(`[ "$(cat /run/failures | wc -l)" -ge ${count} ]`);

const lateInputs = [
  {
    title: 'its key',
    edit: `sed -i '/keyfile\\|crypto_/d; s|^totem {|&\\nkeyfile: /run/key\\ncrypto_hash: sha256|' ${conf}`,
    provide: 'head -c 256 /dev/urandom >/run/key',
  },
  { title: 'a user', edit: `printf 'uidgid {\\nuid: monitor\\n}\\n' >>${conf}`, provide: 'useradd monitor' },
  {
    title: 'the name of its ring',
    edit: `sed -i 's/ring0_addr:.*/ring0_addr: ring.invalid/' ${conf}`,
    provide: `sed -n 's/ *ring0_addr: *\\(.*\\)/\\1 ring.invalid/p' /srv/corosync.conf >>/etc/hosts`,
  },
];

compareBesideEnable([
  {
    ...onDummies,
    title: 'a job ahead that provides for corosync',
    site: {
      'provide.service': oneshot({ unit: ['Before=corosync.service'], start: endsOnSignal }),
      'app.service': usesClusterAfter('pacemaker.service'),
    },
    files: { '/usr/local/sbin/corosync': countingCorosync },
    arrange: `chmod +x /usr/local/sbin/corosync; cp ${conf} /srv`,
    events: lateInputs.map(({ title, edit, provide }) => ({
      title,
      steps: [
        `cp /srv/corosync.conf ${conf}; ${edit}`,
        boot,
        withMuster(untilFailures(4)),
        `${provide}; touch /run/go`,
      ],
      wanted: 'up',
      checks: [startsOnce('app.service'), startInOrder('provide', 'corosync', 'pacemaker', 'app')],
    })),
  },
  {
    ...onDummies,
    title: 'a later service with Before= on pacemaker',
    config: `${defaultConfig}  data: { command: [/bin/sh, /srv/check] }\nservices: [corosync, pacemaker, { unit: app, requires: [data] }]\n`,
    site: {
      'provide.service': oneshot({ unit: ['Before=corosync.service app.service'], start: endsOnSignal }),
      'app.service': oneshot({ unit: ['Before=pacemaker.service'] }),
    },
    files: { '/srv/check': '[ -e /run/go ] || { echo >>/run/failures; exit 1; }\n' },
    events: [
      {
        title: 'keeps its order if the last job meets its requires',
        steps: [boot, withMuster(untilFailures(5)), 'touch /run/go'],
        wanted: 'up',
        checks: [startInOrder('app', 'pacemaker')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a prerequisite whose unit comes with the SAN',
    config: `${defaultConfig}  agent: { unit: agent.service, start: true }\nbootWait: 3s\n`,
    files: { '/srv/agent.service': oneshot({}) },
    arrange: provideAgent,
    events: [
      {
        title: 'starts, and so does the cluster',
        steps: [...bootAndPark, provideAgent, withEnable('start', 'agent'), sanReturns, waitFor('agent.service')],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a start by hand past a failing earlier service',
    config: `${parksSoon}services: [{ unit: early, attempts: 1 }, corosync, pacemaker, app]\n`,
    site: { 'early.service': oneshot({ start: 'false' }), 'app.service': usesClusterAfter('pacemaker.service') },
    events: [
      {
        title: 'starts the later service',
        steps: [...bootAndPark, 'systemctl start pacemaker', waitFor('app.service')],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a later service that is masked for maintenance',
    config: `${defaultConfig}services: [corosync, pacemaker, app]\n`,
    files: { '/usr/lib/systemd/system/app.service': oneshot({}) },
    arrange: 'systemctl enable app',
    events: [
      {
        title: 'has its place again after the next boot',
        steps: [
          'systemctl mask --runtime app',
          withMuster('muster install --refresh; rm /srv/san'),
          boot,
          withMuster(until('systemctl show -P StatusText muster | grep -q san')),
          withMuster('! systemctl is-active app'),
          sanReturns,
          waitFor('app.service'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a corosync with Restart= that crashes once',
    config: `${defaultConfig}services: [{ unit: corosync, ready: { path: /srv/san } }, { unit: pacemaker, ready: { path: /run/go } }]\nstack: { onFailure: stop }\n`,
    files: unitFiles({ 'corosync.service.d/zz-restart.conf': '[Service]\nRestart=on-failure\n' }),
    events: [
      {
        title: 'does not fail the run',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          withMuster(until('journalctl -b -u muster | grep -q "corosync.*ready"')),
          'systemctl kill -s KILL corosync',
          until('[ "$(systemctl show -P NRestarts corosync)" = 1 ]'),
          'touch /run/go',
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a conflict without a stop marker',
    config: `${defaultConfig}services: [corosync, pacemaker, { unit: app, attempts: 2, backoff: { initial: 10s } }]\n`,
    site: { 'app.service': oneshot({ unit: ['Requires=db.service', 'After=db.service'], start: '! rm /srv/flaky' }) },
    files: unitFiles({
      'db.service': oneshot({}),
      'spare.service': oneshot({ unit: ['Conflicts=app.service'] }),
      'backup.service': oneshot({ unit: ['Conflicts=db.service'] }),
    }),
    events: [
      {
        title: 'ends the attempts of a service',
        steps: [
          withMuster('systemctl disable app'),
          'touch /srv/flaky',
          boot,
          until('systemctl -q is-failed app'),
          'systemctl start spare',
        ],
        wanted: 'up',
        checks: [startsOnce('app.service'), hasState('spare.service', 'active')],
      },
      {
        title: 'keeps a requirement down in a typed run',
        steps: [
          boot,
          waitFor('app.service'),
          withMuster(waitFor('muster.service')),
          withMuster('muster down; systemctl stop db; rm /srv/san'),
          typeMusterUp(),
          'systemctl start backup',
          sanReturns,
          withMuster(until(`grep -q '"outcome": *"' /run/muster/state.json && systemctl -q is-active pacemaker`)),
        ],
        wanted: 'up',
        checks: [hasState('db.service', 'inactive'), hasState('backup.service', 'active')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a quorum device that somebody adds during the wait',
    files: unitFiles({ 'corosync-qdevice.service': oneshot({ unit: ['After=corosync.service'] }) }),
    events: [
      {
        title: 'starts with the cluster',
        steps: [
          ...bootWithoutSan,
          `sed -i 's/^quorum {/&\\ndevice {\\nmodel: net\\n}/' ${conf}`,
          withEnable('start', 'corosync-qdevice'),
          withMuster(until('journalctl -b -u muster | grep -q "services changed"')),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [hasState('corosync-qdevice.service', 'active')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a disk of sbd that a later line removes',
    config: `${defaultConfig}  fence: { sbd: disks }\n`,
    site: { 'sbd.service': oneshot({ install: 'RequiredBy=corosync.service' }) },
    files: { '/etc/default/sbd': 'SBD_DEVICE=/dev/gone\nSBD_DEVICE=""\n' },
    events: [{ title: 'does not count', steps: [boot], wanted: 'up', checks: [endsReady] }],
  },
]);
