import { expect, test } from 'vitest';
import {
  isWaitTestOrLogCommand,
  listUnitsStartedByCommand,
  stripWrapperCommands,
} from '../../../src/advice/start-scripts/classify-command.ts';

test.each([
  ['sudo -u root timeout 60 systemctl start pacemaker', ['pacemaker.service']],
  ['ip vrf exec ring pcs cluster start', ['corosync.service', 'pacemaker.service']],
  ['ip link set eth0 systemctl start corosync', []],
  ['taskset -c 0,1 chrt -r 99 systemctl start corosync', ['corosync.service']],
  [
    'sudo --user root timeout --signal KILL 5 systemd-inhibit --why boot systemctl start corosync',
    ['corosync.service'],
  ],
  ['numactl -N 0 prlimit --memlock=unlimited systemctl start corosync', ['corosync.service']],
  ['nsenter -t 1 -m -- unshare --propagation slave -m systemctl start corosync', ['corosync.service']],
  ['runuser -u root -- setpriv --regid haclient --clear-groups systemctl start corosync', ['corosync.service']],
  ['runuser systemctl start corosync', []],
  ['unshare -m runuser --user=root systemctl start corosync', ['corosync.service']],
  ['systemctl enable --now corosync', ['corosync.service']],
  ['systemctl enable corosync', []],
  ['pcs cluster start n1', ['corosync.service', 'pacemaker.service']],
  ['pcs cluster start n2', []],
])('on n1, `%s` starts %j', (line, expected) => {
  expect(listUnitsStartedByCommand(stripWrapperCommands(line.split(' ')), name => name === 'n1')).toEqual(expected);
});

test.each([
  ['nc -z nas 2049', true],
  ['nc nas 2049', false],
  ['mount /srv', false],
  ['nice --adjustment 5 sleep 1', true],
  ['prlimit --pid=812 --memlock=unlimited', false],
  ['ionice -c 1 -p812', false],
  ['flock -n 9', true],
  ['chrt -r -p 99 812', false],
  ['taskset -pc 0 812', false],
  ['ip link set eth0 up', false],
  ['unshare --net=/run/netns/ha true', false],
  ['unshare --propagation private --mount=/run/ns/ha true', false],
  ['unshare -w /tmp --net=/run/netns/ha', false],
  ['unshare --net sleep 1', true],
])('`%s` only waits, tests or logs: %s', (line, expected) => {
  expect(isWaitTestOrLogCommand(stripWrapperCommands(line.split(' ')))).toBe(expected);
});
