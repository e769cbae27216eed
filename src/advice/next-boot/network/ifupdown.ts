/** Asks ifupdown which commands it would run for an interface at the next boot. */
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { extractFirstOutputLine, runForecastTool } from '../run-tool.ts';
import {
  describeDisabledNetworkService,
  emptyLinkAddressing,
  parseStaticAddressing,
  type LinkAddressing,
  type SavedLinkSettings,
  type UnparsedRoute,
} from './saved-settings.ts';

const manager = 'networking.service';
const place = '/etc/network/interfaces';
/** ifupdown2 and ifupdown-ng have the same commands with other output, and lack this script. */
const markerScripts = ['/usr/libexec/ifupdown/settle-dad.sh', '/lib/ifupdown/settle-dad.sh'];

/** Returns undefined if ifupdown does not manage the interface now, and does not run at boot. */
export async function readIfupdownSettings(
  link: string,
  node: PrerequisiteForecastContext,
): Promise<SavedLinkSettings | undefined> {
  const { files } = node.ports;
  if (!(await Promise.all(markerScripts.map(path => files.type(path)))).includes('file')) return undefined;
  const isCurrent = pickLinkAndAliases(link, (await files.read('/run/network/ifstate')) ?? '').length > 0;
  if (!isCurrent && !(await willUnitRunAtBoot(manager, node))) return undefined;

  const clients = [
    `/run/dhclient.${link}.pid`,
    `/run/dhcpcd/${link}.pid`,
    `/run/dhcpcd/${link}-4.pid`,
    `/run/udhcpc.${link}.pid`,
  ];
  const hasLease = (await Promise.all(clients.map(path => files.type(path)))).includes('file');
  return {
    ...emptyLinkAddressing,
    manager,
    place,
    folders: ['/etc/network'],
    isCurrent,
    hasLease,
    ...(await dryRunIfup(link, node)),
  };
}

/** Picks the interface and its aliases, such as `eth0:1`, from a list. */
function pickLinkAndAliases(link: string, list: string): string[] {
  return list.split('\n').filter(name => name.split(/[:=]/)[0] === link);
}

async function dryRunIfup(link: string, node: PrerequisiteForecastContext): Promise<Partial<SavedLinkSettings>> {
  const staysDown = (detail: string, isRefusal = false): Partial<SavedLinkSettings> => ({
    obstacle: { reason: `ifupdown would not set up ${link}: ${detail}`, remedy: `correct ${place}`, isRefusal },
  });
  // ifquery fails for a mistake about any interface, while the boot goes on with the others.
  const listed = await runForecastTool(['ifquery', '--list'], node);
  const plugged = pickLinkAndAliases(link, await listHotplugged(node));
  const names = [...plugged, ...pickLinkAndAliases(link, listed.stdout)];
  if (names.length === 0 && listed.exitCode === 0) return staysDown(`it has no line "auto ${link}"`);

  const planned = await runForecastTool(['ifup', '--no-act', '--force', ...(names.length > 0 ? names : [link])], node);
  if (planned.exitCode !== 0) return staysDown(extractFirstOutputLine(planned), true);
  if (names.length === 0)
    return { doubt: `ifupdown does not list ${link} for the boot (${extractFirstOutputLine(listed)})` };
  if (plugged.length === 0 && !(await willUnitRunAtBoot(manager, node)))
    return { obstacle: describeDisabledNetworkService(manager, link) };

  const commands = `${planned.stderr}\n${planned.stdout}`;
  const missing = await findMissingPreUpPath(commands, node);
  if (missing !== undefined) return staysDown(`a pre-up line needs ${missing}, which does not exist`);
  return parseAddressing(commands, link);
}

async function listHotplugged(node: PrerequisiteForecastContext): Promise<string> {
  if ((await node.ports.files.type('/run/udev/control')) === undefined) return '';
  return (await runForecastTool(['ifquery', '--list', '--allow=hotplug'], node)).stdout;
}

/** ifup gives up at the first command that fails. */
async function findMissingPreUpPath(
  commands: string,
  { ports }: PrerequisiteForecastContext,
): Promise<string | undefined> {
  const lines = commands
    .slice(0, Math.max(0, commands.indexOf('run-parts')))
    .split('\n')
    .filter(line => !/[|;]/.test(line));
  const paths = lines.flatMap(line => line.match(/(?<=^|< ?)\/[\w./-]+(?= |$)/g) ?? []);
  const types = await Promise.all(paths.map(path => ports.files.type(path)));
  return paths[types.indexOf(undefined)];
}

/** A mask with gaps stays as it is, and so makes its address invalid. */
function maskToLength(mask: string): string {
  const bits = mask
    .split('.')
    .map(byte => Number(byte).toString(2).padStart(8, '0'))
    .join('');
  return /^1*0*$/.test(bits) ? String(bits.lastIndexOf('1') + 1) : mask;
}

function parseAddressing(commands: string, link: string): LinkAddressing {
  const isForLink = (line: string): boolean =>
    [undefined, link, '$IFACE'].includes(/ dev "?([$\w.-]{2,})/.exec(line)?.[1]);
  const own = commands
    .replaceAll(/[ \t]+/g, ' ')
    .split('\n')
    .filter(isForLink)
    .join('\n');
  const written = [...own.matchAll(/\bip (?:-[46] )?a\w* (?:add|replace) (\S+)/g)].map(([, address = '']) =>
    address.replace(/(?<=\/)\d+(\.\d+){3}$/, maskToLength),
  );
  const routes = [...own.matchAll(/\bip (?:-[46] )?r(?:o\w*)? (?:add|replace) (\S+)(?:.* via (\S+))?/g)].map(
    ([, destination = '', via = '']): UnparsedRoute => [destination === 'default' ? '' : destination, via],
  );
  return {
    ...parseStaticAddressing(written, routes),
    dynamicFamilies: /dhclient|dhcpc/.test(commands) ? [4, 6] : [6],
    hasOtherRoutes: /route add -|\bgw\b|\bpeer\b/.test(commands),
  };
}
