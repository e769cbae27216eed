import { expect, test } from 'vitest';
import {
  doesRulesetAcceptFlow,
  parseNftRuleset,
  type PacketFlow,
} from '../../../../src/advice/next-boot/firewall/nft-ruleset.ts';

const flow: PacketFlow = {
  hook: 'input',
  state: 'new',
  link: 'eth1',
  own: '10.0.0.1',
  peer: '10.0.0.2',
  port: 5405,
  isSymmetric: true,
};
const place = { family: 'inet', table: 'filter' };
const accept = { accept: null };
const field = (protocol: string, name: string): object => ({ payload: { protocol, field: name } });
const port = field('udp', 'dport');
const is = (left: object, right: unknown, op = '=='): object => ({ match: { op, left, right } });

/** The input chain has this one rule, and drops all else. The chain `open` accepts everything, and `empty` has no rule. */
function judge(expr: readonly object[], packet: PacketFlow = flow): boolean | undefined {
  const nftables = [
    { chain: { ...place, name: 'input', hook: 'input', policy: 'drop' } },
    { chain: { ...place, name: 'open' } },
    { set: { ...place, name: 'peers', elem: ['10.0.0.2'] } },
    { set: { ...place, name: 'nobody' } },
    { rule: { ...place, chain: 'input', expr } },
    { rule: { ...place, chain: 'open', expr: [accept] } },
  ];
  return doesRulesetAcceptFlow(packet, parseNftRuleset(JSON.stringify({ nftables })));
}

test.each<[string, object, boolean | undefined]>([
  ['a range with the port', is(port, { range: [5400, 5412] }), true],
  ['a range without it', is(port, { range: [5406, 5412] }), false],
  ['a list with the port', is(port, { set: [22, 5405] }), true],
  ['a list without it', is(port, { set: [22, 80] }), false],
  ['a list with an unknown term', is(port, { set: [22, { concat: [] }] }), undefined],
  ['all other ports', is(port, 5405, '!='), false],
  ['a comparison', is(port, 1024, '>'), undefined],
  ['a named set with the peer', is(field('ip', 'saddr'), '@peers'), true],
  ['an empty set', is(field('ip', 'saddr'), '@nobody'), false],
  ['the network of the peer', is(field('ip', 'saddr'), { prefix: { addr: '10.0.0.0', len: 24 } }), true],
  ['a pattern for the interface', is({ meta: { key: 'iifname' } }, 'eth*'), true],
  ['the number of UDP', is({ meta: { key: 'l4proto' } }, 17), true],
  ['a port of TCP', is(field('tcp', 'dport'), 5405), false],
  ['a hardware address', is(field('ether', 'saddr'), '02:00:00:00:00:01'), undefined],
  ['a range of one port', is(port, { range: [5405, 5405] }), true],
  ['a range below the port', is(port, { range: [1, 5404] }), false],
  ['a list with the port and an unknown term', is(port, [5405, { concat: [] }]), true],
  ['the source port', is(field('th', 'sport'), 5405), true],
  ['this node', is(field('ip', 'daddr'), '10.0.0.1'), true],
  ['the protocol', is(field('ip', 'protocol'), 'udp'), true],
  ['the protocol in IPv6', is(field('ip6', 'nexthdr'), 'udp'), false],
  ['the interface', is({ meta: { key: 'iif' } }, 'eth1'), true],
  ['a shorter name', is({ meta: { key: 'iif' } }, 'eth'), false],
  ['the way out', is({ meta: { key: 'oifname' } }, 'eth1'), false],
  ['unicast', is({ meta: { key: 'pkttype' } }, 'host'), true],
  ['new connections', is({ ct: { key: 'state' } }, ['new'], 'in'), true],
  ['a status', is({ ct: { key: 'status' } }, 'dnat', 'in'), undefined],
  ['a rate', { limit: { rate: 5 } }, undefined],
  ['after a log', { log: null }, true],
  ['after an empty chain', { jump: { target: 'empty' } }, true],
  ['after a goto', { goto: { target: 'empty' } }, false],
  ['after a return', { return: null }, false],
  ['after a reject', { reject: null }, false],
  ['after a continue', { continue: null }, true],
  ['a route', is({ fib: { result: 'type' } }, 'local'), undefined],
])('a rule that accepts %s', (_, match, answer) => {
  expect(judge([match, accept])).toBe(answer);
});

const byState = (...set: unknown[]): object => ({ vmap: { key: { ct: { key: 'state' } }, data: { set } } });

test.each<[string, object, boolean | undefined]>([
  ['a jump to a chain that accepts', { jump: { target: 'open' } }, true],
  ['a jump to a chain without rules', { jump: { target: 'empty' } }, false],
  ['a goto', { goto: { target: 'open' } }, true],
  ['a map with the state', byState(['invalid', { drop: null }], ['new', accept]), true],
  ['a map without it', byState(['established', accept]), false],
  ['a map with an unknown term', byState([{ concat: [] }, accept]), undefined],
  ['a queue of another program', { queue: { num: 0 } }, undefined],
])('a rule with %s', (_, statement, answer) => {
  expect(judge([statement])).toBe(answer);
});

test('a rule for IPv4 does not open a ring on IPv6', () => {
  const ring = { ...flow, own: 'fd00::1', peer: 'fd00::2' };
  const only = (family: string): object[] => [is({ meta: { key: 'nfproto' } }, family), accept];
  expect([judge(only('ipv4'), ring), judge(only('ipv6'), ring)]).toEqual([false, true]);
});

test('a rule that may drop leaves no doubt if the policy drops too', () => {
  expect(judge([{ limit: { inv: true } }, { drop: null }])).toBe(false);
});

test('only knet has a known source port', () => {
  expect(judge([is(field('udp', 'sport'), 5405), accept], { ...flow, isSymmetric: false })).toBeUndefined();
});

test.each([
  ['input', 'prerouting', 'ip', false],
  ['input', 'input', 'ip6', true],
  ['input', 'output', 'inet', true],
  ['output', 'postrouting', 'inet', false],
  ['output', 'prerouting', 'inet', true],
] as const)('%s beside a second table that drops in %s of %s: %s', (direction, hook, family, answer) => {
  const nftables = [
    { chain: { ...place, name: 'base', hook: direction, policy: 'accept' } },
    { rule: { ...place, chain: 'base', expr: [accept] } },
    { chain: { family, table: 'other', name: 'base', hook, policy: 'drop' } },
  ];
  expect(doesRulesetAcceptFlow({ ...flow, hook: direction }, parseNftRuleset(JSON.stringify({ nftables })))).toBe(
    answer,
  );
});

test('swaps source and destination for an outgoing packet', () => {
  const expr = [
    is(field('ip', 'saddr'), flow.own),
    is(field('ip', 'daddr'), flow.peer),
    is({ meta: { key: 'oif' } }, 'eth1'),
    accept,
  ];
  const nftables = [
    { chain: { ...place, name: 'out', hook: 'output', policy: 'drop' } },
    { rule: { ...place, chain: 'out', expr } },
  ];
  expect(doesRulesetAcceptFlow({ ...flow, hook: 'output' }, parseNftRuleset(JSON.stringify({ nftables })))).toBe(true);
});
