/** Asks ifupdown which commands it would run for an interface at the next boot. */
import type { RunningNode } from '../outlook.ts';
import { askOwner, firstLineOf, outputOf } from '../owners.ts';
import { runsAtBoot } from '../units.ts';
import {
  noAddressing,
  notStarted,
  routeOf,
  staticAddressing,
  type Addressing,
  type SavedSettings,
} from './saved-settings.ts';

const manager = 'networking.service';
const place = '/etc/network/interfaces';
/** ifupdown2 and ifupdown-ng have the same commands with other output, and lack this script. */
const marks = ['/usr/libexec/ifupdown/settle-dad.sh', '/lib/ifupdown/settle-dad.sh'];

/** Returns undefined if ifupdown does not manage the interface now, and does not run at boot. */
export async function ifupdownSettings(link: string, node: RunningNode): Promise<SavedSettings | undefined> {
  const { files } = node.ports;
  if (!(await Promise.all(marks.map(path => files.type(path)))).includes('file')) return undefined;
  const isCurrent = namesOf(link, (await files.read('/run/network/ifstate')) ?? '').length > 0;
  if (!isCurrent && !(await runsAtBoot(manager, node))) return undefined;

  const clients = [
    `/run/dhclient.${link}.pid`,
    `/run/dhcpcd/${link}.pid`,
    `/run/dhcpcd/${link}-4.pid`,
    `/run/udhcpc.${link}.pid`,
  ];
  const hasLease = (await Promise.all(clients.map(path => files.type(path)))).includes('file');
  return { ...noAddressing, place, folders: ['/etc/network'], isCurrent, hasLease, ...(await rehearse(link, node)) };
}

/** Picks the interface and its aliases, such as `eth0:1`, from a list. */
function namesOf(link: string, list: string): string[] {
  return list.split('\n').filter(name => name.split(/[:=]/)[0] === link);
}

async function rehearse(link: string, node: RunningNode): Promise<Partial<SavedSettings>> {
  const refused = (words: string) => ({
    obstacle: { reason: `ifupdown would not set up ${link}: ${words}`, remedy: `correct ${place}` },
  });
  const listed = await askOwner(['ifquery', '--list'], node);
  if (listed.exitCode !== 0) return refused(firstLineOf(listed));

  const hasUdev = (await node.ports.files.type('/run/udev/control')) !== undefined;
  const plugged = hasUdev ? namesOf(link, await outputOf(['ifquery', '--list', '--allow=hotplug'], node)) : [];
  const names = [...plugged, ...namesOf(link, listed.stdout)];
  if (names.length === 0) return refused(`it has no line "auto ${link}"`);
  if (plugged.length === 0 && !(await runsAtBoot(manager, node))) return { obstacle: notStarted(manager, link) };

  const planned = await askOwner(['ifup', '--no-act', '--force', ...names], node);
  if (planned.exitCode !== 0) return refused(firstLineOf(planned));
  const commands = `${planned.stderr}\n${planned.stdout}`;
  const missing = await missingBeforeAddress(commands, node);
  return missing === undefined
    ? addressingOf(commands)
    : refused(`a pre-up line needs ${missing}, which does not exist`);
}

/** ifup gives up at the first command that fails. */
async function missingBeforeAddress(commands: string, { ports }: RunningNode): Promise<string | undefined> {
  const lines = commands
    .slice(0, Math.max(0, commands.indexOf('run-parts')))
    .split('\n')
    .filter(line => !/[|;]/.test(line));
  const paths = lines.flatMap(line => line.match(/(?<=^|< ?)\/[\w./-]+(?= |$)/g) ?? []);
  return paths[(await Promise.all(paths.map(path => ports.files.type(path)))).indexOf(undefined)];
}

function addressingOf(commands: string): Addressing {
  const lengthOf = (mask: string) =>
    String(
      mask
        .split('.')
        .map(byte => Number(byte).toString(2))
        .join('')
        .replaceAll('0', '').length,
    );
  const written = [...commands.matchAll(/\bip (?:-[46] )?a\w* (?:add|replace) (\S+)/g)].map(([, address = '']) =>
    address.replace(/(?<=\/)\d+(\.\d+){3}$/, lengthOf),
  );
  const routes = [...commands.matchAll(/\bip (?:-[46] )?r\w* (?:add|replace) (\S+)(?:.* via (\S+))?/g)];
  return {
    ...staticAddressing(
      written,
      routes.flatMap(([, destination = '', via = '']) => routeOf(destination, via)),
    ),
    dynamicFamilies: /dhclient|dhcpc/.test(commands) ? [4, 6] : [6],
    hasOtherRoutes: /route add -|\bgw\b|\bpeer\b/.test(commands),
  };
}
