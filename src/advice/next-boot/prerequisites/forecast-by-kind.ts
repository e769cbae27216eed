/**
 * Says for each kind of prerequisite whether it is met again after a reboot. muster also checks the prerequisite now,
 * so a row needs to examine only the configuration.
 */
import { timeSyncDaemonUnits } from '../../../cluster/unit-names.ts';
import type { NestedConditionSpec } from '../../../prerequisites/condition.ts';
import { countRequiredSbdDisks, readSbdDiskSpecs } from '../../../prerequisites/kinds/cluster/sbd.ts';
import { findDbusActivatedUnit } from '../../../prerequisites/kinds/local/dbus.ts';
import { parseHttpHostAndPort } from '../../../prerequisites/kinds/network/http.ts';
import type { ConditionSpec, PrerequisiteKindKey } from '../../../prerequisites/spec.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { parseUnitType, unitNameToPath } from '../../../system/systemd/unit-name.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import { forecastNetworkRequirement } from '../network/forecast-network.ts';
import { forecastAddress } from './address.ts';
import { forecastCorosyncConfig } from './corosync-config.ts';
import { forecastDevice, forecastIscsiTarget } from './devices.ts';
import { forecastSocketListener, forecastTcpServer } from './listeners.ts';
import { forecastMount } from './mounts.ts';
import { forecastGlobMatches, forecastPath } from './paths.ts';
import {
  combineForecasts,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  metAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type PartForecaster,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';
import { forecastRoute } from './route.ts';
import { forecastSocketActivatedUnit, forecastUnit, forecastUnitStaysInactive, isUnitPulledInAtBoot } from './units.ts';

type SettingsByKind = { [Spec in ConditionSpec as Spec['kind']]: Spec['settings'] };
type Forecaster<Settings> = (
  settings: Settings,
  node: PrerequisiteForecastContext,
  forecastPart: PartForecaster,
) => PrerequisiteForecast | Promise<PrerequisiteForecast>;

/** A kind without a row here fails the type check. */
const forecasters: { readonly [Key in PrerequisiteKindKey]: Forecaster<SettingsByKind[Key]> } = {
  unit: forecastUnitKind,
  clock: forecastClock,
  dbus: forecastBusName,
  command: (_settings, node) =>
    forecastFromLastBoot(node, 'muster cannot tell what its command depends on', [etcSystemdUnitFolder]),

  mount: forecastMount,
  device: forecastDeviceKind,
  iscsi: ({ iscsi }, node) => forecastIscsiTarget(iscsi, node),
  path: forecastPathKind,
  space: ({ space }, node) => forecastPath(space, node),

  link: forecastLink,
  address: ({ address }, node) => forecastAddress(address, node),
  route: forecastRoute,
  tcp: ({ tcp }, node) => forecastTcpServer(tcp, node),
  unix: ({ unix: path }, node) => forecastSocketListener({ path }, node),
  http: (settings, node) => forecastTcpServer(parseHttpHostAndPort(settings), node),

  // A reboot of this node does not affect other machines.
  resolve: () => metAfterReboot,
  ping: () => metAfterReboot,
  peers: () => metAfterReboot,

  resource: ({ resource }) => unknownAfterReboot(`the cluster decides where ${resource} runs`),
  'corosync-config': (_settings, node, forecastPart) => forecastCorosyncConfig(node, forecastPart),
  sbd: (_settings, node, forecastPart) => forecastSbdDisks(node, forecastPart),

  all: ({ parts }, _node, forecastPart) => forecastParts(parts.length, parts, forecastPart),
  any: ({ parts }, _node, forecastPart) => forecastParts(1, parts, forecastPart),
  atLeast: ({ count, parts }, _node, forecastPart) => forecastParts(count, parts, forecastPart),
  not: (_settings, node) => forecastAbsence(node),
};

export function forecastPrerequisiteByKind<Key extends PrerequisiteKindKey>(
  spec: { readonly kind: Key; readonly settings: SettingsByKind[Key] },
  node: PrerequisiteForecastContext,
  forecastPart: PartForecaster,
): PrerequisiteForecast | Promise<PrerequisiteForecast> {
  return forecasters[spec.kind](spec.settings, node, forecastPart);
}

function forecastUnitKind(
  { unit, state }: SettingsByKind['unit'],
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  if (state === 'inactive') return forecastUnitStaysInactive(unit, node);
  if (parseUnitType(unit) === 'mount') return forecastMount({ mount: unitNameToPath(unit) }, node);
  if (parseUnitType(unit) === 'device') return forecastDevice(unitNameToPath(unit), node);
  return state === 'active' ? forecastSocketActivatedUnit(unit, node) : forecastUnit(unit, node);
}

async function forecastClock(
  { daemon }: SettingsByKind['clock'],
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const units = timeSyncDaemonUnits.filter(unit => unit.startsWith(daemon ?? ''));
  const starts = await Promise.all(units.map(unit => isUnitPulledInAtBoot(unit, node)));
  if (starts.includes(true)) return metAfterReboot;

  const running = (await node.ports.systemd.list(units)).find(isUp);
  if (running) return forecastUnit(running.id, node);
  return forecastFromLastBoot(node, 'muster knows no time daemon that starts at boot', [etcSystemdUnitFolder]);
}

async function forecastBusName(
  { dbus: name }: SettingsByKind['dbus'],
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const unit = await findDbusActivatedUnit(name, node.ports.files);
  if (unit !== undefined) {
    const { id } = await node.unit(unit);
    if (await isUnitPulledInAtBoot(id, node)) return forecastUnit(unit, node);
  }
  return forecastFromLastBoot(node, `muster knows no unit of the boot that takes the name ${name}`, [
    etcSystemdUnitFolder,
  ]);
}

function forecastDeviceKind(
  { device, count }: SettingsByKind['device'],
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  return count === undefined ? forecastDevice(device, node) : forecastGlobMatches(device, count, node, forecastDevice);
}

function forecastPathKind(
  { path, absent, count }: SettingsByKind['path'],
  node: PrerequisiteForecastContext,
): PrerequisiteForecast | Promise<PrerequisiteForecast> {
  // With `absent: true`, a path that exists now raises no alarm for the next boot, because the running cluster may
  // have created it.
  if (absent) return setEffectIfUnmetNow(metAfterReboot, 'doubtful');
  return count === undefined ? forecastPath(path, node) : forecastGlobMatches(path, count, node, forecastPath);
}

async function forecastLink(
  { link }: SettingsByKind['link'],
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const links = await readCachedNetworkLinks(node);
  const name = links.find(({ names }) => names.includes(link))?.name;
  if (name === undefined) return unknownAfterReboot(`${link} does not exist`);
  return forecastNetworkRequirement({ name, link: name, isConfiguredIn: () => true }, node);
}

async function forecastSbdDisks(
  node: PrerequisiteForecastContext,
  forecastPart: PartForecaster,
): Promise<PrerequisiteForecast> {
  const disks = await readSbdDiskSpecs(node.ports);
  return forecastParts(countRequiredSbdDisks(disks.length), disks, forecastPart);
}

async function forecastParts(
  needed: number,
  parts: readonly NestedConditionSpec[],
  forecastPart: PartForecaster,
): Promise<PrerequisiteForecast> {
  return combineForecasts(needed, await Promise.all(parts.map(forecastPart)));
}

/** If the unwanted thing exists now, the running cluster may have created it. So muster does not warn. */
async function forecastAbsence(node: PrerequisiteForecastContext): Promise<PrerequisiteForecast> {
  const forecast = await forecastFromLastBoot(node, 'a boot may bring what must be missing', [etcSystemdUnitFolder]);
  return setEffectIfUnmetNow(forecast, 'doubtful');
}
