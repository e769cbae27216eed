/** systemd names a unit by its id, but muster.yaml and the CIB may use an alias. */
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import { neverStarts } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, defaultConfig, onDummies, waitFor, withMuster } from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const install = 'WantedBy=multi-user.target\nAlias=mysql.service';

compareBesideEnable([
  {
    ...onDummies,
    title: 'an alias in services',
    config: `${defaultConfig}services: [corosync, pacemaker, mysql]\n`,
    site: { 'mariadb.service': oneshot({ install }) },
    events: [
      {
        title: 'stays down with a disabled cluster',
        steps: ['systemctl disable corosync pacemaker', withEnable('disable', 'mariadb'), boot],
        wanted: 'down',
        checks: [neverStarts('mariadb.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'an alias of an optional unit that hangs',
    config: `${defaultConfig}  db: { unit: mysql.service, required: false }\ndeadline: 8s\n`,
    site: {
      'mariadb.service': oneshot({
        unit: ['Before=resource-agents-deps.target'],
        start: until('[ -e /run/go ]'),
        install,
      }),
    },
    events: [
      {
        title: 'is given up at the deadline',
        steps: [boot, withMuster(waitFor('pacemaker.service')), 'touch /run/go'],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'an alias of a resource after a later service',
    config: `${defaultConfig}services: [corosync, pacemaker, keys]\n`,
    site: { 'keys.service': oneshot({ unit: ['Before=mariadb.service'] }) },
    files: { ...unitFiles({ 'mariadb.service': oneshot({}) }), [cibPath]: cib(primitive('db', 'systemd:mysql')) },
    arrange: 'ln -s mariadb.service /etc/systemd/system/mysql.service',
    events: [
      {
        title: 'makes no cycle at shutdown',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          withMuster(waitFor('muster.service')),
          // The real pacemaker writes this order when it starts the resource.
          node =>
            node.write('/run/systemd/system/mysql.service.d/50-pacemaker.conf', '[Unit]\nBefore=pacemaker.service\n'),
          'systemctl daemon-reload; systemctl start mysql',
          boot,
          'journalctl -b -1 >/run/last-boot; ! grep "ordering cycle" /run/last-boot',
        ],
        wanted: 'up',
      },
    ],
  },
]);
