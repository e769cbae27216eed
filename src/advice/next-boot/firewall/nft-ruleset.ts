/** Follows one packet through the rules that `nft --json` prints: libnftables-json(5). Unknown terms give no answer. */
import { isAddressInCidr } from '../network/saved-settings.ts';
import type { CorosyncPacket } from './packet.ts';

export type PacketFlow = CorosyncPacket & { readonly hook: 'input' | 'output'; readonly state: 'new' | 'established' };

type Term = string | number | Term[] | Compound;
interface Compound {
  readonly set?: Term;
  readonly range?: readonly [Term, Term];
  readonly prefix?: { readonly addr: string; readonly len: number };
  readonly payload?: { readonly protocol?: string; readonly field?: string };
  readonly meta?: { readonly key: string };
  readonly ct?: { readonly key: string };
}

interface Statement {
  readonly match?: { readonly op: string; readonly left: Compound; readonly right: Term };
  readonly vmap?: { readonly key: Compound; readonly data: { readonly set?: readonly (readonly [Term, Statement])[] } };
  readonly limit?: object;
  readonly jump?: { readonly target: string };
  readonly goto?: { readonly target: string };
}

export type NftTableRef = Readonly<Record<'family' | 'table', string>>;
export type NftChain = NftTableRef & { readonly name: string; readonly hook?: string; readonly policy?: string };
export type NftRule = NftTableRef & { readonly chain: string; readonly expr: readonly Statement[] };
type NamedSet = NftTableRef & { readonly name: string; readonly elem?: Term[] };

export interface NftRuleset {
  readonly chains: readonly NftChain[];
  readonly rules: readonly NftRule[];
  readonly sets: readonly NamedSet[];
}

export function parseNftRuleset(json: string): NftRuleset {
  const { nftables } = JSON.parse(json) as {
    nftables: readonly { chain?: NftChain; rule?: NftRule; set?: NamedSet; map?: NamedSet }[];
  };
  return {
    chains: nftables.flatMap(({ chain }) => chain ?? []),
    rules: nftables.flatMap(({ rule }) => rule ?? []),
    sets: nftables.flatMap(({ set, map }) => set ?? map ?? []),
  };
}

/** `next` goes on with the next rule. */
type Verdict = 'accept' | 'drop' | 'return' | 'next' | 'unknown';
type Answer = boolean | undefined;

/** The flow and the table that it is in. */
type Walk = PacketFlow & Omit<NftRuleset, 'chains'>;

const getNftFamily = ({ peer }: CorosyncPacket): string => (peer.includes(':') ? 'ip6' : 'ip');

export function doesRulesetAcceptFlow(flow: PacketFlow, { chains, rules, sets }: NftRuleset): Answer {
  const hooks = [flow.hook, flow.hook === 'input' ? 'prerouting' : 'postrouting'];
  const bases = chains.filter(
    ({ hook = '', family }) => hooks.includes(hook) && ['inet', getNftFamily(flow)].includes(family),
  );
  const ends = bases.map(base => {
    const isInSameTable = ({ family, table }: NftTableRef) => family === base.family && table === base.table;
    const possible = followChain(base.name, {
      ...flow,
      rules: rules.filter(isInSameTable),
      sets: sets.filter(isInSameTable),
    });
    return possible.map(verdict => (verdict === 'return' ? base.policy : verdict));
  });
  if (ends.some(possible => possible.every(verdict => verdict === 'drop'))) return false;
  return ends.flat().every(verdict => verdict === 'accept') ? true : undefined;
}

/** Returns every possible verdict, because a rule with an unknown term may or may not apply. */
function followChain(name: string, walk: Walk): Verdict[] {
  const possible = new Set<Verdict>();
  for (const { expr } of walk.rules.filter(({ chain }) => chain === name)) {
    for (const verdict of followRule(expr, walk)) possible.add(verdict);
    const goesOn = possible.delete('next');
    if (!goesOn) return [...possible];
  }
  return [...possible, 'return'];
}

function followRule([statement, ...rest]: readonly Statement[], walk: Walk): Verdict[] {
  if (statement === undefined) return ['next'];
  const { match, limit } = statement;
  if (!match && !limit)
    return followStatement(statement, walk).flatMap(verdict => (verdict === 'next' ? followRule(rest, walk) : verdict));

  // muster does not know the rate of the packets, so a limit gives no answer.
  const applies = match && matches(match, walk);
  if (applies === false) return ['next'];
  return applies ? followRule(rest, walk) : ['next', ...followRule(rest, walk)];
}

const verdicts: Readonly<Partial<Record<string, Verdict>>> = {
  ...{ accept: 'accept', drop: 'drop', reject: 'drop', return: 'return' },
  ...{ counter: 'next', log: 'next', continue: 'next' },
};

function followStatement(statement: Statement, walk: Walk): Verdict[] {
  const { jump, goto, vmap } = statement;
  if (goto) return followChain(goto.target, walk);
  if (jump) return followChain(jump.target, walk).map(verdict => (verdict === 'return' ? 'next' : verdict));
  if (!vmap?.data.set) return [verdicts[Object.keys(statement)[0] ?? ''] ?? 'unknown'];

  for (const [right, then] of vmap.data.set) {
    const answer = matches({ op: '==', left: vmap.key, right }, walk);
    if (answer !== false) return answer ? followStatement(then, walk) : ['unknown'];
  }
  return ['next'];
}

function matches({ op, left, right }: NonNullable<Statement['match']>, walk: Walk): Answer {
  // A term about another protocol never matches, even inside a mask or a concatenation.
  const protocols = JSON.stringify(left).match(/(?<="protocol":")\w+/g) ?? [];
  if (protocols.some(name => !['udp', 'th', 'ether', getNftFamily(walk)].includes(name))) return false;

  const value = getPacketField(left, walk);
  if (value === undefined || !['==', '!=', 'in'].includes(op)) return undefined;
  const answer = contains(right, value, walk);
  return answer === undefined ? undefined : answer !== (op === '!=');
}

function getPacketField({ payload, meta, ct }: Compound, walk: Walk): string | number | undefined {
  const { hook, link, own, peer, port, state } = walk;
  if (ct) return ct.key === 'state' ? state : undefined;
  if (payload?.field === 'sport' && !walk.isSymmetric) return undefined;
  if (payload?.protocol === 'ether') return undefined;
  const [saddr, daddr, iif, oif] = hook === 'input' ? [peer, own, link, ''] : [own, peer, '', link];
  const values: Readonly<Record<string, string | number>> = {
    ...{ saddr, daddr, sport: port, dport: port, protocol: 'udp', nexthdr: 'udp', l4proto: 'udp' },
    ...{ iif, oif, iifname: iif, oifname: oif, pkttype: 'host', nfproto: peer.includes(':') ? 'ipv6' : 'ipv4' },
  };
  return values[payload?.field ?? meta?.key ?? ''];
}

function contains(term: Term, value: string | number, walk: Walk): Answer {
  if (typeof term !== 'object') return equals(term, value, walk);
  if (Array.isArray(term)) {
    const answers = term.map(element => contains(element, value, walk));
    return answers.includes(true) || (answers.includes(undefined) ? undefined : false);
  }
  if (term.prefix) return isAddressInCidr(String(value), `${term.prefix.addr}/${term.prefix.len}`);
  if (term.range && typeof value === 'number') return value >= Number(term.range[0]) && value <= Number(term.range[1]);
  return term.set === undefined ? undefined : contains(term.set, value, walk);
}

const udp = 17;

function equals(term: string | number, value: string | number, walk: Walk): Answer {
  if (typeof term === 'number') return term === (value === 'udp' ? udp : value);
  if (term.startsWith('@')) return contains(walk.sets.find(({ name }) => `@${name}` === term)?.elem ?? [], value, walk);
  return term.endsWith('*') ? String(value).startsWith(term.slice(0, -1)) : term === value;
}
