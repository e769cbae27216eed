import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { follows, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const db: VirtualUnit = { name: 'db.service', after: [pacemaker] };
const shop: VirtualUnit = { name: 'shop.service', after: [db.name], requires: [db.name] };
const exporter: VirtualUnit = { name: 'exporter.service', after: [db.name] };
const ofDaemons = [`${corosync} own`, `${pacemaker} own`];
const ofScript = [`${db.name} own`, `${shop.name} wants`, `${exporter.name} follows`, `${follows.name} follows`];
const unitOf = (line: string): string => line.split(' ')[0]!;

async function bootAndParkLikeScript(): Promise<Boot> {
  const node = await lateBy(60_000, {
    file: waitsForData('services: [corosync, pacemaker, db]'),
    enabled: [db, shop, exporter, follows],
    gated: [db.name],
  });
  const { files, systemd } = node.ports;
  const lines = [...ofDaemons, ...ofScript.map(line => `${line} watched`)];
  for (const unit of [gateUnit, ...lines.map(unitOf)].toReversed()) await systemd.stopAlone(unit);
  for (const unit of ofScript.map(unitOf)) await systemd.startAtOnce(stopMarkerName(unit));
  await files.write(await resolvePerBootPath('parked', node.ports), `${lines.join('\n')}\n`);
  await node.pass(100);
  return node;
}

async function readListDuringWait(node: Boot): Promise<string[]> {
  let listed: string[] = [];
  node.at(30_000, async () => (listed = await node.parked()));
  expect((await node.run('up')).code).toBe(0);
  return listed.slice(ofDaemons.length);
}

test('the first run marks the units that wait for a later service', async () => {
  const node = await bootAndParkLikeScript();
  const flagPath = await resolvePerBootPath('unclassified', node.ports);
  await node.ports.files.write(flagPath, '');
  expect(await readListDuringWait(node)).toEqual([
    `${db.name} own`,
    `${shop.name} wants late`,
    `${exporter.name} follows late`,
    `${follows.name} follows`,
  ]);
  expect(await node.ports.files.read(flagPath)).toBeUndefined();
  expect(node.started()).toEqual(expect.arrayContaining(ofScript.map(unitOf)));
});

test('the run asks again if systemd does not answer', async () => {
  const node = await bootAndParkLikeScript();
  await node.ports.files.write(await resolvePerBootPath('unclassified', node.ports), '');
  const { systemd } = node.world;
  const readUnit = systemd.unit.bind(systemd);
  const unanswered = new Set([exporter.name]);
  systemd.unit = name => (unanswered.delete(name) ? Promise.reject(new SystemdError('bus-lost')) : readUnit(name));
  expect(await readListDuringWait(node)).toContain(`${exporter.name} follows late`);
});

test('a run leaves any other list as it is', async () => {
  expect(await readListDuringWait(await bootAndParkLikeScript())).toEqual(ofScript);
});
