import { expect, test } from 'vitest';
import { checkUntestedListeners } from '../../../src/advice/file/untested-listeners.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { plainService } from '../../support/unit-details.ts';
import { factsWith } from '../support/node-facts.ts';

interface Store {
  readonly entries?: string;
  readonly type?: string;
  readonly owners?: string;
}

async function remediesFor(addresses: readonly string[], store: Store = {}): Promise<string[]> {
  const { entries = '[store]', type = 'simple', owners = '("store",pid=77,fd=3)' } = store;
  const { commands, files } = createVirtualHost();
  const ss = ['ss', '--no-header', '--listening', '--numeric', '--processes'];
  const rows = (lead: string): string =>
    addresses.map(address => `${lead} 0 128 ${address} * users:(${owners})\n`).join('');
  commands.answer([...ss, '--tcp'], { stdout: rows('LISTEN') });
  commands.answer([...ss, '--unix'], { stdout: rows('u_str LISTEN') });
  const links = [
    {
      ifname: 'eth0',
      flags: ['UP'],
      operstate: 'UP',
      addr_info: [{ family: 'inet', local: '10.0.0.1', prefixlen: 24 }],
    },
  ];
  commands.answer(['ip', '-json', 'address', 'show'], { stdout: JSON.stringify(links) });
  files.put('/proc/77/cgroup', { text: '0::/system.slice/store.service\n' });
  files.put('/run/store.sock', { type: 'socket' });
  files.remove('/tmp/private.sock');

  const file = `prerequisites: ${entries}\n`;
  const units = {
    'store.service': {
      activeState: 'active',
      subState: 'running',
      service: plainService({ type }),
      partOf: ['group.service'],
    },
    'other.service': { activeState: 'active', subState: 'running' },
    'group.service': { activeState: 'active', subState: 'exited' },
  } as const;
  const node = { ...factsWith({ file, units, files: { 'muster.yaml': file } }), files };
  return (await checkUntestedListeners(node, commands, new AbortController().signal)).map(({ remedy }) => remedy);
}

test.each([
  [['0.0.0.0:7000'], '`{ tcp: "127.0.0.1:7000" }`'],
  [['[::]:7000'], '`{ tcp: "[::1]:7000" }`'],
  [['10.0.0.1:80', '[::1]:7000', '127.0.0.1:7000'], '`{ tcp: "127.0.0.1:7000" }`'],
  [['*:41234', '10.0.0.1:7000'], '`{ tcp: "10.0.0.1:7000" }`'],
  [['*:41234', '/run/store.sock'], '`{ unix: /run/store.sock }`'],
  [['*:9100', '*:7000'], '`{ tcp: "127.0.0.1:7000" }`'],
  [['*:41234'], 'the same at each start'],
])('a service that listens on %j gets %s', async (addresses, words) => {
  expect(await remediesFor(addresses)).toEqual([expect.stringContaining(words)]);
});

test.each([
  ['[group]', '127.0.0.1:7000'],
  ['{ store: store.service }', '`store-listens: { tcp: "127.0.0.1:7000" }`'],
  ['[{ unit: store, required: false, timeout: 1min }]', 'timeout: 1min, required: false }`'],
  ['[store]\nservices: [corosync, pacemaker, { unit: pcsd, requires: [store] }]', 'each `requires` that has store'],
  ['[store, { tcp: "10.0.0.2:7000" }, { tcp: "127.0.0.1:80" }, { command: [other] }]', '127.0.0.1:7000'],
])('the advice for %j has %s', async (entries, words) => {
  expect(await remediesFor(['*:7000'], { entries })).toEqual([expect.stringContaining(words)]);
});

test.each<Store>([
  { entries: '[store, { tcp: "localhost:7000" }]' },
  { entries: '[store, { http: "http://10.0.0.1:7000/health" }]' },
  { entries: '[store, { unix: /var/run/store.sock }]' },
  { entries: '[store, { path: /run/store.sock }]' },
  { entries: '[store, { command: [ask-store], after: [store] }]' },
  { entries: '[{ unit: store, state: inactive }]' },
  { type: 'notify' },
  { entries: '[other]' },
  { type: 'notify', entries: '[group, store]' },
  { owners: '("store",pid=77,fd=3),("systemd",pid=1,fd=9)' },
])('there is no note for %j', async store => {
  expect(await remediesFor(['*:7000', '/run/store.sock'], store)).toEqual([]);
});

test.each(['/tmp/private.sock', '0.0.0.0%eth1:7000'])(
  'there is no note for %s, which muster cannot reach',
  async address => {
    expect(await remediesFor([address])).toEqual([]);
  },
);
