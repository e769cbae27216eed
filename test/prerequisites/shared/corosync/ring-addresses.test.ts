import { describe, expect, it } from 'vitest';
import { matchNodeToHostname, parseCorosyncNodes } from '../../../../src/cluster/corosync-conf.ts';

/** The ring addresses, as written, of the node that has this name; empty when none has. */
function ringAddressesByName(conf: string, hostname: string): readonly string[] {
  return matchNodeToHostname(hostname, parseCorosyncNodes(conf))?.addresses ?? [];
}
import { findMissingCarrier } from '../../../../src/prerequisites/shared/corosync/ring-addresses.ts';
import { createCondition } from '../../../../src/prerequisites/spec.ts';
import { specOf } from '../../support/explain.ts';
import { createWorld, polling, record } from '../../support/world.ts';

const conf = `totem {
  version: 2
  interface {
    linknumber: 0
  }
}
nodelist {
  # node { name: old }
  node {
    ring0_addr: 10.77.0.11
    ring1_addr: 10.78.0.11
    name: n1.example.com
    nodeid: 1
  }
  node {
    ring0_addr: n2-ring
    name: n2
  }
  node {
    ring0_addr: n3
    nodeid: 3
  }
}
`;

describe('the ring addresses of this node in corosync.conf', () => {
  it.each([
    ['n1.example.com', ['10.77.0.11', '10.78.0.11']],
    ['n1', ['10.77.0.11', '10.78.0.11']],
    ['n2.example.com', ['n2-ring']],
    ['n3', ['n3']],
    ['n4', []],
    ['', []],
  ])('are found for the host name %j', (hostname, addresses) => {
    expect(ringAddressesByName(conf, hostname)).toEqual(addresses);
  });

  it('are those of the whole name, where two nodes share the short one', () => {
    const site = (name: string, address: string) => `node {\n name: db1.${name}\n ring0_addr: ${address}\n}\n`;
    const both = `nodelist {\n${site('dc1.example.com', '10.1.0.11')}${site('dc2.example.com', '10.2.0.11')}}\n`;
    expect(ringAddressesByName(both, 'db1.dc2.example.com')).toEqual(['10.2.0.11']);
    expect(ringAddressesByName(both, 'db1')).toEqual(['10.1.0.11']);
  });

  it('are those of the name that is left without the last part, as corosync 3.1.7 takes it', () => {
    const site = (name: string, address: string) => `node {\n name: db1.${name}\n ring0_addr: ${address}\n}\n`;
    const both = `nodelist {\n${site('dc1', '10.1.0.11')}${site('dc2', '10.2.0.11')}}\n`;
    expect(ringAddressesByName(both, 'db1.dc2.example.com')).toEqual(['10.2.0.11']);
  });

  it('are those of the node whose first ring has the name of the host, in the order of the rings', () => {
    const node = 'node {\n ring1_addr: 10.78.0.11\n name: left\n ring0_addr: n1\n}\n';
    expect(ringAddressesByName(`nodelist {\n${node}}\n`, 'n1')).toEqual(['n1', '10.78.0.11']);
  });

  it('are none in a file without a nodelist', () => {
    expect(ringAddressesByName('totem {\n}\n', 'n1')).toEqual([]);
  });
});

describe('corosync-config with a valid file', () => {
  async function lookAt(hostname: string, addresses: readonly string[]) {
    const world = createWorld();
    world.commands.answer(['corosync', '-t'], {});
    world.network.setName('n2-ring', ['10.77.0.12']);
    world.network.setName('n3', 'unknown');
    world.files.put('/proc/sys/kernel/hostname', { text: `${hostname}\n` });
    world.files.put('/etc/corosync/corosync.conf', { text: conf });
    world.links.set('eth1', { up: true, carrier: true, addresses: [...addresses] });
    const condition = createCondition(specOf('corosync-config', { 'corosync-config': 'valid' }), polling, world);
    const recorder = await record(condition, world);
    recorder.abort.abort();
    return recorder.last;
  }

  it.each([
    ['the address of the second ring only', 'n1', ['10.78.0.11'], 'met'],
    ['no ring address', 'n1', ['192.0.2.1'], 'unmet'],
    ['a ring address given by name', 'n2', ['10.77.0.12'], 'met'],
    ["another node's address", 'n2', ['10.77.0.11'], 'unmet'],
    ['a name that does not resolve: corosync -t has the word', 'n3', [], 'met'],
    ['another host name: corosync -t has found it by address', 'web1', ['10.77.0.11'], 'met'],
    ['another host name, and a name that may be its own does not resolve', 'web1', ['192.0.2.1'], 'met'],
  ])('%s', async (_title, hostname, addresses, status) => {
    expect((await lookAt(hostname, addresses)).status).toBe(status);
  });
});

describe('the missing carrier', () => {
  const dead = (address: string) => ({ up: true, carrier: false, addresses: [address] });
  const live = (address: string) => ({ ...dead(address), carrier: true });
  const [ring0, ring1] = ['10.77.0.11', '10.78.0.11'];
  type Links = Record<string, ReturnType<typeof dead>>;

  function find(hostname: string, links: Links, text = conf): Promise<string | undefined> {
    const world = createWorld();
    world.network.setName('n2-ring', ['10.77.0.12']);
    world.network.setName('n3', 'unknown');
    world.files.put('/proc/sys/kernel/hostname', { text: hostname });
    world.files.put('/etc/corosync/corosync.conf', { text });
    for (const [name, link] of Object.entries(links)) world.links.set(name, link);
    return world.clock.run(findMissingCarrier(world, new AbortController().signal));
  }

  it.each<[string, string, Links, string]>([
    ['both rings lack one', 'n1', { eth1: dead(ring0), bond0: dead(ring1) }, 'eth1 and bond0 have no carrier'],
    ['the other ring has no address yet', 'n1', { eth1: dead(ring0), eth2: live('192.0.2.1') }, 'eth1 has no carrier'],
    ['the ring is given by name', 'n2', { eth1: dead('10.77.0.12') }, 'eth1 has no carrier'],
    ['corosync finds its node by the address', 'web1', { eth1: dead(ring0) }, 'eth1 has no carrier'],
  ])('is named if %s', async (_, hostname, links, reason) => {
    expect(await find(hostname, links)).toBe(reason);
  });

  it.each<[string, Links, string]>([
    ['one ring has a carrier', { eth1: dead(ring0), eth2: live(ring1) }, conf],
    ['the ring address is on lo', { lo: live(ring0), eth1: dead('192.0.2.1') }, conf],
    ['one link of a mesh has a carrier', { eth1: dead(ring0), eth2: live(ring0) }, conf],
    ['the name of the other ring does not resolve', { eth1: dead(ring0) }, conf.replace(ring1, 'n3')],
    ['the node has no peers', { eth1: dead(ring0) }, `nodelist {\nnode {\nring0_addr: ${ring0}\n}\n}\n`],
    ['corosync.conf lists no nodes', { eth1: dead(ring0) }, 'totem {\n}\n'],
  ])('is not named if %s', async (_, links, text) => {
    expect(await find('n1', links, text)).toBeUndefined();
  });
});
