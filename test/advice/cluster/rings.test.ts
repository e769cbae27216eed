import { expect, it } from 'vitest';
import { checkCorosyncRings } from '../../../src/advice/cluster/rings.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { cmap, conf } from '../next-boot/support/ring.ts';

const twoRings = conf.replaceAll('ring0_addr', 'ring1_addr: b\nring0_addr');
const members = `${cmap}nodelist.node.0.ring1_addr (str) = a\nnodelist.node.1.ring1_addr (str) = b\n`;
const third =
  'nodelist.node.2.nodeid (u32) = 3\nnodelist.node.2.ring1_addr (str) = c\nruntime.members.3.status (str) = joined\n';
const links = (id: number, ...states: number[]): string =>
  states.map((state, ring) => `stats.knet.node${id}.link${ring}.connected (u8) = ${state}\n`).join('');
const dead = links(2, 1, 0);
const ofCorosync2 = (faulty: number): string =>
  `${cmap.replaceAll('members', 'totem.pg.mrp.srp.members')}runtime.totem.pg.mrp.rrp.1.faulty (u8) = ${faulty}\n`;

async function examine({
  stats = dead,
  later = '',
  settings = members,
  text = twoRings,
  exitCode = 0,
  units = ['corosync.service'],
}) {
  const host = createVirtualHost({});
  const began = host.clock.now();
  host.files.put(defaultCorosyncConfPath, { text });
  const keys = ['nodelist.', 'runtime.members.', 'runtime.totem.pg.mrp.', 'runtime.votequorum.'];
  host.commands.answer(['corosync-cmapctl', ...keys], { stdout: settings, exitCode });
  host.commands.answer(['corosync-cmapctl', '-m', 'stats', 'stats.knet.'], () => ({
    stdout: links(1, 1, 1) + stats + (host.clock.now() - began >= 2500 ? later : ''),
  }));
  const ports = { ...host, systemd: createVirtualSystemd(host.clock) };
  const { obstacles } = await host.clock.run(
    checkCorosyncRings({ units, view: undefined }, ports, new AbortController().signal),
  );
  return { obstacles, calls: host.commands.calls.length };
}

it.each<[string, Parameters<typeof examine>[0], number[]]>([
  ['a dead second ring', {}, [1]],
  ['a dead first ring', { stats: links(2, 0, 1) }, [0]],
  ['a link that corosync could not open', { stats: links(2, 1) }, [1]],
  ['a link that comes up', { later: links(2, 1, 1) }, []],
  ['a link that has begun to answer', { later: 'stats.knet.node2.link1.rx_pong_packets (u64) = 1' }, []],
  ['a peer that goes down', { later: links(2, 0, 0) }, []],
  ['a peer that has crashed', { stats: links(2, 0, 0) }, []],
  ['a peer that has left', { settings: `${members}runtime.members.2.status (str) = left` }, []],
  ['a ring that reaches another peer', { settings: members + third, stats: dead + links(3, 1, 1) }, []],
  ['a ring that is only in the file', { settings: cmap }, []],
  [
    'a faulty ring of corosync 2',
    { settings: ofCorosync2(1), text: 'totem {\ninterface {\n}\ninterface {\n}\n}' },
    [1],
  ],
  ['a sound ring of corosync 2', { settings: ofCorosync2(0) }, []],
  ['a lone corosync 2', { settings: `${ofCorosync2(1)}runtime.members.2.status (str) = left` }, []],
])('%s', async (_, setup, rings) => {
  const expected = rings.map(ring => ({
    code: 'ring-down',
    severity: 'warning',
    blocks: false,
    effect: `ring ${ring} does not reach n2`,
  }));
  expect((await examine(setup)).obstacles).toMatchObject(expected);
});

it('runs no program for one ring, and queries healthy rings only once', async () => {
  expect(await examine({ text: `${conf}totem {\ninterface {\n}\n}` })).toEqual({ obstacles: [], calls: 0 });
  expect(await examine({ units: [] })).toEqual({ obstacles: [], calls: 0 });
  expect(await examine({ stats: links(2, 1, 1) })).toEqual({ obstacles: [], calls: 2 });
});

it('does not report healthy rings if corosync gives no answer', async () => {
  await expect(examine({ exitCode: 1 })).rejects.toThrow('no answer');
});
