/** Lets nft load the saved rules into an empty network namespace, and compares them with the running ones. */
import { linksNow } from '../../../kinds/ip.ts';
import { askOwner, outputOf } from '../../../outlook/owners.ts';
import { runsAtBoot } from '../../../outlook/units.ts';
import type { BootNode } from '../boot-node.ts';
import { readUnit, startCommandsOf } from '../needed-units.ts';
import type { Firewall, Packet } from './packet.ts';
import { passes, readRuleset, type Ruleset } from './ruleset.ts';

const unit = 'nftables.service';

/** A rule with `iif` loads only if an interface of that name exists. */
const script = `file=$1; shift
nft -f "$file" 2>/dev/null || { for link; do ip link add "$link" type veth || true; done; nft -f "$file"; } >&2
nft --json list ruleset`;

/** Returns undefined if the boot loads no rules. */
export async function savedNftables(node: BootNode): Promise<Firewall | undefined> {
  if (!(await runsAtBoot(unit, node))) return undefined;
  const line = startCommandsOf(await readUnit(unit, node))
    .flat()
    .join(' ');
  const place = /(?:-f|--file|include) "?(\/[^\s"']+)/.exec(line)?.[1];
  if (place === undefined) throw new Error(`muster cannot tell which file ${unit} loads`);
  // nft loads all of a file or nothing, so one with a mistake closes no port.
  if (!(await node.files.entry(place)) || (await askOwner(['nft', '--check', '-f', place], node)).exitCode !== 0)
    return undefined;

  const links = (await linksNow(node)).map(({ name }) => name).filter(name => name !== 'lo');
  const [saved, running] = await Promise.all([
    outputOf(['unshare', '--net', 'sh', '-ec', script, 'sh', place, ...links], node).then(readRuleset),
    outputOf(['nft', '--json', 'list', 'ruleset'], node).then(readRuleset),
  ]);
  return {
    place,
    remedy: `add a rule for it to ${place}`,
    wouldBlock: packet => Promise.resolve(compare(packet, saved, running)),
  };
}

function compare(packet: Packet, saved: Ruleset, running: Ruleset): boolean | undefined {
  const flows = (['input', 'output'] as const).flatMap(hook =>
    (['new', 'established'] as const).map(state => ({ ...packet, hook, state })),
  );
  const answers = flows.map(flow => [passes(flow, running), passes(flow, saved)] as const);
  if (answers.some(([now, then]) => now !== false && then === false)) return true;
  // Rules that muster cannot follow are proven as long as they run.
  const isLoaded = saved.rules.every(rule => running.rules.some(({ text }) => text === rule.text));
  return isLoaded || answers.every(([now, then]) => now === false || then) ? false : undefined;
}
