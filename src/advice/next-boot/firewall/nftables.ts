/** Lets nft load the saved rules into an empty network namespace, and compares them with the running ones. */
import type { NextBootContext } from '../context.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { InconclusiveCheckError, readToolOutput, runForecastTool } from '../run-tool.ts';
import { parseUnitStartCommands, readUnitFromDisk } from '../units/needed-units.ts';
import { findStricterSavedRule } from './compare-rulesets.ts';
import { doesRulesetAcceptFlow, parseNftRuleset, type NftRuleset, type PacketFlow } from './nft-ruleset.ts';
import type { CorosyncPacket, FirewallVerdict, SavedFirewall } from './packet.ts';

const unit = 'nftables.service';

/** A rule with `iif` loads only if an interface of that name exists. */
const script = `file=$1; shift
nft -f "$file" 2>/dev/null || { for link; do ip link add "$link" type veth || true; done; nft -f "$file"; } >&2
nft --json list ruleset`;

/** Returns undefined if the boot loads no rules. */
export async function readSavedNftables(node: NextBootContext): Promise<SavedFirewall | undefined> {
  if (!(await willUnitRunAtBoot(unit, node))) return undefined;
  const line = parseUnitStartCommands(await readUnitFromDisk(unit, node))
    .flat()
    .join(' ');
  const place = /(?:-f|--file|include) "?(\/[^\s"']+)/.exec(line)?.[1];
  if (place === undefined) throw new InconclusiveCheckError(`muster cannot tell which file ${unit} loads`);
  // nft loads all of a file or nothing, so one with a mistake closes no port.
  if (!(await node.files.entry(place)) || (await runForecastTool(['nft', '--check', '-f', place], node)).exitCode !== 0)
    return undefined;

  const links = (await readCachedNetworkLinks(node)).map(({ name }) => name).filter(name => name !== 'lo');
  const [saved, running] = await Promise.all([
    readToolOutput(['unshare', '--net', 'sh', '-ec', script, 'sh', place, ...links], node).then(parseNftRuleset),
    readToolOutput(['nft', '--json', 'list', 'ruleset'], node).then(parseNftRuleset),
  ]);
  return {
    place,
    remedy: `add a rule for it to ${place}`,
    judge: packet => Promise.resolve(compare(packet, saved, running)),
    otherDifference: findStricterSavedRule(saved, running, 'beside-the-ring'),
  };
}

function compare(packet: CorosyncPacket, saved: NftRuleset, running: NftRuleset): FirewallVerdict {
  const [now, afterReboot] = [judgePacket(running, packet), judgePacket(saved, packet)];
  // The peer is a member, so muster may misread these rules. Or only a connection from before them keeps the ring alive.
  if (now === 'blocked') return afterReboot === 'open' ? 'open' : 'unknown';
  // Rules that muster cannot follow are proven as long as they run.
  if (findStricterSavedRule(saved, running, 'all') === undefined) return 'open';
  return now === 'replies-only' && afterReboot === now ? 'open' : afterReboot;
}

function judgePacket(ruleset: NftRuleset, packet: CorosyncPacket): FirewallVerdict {
  const bothWays = (state: PacketFlow['state']): (boolean | undefined)[] =>
    (['input', 'output'] as const).map(hook => doesRulesetAcceptFlow({ ...packet, hook, state }, ruleset));
  const first = bothWays('new');
  const later = packet.isSymmetric ? bothWays('established') : first;
  // Both ends of knet keep sending, so it is enough that one of them may begin.
  if (later.includes(false) || first.every(answer => answer === false)) return 'blocked';
  if ([...first, ...later].includes(undefined)) return 'unknown';
  return first.includes(false) ? 'replies-only' : 'open';
}
