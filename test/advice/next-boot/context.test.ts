import { describe, expect, it } from 'vitest';
import {
  createNextBootContext,
  getCheckTimeoutMs,
  scopeContextToPrerequisite,
} from '../../../src/advice/next-boot/context.ts';
import { goodStartRecordPath } from '../../../src/advice/next-boot/last-start/good-start-record.ts';
import type { PrerequisiteForecastContext } from '../../../src/advice/next-boot/prerequisites/prerequisite-forecast.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { isoTimeToEpochMs } from '../../../src/lib/iso-time.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { createRejoinGuard } from '../../../src/start/rejoin/crash-records.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { goodBoot } from '../../report/support/runs.ts';
import { reportOf } from '../../report/support/stream.ts';
import { cib, primitive } from '../support/cib.ts';
import { config as configOf, files } from '../support/node.ts';
import { askNode, forecastSetup, type Setup } from './support/running-node.ts';

const template = reportOf(goodBoot());
type Entry = Report['prerequisites'][number];

/** Returns the node as the prerequisite `it` sees it. Every file on it has last changed at `changedAt`. */
async function nodeOf(
  prerequisites: string,
  lastBootRun: () => Promise<Report | undefined>,
  changedAt = 0,
  texts: Readonly<Record<string, string>> = {},
): Promise<PrerequisiteForecastContext> {
  const config = configOf(`prerequisites: { ${prerequisites} }`);
  const host = createVirtualHost();
  const systemd = createVirtualSystemd(host.clock);
  const entry = { type: 'file', owner: 0, mode: 0o644, target: undefined, modifiedAt: changedAt, changedAt } as const;
  const ports = { ...host, systemd, files: { ...files(texts), entry: () => Promise.resolve(entry) } };
  const { signal } = new AbortController();
  const guard = createRejoinGuard({ ...ports, bootId: 'next', rejoin: config.rejoin });
  const node = await host.clock.run(
    createNextBootContext({ config, ports, signal, isThorough: true, lastBootRun, guard }),
  );
  return scopeContextToPrerequisite(config.prerequisites[0]!, node);
}

describe('the last boot', () => {
  const data = 'it: { path: /srv/data }';
  function bootWith(changes: Partial<Entry>): Report {
    const met: Entry = { ...template.prerequisites[0]!, text: 'path /srv/data', state: 'met', waitedMs: 100 };
    return {
      ...template,
      prerequisites: [
        { ...met, text: 'path /srv/other' },
        { ...met, ...changes },
      ],
    };
  }

  function secondAttempt(missed: string, triedMs: number): Report {
    return { ...bootWith({ name: 'it' }), attempt: { number: 2, triedMs, last: `late: ${missed}` } };
  }

  it.each<[string, string, Report | undefined]>([
    ['left no report', 'never', undefined],
    ['waited for something else under that name', 'never', bootWith({ text: 'path /srv/old' })],
    ['skipped the prerequisite', 'missed', bootWith({ state: 'skipped' })],
    ['waited 15s for it', 'met', bootWith({ waitedMs: 15_000 })],
    ['waited longer for it', 'late', bootWith({ waitedMs: 15_001 })],
    ['waited ten minutes for it in an earlier run', 'late', secondAttempt('it', 600_000)],
    ['waited ten seconds for it in an earlier run', 'met', secondAttempt('it', 10_000)],
    ['waited ten minutes for something else', 'met', secondAttempt('other', 600_000)],
  ])('that %s counts as %s', async (_, fared, run) => {
    expect(await (await nodeOf(data, () => Promise.resolve(run))).lastBoot([])).toBe(fared);
  });

  it.each([
    [0, 'met'],
    [1, 'changed'],
  ])('with a file that changed %d ms after its start counts as %s', async (later, fared) => {
    const node = await nodeOf(data, () => Promise.resolve(bootWith({})), isoTimeToEpochMs(template.startedAt) + later);
    expect(await node.lastBoot(['/etc/fstab'])).toBe(fared);
  });

  it('is read once, however often it is asked for', async () => {
    let reads = 0;
    const node = await nodeOf(data, () => {
      reads += 1;
      return Promise.resolve(template);
    });
    await Promise.all([node.lastBoot([]), node.lastBoot([])]);
    expect(reads).toBe(1);
  });

  it.each<[NonNullable<Setup['lastBoot']>, string]>([['skipped', 'it: the last boot did not get it']])(
    'casts doubt on an enabled unit that was %s then',
    async (lastBoot, doubt) => {
      const { unknown } = await forecastSetup({ it: 'unit: store', enabled: ['store.service'], lastBoot });
      expect(unknown).toContain(doubt);
    },
  );
});

it('knows which units muster starts and to which targets it logs in', async () => {
  const prerequisites = 'a: { unit: a, start: true }, b: { unit: b }, san: { iscsi: "iqn.2001-04.com.example:SAN" }';
  const { startedByMuster, iscsiLogins } = await nodeOf(prerequisites, () => Promise.resolve(undefined));
  expect([startedByMuster, iscsiLogins]).toEqual([new Set(['a.service']), new Set(['iqn.2001-04.com.example:san'])]);
});

it('counts no start and no login that muster leaves to a resource', async () => {
  const target = 'iqn.2001-04.com.example:san';
  const resources = primitive('site', 'systemd:a') + primitive('login', 'ocf:heartbeat:iscsi', { target });
  const prerequisites = `a: { unit: a, start: true }, san: { iscsi: "${target}" }`;
  const node = await nodeOf(prerequisites, () => Promise.resolve(undefined), 0, { [cibPath]: cib(resources) });
  expect([node.startedByMuster, node.iscsiLogins]).toEqual([new Set(), new Set()]);
});

const boot = { unproved: { network: 'saw no other node' } };
const wasAlone = {
  [goodStartRecordPath]: JSON.stringify({ schema: 'muster.good-start/1', start: '', bootId: '', states: {}, boot }),
};
const newUnit = ['/etc/systemd/system/a.service'];

it.each<[string, string, Setup]>([
  ['a link in a boot without peers', 'late', { it: 'link: eth0', files: wasAlone }],
  ['a path in that boot', 'met', { files: wasAlone }],
  ['a change after a long wait', 'changed', { waitedMs: 20_000, changed: newUnit }],
])('%s counts as %s', async (_, result, setup) => {
  const ask = askNode({ lastBoot: 'met', ...setup }, node =>
    scopeContextToPrerequisite(node.config.prerequisites[0]!, node).lastBoot(['/etc/other', '/etc/systemd/system']),
  );
  expect(await ask).toBe(result);
});

it('gives a thorough check more time', () => {
  expect([true, false].map(isThorough => getCheckTimeoutMs({ isThorough }))).toEqual([30_000, 7000]);
});

it('does not advise removing what muster has added', async () => {
  const advice = askNode({}, node =>
    Promise.resolve(node.config.prerequisites.map(entry => scopeContextToPrerequisite(entry, node).toRemove)),
  );
  expect(await advice).toEqual(['remove it from the prerequisites', '']);
});
