/**
 * Says for each kind of prerequisite whether it is met again after a reboot. muster also checks the prerequisite now,
 * so a row needs to examine only the configuration.
 */
import { timeDaemons } from '../cluster/units.ts';
import { addressOutlook } from '../kinds/address-outlook.ts';
import type { PartSpec } from '../kinds/condition.ts';
import { activatedUnit } from '../kinds/dbus.ts';
import { serverOf } from '../kinds/http.ts';
import { disksOf, neededOf } from '../kinds/sbd.ts';
import type { ConditionSpec, KindKey } from '../kinds/spec.ts';
import { isUp } from '../systemd/systemd.ts';
import { pathOfUnit, unitType } from '../systemd/unit-name.ts';
import { forecastCorosyncConfig } from './corosync-config.ts';
import { deviceOutlook, forecastIscsiTarget } from './devices.ts';
import { listenerOutlook, serverOutlook } from './listeners.ts';
import { mountOutlook } from './mounts.ts';
import { linksNow } from './network/current-links.ts';
import { networkOutlook } from './network/network.ts';
import { routeOutlook } from './network/route.ts';
import {
  atLeastOf,
  byLastBoot,
  notKnown,
  returns,
  unitFolder,
  unlessLost,
  type Outlook,
  type PartForecaster,
  type RunningNode,
} from './outlook.ts';
import { matchesOutlook, pathOutlook } from './paths.ts';
import { idleUnitOutlook, onDemandOutlook, startsAtBoot, unitOutlook } from './units.ts';

type SettingsByKind = { [Spec in ConditionSpec as Spec['kind']]: Spec['settings'] };
type Forecaster<Settings> = (
  settings: Settings,
  node: RunningNode,
  forecastPart: PartForecaster,
) => Outlook | Promise<Outlook>;

/** A kind without a row here fails the type check. */
const forecasters: { readonly [Key in KindKey]: Forecaster<SettingsByKind[Key]> } = {
  unit: forecastUnitKind,
  clock: forecastClock,
  dbus: forecastBusName,
  command: (_settings, node) => byLastBoot(node, 'muster cannot tell what its command depends on', [unitFolder]),

  mount: mountOutlook,
  device: forecastDeviceKind,
  iscsi: ({ iscsi }, node) => forecastIscsiTarget(iscsi, node),
  path: forecastPathKind,
  space: ({ space }, node) => pathOutlook(space, node),

  link: forecastLink,
  address: ({ address }, node) => addressOutlook(address, node),
  route: routeOutlook,
  tcp: ({ tcp }, node) => serverOutlook(tcp, node),
  unix: ({ unix: path }, node) => listenerOutlook({ path }, node),
  http: (settings, node) => serverOutlook(serverOf(settings), node),

  // A reboot of this node does not affect other machines.
  resolve: () => returns,
  ping: () => returns,
  peers: () => returns,

  resource: ({ resource }) => notKnown(`the cluster decides where ${resource} runs`),
  'corosync-config': (_settings, node, forecastPart) => forecastCorosyncConfig(node, forecastPart),
  sbd: (_settings, node, forecastPart) => forecastSbdDisks(node, forecastPart),

  all: ({ parts }, _node, forecastPart) => forecastParts(parts.length, parts, forecastPart),
  any: ({ parts }, _node, forecastPart) => forecastParts(1, parts, forecastPart),
  atLeast: ({ count, parts }, _node, forecastPart) => forecastParts(count, parts, forecastPart),
  not: (_settings, node) => forecastAbsence(node),
};

export function forecastPrerequisiteByKind<Key extends KindKey>(
  spec: { readonly kind: Key; readonly settings: SettingsByKind[Key] },
  node: RunningNode,
  forecastPart: PartForecaster,
): Outlook | Promise<Outlook> {
  return forecasters[spec.kind](spec.settings, node, forecastPart);
}

function forecastUnitKind({ unit, state }: SettingsByKind['unit'], node: RunningNode): Promise<Outlook> {
  if (state === 'inactive') return idleUnitOutlook(unit, node);
  if (unitType(unit) === 'mount') return mountOutlook({ mount: pathOfUnit(unit) }, node);
  if (unitType(unit) === 'device') return deviceOutlook(pathOfUnit(unit), node);
  return state === 'active' ? onDemandOutlook(unit, node) : unitOutlook(unit, node);
}

async function forecastClock({ daemon }: SettingsByKind['clock'], node: RunningNode): Promise<Outlook> {
  const units = timeDaemons.filter(unit => unit.startsWith(daemon ?? ''));
  const starts = await Promise.all(units.map(unit => startsAtBoot(unit, node)));
  if (starts.includes(true)) return returns;

  const running = (await node.ports.systemd.list(units)).find(isUp);
  if (running) return unitOutlook(running.id, node);
  return byLastBoot(node, 'muster knows no time daemon that starts at boot', [unitFolder]);
}

async function forecastBusName({ dbus: name }: SettingsByKind['dbus'], node: RunningNode): Promise<Outlook> {
  const unit = await activatedUnit(name, node.ports.files);
  if (unit !== undefined) {
    const { id } = await node.unit(unit);
    if (await startsAtBoot(id, node)) return unitOutlook(unit, node);
  }
  return byLastBoot(node, `muster knows no unit of the boot that takes the name ${name}`, [unitFolder]);
}

function forecastDeviceKind({ device, count }: SettingsByKind['device'], node: RunningNode): Promise<Outlook> {
  return count === undefined ? deviceOutlook(device, node) : matchesOutlook(device, count, node, deviceOutlook);
}

function forecastPathKind(
  { path, absent, count }: SettingsByKind['path'],
  node: RunningNode,
): Outlook | Promise<Outlook> {
  // With `absent: true`, a path that exists now raises no alarm for the next boot, because the running cluster may
  // have created it.
  if (absent) return unlessLost(returns, 'doubtful');
  return count === undefined ? pathOutlook(path, node) : matchesOutlook(path, count, node, pathOutlook);
}

async function forecastLink({ link }: SettingsByKind['link'], node: RunningNode): Promise<Outlook> {
  const links = await linksNow(node);
  const name = links.find(({ names }) => names.includes(link))?.name;
  if (name === undefined) return notKnown(`${link} does not exist`);
  return networkOutlook({ name, link: name, isConfiguredIn: () => true }, node);
}

async function forecastSbdDisks(node: RunningNode, forecastPart: PartForecaster): Promise<Outlook> {
  const disks = await disksOf(node.ports);
  return forecastParts(neededOf(disks.length), disks, forecastPart);
}

async function forecastParts(
  needed: number,
  parts: readonly PartSpec[],
  forecastPart: PartForecaster,
): Promise<Outlook> {
  return atLeastOf(needed, await Promise.all(parts.map(forecastPart)));
}

/** If the unwanted thing exists now, the running cluster may have created it. So muster does not warn. */
async function forecastAbsence(node: RunningNode): Promise<Outlook> {
  const forecast = await byLastBoot(node, 'a boot may bring what must be missing', [unitFolder]);
  return unlessLost(forecast, 'doubtful');
}
