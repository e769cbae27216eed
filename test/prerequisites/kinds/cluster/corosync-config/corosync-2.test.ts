import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../../src/prerequisites/condition.ts';
import { createCondition } from '../../../../../src/prerequisites/spec.ts';
import { fixture } from '../../../../start/daemons/fixtures.ts';
import { memberLists, multicast, twoRings, unicast, unicastByName } from '../../../../support/corosync-2.ts';
import { whichFolders } from '../../../explanations/corosync-config.ts';
import { specOf } from '../../../support/explain.ts';
import { createWorld, polling, type World } from '../../../support/world.ts';

const file = '/etc/corosync/corosync.conf';

function worldWith(conf: string, addresses: readonly string[], answer = 'config-valid'): World {
  const world = createWorld();
  const { exitCode, stdout, stderr } = fixture('corosync-2.4.5', answer);
  world.commands.answer(['corosync', '-t'], { exitCode, stdout, stderr });
  world.commands.answer(['corosync', '-v'], { stdout: "Corosync Cluster Engine, version '2.4.5'\n" });
  world.commands.answer(whichFolders, { stdout: 'StateDirectory=\nLogsDirectory=\n' });
  world.files.put('/proc/sys/kernel/hostname', { text: 'hana1\n' });
  world.files.put(file, { text: conf });
  const withLength = addresses.map(local => ({ local, prefixlen: local.includes(':') ? 64 : 24 }));
  world.links.set('eth1', { up: true, carrier: true, addresses: withLength });
  return world;
}

function look(world: World, spec = specOf('corosync-config', { 'corosync-config': 'valid' })): Promise<Observation> {
  return world.clock.run(createCondition(spec, polling, world).check(new AbortController().signal));
}

describe('corosync 2.4.5 has its ring addresses', () => {
  it.each([
    ['in the nodelist, without names', unicast, ['10.77.0.11']],
    ['in both rings', twoRings, ['10.77.0.12', '10.78.0.12']],
    ['in the network of a multicast ring', multicast(), ['10.77.0.11']],
    ['where the file gives that of another node', multicast(2, '10.77.0.12'), ['10.77.0.11']],
    ['in the lists of members', memberLists, ['10.77.0.13']],
  ])('%s', async (_, conf, addresses) => {
    const world = worldWith(conf, addresses);
    expect(await look(world)).toEqual({ status: 'met', reason: `${file} is valid` });
    expect(world.commands.calls).not.toContain('corosync -v');
  });

  it('as the second of two nodes whose names begin with its host name', async () => {
    const nodes = ['a', 'b'].map(site => `node {\nname: hana1.${site}\nring0_addr: hana1.${site}\n}\n`);
    const world = worldWith(`nodelist {\n${nodes.join('')}}\n`, ['10.77.0.12']);
    world.network.setName('hana1.a', ['10.77.0.11']);
    world.network.setName('hana1.b', ['10.77.0.12']);
    expect((await look(world)).status).toBe('met');
  });

  it('by a name that has an IPv6 address too, which it does not use', async () => {
    const world = worldWith(unicastByName, ['10.77.0.11']);
    world.network.setName('n1', ['fd00::11', '10.77.0.11']);
    world.network.setName('n2', ['fd00::12', '10.77.0.12']);
    expect((await look(world)).status).toBe('met');
  });
});

describe('corosync 2.4.5 is not started without', () => {
  it.each([
    [
      'its address',
      unicast,
      [],
      'config-late-ring',
      'one of the ring addresses in corosync.conf: 10.77.0.11, 10.77.0.12',
    ],
    ['the second of two rings', twoRings, ['10.77.0.11'], 'config-valid', 'the ring address of this node: 10.78.0.11'],
    ['a network', multicast(), ['10.9.0.1'], 'config-valid', 'an address in the network of bindnetaddr: 10.77.0.0'],
  ])('%s', async (...[, conf, addresses, answer, missing]) => {
    const seen = await look(worldWith(conf, addresses, answer));
    expect(seen).toMatchObject({ status: 'unmet', reasonCode: 'no-ring-address' });
    expect(seen.reason).toContain(`no interface has ${missing}`);
    expect(seen.hint).toContain('corosync 2 would exit at once');
  });

  it.each([
    ['config-members', 'Could not open /etc/corosync/authkey', /copy \/etc\/corosync\/authkey/],
    ['config-missing', "Can't read file", /copy \/etc\/corosync\/corosync\.conf/],
    ['config-brace', 'parser error: Missing closing brace', /correct the file/],
    ['config-no-folder', 'Required directory not present', /^create the directory: mkdir \/var\/lib\/corosync$/],
  ])('%s', async (answer, reason, hint) => {
    const seen = await look(worldWith(unicast, ['10.77.0.11'], answer));
    expect(seen).toMatchObject({ status: 'unmet', hint: expect.stringMatching(hint) as string });
    expect(seen.reason).toContain(`${file} is not valid: ${reason}`);
  });
});

describe('the peers of corosync 2.4.5', () => {
  const peers = specOf('peers', { peers: 'all', port: 2224 });
  const cib =
    '<cib><configuration><nodes><node id="1" uname="hana1"/><node id="2" uname="hana2"/></nodes></configuration></cib>';

  it.each([
    ['in the nodelist', unicast, '1 of 1 other node answered: 10.77.0.12'],
    ['in the lists of members', memberLists, '2 of 2 other nodes answered: 10.77.0.12, 10.77.0.13'],
    ['with multicast, as pacemaker has seen them', multicast(), '1 of 1 other node answered: hana2'],
  ])('%s', async (_, conf, reason) => {
    const world = worldWith(conf, ['10.77.0.11']);
    world.files.put('/var/lib/pacemaker/cib/cib.xml', { text: cib });
    world.network.setName('hana2', ['10.77.0.12']);
    for (const address of ['10.77.0.11', '10.77.0.12', '10.77.0.13']) world.network.set(`${address}:2224`, 'refused');
    expect(await look(world, peers)).toEqual({ status: 'met', reason });
  });
});
