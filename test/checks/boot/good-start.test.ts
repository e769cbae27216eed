import { expect, it } from 'vitest';
import { goodStartPath } from '../../../src/checks/boot/start-note.ts';
import { nextBootOf } from '../../outlook/support/running-node.ts';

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
  await nextBootOf({ files: { [dropIn]: before }, written, notes: true });
  const change = text === undefined ? {} : { files: { [dropIn]: text }, changed: [dropIn] };
  expect(await nextBootOf({ ...change, written })).toMatchObject({ unknown });
});

it('does not note a file that is newer than the start', async () => {
  const setup = { files: { [dropIn]: before }, changed: [dropIn], written: new Map(), notes: true };
  expect(await nextBootOf(setup)).toMatchObject({ outcome: 'unknown', unknown: named });
});

it('needs no note for a file that is older than the start', async () => {
  expect((await nextBootOf({ files: { [dropIn]: before, [goodStartPath]: 'damaged' } })).outcome).toBe('starts');
});

it('has no doubt about the unit of an upgraded package', async () => {
  const unit = '/usr/lib/systemd/system/corosync.service';
  expect((await nextBootOf({ files: { [unit]: before }, changed: [unit] })).outcome).toBe('starts');
});

it('does not promise a start that has never happened', async () => {
  expect((await nextBootOf({ isDown: true })).unknown).toEqual(['muster has not seen the cluster run on this node']);
});

it('remembers a removed file of the network beyond a restart of the daemons', async () => {
  const written = new Map<string, string>();
  await nextBootOf({ files: { '/etc/systemd/network/port.network': 'Bond=bond0' }, written, notes: true });
  const { unknown } = await nextBootOf({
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
  const { unknown } = await nextBootOf({ it: 'mount: /data', files: { [path]: text }, changed: [path] });
  expect(unknown).toContain(`${path} has changed since the last good start`);
});
