import { collectNodeInventory, type NodeInventory } from '../../../../src/commands/init/node-inventory.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { decodeUnit, type UnitDetails } from '../../../../src/system/systemd/properties.ts';
import { fakeSystemd } from '../../../advice/support/fake-systemd.ts';
import type { Site } from './sites.ts';

/** All that `muster init` sees on such a node. */
export async function look(
  site: Site,
  changes: Partial<Parameters<typeof collectNodeInventory>[0]> = {},
): Promise<NodeInventory> {
  return await collectNodeInventory({ ...portsOf(site), ...changes }, new AbortController().signal);
}

export function portsOf({
  hostname,
  files,
  enabled,
  disabled = [],
  links,
  ...site
}: Site): Parameters<typeof collectNodeInventory>[0] {
  const all: Record<string, string> = { '/proc/sys/kernel/hostname': `${hostname}\n`, ...files };
  const shown = Object.entries(links).map(([ifname, addresses]) => ({
    ifname,
    flags: ['UP', 'LOWER_UP'],
    operstate: 'UP',
    addr_info: addresses.map(local => ({ family: local.includes(':') ? 'inet6' : 'inet', local, prefixlen: 24 })),
  }));
  const systemd = fakeSystemd({
    'multi-user.target': { wants: enabled },
    ...Object.fromEntries(enabled.map(name => [name, { unitFileState: 'enabled' }])),
    ...site.units,
  });
  const typeOf = (path: string) => {
    if (path in all) return 'file';
    return path.startsWith('/dev/') ? undefined : 'directory';
  };
  return {
    files: {
      read: (path: string) => Promise.resolve(all[path]),
      entry: (path: string) => Promise.resolve(path in all ? { kind: 'file' } : undefined),
      realPath: (path: string) => Promise.resolve(path),
      type: (path: string) => Promise.resolve(typeOf(path)),
      list: (path: string) => {
        const below = Object.keys(all).filter(file => file.startsWith(`${path}/`));
        const names = below.map(file => file.slice(path.length + 1).split('/')[0] ?? '');
        return Promise.resolve(names.length === 0 ? undefined : [...new Set(names)]);
      },
    } as Ports['files'],
    commands: {
      run: ([program]: readonly string[]) =>
        Promise.resolve({
          exitCode: 0,
          signal: undefined,
          timedOut: false,
          spawnError: undefined,
          stdout: program === 'pvs' ? (site.pvs ?? '') : JSON.stringify(shown),
          stderr: '',
        }),
      follow: () => Promise.reject(new Error('muster init follows no command')),
    },
    network: {
      resolve: ({ name }) => {
        const answers = site.names ? site.names[name] : ['198.51.100.1'];
        return Promise.resolve(answers ? { answers } : { reason: 'name does not resolve' });
      },
    },
    systemd: {
      ...systemd,
      details: name => systemd.unit(name) as Promise<UnitDetails>,
      list: names =>
        Promise.resolve(names.map(name => decodeUnit(name, { ActiveState: site.isUp ? 'active' : 'inactive' }))),
      unitFiles: () =>
        Promise.resolve([
          ...enabled.map(name => ({ name, path: `/lib/systemd/system/${name}`, state: 'enabled' })),
          ...disabled.map(name => ({ name, path: `/lib/systemd/system/${name}`, state: 'disabled' })),
        ]),
    },
  };
}
