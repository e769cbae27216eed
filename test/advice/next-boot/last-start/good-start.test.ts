import { hash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { goodStartRecordPath } from '../../../../src/advice/next-boot/last-start/good-start-record.ts';
import {
  checkChangesSinceGoodStart,
  isFileOlderThanReaderStart,
  recordGoodStart,
} from '../../../../src/advice/next-boot/last-start/good-start.ts';
import type { FakeUnit } from '../../support/fake-systemd.ts';
import { cmap, key, ring } from '../support/ring.ts';
import { askNode, forecastSetup, mergeSetups, summarizeCheck, up, type Setup } from '../support/running-node.ts';

const dropIn = '/etc/systemd/system/corosync.service.d/site.conf';
const before = '[Service]\nProtectSystem=full\n';
const named = [`${dropIn} has changed since the last good start`];

it.each<[string, string | undefined, string[]]>([
  ['is written again', before, []],
  ['gets a comment and other line ends', `# ours\r\n${before.replaceAll('\n', '\r\n')}`, []],
  ['gets a setting that cannot fail', `${before}Restart=on-failure\n`, []],
  ['gets a setting that no check covers', before.replace('full', 'strict'), named],
  ['is removed', undefined, named],
])('a drop-in that %s', async (_, text, unknown) => {
  const written = new Map<string, string>();
  await forecastSetup({ files: { [dropIn]: before }, written, notes: true });
  const change = text === undefined ? {} : { files: { [dropIn]: text }, changed: [dropIn] };
  expect(await forecastSetup({ ...change, written })).toMatchObject({ unknown });
});

it('does not record a file that is newer than the start', async () => {
  const setup = { files: { [dropIn]: before }, changed: [dropIn], written: new Map(), notes: true };
  expect(await forecastSetup(setup)).toMatchObject({ outcome: 'unknown', unknown: named });
});

it('needs no record of a file that is older than the start', async () => {
  expect((await forecastSetup({ files: { [dropIn]: before, [goodStartRecordPath]: 'damaged' } })).outcome).toBe(
    'starts',
  );
});

it('has no doubt about the unit of an upgraded package', async () => {
  const unit = '/usr/lib/systemd/system/corosync.service';
  expect((await forecastSetup({ files: { [unit]: before }, changed: [unit] })).outcome).toBe('starts');
});

it('does not promise a start that has never happened', async () => {
  expect((await forecastSetup({ isDown: true })).unknown).toEqual(['muster has not seen the cluster run on this node']);
});

it('remembers a removed file of the network beyond a restart of the daemons', async () => {
  const written = new Map<string, string>();
  await forecastSetup({ files: { '/etc/systemd/network/port.network': 'Bond=bond0' }, written, notes: true });
  const { unknown } = await forecastSetup({
    units: { 'corosync.service': { invocationId: 'next' } },
    written,
    notes: true,
  });
  expect(unknown.join()).toContain('port.network');
});

it.each([
  ['/etc/systemd/network/10-lan.link', '[Link]\nName=lan0'],
  ['/etc/udev/rules.d/70-net.rules', 'SUBSYSTEM=="net", NAME="lan0"'],
  ['/etc/systemd/system/muster.service.d/site.conf', '[Service]\nExecStartPre=/gone'],
  ['/etc/fstab', 'nas:/a /data nfs vers=4.9'],
])('names a new %s', async (path, text) => {
  const { unknown } = await forecastSetup({ it: 'mount: /data', files: { [path]: text }, changed: [path] });
  expect(unknown).toContain(`${path} has changed since the last good start`);
});

const rules = '/etc/iptables/rules';
const alone: Setup = { commands: { 'corosync-cmapctl': { stdout: cmap.replaceAll(/.*members\.2.*/g, '') } } };

function bootNumber(boot: string, start = boot): Setup {
  const files = { '/proc/sys/kernel/random/boot_id': boot };
  return mergeSetups(ring, {
    files,
    units: { 'corosync.service': { invocationId: start } },
    lastBoot: 'met',
    notes: true,
  });
}

describe('after a first good boot', () => {
  const edited: Setup = { files: { [rules]: 'new' } };
  const earlier = (isOver: boolean): Setup => {
    const wait = { kind: 'prerequisite', name: 'a', detail: '', fromMs: 0, toMs: 60_000 } as const;
    return { report: { durationMs: 0, earlier: { tookMs: 60_000, isOver, endedBy: '', waits: [wait] } } };
  };
  const noPeer = `cannot-know: no boot has proved ${rules}, because the last one saw no other node`;
  const changed = `cannot-know: ${rules} has changed since the last good start`;
  const newDisk = { [rules]: 'old', '/etc/fstab': '/dev/a /a xfs rw' };
  const lateServer: Setup = { file: 'implicit: false\nprerequisites: { it: { ping: nas } }', waitedMs: 16_000 };

  async function afterBoots(...later: Setup[]): Promise<string> {
    const written = new Map<string, string>();
    let words = '';
    for (const setup of [mergeSetups(bootNumber('1'), { files: { [rules]: 'old' } }), ...later])
      words = await summarizeCheck({ ...setup, written }, checkChangesSinceGoodStart);
    return words;
  }

  it.each<[string, Setup, string]>([
    ['proves an edit', edited, 'passed'],
    [
      'proves a late mount by systemd',
      {
        files: newDisk,
        it: 'mount: /a',
        waitedMs: 16_000,
        units: { 'a.mount': { inactiveExitAt: 1, activeEnterAt: 2 } },
      },
      'passed',
    ],
    ['proves no edit after a wait for a server', { ...edited, ...lateServer }, 'got it only after'],
    ['keeps the earlier proof after that wait', { files: { [rules]: 'old' }, ...lateServer }, 'passed'],
    ['proves a removal', {}, 'passed'],
    ['proves no edit without its peer', { ...edited, ...alone }, noPeer],
    ['proves no removal without its peer', alone, noPeer],
    ['keeps the earlier proof without its peer', { ...alone, files: { [rules]: 'old' } }, 'passed'],
    ['proves fstab without its peer', { ...alone, files: newDisk }, 'passed'],
    [
      'does not prove a mount that it waited for',
      { files: newDisk, it: 'mount: /a', waitedMs: 16_000 },
      'proved /etc/fstab, because',
    ],
    [
      'proves an edit from before its wait',
      { ...edited, ...earlier(false), changeTimes: { [rules]: -60_000 } },
      'passed',
    ],
    ['proves no edit during its wait', { ...edited, ...earlier(false), changeTimes: { [rules]: -59_999 } }, changed],
    [
      'proves no removal during its wait',
      { ...earlier(false), files: { '/etc/iptables/a': '' }, changeTimes: { '/etc/iptables': -1 } },
      changed,
    ],
    [
      'proves a unit that has started after its edit',
      { ...earlier(false), files: { [dropIn]: before }, changeTimes: { [dropIn]: -50_000 } },
      'passed',
    ],
    ['proves nothing without a good start', { ...edited, notes: false }, 'did not end with a good start'],
    ['proves nothing by a later run', { ...edited, ...earlier(true) }, 'did not end with a good start'],
    ['proves nothing by a run by hand', { ...edited, report: { trigger: 'manual' } }, 'did not end with a good start'],
  ])('the next boot %s', async (_, setup, words) => {
    expect(await afterBoots(mergeSetups(bootNumber('2'), setup))).toContain(words);
  });

  it('a restart after the rescue does not make the boot a proof', async () => {
    expect(
      await afterBoots(
        mergeSetups(bootNumber('2'), { ...edited, ...alone }),
        mergeSetups(bootNumber('2', '3'), edited),
      ),
    ).toBe(noPeer);
  });
});

it.each<[string, Setup, string]>([
  ['with its peer', ring, 'passed'],
  ['as the only node', {}, 'passed'],
  ['alone', mergeSetups(ring, alone), key],
  ['no more', { units: { 'corosync.service': { activeState: 'inactive' } } }, key],
])('a new key of a corosync that runs %s', async (_, setup, words) => {
  expect(
    await summarizeCheck(mergeSetups(setup, { files: { [key]: 'new' }, changed: [key] }), checkChangesSinceGoodStart),
  ).toContain(words);
});

it.each([
  [0o644, 'passed'],
  [0o500, '/var/lib/corosync has changed'],
])('a state folder with the mode %d', async (mode, words) => {
  const setup = { files: { '/var/lib/corosync/a': '' }, changeTimes: { '/var/lib/corosync': 1 }, written: new Map() };
  expect(await summarizeCheck(setup, checkChangesSinceGoodStart)).toBe('passed');
  await summarizeCheck({ ...setup, notes: true }, checkChangesSinceGoodStart);
  expect(
    await summarizeCheck({ ...setup, notes: true, modes: { '/var/lib/corosync': mode } }, checkChangesSinceGoodStart),
  ).toContain(words);
});

it.each<[string | undefined, FakeUnit, number]>([
  [undefined, {}, 100],
  ['corosync.service', { ...up, activeEnterAt: 50 }, 50],
  ['corosync.service', { activeState: 'inactive', activeEnterAt: 50 }, 50],
  ['a.service', { ...up, activeEnterAt: 50 }, 100],
  ['a.service', { ...up, activeEnterAt: 200 }, 200],
  ['a.service', { activeState: 'failed', activeEnterAt: 200 }, 100],
])('%s with %j has read its files at %d', async (reader, unit, time) => {
  const units = { 'multi-user.target': { activeEnterAt: 100 }, [reader ?? 'b.service']: unit };
  const now = await askNode({}, ({ ports }) => Promise.resolve(ports.clock.now()));
  const isRead = (at: number) =>
    askNode({ units, files: { '/a': '' }, changeTimes: { '/a': at - now } }, node =>
      isFileOlderThanReaderStart({ path: '/a', ...(reader && { reader }) }, node),
    );
  expect([await isRead(time), await isRead(time + 1)]).toEqual([true, false]);
});

it('accepts the digest that 0.4.0 has recorded for a script', async () => {
  const note = { schema: 'muster.good-start/1', start: '', bootId: '', states: { '/opt/a': hash('sha256', 'true') } };
  const files = {
    [dropIn]: '[Service]\nExecStartPre=/opt/a',
    '/opt/a': '#!/bin/sh\n true',
    [goodStartRecordPath]: JSON.stringify(note),
  };
  expect(await summarizeCheck({ files, changed: ['/opt/a'] }, checkChangesSinceGoodStart)).toBe('passed');
});

it.each([
  [false, [0o600]],
  [true, []],
])('writes only for root, unless the cluster is down (%s), and survives a full disk', async (isDown, expected) => {
  const modes: unknown[] = [];
  const write = (...args: unknown[]) => {
    modes.push(args[2]);
    return Promise.reject(new Error('full'));
  };
  await askNode({ isDown }, ({ config, ports }) =>
    recordGoodStart(config, { ...ports, files: { ...ports.files, write } }),
  );
  expect(modes).toEqual(expected);
});

const releasedNote = JSON.stringify({ schema: 'muster.good-start/1', start: '1', bootId: '1', states: {} });
const upgraded = (noteTime: number): Setup => ({
  files: { [goodStartRecordPath]: releasedNote },
  changeTimes: { [rules]: -90_000, [goodStartRecordPath]: noteTime },
});

it.each<[string, boolean, Setup]>([
  ['/etc/network/if-up.d/a', true, {}],
  ['/etc/NetworkManager/dispatcher.d/a', true, {}],
  ['/etc/NetworkManager/NetworkManager.conf', true, {}],
  ['/etc/systemd/networkd.conf', true, {}],
  ['/etc/default/networking', true, {}],
  ['/etc/default/networking', false, { changed: ['/etc/default/networking'] }],
  [rules, false, {}],
  [rules, true, upgraded(-89_999)],
  [rules, false, upgraded(-90_000)],
])('a first boot without peers records %s: %s', async (path, isNoted, setup) => {
  const written = new Map<string, string>();
  await summarizeCheck(
    mergeSetups(mergeSetups(bootNumber('2'), setup), { ...alone, files: { [path]: 'odd' }, written }),
    checkChangesSinceGoodStart,
  );
  expect(written.get(goodStartRecordPath)?.includes(path)).toBe(isNoted);
});
