/** `link: IFACE` is met when the network interface has a carrier. muster follows netlink events. */
import * as z from 'zod/mini';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { met, unmet, type Observation } from '../../condition.ts';
import { defineEventDrivenKind } from '../../shared/event-driven.ts';
import { defineTextField, joinFirstItems } from '../../shared/fields.ts';
import { networkLinkSource, type NetworkLink } from '../../shared/ip-command.ts';

export const missingCarrierHint = 'check the cable, the switch port or the lower interface';
/**
 * True if the kernel would accept the text as the name or alternative name of an interface. The rules are those of its
 * dev_valid_name().
 */
const isValidName = (text: string) => /^[^\s/:]{1,127}$/.test(text) && text !== '.' && text !== '..';

export const interfaceNameSchema = defineTextField({
  error: 'must be the name of a network interface, such as `eth1`',
  read: text => (isValidName(text) && !text.includes('@') ? text : undefined),
  explain: text =>
    isValidName(text)
      ? `write \`${text.split('@')[0]?.slice(0, 40)}\`: what \`ip link\` shows after the \`@\` is the interface below`
      : `\`${text.slice(0, 40)}\` cannot be the name of a network interface: write it as \`ip link\` shows it, such as \`eth1\``,
  pattern: '^[^\\s/:@]{1,127}$',
  examples: ['eth1', 'bond0'],
});

export const linkKind = defineEventDrivenKind({
  key: 'link',
  metWhen: 'the network interface is up and has a carrier',
  schema: z.strictObject({ link: interfaceNameSchema }),
  describe: ({ link }) => `link ${link}`,
  simulateResults: ({ link }) => [
    `${link} is up and has a carrier`,
    unmet(`${link} has no carrier`, missingCarrierHint),
  ],
  condition: ({ link }, ports) => networkLinkSource.condition(ports, ({ links }) => judgeLink(link, links)),
});

function judgeLink(name: string, links: readonly NetworkLink[]): Observation {
  const found = links.find(({ names }) => names.includes(name));
  if (!found) {
    const existing = links.map(link => link.name);
    return unmet(`${name} does not exist`, `existing interfaces: ${joinFirstItems(existing, 12) || 'none'}`);
  }
  if (!found.up) return unmet(`${name} is down`, `configure it, or switch it on: ip link set ${shellQuote(name)} up`);
  if (!found.carrier) return unmet(`${name} has no carrier`, missingCarrierHint);
  if (found.operstate === 'DORMANT')
    return unmet(`${name} is dormant`, 'it waits for 802.1X authentication or another protocol');
  return met(`${name} is up and has a carrier`);
}
