import { describe, expect, test } from 'vitest';
import { parseConfig, type ParseConfigResult } from '../../../../src/config/parse/parse-config.ts';
import { followHints } from '../../support/follow-hint.ts';

const read = (text: string, isPrivate = false): ParseConfigResult =>
  parseConfig([{ file: 'muster.yaml', text, isPrivate }]);
const top = (text: string): string => `version: 1\n${text}\n`;
const under = (text: string): string => top(`prerequisites:\n${text.replaceAll(/^/gm, '  ')}`);

function expectOneStep(typed: string, meant: string): void {
  const { diagnostics = [] } = read(typed);
  expect(diagnostics).not.toEqual([]);
  expect(read(meant).diagnostics).toBeUndefined();
  expect(read(followHints(typed, diagnostics)), diagnostics[0]?.hint).toEqual(read(meant));
}

describe('following the hint gives a valid file with the meaning of the person', () => {
  test.each([
    ['- a.service b.service', '- a\n- b'],
    ['- mount /srv/data', '- mount: /srv/data'],
    ['- name: data\n  mount: /srv/data', 'data: { mount: /srv/data }'],
    ['- name: iscsid\n- name: multipathd.service', '- iscsid\n- multipathd'],
    ['- name: iscsid\n  state: started', '- { unit: iscsid, start: true }'],
    ['- service: a.service\n- service: b', '- a\n- b'],
    ['- data:\n  mount: /srv/data', 'data: { mount: /srv/data }'],
    ['- name: Wait for SAN\n  wait_for: { host: 10.9.0.1, port: 3260 }', 'Wait-for-SAN: { tcp: "10.9.0.1:3260" }'],
    ['- name: a\n  ansible.builtin.service: { name: iscsid, state: started }', 'a: { unit: iscsid, start: true }'],
    ['- service: { name: iscsid, state: started, enabled: yes }', '- { unit: iscsid, start: true }'],
    ['- mount: { path: /srv/data, state: mounted, fstype: xfs }', '- { mount: /srv/data, fstype: xfs }'],
    ['- { name: data, type: mount, path: /srv/data }', 'data: { mount: /srv/data }'],
    ['- uri: { url: "http://nas/", status_code: 200 }', '- { http: "http://nas/", status: 200 }'],
    ['- { host: nas, port: 2049 }', '- tcp: nas:2049'],
    ['- shell: multipath -ll | grep -q active', '- command: [sh, -c, "multipath -ll | grep -q active"]'],
    ['- mount: [/a, /b]', '- mount: /a\n- mount: /b'],
    ['- mount: /srv/a\n- { path: /b, after: [/srv/a] }', '- mount: /srv/a\n- { path: /b, after: [mount-srv-a] }'],
    ['- iscsid\ndata: { mount: /srv/data }', '- iscsid\n- data: { mount: /srv/data }'],
    ['a: a.service\n- mount: /srv/data\n- b', '- a\n- mount: /srv/data\n- b'],
    ['gateway: 10.77.0.1', 'gateway: { ping: 10.77.0.1 }'],
    ['- host: nas', 'host: { ping: nas }'],
    ['- port: 3260', '- tcp: 127.0.0.1:3260'],
    ['clock: true', '- clock: synchronised'],
    ['- a.service\n  required: false', '- { unit: a, required: false }'],
    ['- mount: /a\ntimeout: 30s', '- { mount: /a, timeout: 30s }'],
    ['mount: /srv/data\ntcp: nas:2049', '- mount: /srv/data\n- tcp: nas:2049'],
    ['services: [mystore]', '- mystore'],
    ['mounts: [/a, /b]', '- mount: /a\n- mount: /b'],
    ['After: a.service b.target', '- a\n- b.target'],
    ['nas: [{ tcp: "nas:2049" }, { mount: /a }]', 'nas: { all: [{ tcp: "nas:2049" }, { mount: /a }] }'],
    ['service:\n  iscsid: { running: true, enabled: true }\n  multipathd: { running: true }', '- iscsid\n- multipathd'],
    ['a: { service: iscsid }', 'a: iscsid.service'],
    ['mystore: { condition: service_healthy }', '- mystore'],
    ['a: { drbd: r0 }', 'a: { device: /dev/drbd/by-res/r0/0 }'],
    ['drbd: r0', 'drbd: { device: /dev/drbd/by-res/r0/0 }'],
    ['a: { lvm: vg0/data }', 'a: { device: /dev/vg0/data }'],
    ['a: { drbd: r0, state: Connected }', 'a: { command: [drbdadm, cstate, r0], contains: ^Connected }'],
    ['a: { zpool: tank, required: false }', 'a: { command: [zfs, list, tank], required: false }'],
    [
      '- process: mysqld\n- module: dm-multipath',
      'process: { command: [pgrep, -x, mysqld] }\nmodule: { path: /sys/module/dm_multipath }',
    ],
    ['a: { luks: data }\nb: { container: web }', 'a: { device: /dev/mapper/data }\nb: { command: [docker, top, web] }'],
    ['a: { disk: UUID=3f1c }\nb: { device: sdb1 }', 'a: { device: /dev/disk/by-uuid/3f1c }\nb: { device: /dev/sdb1 }'],
    ['a: { url: nas:8080/health }', 'a: { http: "http://nas:8080/health" }'],
    ['a: { route: default, gateway: 10.0.0.1, interface: eth0 }', 'a: { route: default, via: 10.0.0.1, dev: eth0 }'],
    ['a: { dns: nas, ip: 10.0.0.5 }', 'a: { resolve: nas, to: 10.0.0.5 }'],
    ['a: { address: 10.0.0.1, interface: bond0 }', 'a: { all: [{ address: 10.0.0.1 }, { link: bond0 }] }'],
    [
      'a: { unit: a, tcp: "a:1", mount: /a, fstype: xfs }',
      'a: { all: [{ unit: a }, { mount: /a, fstype: xfs }, { tcp: "a:1" }] }',
    ],
    ['a: { iscsi: any, portal: 10.9.0.1 }', 'a: { all: [{ iscsi: any }, { tcp: "10.9.0.1:3260" }] }'],
    [
      'db:\n  unit: pg\n  start: true\n  required: false\n  healthcheck: { test: [CMD, pg_isready], interval: 5s, retries: 9 }',
      'db: { all: [{ unit: pg, start: true }, { command: [pg_isready] }], every: 5s, required: false }',
    ],
    ['a: { path: /a, state: mounted }\nb: { path: /b, mounted: true }', 'a: { mount: /a }\nb: { mount: /b }'],
    [
      'a: { lvm: { vg: vg0, lv: data } }\nb: { multipath: { name: m } }',
      'a: { device: /dev/vg0/data }\nb: { device: /dev/mapper/m }',
    ],
    [
      'a: { network: online }\nb: { sysctl: vm.swappiness }',
      'a: network-online.target\nb: { path: /proc/sys/vm/swappiness }',
    ],
    ['a: { script: /bin/x, args: [a, 1] }', 'a: { command: [/bin/x, a, "1"] }'],
    ['a: { ntp: true, max_offset: 100ms }', 'a: { clock: synchronised, daemon: chrony, maxOffset: 100ms }'],
    ['a: { mount: /a, timeout: infinity }', 'a: { mount: /a }'],
    ['- interface: eth0\n- interface: eth1', '- link: eth0\n- link: eth1'],
    ['a: { command: pg_isready -q, user: pg }', 'a: { command: [runuser, -u, pg, --, pg_isready, -q] }'],
    [
      'a: { disk: LABEL=data }\nb: { disk: mpatha }',
      'a: { device: /dev/disk/by-label/data }\nb: { device: /dev/mapper/mpatha }',
    ],
    ['script: /usr/local/bin/ok\nntp: true', 'script: { command: [/usr/local/bin/ok] }\nntp: { clock: synchronised }'],
    ['a: { drbd: /dev/drbd0 }\nb: { luks: /dev/dm-0 }', 'a: { device: /dev/drbd0 }\nb: { device: /dev/dm-0 }'],
    ['- { name: iscsid, type: service }', '- iscsid'],
    ['wait_for: { host: nas, port: 22 }', '- tcp: nas:22'],
    ['a: { unit: a, running: false }', 'a: { unit: a, state: inactive }'],
    ['a: { unit: a, restart: always, on_failure: abort }', 'a: { unit: a, required: true }'],
    ['a: { command: [ok], stdout: [up] }', 'a: { command: [ok], contains: up }'],
    ['- lvm: vg0', 'lvm: { device: "/dev/vg0/*", count: 1 }'],
    [
      'db:\n  healthcheck:\n    test: [CMD, pg_isready, -q]\n    interval: 5s\n    timeout: 3s\n    retries: 5',
      'db: { command: [pg_isready, -q], every: 5s, tryTimeout: 3s }',
    ],
    ['db: { tcpSocket: { port: 5432 }, periodSeconds: 5 }', 'db: { tcp: "127.0.0.1:5432", every: 5s }'],
    ['a: { readinessProbe: { httpGet: { path: /up, port: 81 } } }', 'a: { http: "http://127.0.0.1:81/up" }'],
    ['a: { exec: { command: [cat, /tmp/up] } }', 'a: { command: [cat, /tmp/up] }'],
    ['a: { tcp: nas, port: 2049, retries: 5 }', 'a: { tcp: "nas:2049" }'],
    ['a: { mount: /a, interval: 5s }', 'a: { mount: /a }'],
    ['a: { mount: /a, timout: 5s }', 'a: { mount: /a, timeout: 5s }'],
    ['a: { mount: /a, optional: true }', 'a: { mount: /a, required: false }'],
    ['a: { tcp: "a:1", timeout: 20s, on_timeout: continue }', 'a: { tcp: "a:1", timeout: 20s, required: false }'],
    [`a: { command: "grep -q 'a b' /etc/c" }`, 'a: { command: [grep, -q, a b, /etc/c] }'],
    ['a: { command: [ping, -c, 1, nas] }', 'a: { command: [ping, -c, "1", nas] }'],
    [
      'a: &a { mount: /a, required: false }\nb: { <<: *a, mount: /b }',
      'a: { mount: /a, required: false }\nb: { mount: /b, required: false }',
    ],
  ])('under prerequisites: %j', (typed, meant) => expectOneStep(under(typed), under(meant)));

  test.each([
    ['prerequisites: a.service b.service', '- a\n- b'],
    ['prerequisites: iscsid', '- iscsid'],
    ['prerequisites: [a, b.service]\n  - mount: /srv/data', '- a\n- b\n- mount: /srv/data'],
    ['prerequisites: [a]\n  data: { mount: /srv/data }', '- a\n- data: { mount: /srv/data }'],
    ['prerequisites: [a]\nmount: /srv/data', '- a\n- mount: /srv/data'],
    ['prerequisite: [a]', '- a'],
    ['depends_on: [a, b]', '- a\n- b'],
    ['depends_on: { a: { condition: service_completed_successfully } }', '- { unit: a, state: finished }'],
    ['After: network-online.target\nRequiresMountsFor: /a', '- network-online.target\n- mount: /a'],
    ['[Unit]\nAfter=a.service b.service\nRequires=a.service', '- a\n- b'],
    [
      'service: { iscsid: { running: true } }\nmount: { /a: { exists: true, filesystem: xfs } }',
      '- iscsid\n- { mount: /a, fstype: xfs }',
    ],
    ['addr: { "tcp://nas:2049": { reachable: true, timeout: 500 } }', '- { tcp: "nas:2049", tryTimeout: 500ms }'],
    ['file: { /a: { exists: false } }', '- { path: /a, absent: true }'],
    ['command: { "test -e /a": { exit-status: 0 } }', '- command: [test, -e, /a]'],
  ])('at the top level: %j', (typed, meant) => expectOneStep(top(typed), under(meant)));

  test.each([
    ['services: corosync pacemaker', 'services: [corosync, pacemaker]'],
    ['services: [{ corosync: { attempts: 2 } }, pacemaker]', 'services: [{ unit: corosync, attempts: 2 }, pacemaker]'],
  ])('in services: %j', (typed, meant) => expectOneStep(top(typed), top(meant)));
});

describe('a known field in the wrong place gets the corrected lines', () => {
  test.each([
    '- a.service\n- start: true\n- timeout: 5min',
    '- unit: a\n  start: true\n- timeout: 5min',
    '- a\n  - start: true\n  - timeout: 5min',
    '- a\nstart: true\ntimeout: 5min',
    '- a\n  start:true\n  timeout: 5min',
    '- unit: a\n    start: true\n    timeout: 5min',
    '- { unit: a, start: true }\n  timeout: 5min',
    '- a: a.service\n  start: true\n  timeout: 5min',
    '- a:\n    unit: a\n    start: true\n  timeout: 5min',
    'a: a.service\nstart: true\ntimeout: 5min',
    'a: a.service\n  start: true\n  timeout: 5min',
    'a:\nunit: a\nstart: true\ntimeout: 5min',
    'a:\n  - unit: a\n  - start: true\n  - timeout: 5min',
    '- { unit: a, start:true, timeout: 5min }',
    '- unit: a\n  start:true\n  timeout: 5min',
    '- unit: a\n  timeout: 5min\n  start:true',
  ])('%j', typed => {
    const meant = under('- { unit: a, start: true, timeout: 5min }');
    expectOneStep(under(typed), meant);
    expectOneStep(under(typed).replaceAll('\n', '\r\n'), meant);
  });

  const retried = 'services: [corosync, { unit: pacemaker, attempts: 5 }]';
  test.each([
    ['prerequisites:\n- a\n- deadline: 5min', 'prerequisites: [a]\ndeadline: 5min'],
    ['prerequisites: [{ unit: a, bootWait: 3s }]', 'prerequisites: [a]\nbootWait: 3s'],
    ['prerequisites: [unit:a.service]', 'prerequisites: [a]'],
    ['requireQuorum: true', 'stack: { requireQuorum: true }'],
    ['onFailure: stop', 'stack: { onFailure: stop }'],
    ['stack: { attempts: 2, maxUncleanBoots: 3 }', 'stack: { attempts: 2 }\nrejoin: { maxUncleanBoots: 3 }'],
    ['services:\n- corosync\n- pacemaker\n- attempts: 5', retried],
    ['services:\n- corosync\n- pacemaker\n  attempts: 5', retried],
  ])('%j', (typed, meant) => expectOneStep(top(typed), top(meant)));

  test('in a fragment, they still replace the earlier entry', () => {
    const texts = ['- a', '- a\n- required: false'].map(text => ({ file: 'f', text: under(text) }));
    expect(parseConfig(texts).diagnostics?.[0]?.hint).toContain('`- a: { unit: a, required: false }`');
  });

  test.each(['- a\n- start:true', '- a.service\n  start:true'])('%j names the missing space', typed => {
    expect(read(under(typed)).diagnostics?.[0]?.hint).toContain('`start: true`');
  });
});

describe.each<[string, (line: string) => string]>([
  ['at the top level', top],
  ['as an entry', under],
  ['as an item', line => under(`- ${line}`)],
  ['as a kind', line => under(`a:\n  ${line}`)],
  ['beside a kind', line => under(`- unit: a\n  ${line}`)],
])('a foreign key %s', (_, place) => {
  test.each(['/usr/local/sbin/zqx.sh', '/srv/zqx', 'http://zqx/', 'zqx:25', 'zqx.example.com', 'mail -s zqx root'])(
    'with the value %s gets what is allowed, and no guess',
    value => {
      const { diagnostics } = read(place(`whatever: ${value}`));
      expect(diagnostics?.[0]?.allowed).toBeDefined();
      expect(JSON.stringify(diagnostics)).not.toContain('zqx');
    },
  );

  test.each([
    ['on_failure: /usr/local/sbin/page-me.sh', 'has no hooks'],
    ['on_failure: { exec: /usr/local/sbin/page-me.sh }', 'has no hooks'],
    ['notify: root@example.com', 'has no hooks'],
    ['log: /var/log/cluster-start.log', 'journalctl'],
  ])('the hint for %s says where it belongs', (line, words) => {
    expect(read(place(line)).diagnostics?.[0]?.hint).toContain(words);
  });
});

test('only the wrong item of a list is underlined', () => {
  expect(read(under('- iscsid\n- /srv/data')).diagnostics).toMatchObject([{ line: 4, column: 5, length: 9 }]);
});

test('no hint repeats a header', () => {
  const { diagnostics } = read(under('- { name: a, http: "http://a/", headers: { Key: zqx } }'));
  expect(diagnostics).toHaveLength(1);
  expect(JSON.stringify(diagnostics)).not.toContain('zqx');
});

test.each([
  ['zqx: { host: zqx, port: 3260 }', 'write this entry as `NAME: { tcp: … }`'],
  ['- mounts: [/srv/zqx]', 'write this item as `- mount: …`'],
  ['- zqx\n- description: zqx', 'join it with the entry before it: `- { unit: …, description: … }`'],
  ['- mount:/zqx', 'put a `:` and a space after the key: `mount: …`'],
  ['- deadline: zqx', 'move it to the top level, without indentation: `deadline: …`'],
  ['- zqx\n  description: zqx', expect.stringContaining('one pair of braces')],
  ['- { name: zqx, command: zqx -k zqx }', 'write this item as `- NAME: { command: […, …, …] }`'],
  ['zqx: { mount: /zqx, timout: 5s }', 'did you mean `timeout`?'],
  ['zqx: { mount: /zqx, timeout: zqx }', 'write a value such as `30s`'],
  ['zqx: { mount: /zqx, required: zqx }', 'it must be `true` or `false`'],
  ['- zqx\nzqx: { mount: /zqx }', 'put `- ` before it'],
])('a private file with %j gets a hint that quotes nothing', (typed, hint) => {
  const { diagnostics } = read(under(typed), true);
  expect(diagnostics).toMatchObject([{ hint }]);
  expect(JSON.stringify(diagnostics)).not.toContain('zqx');
});

test.each([
  '- http: https://user:hunter2@nas/\n- timeout: 5s',
  '- { http: "http://nas/", headers: { Key: hunter2 } }\n  timeout: 5s',
  'a: { command: PGPASSWORD="hunter2" psql -c x }',
  'a:\n  shell: tool --password "hunter2" | grep ok',
  'a: a.service\n- https://user:hunter2@nas/health',
  'a: { http: "http://nas/", heders: { Key: hunter2 }, retries: 3 }',
])('no hint rewrites a password so that it escapes redaction: %j', typed => {
  const { diagnostics = [] } = read(under(typed));
  expect(diagnostics).not.toEqual([]);
  expect(diagnostics.map(({ hint }) => hint).join()).not.toContain('hunter2');
});

test.each([
  ['- { name: a, service: iscsid, state: started }', 'leave out `start`'],
  ['a: { iscsi: any, host: 10.9.0.1 }', 'cannot choose one'],
  ['a: { multipath: mpatha, min_paths: 2 }', '`a: { device: /dev/mapper/mpatha }`; one working path is enough'],
  ['- { url: "https://bmc/", validate_certs: false }', '`- http: "https://bmc/"`; muster always verifies'],
  ['a: { command: [x], env: { A: b } }', '`env, NAME=VALUE`'],
  ['a: { address: 10.0.0.1, interface: bond0 }', 'is met on any interface'],
  ['- nfs: nas:/export', '`tcp` checks only the server'],
  ['a: { quorum: true }', '`stack: { requireQuorum: true }` waits for it, but is not for clusters with `two_node`'],
  ['a: { qnetd: third }', 'add `required: false`'],
  ['a: { iscsi: any, portal: 10.9.0.1 }', 'one dead path keeps this node down'],
  ['a: { tcp: "a:1", enabled: false }', 'put `#` before its lines'],
  ['a: { tcp: "a:1", skip: true }', 'put `#` before its lines'],
  ['a: { host: a, port: 1, timeout: 3min }', 'unless you add `required: false`'],
  ['a: { disk: /dev/md0, timeout: 90s }', 'unless you add `required: false`'],
  ['a: { mount: /a, source: "nas:/a" }', 'belongs in /etc/fstab'],
  ['a: { mount: /a, start: true }', '`{ unit: srv-data.mount, start: true }`'],
  ['a: { http: "https://bmc/", insecure: true }', '`ca: FILE`'],
  ['- sleep: 30', '`stable: 30s`'],
])('the hint for %j says how to keep the meaning', (typed, words) => {
  expect(read(under(typed)).diagnostics?.[0]?.hint).toContain(words);
});

test.each([
  'a: { mountpoint: /a, state: absent }',
  'a: { mountpoint: /a, b: { mount: /b } }',
  'a: { nic: eth0, before: b }',
  'a: { stopped: a.service }',
  'a: { tcp: "a:1", open: false }',
  'a: { udp: "a:123" }',
])('no hint leaves out a field that decides the meaning: %j', typed =>
  expect(read(under(typed)).diagnostics?.[0]?.hint ?? '').not.toContain('write this entry'),
);

test('the version of a file that begins with `---` belongs below that line', () => {
  expect(read('---\nprerequisites: [a]\n').diagnostics).toMatchObject([
    { hint: 'add the line `version: 1` below `---`' },
  ]);
});

test.each(['exec: pcs cluster start', 'command: [systemctl, start, pacemaker]', 'commands: [/opt/start]'])(
  'the top-level %s is not made a prerequisite, because it may be what to run after the wait',
  line => {
    const { diagnostics } = parseConfig([{ file: 'muster.yaml', text: `version: 1\n${line}` }]);
    expect(diagnostics?.[0]?.hint).toContain('only if it is a test');
  },
);
