/** The order that muster writes for the services after pacemaker closes no cycle, at boot or at shutdown. */
import { startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  debian11To13,
  defaultConfig,
  onDummies,
  waitFor,
  withMuster,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

/** The journal of a container begins too late for a cycle at boot. */
const nextBootHasNoCycle = '! systemd-analyze verify --man=no multi-user.target 2>&1 | grep "ordering cycle"';
const shutdownHadNoCycle = 'journalctl -b -1 >/run/last-boot; ! grep "ordering cycle" /run/last-boot';
const bootCompletely = [boot, waitFor('pacemaker.service'), withMuster(waitFor('muster.service'))];
const setRoleOfWeb = (role: string): string => `crm_resource --resource web --meta -p target-role -v ${role}`;
const stoppedWeb = `<primitive id="web" class="systemd" type="web"><meta_attributes id="web-meta">
<nvpair id="web-role" name="target-role" value="Stopped"/></meta_attributes></primitive>`;

const stoppedGuest = stoppedWeb.replace(
  'class="systemd" type="web"',
  'class="ocf" provider="heartbeat" type="VirtualDomain"',
);
/** The agent writes this order when it starts a guest. */
const orderLikeVirtualDomain: Step = node =>
  node.write('/run/systemd/system/resource-agents-deps.target.d/libvirt.conf', '[Unit]\nAfter=libvirtd.service\n');

const webAfterDocker = {
  suites: debian11To13,
  lab: { daemons: 'dummy-pcsd' },
  config: `${defaultConfig}services: [corosync, pacemaker, docker]\n`,
  site: { 'docker.service': oneshot({}) },
  files: unitFiles({
    'web.service': oneshot({ unit: ['Requires=db.service', 'After=db.service'] }),
    'db.service': oneshot({ unit: ['Requires=docker.service', 'After=docker.service'] }),
  }),
} as const;

compareBesideEnable([
  {
    title: 'libvirtd after pacemaker, beside a VirtualDomain',
    lab: { daemons: 'dummy-pcsd' },
    config: `${defaultConfig}services: [corosync, pacemaker, libvirtd]\n`,
    site: { 'libvirtd.service': oneshot({}) },
    // The real agent fails without a hypervisor.
    arrange: 'cd /usr/lib/ocf/resource.d/heartbeat; cp Dummy VirtualDomain',
    events: [
      {
        title: 'makes no cycle at shutdown',
        steps: [
          ...bootCompletely,
          until(`cibadmin --create --scope resources --xml-text '${stoppedGuest}'`),
          until('grep -q web-role /var/lib/pacemaker/cib/cib.xml'),
          ...bootCompletely,
          orderLikeVirtualDomain,
          'systemctl daemon-reload; systemctl is-active resource-agents-deps.target',
          ...bootCompletely,
          shutdownHadNoCycle,
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'an alias in the file, which lists it against the order of the units',
    config: `${defaultConfig}services: [corosync, pacemaker, mysql, keys]\n`,
    site: {
      'mariadb.service': oneshot({ install: 'WantedBy=multi-user.target\nAlias=mysql.service' }),
      'keys.service': oneshot({ unit: ['Before=mariadb.service'] }),
    },
    events: [
      {
        title: 'makes no cycle',
        steps: ['systemctl start mariadb', withMuster('muster install'), nextBootHasNoCycle, ...bootCompletely],
        wanted: 'up',
        checks: [startInOrder('keys', 'mariadb')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'services that change after the installation',
    config: `${defaultConfig}services: [corosync, pacemaker, tunnel, report, agent]\n`,
    site: { 'tunnel.service': oneshot({}), 'report.service': oneshot({ unit: ['After=multi-user.target'] }) },
    files: unitFiles({ 'agent.service': oneshot({}) }),
    events: [
      {
        title: 'one is enabled behind a service after multi-user.target',
        steps: ['systemctl enable agent', nextBootHasNoCycle, ...bootCompletely],
        wanted: 'up',
      },
      {
        title: 'one gets Before= on corosync',
        steps: [
          node => node.write('/etc/systemd/system/tunnel.service.d/order.conf', '[Unit]\nBefore=corosync.service\n'),
          'systemctl daemon-reload',
          ...bootCompletely,
        ],
        wanted: 'up',
        checks: [startInOrder('tunnel', 'corosync')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'two services that change places in the file',
    config: `${defaultConfig}services: [corosync, pacemaker, app, db]\n`,
    site: { 'app.service': oneshot({}), 'db.service': oneshot({}) },
    events: [
      {
        title: 'have their new order after one refresh',
        steps: [
          withMuster('sed -i "s/app, db/db, app/" /etc/muster/muster.yaml; muster install --refresh'),
          withMuster('systemctl show -P After app | grep db.service'),
          nextBootHasNoCycle,
          ...bootCompletely,
        ],
        wanted: 'up',
      },
    ],
  },
  {
    title: 'a resource that is ordered after a later service',
    ...webAfterDocker,
    events: [
      {
        title: 'muster warns of the new resource',
        steps: [
          ...bootCompletely,
          until(`cibadmin --create --scope resources --xml-text '${stoppedWeb}'`),
          until('grep -q web-role /var/lib/pacemaker/cib/cib.xml'),
          withMuster('muster plan | tr -s " \\n" " " | grep "the resource web needs the opposite order"'),
        ],
        wanted: 'up',
      },
      {
        title: 'after a boot, it makes no cycle at shutdown',
        steps: [
          ...bootCompletely,
          until(setRoleOfWeb('Started')),
          waitFor('web.service'),
          ...bootCompletely,
          shutdownHadNoCycle,
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...webAfterDocker,
    title: 'such a resource starts after the boot',
    events: [
      {
        title: 'monitoring warns until the repair',
        steps: [
          ...bootCompletely,
          until(`cibadmin --create --scope resources --xml-text '${stoppedWeb}'`),
          withMuster('! muster status --check | grep "ordering cycle"'),
          until(setRoleOfWeb('Started')),
          waitFor('web.service'),
          withMuster('muster status --check | grep "WARNING.*ordering cycle.*to do: muster plan --fix"'),
          withMuster('muster plan --fix; ! muster status --check | grep "ordering cycle"'),
          ...bootCompletely,
          shutdownHadNoCycle,
        ],
        wanted: 'up',
      },
    ],
  },
]);
