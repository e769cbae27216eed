/** The units that a site has around the cluster, and the end of the boot. */
import { replayToolOutput } from '../../../../../harnesses/lab/dummies/dummies.ts';
import { activeBefore, laterByAtMost, startInOrder } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  debian12And13,
  nothingHasStarted,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../life.ts';
import { oneshot } from '../unit-texts.ts';

const addRingAddress = 'ip address replace 10.77.0.11/24 dev host0';
const needsPacemaker = 'systemctl is-active pacemaker';

const aroundTheDaemons = {
  'tunnel.service': oneshot({
    unit: ['Before=corosync.service'],
    start: addRingAddress,
    install: 'RequiredBy=corosync.service',
  }),
  'notifyd.service': oneshot({ unit: ['Requires=corosync.service', 'After=corosync.service'] }),
  // It takes its time, so that a pacemaker which does not wait for it shows.
  'between.service': oneshot({ unit: ['After=corosync.service', 'Before=pacemaker.service'], start: 'sleep 1' }),
  'after.service': oneshot({ unit: ['After=pacemaker.service'], start: needsPacemaker }),
  'requisite.service': oneshot({ unit: ['Requisite=pacemaker.service', 'After=pacemaker.service'] }),
  'requires.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }),
  'site.target': '[Unit]\nAfter=pacemaker.service\n[Install]\nWantedBy=multi-user.target\n',
  'application.service': oneshot({ unit: ['After=site.target'], start: needsPacemaker }),
};
const inTheirOrder = [
  startInOrder('tunnel', 'corosync', 'between', 'pacemaker', 'site.target', 'application'),
  startInOrder('corosync', 'notifyd'),
  ...['after', 'requisite', 'requires'].map(unit => startInOrder('pacemaker', unit)),
];

const running = 'systemctl show --property=InvocationID corosync pacemaker requires';

/** As on Proxmox VE, whose services only want corosync. */
const platform = {
  'config-store.service': oneshot({ unit: ['Wants=corosync.service', 'Before=corosync.service'] }),
  'api.service': oneshot({
    unit: ['Wants=corosync.service config-store.service', 'After=corosync.service config-store.service'],
  }),
  'web.service': oneshot({
    unit: ['Wants=config-store.service api.service', 'After=config-store.service api.service'],
  }),
  'guests.service': oneshot({ unit: ['Requires=web.service', 'After=web.service corosync.service'] }),
};
const platformInOrder = startInOrder('config-store', 'corosync', 'api', 'web', 'guests');
const conf = '/etc/corosync/corosync.conf';
const bootWithoutCorosync: readonly Step[] = [boot, waitFor('guests.service')];
const skipWithoutConf = `
  mkdir -p /etc/systemd/system/corosync.service.d
  printf '[Unit]\\nConditionPathExists=${conf}\\n' >/etc/systemd/system/corosync.service.d/condition.conf`;

export const siteLives: readonly Life[] = [
  {
    title: 'units before, between and after the daemons',
    config: parksSoon,
    suites: debian11To13,
    lab: { daemons: 'dummy', ring: 'late' },
    site: aroundTheDaemons,
    events: [
      {
        title: 'a boot with the SAN',
        steps: [boot],
        wanted: 'up',
        checks: [...inTheirOrder, laterByAtMost(0)],
        quick: true,
      },
      {
        title: 'restart multi-user.target restarts nothing',
        steps: [`${running} >/run/before`, 'systemctl restart multi-user.target'],
        wanted: 'up',
        checks: [
          async (...nodes) => {
            for (const node of nodes) await node.execChecked(['sh', '-c', `${running} | diff /run/before - >&2`]);
          },
        ],
      },
      {
        title: 'a boot with a late SAN',
        steps: [...bootAndPark, sanReturns],
        wanted: 'up',
        checks: inTheirOrder,
        quick: true,
      },
      {
        title: 'restart multi-user.target, and then the SAN',
        steps: [...bootAndPark, 'systemctl restart multi-user.target', nothingHasStarted, sanReturns],
        wanted: 'up',
        checks: inTheirOrder,
      },
      {
        title: 'a start by hand without the SAN',
        steps: [...bootAndPark, 'systemctl start corosync pacemaker', waitFor('application.service'), sanReturns],
        wanted: 'up',
        checks: inTheirOrder,
      },
      {
        title: 'systemctl disable muster, and a boot',
        steps: [withMuster('systemctl disable muster'), boot],
        wanted: 'up',
        checks: [...inTheirOrder, laterByAtMost(0)],
      },
    ],
  },
  {
    title: 'a unit after multi-user.target',
    config: parksSoon,
    suites: debian11To13,
    lab: { daemons: 'dummy', ring: 'late' },
    site: { 'cloud-final.service': oneshot({ unit: ['After=multi-user.target'], start: addRingAddress }) },
    events: [
      // muster parks after 3 s, and only then the boot goes on.
      { title: 'brings the ring address', steps: [boot], wanted: 'up', checks: [laterByAtMost(3)] },
      {
        title: 'starts while muster still verifies',
        steps: [
          async node => await replayToolOutput(node, 'crm_mon', 'starting-without-dc'),
          'systemctl enable ring',
          boot,
          waitFor('cloud-final.service'),
          async node => await replayToolOutput(node, 'crm_mon', 'single-online'),
        ],
        wanted: 'up',
        checks: [startInOrder('pacemaker', 'multi-user.target'), activeBefore('cloud-final', 'muster')],
      },
    ],
    files: {
      '/etc/systemd/system/ring.service': oneshot({
        unit: ['Before=corosync.service'],
        start: addRingAddress,
      }),
    },
  },
  {
    title: 'the default services without pacemaker',
    suites: debian12And13,
    lab: { daemons: 'dummy' },
    units: ['corosync.service'],
    site: platform,
    arrange: `dpkg --force-depends --purge pacemaker pcs
      rm -rf /var/lib/pacemaker /etc/systemd/system/pacemaker.service* /etc/systemd/system/pcsd.service*`,
    events: [{ title: 'a boot', steps: [boot], wanted: 'up', checks: [platformInOrder, laterByAtMost(0)] }],
  },
  {
    title: 'a platform with corosync and no pacemaker',
    suites: debian12And13,
    lab: { daemons: 'dummy' },
    units: ['corosync.service'],
    site: platform,
    arrange: 'dpkg --force-depends --purge pacemaker',
    config: `${parksSoon}services: [corosync]\n`,
    events: [
      { title: 'a boot with the SAN', steps: [boot], wanted: 'up', checks: [platformInOrder, laterByAtMost(0)] },
      { title: 'a boot with a late SAN', steps: [...bootAndPark, sanReturns], wanted: 'up', checks: [platformInOrder] },
      {
        title: 'a boot in which corosync fails without corosync.conf',
        steps: [`mv ${conf} /srv/`, ...bootWithoutCorosync],
        wanted: 'down',
        keepsWaiting: true,
      },
      {
        title: 'a boot in which corosync is skipped without corosync.conf',
        steps: [skipWithoutConf, ...bootWithoutCorosync],
        wanted: 'down',
        keepsWaiting: true,
      },
      {
        title: 'the node joins a cluster',
        steps: [`mv /srv/corosync.conf ${conf}`, 'systemctl restart corosync'],
        wanted: 'up',
      },
    ],
  },
];
