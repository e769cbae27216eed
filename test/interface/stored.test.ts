/** What a released muster wrote on a node is opened whole: stored/ has it as each version left it, and is never written anew. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readConfig } from '../../src/config/read-config.ts';
import { configFile, node, type CliNode, type NodeOptions } from '../cli/support/node.ts';
import { nodeOf010, nodeOf020, nodeOf030 } from '../setup/support/earlier.ts';
import { memoryTree } from '../setup/support/memory-tree.ts';

const folder = `${import.meta.dirname}/stored`;
const read = (path: string): string => readFileSync(`${folder}/${path}`, 'utf8');

const releases = [
  { version: '0.1.0', prerequisites: 20 },
  { version: '0.2.0', prerequisites: 23 },
  { version: '0.3.0', prerequisites: 25 },
] as const;

test('each version in stored/ is tested', () => {
  expect(readdirSync(folder).toSorted()).toEqual(releases.map(({ version }) => version));
});

describe.each(releases)('$version', ({ version, prerequisites }) => {
  const stored = (name: string): string => read(`${version}/${name}`);
  const bootId = basename(readdirSync(`${folder}/${version}/boots`)[0] ?? '', '.json');

  test('muster.yaml: a file with all kinds and fields is valid', () => {
    const { config, diagnostics } = readConfig([{ file: 'muster.yaml', text: stored('muster.yaml') }]);
    expect(diagnostics).toBeUndefined();
    expect(config?.prerequisites).toHaveLength(prerequisites);
  });

  test('muster.yaml: systemd starts the cluster if muster cannot run, unless fallback: hold is added', () => {
    const fallbackOf = (text: string) => readConfig([{ file: 'muster.yaml', text }]).config?.fallback;
    expect(fallbackOf(stored('muster.yaml'))).toBe('start');
    expect(fallbackOf(`${stored('muster.yaml').replace('fallback: start\n', '')}fallback: hold\n`)).toBe('hold');
  });

  test('boots/: each run that was kept is reported as it was', async () => {
    const text = stored(`boots/${bootId}.json`);
    const one = nodeIn(bootId, 'manual');
    one.stores.put(`/var/lib/muster/boots/${bootId}.json`, text);
    const { runs } = JSON.parse(text) as { readonly runs: readonly { readonly startedAt: string }[] };
    const listed = JSON.parse((await one.run('report', '--list', '--format', 'json')).out) as {
      readonly runs: unknown[];
    };
    expect(listed.runs).toHaveLength(runs.length);
    const last = await one.run('report', '--format', 'json');
    expect(JSON.parse(last.out)).toMatchObject(runs.at(-1) ?? {});
    // The next run is added to them.
    await one.run('up');
    const after = JSON.parse(one.stores.text(`/var/lib/muster/boots/${bootId}.json`) ?? '{}') as {
      readonly runs: unknown[];
    };
    expect(after.runs.slice(0, -1)).toEqual(runs);
  });

  test('state.json: a run that began before an upgrade is shown after it', async () => {
    const { report } = JSON.parse(stored('state.json')) as { readonly report: unknown };
    const one = nodeIn(bootId, 'manual');
    one.stores.put('/run/muster/state.json', stored('state.json'));
    const { run } = JSON.parse((await one.run('status', '--format', 'json')).out) as { readonly run: unknown };
    expect(run).toMatchObject(report as object);
  });

  test('guard/: a node that crashed too often is held until somebody releases it', async () => {
    const units = [
      { name: 'muster-guard.service', unitFileState: 'enabled' },
      { name: 'muster.service', unitFileState: 'enabled' },
    ] as const;
    const one = node({ file: 'version: 1\nrejoin: { maxUncleanBoots: 1 }\n', units });
    for (const name of readdirSync(`${folder}/${version}/guard`))
      one.stores.put(`/var/lib/muster/guard/${name}`, stored(`guard/${name}`));
    expect((await one.run('up')).code).toBe(3);
    expect((await one.run('release')).code).toBe(0);
    expect((await one.run('up')).code).toBe(0);
  });
});

describe('install.json: uninstalling puts back what the released version had replaced and disabled', () => {
  test('0.1.0', async () => {
    const one = nodeOf010('by hand');
    await one.uninstall();
    expect(one.enabledUnits()).toEqual(['corosync.service', 'pacemaker.service', 'pcsd.service']);
    expect(one.disk()['/usr/local/sbin/muster']).toBe('an older script');
    expect(one.record()).toBeNull();
  });

  test.each([
    ['0.2.0', nodeOf020],
    ['0.3.0', nodeOf030],
  ])('%s', async (_, nodeOf) => {
    const one = nodeOf('by hand');
    await one.uninstall();
    expect(one.enabledUnits().toSorted()).toEqual([
      'corosync.service',
      'exporter.service',
      'pacemaker.service',
      'pcsd.service',
      'sapinit.service',
      'site-app.service',
      'storage.service',
    ]);
    expect(Object.keys(one.disk()).filter(path => /^\/(etc\/systemd|usr\/local)\/.*muster/.test(path))).toEqual([]);
    expect(one.record()).toBeNull();
  });
});

test.each(['0.2.0', '0.3.0'])('last-valid.json of %s serves a boot that finds a mistake in the file', async version => {
  const tree = memoryTree();
  tree.put('/var/lib/muster/last-valid.json', read(`${version}/last-valid.json`), 0o600);
  const units = [
    { name: 'storage.service', initially: 'active' },
    { name: 'sapinit.service' },
    { name: 'exporter.service' },
  ] as const;
  const one = nodeIn('b', 'boot', { tree, units });
  const { files } = one.world.host;
  files.put(configFile, { text: 'version: 2\n' });
  files.put('/etc/muster/muster.d/50-site.yaml', { text: '' });
  files.put('/srv/flag');
  const { code, out } = await one.run('up', '--format', 'json');
  const { prerequisites } = JSON.parse(out) as { readonly prerequisites: readonly { readonly name: string }[] };
  expect(code).toBe(0);
  expect(prerequisites.map(({ name }) => name)).toEqual(expect.arrayContaining(['storage', 'flag']));
});

function nodeIn(bootId: string, trigger: 'boot' | 'manual', options: NodeOptions = {}): CliNode {
  return node({
    ...options,
    system: { identity: () => ({ host: 'n1', bootId, trigger, pid: 401, version: '0.1.0' }) },
  });
}
