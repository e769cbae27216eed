import { expect, it } from 'vitest';
import { forecastPrerequisiteByKind } from '../../../../src/advice/next-boot/prerequisites/forecast-by-kind.ts';
import type {
  PartForecaster,
  PrerequisiteForecast,
} from '../../../../src/advice/next-boot/prerequisites/prerequisite-forecast.ts';
import type { ConditionSpec } from '../../../../src/prerequisites/spec.ts';
import { askNode, type Setup } from '../support/running-node.ts';

const withEnabled = { enabled: ['db.service'] };
const busService = { files: { '/etc/dbus-1/system-services/org.example.Db.service': 'SystemdService=db.service' } };
const twoFiles = { files: { '/srv/a': '', '/srv/b': '' } };
const parts = '[{ ping: nas }, { unit: gone }]';

it.each<[string, PrerequisiteForecast['is'], Setup]>([
  ['unit: db', 'returns', withEnabled],
  ['unit: db, state: finished', 'returns', withEnabled],
  ['unit: db, state: inactive', 'lost', withEnabled],
  ['unit: proc.mount', 'returns', {}],
  ['unit: dev-loop0.device', 'lost', { files: { '/dev/loop0': '' } }],
  ['clock: synchronised', 'returns', { enabled: ['systemd-timesyncd.service'] }],
  ['clock: synchronised, daemon: chrony', 'unknown', { enabled: ['systemd-timesyncd.service'] }],
  ['dbus: org.example.Db', 'returns', { ...busService, ...withEnabled }],
  ['dbus: org.example.Db', 'unknown', busService],
  ['command: [probe]', 'unknown', {}],
  ['mount: /proc', 'returns', {}],
  ['device: "/dev/loop*", count: 1', 'lost', { files: { '/dev/loop0': '' } }],
  ['iscsi: any', 'lost', {}],
  ['path: "/srv/*", count: 2', 'returns', twoFiles],
  ['path: "/srv/*", count: 3', 'unknown', twoFiles],
  ['space: /srv, free: 1GB', 'returns', twoFiles],
  ['link: lo', 'returns', {}],
  ['link: eth9', 'unknown', {}],
  ['http: "http://nas/"', 'returns', {}],
  ['http: "http://localhost/"', 'unknown', {}],
  ['resolve: nas', 'returns', {}],
  ['peers: all', 'returns', {}],
  ['sbd: disks', 'returns', {}],
  [`all: ${parts}`, 'lost', {}],
  [`any: ${parts}`, 'returns', {}],
  [`atLeast: { count: 2, of: ${parts} }`, 'lost', {}],
  ['not: { ping: nas }', 'unknown', {}],
])('the forecast for { %s } is "%s"', async (fields, expected, setup) => {
  const result = await askNode({ ...setup, it: fields }, node => {
    const forecastPart: PartForecaster = async part =>
      forecastPrerequisiteByKind(part as ConditionSpec, node, forecastPart);
    return forecastPart(node.config.prerequisites.find(({ name }) => name === 'it')!.spec);
  });
  expect(result.is).toBe(expected);
});
