/** Take away any one thing that a node with `systemctl enable` could start without, and the node with init's file starts too. */
import { describe, expect, it } from 'vitest';
import type { Report } from '../../../src/report/json-report.ts';
import { generator } from '../../config/fuzz/random.ts';
import { isFull } from '../../harnesses/lab/debian-tree.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { node, type CliNode } from '../support/node.ts';
import { generateNode, type GeneratedNode, type Thing } from './support/generated-node.ts';

const seeds = Array.from({ length: isFull ? 30 : 10 }, (_, index) => index + 1);
const tenMinutes = 600_000;

describe.each(seeds)('the node of seed %i', seed => {
  const generated = generateNode(generator(seed));

  it('starts with the file of init, whichever thing is gone', async () => {
    const { code, out: file, err } = await nodeWith(generated, [], undefined).run('init', '--stdout');
    expect(code, err).toBe(0);

    for (const gone of [undefined, ...generated.things]) {
      const missing = [...generated.ofCluster, ...(gone ? [gone] : [])];
      const { out } = await nodeWith(generated, missing, file).run('up', '--format', 'json', '--quiet');
      const { exitCode, gateMs, reason } = JSON.parse(out) as Report;
      const story = `without ${gone?.name ?? 'nothing'}: ${reason}\n${file}`;
      expect(exitCode, story).toBe(0);
      expect(gateMs, story).toBeLessThan(gone === undefined || gone.isSpare ? generated.deadTime * 1000 : tenMinutes);
    }
  });
});

function nodeWith(
  { files, things, fixed, ofCluster }: GeneratedNode,
  missing: readonly Thing[],
  file?: string,
): CliNode {
  const all = [...things, ...fixed, ...ofCluster];
  const units = all.flatMap(thing => unitOf(thing, missing.includes(thing)));
  const testNode = node({ file, units });
  const { host } = testNode.world;
  host.links.remove('eth0');
  host.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  for (const [path, text] of Object.entries(files)) host.files.put(path, { text });
  for (const thing of all) place(thing, !missing.includes(thing), testNode);
  return testNode;
}

function unitOf({ is, name }: Thing, isGone: boolean): VirtualUnit[] {
  if (is !== 'unit' && is !== 'mount') return [];
  return [
    isGone ? { name, starts: [{ ends: { exitStatus: 1 } }] } : { name, unitFileState: 'enabled', initially: 'active' },
  ];
}

function place(thing: Thing, isThere: boolean, { world: { host } }: CliNode): void {
  const { name } = thing;
  if (thing.is === 'device' && isThere) host.files.put(name, { type: 'block' });
  if (thing.is === 'link' && isThere)
    host.links.set(name, { up: true, carrier: true, addresses: [{ local: thing.address, prefixlen: 24 }] });
  if (thing.is === 'server') {
    host.network.setName(name.replace(/:\d+$/, ''), ['198.51.100.1']);
    host.network.set(name, isThere ? 'open' : 'silent');
  }
  if (thing.is === 'host')
    host.commands.answer(['ping', '-n', '-c', '1', '-W', '2', name], { exitCode: isThere ? 0 : 1 });
  if (thing.is === 'clock')
    host.commands.answer(['timedatectl', 'show', '--property=NTPSynchronized', '--value'], {
      stdout: isThere ? 'yes' : 'no',
    });
}
