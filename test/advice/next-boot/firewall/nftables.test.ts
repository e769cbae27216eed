import { expect, it } from 'vitest';
import { ring } from '../support/ring.ts';
import { forecastCode, mergeSetups, type Setup } from '../support/running-node.ts';

const table = { family: 'inet', table: 'filter' };
const accept = { accept: null };
const match = (protocol: string, field: string, right: unknown, op = '=='): object => ({
  match: { op, left: { payload: { protocol, field } }, right },
});
const port = match('udp', 'dport', 5405);
const strange = { match: { op: '==', left: { meta: { key: 'mark' } }, right: 1 } };

/** The input chain has this one rule, and drops all else. */
function rulesetOf(expr: readonly object[]): string {
  const chain = { ...table, name: 'input', hook: 'input', policy: 'drop' };
  const set = { ...table, name: 'nodes', elem: [{ prefix: { addr: '10.77.0.0', len: 24 } }] };
  const rules = [
    { ...table, chain: 'input', expr },
    { ...table, chain: 'cluster', expr: [port, accept] },
  ];
  return JSON.stringify({ nftables: [{ chain }, { set }, ...rules.map(rule => ({ rule }))] });
}

const saved = (rule: readonly object[], running: readonly object[] = [port, accept]): Setup => ({
  enabled: ['nftables.service', 'systemd-networkd.service'],
  files: {
    '/lib/systemd/system/nftables.service': '[Service]\nExecStart=/usr/sbin/nft -f /etc/nftables.conf\n',
    '/etc/nftables.conf': '',
  },
  commands: { 'unshare --net': { stdout: rulesetOf(rule) }, 'nft --json': { stdout: rulesetOf(running) } },
});
const state = (right: string): object[] => [{ match: { op: 'in', left: { ct: { key: 'state' } }, right } }, accept];
const unit = (command: string): Setup => ({
  files: { '/lib/systemd/system/nftables.service': `[Service]\nExecStart=${command}` },
});
const blocks = 'firewall-not-saved';

it.each<[string, string, Setup]>([
  [
    'a range of ports',
    'starts',
    saved([match('udp', 'dport', { set: [53, { range: [5404, 5412] }] }), { counter: {} }, accept]),
  ],
  ['only replies', 'unknown', saved(state('established'))],
  ['only replies, as now', 'starts', saved(state('established'), state('established'))],
  ['only the first packet', blocks, saved(state('new'))],
  ['no port, while it has a rate now', blocks, saved([], [port, { limit: {} }, accept])],
  ['no port, as now, although the ring works', 'unknown', saved([], [])],
  ['the port, which seems closed now', 'starts', saved([port, accept], [])],
  ['no unit that loads them', 'starts', { ...saved([]), enabled: ['systemd-networkd.service'] }],
  ['a long option', blocks, mergeSetups(saved([]), unit('nft --file /etc/nftables.conf'))],
  ['an include', blocks, mergeSetups(saved([]), unit(`nft 'flush ruleset; include "/etc/nftables.conf"'`))],
  ['a missing file', 'starts', mergeSetups(saved([]), unit('nft -f /etc/gone'))],
  ['a script that loads them', 'unknown', mergeSetups(saved([]), unit('load-rules'))],
  ['another port', blocks, saved([match('udp', 'dport', 5404), accept])],
  ['the port of TCP', blocks, saved([match('tcp', 'dport', 5405), accept])],
  ['a set with the peer', 'starts', saved([match('ip', 'saddr', '@nodes'), accept])],
  ['all but that set', blocks, saved([match('ip', 'saddr', '@nodes', '!='), accept])],
  ['a jump to the port, which may affect other traffic', 'unknown', saved([{ jump: { target: 'cluster' } }])],
  ['a jump to an empty chain', blocks, saved([{ jump: { target: 'empty' } }])],
  [
    'a map of interfaces',
    'unknown',
    saved([
      {
        vmap: {
          key: { meta: { key: 'iifname' } },
          data: {
            set: [
              ['lo', { drop: null }],
              ['eth*', accept],
            ],
          },
        },
      },
    ]),
  ],
  ['a new term that muster does not know', 'unknown', saved([strange, accept])],
  ['that term, as it runs now', 'starts', saved([strange, accept], [strange, accept])],
  [
    'a mistake, so that nothing loads',
    'starts',
    mergeSetups(saved([]), { commands: { 'nft --check': { exitCode: 1 } } }),
  ],
])('saved rules with %s: %s', async (_, answer, setup) => {
  expect(await forecastCode(mergeSetups(ring, setup))).toBe(answer);
});
