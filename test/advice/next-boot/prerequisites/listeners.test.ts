import { expect, it } from 'vitest';
import { forecastSocketListener } from '../../../../src/advice/next-boot/prerequisites/listeners.ts';
import { askNode, forecastCode, up, type Setup } from '../support/running-node.ts';

const usual: Setup = { it: 'tcp: "127.0.0.1:5432"' };
const ss = 'ss --no-header --listening --numeric --processes';

function behindPort(group: string, name = 'postgres', linesBefore = ''): Setup {
  const stdout = `${linesBefore}LISTEN 0 244 127.0.0.1:5432 0.0.0.0:* users:(("${name}",pid=70,fd=6))\n`;
  return { commands: { [ss]: { stdout } }, files: { '/proc/70/cgroup': `0::${group}\n` } };
}

const ofSocketUnit: Setup = {
  it: 'unix: /var/run/api.sock',
  commands: {
    [ss]: { stdout: 'u_str LISTEN 0 4096 /run/api.sock 81 * 0 users:(("api",pid=70,fd=3),("systemd",pid=1,fd=40))\n' },
    'systemctl list-sockets --no-legend --full': {
      stdout: '/run/other.socket other.socket other.service\n/run/api.sock api.socket api.service\n',
    },
  },
};
const disabled = { ...up, unitFileState: 'disabled' };

it.each<[string, string, Setup]>([
  ['an enabled service', 'starts', { ...behindPort('/system.slice/db.service'), enabled: ['db.service'] }],
  [
    'a disabled service',
    'unit-not-at-boot',
    { ...behindPort('/system.slice/db.service/payload'), units: { 'db.service': disabled } },
  ],
  ['a program in a shell', 'made-by-hand', behindPort('/user.slice/user-0.slice/session-3.scope')],
  ['a container', 'unknown', behindPort('/system.slice/docker-0af1.scope')],
  [
    'the proxy of an enabled docker',
    'unknown',
    { ...behindPort('/system.slice/docker.service'), enabled: ['docker.service'] },
  ],
  ['the kernel', 'unknown', {}],
  [
    'a service at localhost',
    'starts',
    { ...behindPort('/system.slice/db.service'), enabled: ['db.service'], it: 'tcp: "localhost:5432"' },
  ],
  ['an enabled socket', 'starts', { ...ofSocketUnit, enabled: ['api.socket'] }],
  ['a disabled socket', 'unit-not-at-boot', { ...ofSocketUnit, units: { 'api.socket': disabled } }],
  [
    'a socket whose service is stopped, which a test would start',
    'starts',
    {
      commands: {
        [ss]: { stdout: 'LISTEN 0 244 127.0.0.1:5432 0.0.0.0:* users:(("systemd",pid=1,fd=6))\n' },
        'systemctl list-sockets --no-legend --full': { stdout: '127.0.0.1:5432 db.socket db.service\n' },
      },
      enabled: ['db.socket'],
      silent: ['127.0.0.1:5432'],
      isQuick: true,
    },
  ],
  ['another machine', 'starts', { it: 'tcp: "nas:2049"' }],
  ['another machine that is gone', 'unmet-now', { it: 'tcp: "nas:2049"', silent: ['nas:2049'], isQuick: true }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

it.each([
  { earlier: 'muster-gate.service', more: '', answer: 'circular' },
  { earlier: 'pacemaker.service', more: '', answer: 'circular' },
  { earlier: 'pacemaker_remote.service', more: '', answer: 'starts' },
  { earlier: 'pacemaker.service', more: ', db: { unit: db.service }', answer: 'starts' },
])('a listener after $earlier, in a file with "$more": $answer', async ({ earlier, more, answer }) => {
  const file = `prerequisites: { it: { tcp: "127.0.0.1:5432" }${more} }`;
  const db = { enabled: ['db.service'], units: { 'db.service': { ...up, after: [earlier] } } };
  expect(await forecastCode({ file, ...behindPort('/system.slice/db.service'), ...db })).toBe(answer);
});

it('gives no such alarm for a server that a resource agent has started', async () => {
  const units = { 'pacemaker.service': { ...up, after: ['corosync.service'] } };
  const setup = { ...usual, ...behindPort('/system.slice/pacemaker.service'), enabled: ['pacemaker.service'], units };
  expect(await forecastCode(setup)).not.toBe('circular');
});

it.each(['pid=1', '",pid=1,fd=1)', '",pid=1,fd=1),('])('takes no process id from the name %s', async name => {
  expect(await forecastCode({ ...usual, ...behindPort('/user.slice/session-3.scope', name) })).toBe('made-by-hand');
});

it('takes no address from the name of a process', async () => {
  const other = 'LISTEN 0 5 127.0.0.1:8080 0.0.0.0:* users:(("a :5432 b",pid=1,fd=3))\n';
  const setup = behindPort('/user.slice/session-3.scope', 'postgres', other);
  expect(await forecastCode({ ...usual, ...setup })).toBe('made-by-hand');
});

it.each(['containerd.service', 'podman.service', 'a.scope', 'session-3.scope', ''])(
  'only the last boot speaks for a listener in %j',
  async unit => {
    const setup: Setup = { ...usual, ...behindPort(`/system.slice/${unit}`), lastBoot: 'met' };
    expect([await forecastCode(setup), await forecastCode({ ...setup, changed: ['/etc/systemd/system/a'] })]).toEqual([
      'starts',
      'unknown',
    ]);
  },
);

it('does not take a time-out for an answer', async () => {
  await expect(
    askNode({ commands: { [ss]: { takes: 60_000 } } }, node => forecastSocketListener({ port: 80 }, node)),
  ).rejects.toThrow('ss gave no answer');
});
