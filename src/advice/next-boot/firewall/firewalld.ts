/** Asks firewalld for its zones as they run, and as they are on the disk. */
import { isUp } from '../../../system/systemd/systemd.ts';
import type { NextBootContext } from '../context.ts';
import { readSavedLinkSettings } from '../network/forecast-network.ts';
import { isAddressInCidr } from '../network/saved-settings.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { readToolOutput } from '../run-tool.ts';
import type { CorosyncPacket, FirewallVerdict, SavedFirewall } from './packet.ts';

const unit = 'firewalld.service';

/** Only the offline tool reads the files. `firewall-cmd --permanent` answers from the memory of the daemon. */
type Tool = 'firewall-offline-cmd' | 'firewall-cmd';
type Query = (option: string) => Promise<string>;

/** Returns undefined if the boot does not start firewalld. */
export async function readSavedFirewalld(node: NextBootContext): Promise<SavedFirewall | undefined> {
  if (!(await willUnitRunAtBoot(unit, node))) return undefined;
  const place = 'the permanent configuration of firewalld';
  const remedy = 'open it in the zone of the ring: firewall-cmd --permanent --add-service=high-availability';
  const createQuery =
    (tool: Tool): Query =>
    option =>
      node.cached(`${tool} ${option}`, () => readToolOutput([tool, option], node));
  const saved = createQuery('firewall-offline-cmd');
  const running = isUp(await node.unit(unit)) ? createQuery('firewall-cmd') : undefined;
  return {
    place,
    remedy,
    judge: async packet => judge(packet, (await readSavedLinkSettings(packet.link, node))?.zone, saved, running),
    otherDifference: running ? await findUnsaved(saved, running) : 'all zones, because firewalld does not run now',
  };
}

async function judge(
  packet: CorosyncPacket,
  zone: string | undefined,
  saved: Query,
  running: Query | undefined,
): Promise<FirewallVerdict> {
  const isOpenAfterReboot = await isOpen(packet, zone, saved);
  if (isOpenAfterReboot) return 'open';

  const isOpenNow = running === undefined || (await isOpen(packet, undefined, running));
  // firewalld accepts replies before it looks at any zone, so knet needs no open port.
  if (packet.isSymmetric && !isOpenNow) return 'open';
  if (isOpenAfterReboot === undefined || !isOpenNow) return 'unknown';
  return packet.isSymmetric ? 'replies-only' : 'blocked';
}

async function listZones(query: Query): Promise<string[]> {
  return (await query('--list-all-zones')).split(/^(?=\S)/m);
}

const parseZoneName = (zone: string): string => zone.replace(/\s.*/s, '');

/** Finds a service, port or rich rule beside those of the ring that somebody has opened without `--permanent`. */
async function findUnsaved(saved: Query, running: Query): Promise<string | undefined> {
  const openings = (zone: string): string[] =>
    [...parseList(zone, 'services'), ...parseList(zone, 'ports'), ...(zone.match(/\brule .* accept\b/g) ?? [])]
      .filter(name => name !== 'high-availability' && !name.endsWith('/udp'))
      .map(name => `${name} of the zone ${parseZoneName(zone)}`);
  const [savedZones, runningZones] = await Promise.all([listZones(saved), listZones(running)]);
  const kept = new Set(savedZones.flatMap(openings));
  return runningZones.flatMap(openings).find(opening => !kept.has(opening));
}

/** Returns the words of a line such as `services: ssh http`. */
function parseList(block: string, key: string): string[] {
  return new RegExp(`^ +${key}:(.*)`, 'm').exec(block)?.[1]?.split(' ').filter(Boolean) ?? [];
}

/** A zone that names the source goes before that of the interface. */
async function isOpen(
  packet: CorosyncPacket,
  zoneOfManager: string | undefined,
  query: Query,
): Promise<boolean | undefined> {
  const zones = await listZones(query);
  const named = (name: string | undefined) => zones.find(zone => parseZoneName(zone) === name);
  const bySource = zones.find(zone => parseList(zone, 'sources').some(source => isAddressInCidr(packet.peer, source)));
  const byLink = named(zoneOfManager) ?? zones.find(zone => parseList(zone, 'interfaces').includes(packet.link));
  const zone = bySource ?? byLink ?? named((await query('--get-default-zone')).trim());
  if (zone === undefined) return undefined;

  if (await opens(zone, packet, query)) return true;
  // muster follows neither sets, hardware addresses, rates nor the priorities of rich rules.
  return zones.some(text => /ipset|mac=|limit |priority=/.test(text)) ? undefined : false;
}

async function opens(zone: string, packet: CorosyncPacket, query: Query): Promise<boolean> {
  const actions: string[] = [];
  for (const rule of zone.match(/^\s+rule (?!.*priority="[1-9]).*/gm) ?? []) {
    if (await applies(rule, packet, query)) actions.push(/ (accept|reject|drop)\b/.exec(rule)?.[1] ?? '');
  }
  if (actions.includes('reject') || actions.includes('drop')) return false;
  return actions.includes('accept') || parseList(zone, 'target').includes('ACCEPT') || hasPort(zone, packet, query);
}

/** `block` describes a zone or a service. */
async function hasPort(block: string, packet: CorosyncPacket, query: Query): Promise<boolean> {
  const ports = [...parseList(block, 'ports'), ...(packet.isSymmetric ? parseList(block, 'source-ports') : [])];
  if (ports.some(range => covers(range, packet)) || parseList(block, 'protocols').includes('udp')) return true;

  // Each question takes a third of a second, so the usual service comes first.
  const services = [...parseList(block, 'services'), ...parseList(block, 'includes')];
  for (const service of new Set([...services.filter(name => name === 'high-availability'), ...services])) {
    if (await hasPort(await query(`--info-service=${service}`), packet, query)) return true;
  }
  return false;
}

function covers(range: string, { port }: CorosyncPacket): boolean {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?\/udp$/.exec(range) ?? [];
  return port >= Number(first) && port <= Number(last);
}

async function applies(richRule: string, packet: CorosyncPacket, query: Query): Promise<boolean> {
  const value = (key: string) => new RegExp(` ${key}="(.*?)"`).exec(richRule)?.[1];
  const ends = [...richRule.matchAll(/(source|destination) (NOT )?\w+="(.*?)"/g)];
  const fits = ends.every(
    ([, end, not, prefix = '']) =>
      isAddressInCidr(end === 'source' ? packet.peer : packet.own, prefix) !== Boolean(not),
  );
  if (!fits || / (icmp-\w+|masquerade|forward-port)/.test(richRule)) return false;
  if (value('family') === (packet.peer.includes(':') ? 'ipv4' : 'ipv6')) return false;

  const [service, port, protocol = 'udp'] = [
    value('name'),
    value('port'),
    value('protocol') ?? value('protocol value'),
  ];
  if (service !== undefined) return hasPort(await query(`--info-service=${service}`), packet, query);
  return port === undefined ? protocol === 'udp' : covers(`${port}/${protocol}`, packet);
}
