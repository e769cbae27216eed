/** Predicts whether an interface, an address or a route is there again after a boot. */
import { defaultCorosyncConfPath } from '../../../cluster/corosync-conf.ts';
import {
  appendRemovalAdvice,
  etcSystemdUnitFolder,
  forecastFromLastBoot,
  forecastLossUnlessConfigProved,
  lostAfterReboot,
  metAfterReboot,
  unknownAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from '../prerequisites/prerequisite-forecast.ts';
import { readIfupdownSettings } from './ifupdown.ts';
import { readNetworkManagerSettings } from './network-manager.ts';
import { readNetworkdSettings } from './networkd.ts';
import { areFilesUnchangedSinceUnitStart, type LinkSetupFailure, type SavedLinkSettings } from './saved-settings.ts';

/**
 * The paths that configure the network, and corosync.conf, which names the ring addresses. If one has changed, the last
 * boot no longer proves that an address or route comes back.
 */
const networkConfigPaths = [
  ...['/etc/network', '/etc/netplan', '/etc/sysconfig/network', '/etc/sysconfig/network-scripts'],
  ...['/etc/systemd/network', '/etc/NetworkManager/system-connections', etcSystemdUnitFolder, defaultCorosyncConfPath],
];

export interface NetworkRequirement {
  /** The name for messages, such as `10.0.0.5` or `the route default`. */
  readonly name: string;
  readonly link: string;
  /**
   * True if the saved settings set up this interface, address or route. Returns undefined
   * if muster cannot tell from them.
   */
  isConfiguredIn(saved: SavedLinkSettings): boolean | undefined;
}

/**
 * Asks every manager, because another one may take the interface over at the boot. Returns undefined if none has it.
 */
export function readSavedLinkSettings(
  link: string,
  node: PrerequisiteForecastContext,
): Promise<SavedLinkSettings | undefined> {
  return node.cached(`settings of ${link}`, async () => {
    const answers = await Promise.all(
      [readNetworkdSettings, readNetworkManagerSettings, readIfupdownSettings].map(ask => ask(link, node)),
    );
    const all = answers
      .filter(saved => saved !== undefined)
      .toSorted((a, b) => Number(b.isCurrent) - Number(a.isCurrent));
    const working = all.filter(({ obstacle }) => obstacle === undefined);
    const current = all.find(({ isCurrent }) => isCurrent);
    if (current && working.includes(current)) return current;
    const successor = working.find(
      saved => saved.addresses.length > 0 || (current?.hasLease && saved.dynamicFamilies.includes(4)),
    );
    return successor ?? current;
  });
}

/** What the saved settings say by themselves, without the evidence of the last boot. */
type SavedSettingsVerdict =
  | { readonly is: 'saved' }
  | { readonly is: 'doubtful' | 'fails-later'; readonly reason: string }
  | ({ readonly is: 'link-down' | 'missing' } & LinkSetupFailure);

export async function judgeSavedLinkSettings(
  requirement: NetworkRequirement,
  saved: SavedLinkSettings,
  node: PrerequisiteForecastContext,
): Promise<SavedSettingsVerdict> {
  const { name, link } = requirement;
  const { obstacle, lateFailure, place, unparsed } = saved;
  if (await contradictsManager(saved, node))
    return { is: 'doubtful', reason: `muster cannot follow how ${saved.manager} has set up ${link}` };
  if (obstacle) return { is: 'link-down', ...obstacle };
  if (saved.doubt !== undefined) return { is: 'doubtful', reason: saved.doubt };

  const isSaved = requirement.isConfiguredIn(saved);
  if (!isSaved && unparsed !== undefined)
    return {
      is: 'doubtful',
      reason: `muster does not understand ${JSON.stringify(unparsed.slice(0, 60))} in ${place}`,
    };
  if (isSaved === false)
    return {
      is: 'missing',
      reason: `${name} is on ${link} now, but it is not in ${place}`,
      remedy: `add it to ${place}`,
    };
  if (lateFailure !== undefined) return { is: 'fails-later', reason: lateFailure };

  if (!isSaved) return { is: 'doubtful', reason: `muster cannot tell whether ${place} sets up ${name}` };

  const reason = await findLowerLinkDoubt(link, saved, node);
  return reason === undefined ? { is: 'saved' } : { is: 'doubtful', reason };
}

/** True if the manager runs with the very files that it would refuse, as muster sees them. */
async function contradictsManager(saved: SavedLinkSettings, node: PrerequisiteForecastContext): Promise<boolean> {
  return (
    saved.obstacle?.isRefusal === true && (await areFilesUnchangedSinceUnitStart(saved.folders, saved.manager, node))
  );
}

/** A bond, a bridge or a VLAN gets its address even if the cards below it stay down. */
async function findLowerLinkDoubt(
  link: string,
  upper: SavedLinkSettings,
  node: PrerequisiteForecastContext,
): Promise<string | undefined> {
  const entries = (await node.ports.files.list(`/sys/class/net/${link}`)) ?? [];
  const lowerLinks = entries.flatMap(entry => /^lower_(.+)/.exec(entry)?.[1] ?? []);
  if (lowerLinks.length === 0) return undefined;
  if (await areFilesUnchangedSinceUnitStart(upper.folders, upper.manager, node)) return undefined;

  for (const lower of lowerLinks) {
    const saved = await readSavedLinkSettings(lower, node);
    if (saved?.isReplaced) return `${saved.place} would take over ${lower}, which ${link} needs`;
    const doubt = saved?.obstacle?.reason ?? saved?.doubt ?? (await findLowerLinkDoubt(lower, upper, node));
    if (doubt !== undefined) return doubt;
  }
  return undefined;
}

export async function forecastNetworkRequirement(
  requirement: NetworkRequirement,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const { name, link } = requirement;
  if (link === 'lo' && /^(lo$|127\.|::1$)/.test(name)) return metAfterReboot;

  const saved = await readSavedLinkSettings(link, node);
  if (saved === undefined) {
    const reason = `muster knows no network manager of ${link}, so it cannot tell what sets up ${name}`;
    return forecastFromLastBoot(node, reason, networkConfigPaths);
  }

  const judgement = await judgeSavedLinkSettings(requirement, saved, node);
  switch (judgement.is) {
    case 'saved':
      return metAfterReboot;
    case 'doubtful':
      return forecastFromLastBoot(node, judgement.reason, networkConfigPaths);
    case 'fails-later':
      return unknownAfterReboot(judgement.reason);
    case 'link-down': {
      const loss = lostAfterReboot('network-not-saved', judgement.reason, judgement.remedy);
      return forecastLossUnlessConfigProved(node, loss, [...saved.folders, etcSystemdUnitFolder]);
    }
    case 'missing': {
      const loss = lostAfterReboot('network-not-saved', judgement.reason, appendRemovalAdvice(judgement.remedy, node));
      const forecast = await forecastLossUnlessConfigProved(node, loss, saved.folders);
      return forecast.is === 'returns' ? forecastFromLastBoot(node, loss.reason, [defaultCorosyncConfPath]) : forecast;
    }
  }
}
