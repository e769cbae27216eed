/** Compares the saved rules of nftables with the running ones, which are known to work. */
import type { NftChain, NftRule, NftRuleset, NftTableRef } from './nft-ruleset.ts';

/** `beside-the-ring` leaves out incoming UDP ports, and sets that programs fill after the boot. */
type Scope = 'all' | 'beside-the-ring';

/** Names the first saved chain or set that may stop a packet which passes now. */
export function findStricterSavedRule(saved: NftRuleset, running: NftRuleset, scope: Scope): string | undefined {
  const chain = saved.chains.find(candidate => mayBeStricter(candidate, saved, running, scope));
  if (chain) return `the chain ${chain.name}`;

  const serializeElements = (elements: readonly unknown[] = []): string =>
    elements
      .map(element => JSON.stringify(element))
      .sort()
      .join();
  const set = saved.sets
    .filter(({ elem }) => scope === 'all' || elem !== undefined)
    .find(
      candidate =>
        serializeElements(candidate.elem) !== serializeElements(findCounterpart(candidate, running.sets)?.elem),
    );
  return set && `the set ${set.name}`;
}

const isInSameTable = (a: NftTableRef, b: NftTableRef): boolean => a.family === b.family && a.table === b.table;

function findCounterpart<Named extends NftTableRef & { readonly name: string }>(
  item: Named,
  all: readonly Named[],
): Named | undefined {
  return all.find(other => isInSameTable(item, other) && item.name === other.name);
}

function mayBeStricter(chain: NftChain, saved: NftRuleset, running: NftRuleset, scope: Scope): boolean {
  if (chain.hook === 'forward') return false;
  const current = findCounterpart(chain, running.chains);
  if (current !== undefined && current.hook !== chain.hook) return true;
  if (chain.policy === 'drop' && current?.policy !== 'drop') return true;

  const skipsUdpPorts = scope === 'beside-the-ring' && chain.hook === 'input';
  const serializeRules = ({ rules }: NftRuleset): string[] =>
    rules
      .filter(rule => isInSameTable(rule, chain) && rule.chain === chain.name && hasEffect(rule))
      .map(({ expr }) => JSON.stringify(expr.filter(statement => !('counter' in statement || 'log' in statement))))
      .filter(text => !(skipsUdpPorts && text.includes('"protocol":"udp","field":"dport"')));
  const [savedRules, runningRules] = [serializeRules(saved), serializeRules(running)];
  const acceptsAll = chain.policy === 'accept' && savedRules.every(accepts);
  if (acceptsAll) return false;

  // A new rule that accepts, or a lost one that drops, can only let more packets pass.
  const withoutNew = savedRules.filter(text => runningRules.includes(text) || !accepts(text));
  const withoutLost = runningRules.filter(text => savedRules.includes(text) || !drops(text));
  return withoutNew.join() !== withoutLost.join();
}

const accepts = (text: string): boolean => text.endsWith('{"accept":null}]');
const drops = (text: string): boolean => /\{"(drop|reject)":[^[\]]*\]$/.test(text);

function hasEffect({ expr }: NftRule): boolean {
  return expr
    .flatMap(statement => Object.keys(statement))
    .some(key => !['match', 'limit', 'counter', 'log'].includes(key));
}
