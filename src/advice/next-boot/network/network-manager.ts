/** Finds the connection that NetworkManager would activate on an interface at the next boot. */
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { listSettingValues, parseUnitFileSections } from '../../../system/systemd/unit-file.ts';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { extractFirstOutputLine, runForecastTool } from '../run-tool.ts';
import { matchesLinkMac, matchesLinkName, readLinkIdentity, type LinkIdentity } from './link-identity.ts';
import { netplanFolder } from './netplan.ts';
import {
  ifcfgFolder,
  listLoadedNetworkManagerProfiles,
  networkManagerUnit,
  readSavedNetworkManagerProfiles,
  runNmcli,
  type LoadedNetworkManagerProfile,
  type NetworkManagerProfile,
} from './network-manager-profiles.ts';
import {
  areFilesUnchangedSinceUnitStart,
  describeDisabledNetworkService,
  emptyLinkAddressing,
  type LinkSetupFailure,
  type SavedLinkSettings,
} from './saved-settings.ts';

const folders = ['/etc/NetworkManager', ifcfgFolder, netplanFolder];

/** Returns undefined if NetworkManager does not manage the interface now, and does not run at boot. */
export async function readNetworkManagerSettings(
  link: string,
  node: PrerequisiteForecastContext,
): Promise<SavedLinkSettings | undefined> {
  const [loaded, isStarted] = await Promise.all([
    listLoadedNetworkManagerProfiles(node),
    willUnitRunAtBoot(networkManagerUnit, node),
  ]);
  const active = loaded.find(({ device }) => device === link);
  if (active === undefined && !isStarted) return undefined;

  const [profiles, identity] = await Promise.all([readSavedNetworkManagerProfiles(node), readLinkIdentity(link, node)]);
  const own = profiles.filter(profile => isSameProfile(profile, active));
  // A connection that lies only in /run mirrors the work of another tool, or is the automatic one for DHCP.
  const isCurrent = active !== undefined && (own.length > 0 || !/^(\/var)?\/run\/(?!.*netplan-)|^$/.test(active.file));
  const hasLease = isCurrent && (await runNmcli(['--fields', 'DHCP4', 'device', 'show', link], node)).length > 0;
  const known = {
    ...emptyLinkAddressing,
    manager: networkManagerUnit,
    place: 'the connections of NetworkManager',
    folders,
    isCurrent,
    hasLease,
  };

  const obstacle = isStarted
    ? await explainUnmanaged(identity, node)
    : describeDisabledNetworkService(networkManagerUnit, link);
  if (obstacle) return { ...known, obstacle };
  const winner = selectProfile(profiles, identity, loaded);
  if (winner === undefined) return { ...known, obstacle: explainMissingProfile(link, own[0]) };
  const lateFailure = hasLease ? undefined : explainLeaseFailure(winner);
  return {
    ...known,
    ...(await readProfileSettings(winner, node)),
    lateFailure,
    isReplaced: !isSameProfile(winner, active),
  };
}

function isSameProfile(
  { file, value }: NetworkManagerProfile,
  loaded: LoadedNetworkManagerProfile | undefined,
): boolean {
  return loaded?.file === file || loaded?.uuid === value('connection.uuid');
}

const describeProfile = ({ value }: NetworkManagerProfile): string =>
  `the connection "${value('connection.id')}" of NetworkManager`;

/**
 * The highest priority wins, and then the connection that was used last. Of two files with one UUID the newer counts.
 */
function selectProfile(
  profiles: readonly NetworkManagerProfile[],
  identity: LinkIdentity,
  loaded: readonly LoadedNetworkManagerProfile[],
): NetworkManagerProfile | undefined {
  const [link] = identity.names;
  const findDevice = (profile: NetworkManagerProfile) =>
    loaded.find(entry => entry.device !== '' && isSameProfile(profile, entry))?.device;
  const matchesLink = (profile: NetworkManagerProfile) => {
    const [name, mac, patterns] = [
      'connection.interface-name',
      '802-3-ethernet.mac-address',
      'match.interface-name',
    ].map(profile.value);
    if (mac && !matchesLinkMac(identity, [mac])) return false;
    if (name) return name === link;
    if (findDevice(profile) !== undefined) return findDevice(profile) === link;
    if (patterns && !matchesLinkName(identity, patterns.split(/[,;]/))) return false;
    return identity.isPhysical && profile.value('connection.type').endsWith('ethernet');
  };

  const byAge = profiles
    .filter(({ isRefused }) => !isRefused)
    .toSorted((a, b) => (a.modifiedAt ?? 0) - (b.modifiedAt ?? 0));
  const distinct = [
    ...new Map(byAge.map(profile => [profile.value('connection.uuid') || profile.file, profile])).values(),
  ];
  const rank = (profile: NetworkManagerProfile) =>
    2 * Number(profile.value('connection.autoconnect-priority')) + Number(findDevice(profile) === link);
  return distinct
    .filter(profile => profile.isAutomatic && matchesLink(profile))
    .toSorted((a, b) => rank(b) - rank(a))[0];
}

async function readProfileSettings(
  profile: NetworkManagerProfile,
  node: PrerequisiteForecastContext,
): Promise<Partial<SavedLinkSettings>> {
  const { addresses, routes, dynamicFamilies, hasOtherRoutes = false, unparsed, isStale, value } = profile;
  const place = describeProfile(profile);
  const doubt = isStale ? `${place} is not saved on disk as it is now` : undefined;
  const zone = value('connection.zone') || undefined;
  const validity = await validate(profile, node);
  return { addresses, routes, dynamicFamilies, hasOtherRoutes, unparsed, place, doubt, zone, ...validity };
}

/** NetworkManager gives up a connection that gets no lease, and then removes its static addresses too. */
function explainLeaseFailure(profile: NetworkManagerProfile): string | undefined {
  const { addresses, dynamicFamilies, value } = profile;
  const family = addresses.every(address => address.includes(':')) ? 6 : 4;
  const waitsForEver = /^(2147483647|infinity)/.test(value(`ipv${family}.dhcp-timeout`));
  if (addresses.length === 0 || !dynamicFamilies.includes(family) || waitsForEver) return undefined;
  return `${describeProfile(profile)} has ipv${family}.method auto but no lease, so it may lose its addresses minutes after a boot`;
}

/** The daemon names a connection without `id=` after its file, which nmcli does not see. */
const validateScript = String.raw`{ printf '[connection]\nid=unnamed\n'; cat "$1"; } | nmcli --offline connection modify >/dev/null`;

/** nmcli can judge a keyfile since version 1.40. An older one rejects the option. */
async function validate(
  { file }: NetworkManagerProfile,
  node: PrerequisiteForecastContext,
): Promise<Pick<SavedLinkSettings, 'obstacle' | 'doubt'>> {
  if (!file.startsWith('/etc/NetworkManager/')) return {};
  const result = await runForecastTool(['sh', '-c', validateScript, 'sh', file], node);
  if (result.exitCode === 0) return {};
  if (result.stderr.includes("'--offline'")) {
    const isProved = await areFilesUnchangedSinceUnitStart([file], networkManagerUnit, node);
    return isProved ? {} : { doubt: `${file} has changed, and this nmcli is too old to check it` };
  }
  const reason = `NetworkManager refuses ${file}: ${extractFirstOutputLine(result)}`;
  return { obstacle: { reason, remedy: 'correct that file', isRefusal: true } };
}

function explainMissingProfile(link: string, own: NetworkManagerProfile | undefined): LinkSetupFailure {
  if (own === undefined)
    return {
      reason: `NetworkManager has no saved connection for ${link}`,
      remedy: 'restore the file of its connection',
    };
  const file = shellQuote(own.file);
  if (own.isRefused)
    return {
      reason: `NetworkManager ignores ${own.file}, because other users have access to it`,
      remedy: `correct that: chown root ${file} && chmod 600 ${file}`,
    };
  if (own.isAutomatic)
    return {
      reason: `${describeProfile(own)} no longer matches ${link}`,
      remedy: `correct the name or hardware address in ${own.file}`,
      isRefusal: true,
    };
  return {
    reason: `${describeProfile(own)} does not bring ${link} up at boot`,
    remedy: `let it connect by itself: nmcli connection modify ${shellQuote(own.value('connection.id'))} connection.autoconnect yes`,
  };
}

async function explainUnmanaged(
  identity: LinkIdentity,
  node: PrerequisiteForecastContext,
): Promise<LinkSetupFailure | undefined> {
  const remedy = 'correct its configuration in /etc/NetworkManager';
  const result = await node.cached('NetworkManager.conf', () =>
    runForecastTool(['NetworkManager', '--print-config'], node),
  );
  if (result.exitCode !== 0)
    return { reason: `NetworkManager would not start: ${extractFirstOutputLine(result)}`, remedy, isRefusal: true };

  const specs = listSettingValues(parseUnitFileSections(result.stdout), 'keyfile', 'unmanaged-devices').flatMap(list =>
    list.split(/[,;]\s*/),
  );
  const values = specs.map(spec => spec.replace(/^(interface-name:[=~]?|mac:)/, ''));
  const isNamed = matchesLinkName(identity, values) || matchesLinkMac(identity, values);
  if (!isNamed || specs.some(spec => spec.startsWith('except:'))) return undefined;
  return { reason: `unmanaged-devices of NetworkManager includes ${identity.names[0] ?? ''}`, remedy, isRefusal: true };
}
