/** What a released muster wrote on a node is opened whole: stored/ has it as each version left it, and is never written anew. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkCachePath as memoPath } from '../../src/advice/checks/cache.ts';
import { goodStartRecordPath as goodStartPath } from '../../src/advice/next-boot/last-start/good-start-record.ts';
import { parseConfig as readConfig } from '../../src/config/parse/parse-config.ts';
import { parseSkipRequests as parseSkips } from '../../src/report/files/skip-file.ts';
import type { Report } from '../../src/report/json-report.ts';
import {
  readParkedUnits as readParked,
  resolvePerBootPath as pathInThisBoot,
} from '../../src/start/gate/parking/parked-list.ts';
import { readBootWaitRecord as readWaitRecord } from '../../src/start/gate/wait-record.ts';
import { forecastSetup as nextBootOf } from '../advice/next-boot/support/running-node.ts';
import { nodeOf010, nodeOf020, nodeOf030, nodeOf040 } from '../commands/install/support/earlier.ts';
import { memoryTree } from '../commands/install/support/memory-tree.ts';
import { configFile, node, type CliNode, type NodeOptions } from '../commands/support/node.ts';
import { boot } from '../start/gate/support/boot.ts';

const folder = `${import.meta.dirname}/stored`;
const read = (path: string): string => readFileSync(`${folder}/${path}`, 'utf8');

const releases = [
  { version: '0.1.0', prerequisites: 20 },
  { version: '0.2.0', prerequisites: 23 },
  { version: '0.3.0', prerequisites: 25 },
  { version: '0.4.0', prerequisites: 29 },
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
    ['0.4.0', nodeOf040],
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

test.each(['0.2.0', '0.3.0', '0.4.0'])(
  'last-valid.json of %s serves a boot that finds a mistake in the file',
  async version => {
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
  },
);

describe('the files that are new in 0.4.0', () => {
  const stored = (name: string): string => read(`0.4.0/${name}`);
  const waiting = JSON.parse(stored('wait/state.json')) as { readonly pid: number; readonly report: Report };
  const { bootId, startedAt } = waiting.report;

  test.each([
    [`boots/${bootId}`, '/var/lib/muster'],
    ['state', '/run/muster'],
  ])('%s.private.json gives root the log lines', async (name, place) => {
    const upgraded = nodeIn(bootId, 'manual');
    const report = async () => (await upgraded.run('report', '--format', 'json')).out;
    upgraded.stores.put(`${place}/${name}.json`, stored(`${name}.json`));
    expect(await report()).toContain('exit status 1): (only root can read it)');
    upgraded.stores.put(`${place}/${name}.private.json`, stored(`${name}.private.json`));
    expect(await report()).toContain('exit status 1): the exporter has no licence');
  });

  test.each([
    ['the same text', '/bin/true', false],
    ['another text', '/bin/true\nProtectSystem=strict', true],
  ])('good-start.json judges a unit that was saved again with %s', async (_, command, hasChanged) => {
    const path = '/etc/systemd/system/storage.service';
    const { files } = JSON.parse(stored('installed.json')) as { readonly files: Record<string, string> };
    const { states } = JSON.parse(stored('good-start.json')) as { readonly states: Record<string, string> };
    const others = Object.keys(states).filter(noted => !noted.endsWith('corosync.conf'));
    const { unknown } = await nextBootOf({
      it: 'unit: storage',
      enabled: ['storage.service'],
      units: { 'storage.service': { fragmentPath: path } },
      files: {
        ...Object.fromEntries(others.map(noted => [noted, ''])),
        [goodStartPath]: stored('good-start.json'),
        [path]: files[path]!.replace('/bin/true', command),
      },
      changed: [path],
    });
    expect(unknown.join().includes(path)).toBe(hasChanged);
  });

  test('checked.json is replaced', async () => {
    const written = new Map([[memoPath, stored('checked.json')]]);
    expect((await nextBootOf({ written, isQuick: true })).outcome).toBe('starts');
    expect(written.get(memoPath)).not.toBe(stored('checked.json'));
  });

  test('guard/crashes counts as a crash in a row', async () => {
    const upgraded = node();
    upgraded.stores.put('/var/lib/muster/guard/crashes', stored('guard/crashes'));
    expect(JSON.parse((await upgraded.run('status', '--format', 'json')).out)).toMatchObject({ crashesInARow: 1 });
  });

  test.each([
    ['queued', { wasQueued: true, isWatched: false }],
    ['parked', { wasQueued: false, isWatched: true }],
  ])('the list of %s units is read with its flags', async (name, flags) => {
    const { ports, stores } = await boot();
    stores.put(await pathInThisBoot('parked', ports), stored(`wait/${name}`));
    expect(await readParked(ports)).toMatchObject([
      { unit: 'corosync.service', role: 'own' },
      { unit: 'pacemaker.service', role: 'own' },
      { unit: 'site-app.service', role: 'needs', wasEnabled: true, ...flags },
      { unit: 'exporter.service', role: 'own' },
    ]);
  });

  test('boot-waits says since when the boot waits', async () => {
    const { ports, stores } = await boot();
    stores.put(await pathInThisBoot('boot-waits', ports), stored('wait/boot-waits'));
    expect(await readWaitRecord(ports)).toMatchObject({ gateJob: 101, since: 10_273_637 });
  });

  test('skip.json has the request for the waiting run', () => {
    expect(parseSkips(stored('wait/skip.json'), { pid: waiting.pid, startedAt })).toEqual([
      { name: 'flag', by: 'root' },
    ]);
  });
});

function nodeIn(bootId: string, trigger: 'boot' | 'manual', options: NodeOptions = {}): CliNode {
  return node({
    ...options,
    system: { identity: () => ({ host: 'n1', bootId, trigger, pid: 401, version: '0.1.0' }) },
  });
}
