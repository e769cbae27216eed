/** The unit of corosync makes up for what `corosync -t` lacks on the host, so the implicit check must not hold the node. */
import { startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, debian11To13, type Event } from '../../lab/support/beside-enable/life.ts';
import { afterCluster } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const conf = '/etc/corosync/corosync.conf';
const copyConf = `/bin/cp /srv/conf/corosync.conf ${conf}`;

function bootWith(title: string, script: string, ...lines: readonly string[]): Event {
  const dropIn = ['[Service]', ...lines, ''].join('\n');
  return {
    title,
    steps: [node => node.write('/etc/systemd/system/corosync.service.d/site.conf', dropIn), script, boot],
    wanted: 'up',
    checks: [startInOrder('corosync', 'pacemaker', 'app')],
  };
}

compareBesideEnable([
  {
    title: 'a changed corosync.service',
    suites: debian11To13,
    lab: { daemons: 'dummy-pcsd' },
    config: 'version: 1\n',
    site: { 'app.service': afterCluster() },
    files: { '/srv/options': 'COROSYNC_OPTIONS="-c /srv/conf/corosync.conf"\n' },
    arrange: 'cp -a /etc/corosync /srv/conf',
    events: [
      bootWith('a file of options names another file', `rm -f ${conf}`, 'EnvironmentFile=/srv/options'),
      bootWith('a bind mount brings the file', `rm -f ${conf}`, 'BindReadOnlyPaths=/srv/conf:/etc/corosync'),
      bootWith(
        'a wrapper makes the file',
        `rm -f ${conf}`,
        'ExecStart=',
        `ExecStart=/bin/sh -ec '${copyConf}; exec corosync -f'`,
      ),
      bootWith('a command fills in a template', `echo 'totem {' >${conf}`, `ExecStartPre=${copyConf}`),
      bootWith(
        'the daemon is in /opt',
        'mkdir /opt/ha; mv /usr/sbin/corosync /opt/ha',
        'ExecStart=',
        'ExecStart=/opt/ha/corosync -f',
      ),
    ],
  },
]);
