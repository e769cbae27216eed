/** Reads the properties by which a network manager recognises an interface. */
import { matchesGlob } from 'node:path';
import * as z from 'zod/mini';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { readToolOutput } from '../run-tool.ts';

export interface LinkIdentity {
  readonly names: readonly string[];
  /** The current and the permanent hardware address, in lower case. */
  readonly macs: readonly string[];
  /** True if hardware or the host of a container provides the interface, so that no file has to create it. */
  readonly isPhysical: boolean;
}

const text = z.optional(z.string());
const rows = z.array(
  z.object({
    altnames: z.optional(z.array(z.string())),
    address: text,
    permaddr: text,
    link_netnsid: z.optional(z.number()),
  }),
);

export function readLinkIdentity(link: string, node: PrerequisiteForecastContext): Promise<LinkIdentity> {
  return node.cached(`identity of ${link}`, async () => {
    const [row = {}] = rows.parse(JSON.parse(await readToolOutput(['ip', '-json', 'link', 'show', 'dev', link], node)));
    const isHardware = (await node.ports.files.type(`/sys/class/net/${link}/device`)) !== undefined;
    return {
      names: [link, ...(row.altnames ?? [])],
      macs: [row.address, row.permaddr].filter(mac => mac !== undefined),
      isPhysical: isHardware || row.link_netnsid !== undefined,
    };
  });
}

export function matchesLinkName({ names }: LinkIdentity, patterns: readonly string[]): boolean {
  return patterns.some(pattern =>
    names.some(name => name === pattern || (/[*?[]/.test(pattern) && matchesGlob(name, pattern))),
  );
}

export function matchesLinkMac({ macs }: LinkIdentity, candidates: readonly string[]): boolean {
  const digits = (mac: string) => mac.toLowerCase().replaceAll(/[^\da-f]/g, '');
  return candidates.some(mac => macs.map(digits).includes(digits(mac)));
}
