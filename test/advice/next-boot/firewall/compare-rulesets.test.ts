import { expect, it } from 'vitest';
import { findStricterSavedRule } from '../../../../src/advice/next-boot/firewall/compare-rulesets.ts';
import { parseNftRuleset } from '../../../../src/advice/next-boot/firewall/nft-ruleset.ts';

const place = { family: 'inet', table: 'filter' };
const chain = (changes: object = {}): object => ({
  chain: { ...place, name: 'base', hook: 'input', policy: 'drop', ...changes },
});
const rule = (protocol: string, ...statements: string[]): object => {
  const match = { left: { payload: { protocol, field: 'dport' } }, right: 1 };
  return { rule: { ...place, chain: 'base', expr: [{ match }, ...statements.map(name => ({ [name]: null }))] } };
};
const set = (elem?: number[], kind = 'set'): object => ({ [kind]: { ...place, name: 'ports', elem } });
const [base, open, output] = [chain(), chain({ policy: 'accept' }), chain({ hook: 'output' })];
const [accept, drop] = [rule('tcp', 'accept'), rule('tcp', 'drop')];
const both = ['all', 'beside-the-ring'] as const;

it.each<[string, object[], object[], readonly string[]]>([
  ['the same rules', [base, accept, drop], [base, accept, drop], []],
  ['another order', [base, drop, accept], [base, accept, drop], both],
  ['a new rule that accepts', [base, accept], [base], []],
  ['a new rule that drops', [open, accept, drop], [open, accept], both],
  ['a lost rule that accepts', [base], [base, accept], both],
  ['lost rules that stop', [base], [base, drop, rule('tcp', 'reject')], []],
  ['a counter and a log', [base, rule('tcp', 'counter', 'log', 'drop')], [base, drop], []],
  ['a rule that only watches', [base, rule('tcp', 'limit', 'counter', 'log')], [base], []],
  ['a stricter policy', [base], [open], both],
  ['a chain that accepts all', [open], [base, accept], []],
  ['another hook', [output], [base], both],
  ['another table', [chain({ table: 'new' })], [base], both],
  ['another family', [chain({ family: 'arp' })], [base], both],
  ['another chain', [chain({ name: 'new' })], [base], both],
  ['a chain for forwarding', [chain({ hook: 'forward' })], [], []],
  ['a lost incoming UDP port', [base], [base, rule('udp', 'accept')], ['all']],
  ['a lost outgoing UDP port', [output], [output, rule('udp', 'accept')], both],
  ['a set in another order', [set([1, 2])], [set([2, 1])], []],
  ['a smaller set', [set([1])], [set([1, 2])], both],
  ['a new map', [set([1], 'map')], [], both],
  ['a set that a program fills', [set()], [set([1])], ['all']],
])('saved rules with %s', (_, saved, running, scopes) => {
  const read = (nftables: object[]) => parseNftRuleset(JSON.stringify({ nftables }));
  expect(both.filter(scope => findStricterSavedRule(read(saved), read(running), scope))).toEqual(scopes);
});
