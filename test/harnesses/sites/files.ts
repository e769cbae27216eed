/** Writes the unit files and the muster.yaml of a site. Each start of a unit leaves two lines in /run/trace. */
import { chmod, symlink } from 'node:fs/promises';
import { dropIn, enable } from '../../tiers/lab/support/site.ts';
import type { LabNode } from '../lab/lab-node.ts';
import type { Site } from './site.ts';
import type { SiteUnit, Trait } from './units.ts';

const unitFolder = '/etc/systemd/system';

/** `trace-start` takes the unit and its exit status. A mount has that status as its source. */
const scripts = {
  '/usr/sbin/trace-start': String.raw`printf 'begin %s\n' "$1" >>/run/trace; sleep 0.3; printf 'end %s\n' "$1" >>/run/trace; exit "$2"`,
  '/usr/sbin/mount.traced': '/usr/sbin/trace-start "$(basename "$2").mount" "$1" && mount -t tmpfs tmpfs "$2"',
};

const traitLines: Partial<Record<Trait, string>> = {
  skipped: '[Unit]\nConditionPathExists=/nonexistent',
  StopWhenUnneeded: '[Unit]\nStopWhenUnneeded=yes',
  RefuseManualStart: '[Unit]\nRefuseManualStart=yes',
  RefuseManualStop: '[Unit]\nRefuseManualStop=yes',
  Restart: '[Service]\nRestart=always',
};

function renderBody({ name, type, traits }: SiteUnit): string {
  const status = traits.includes('fails') ? 1 : 0;
  // %n is the alias if systemd has loaded the unit by that name.
  const trace = `ExecStartPre=/usr/sbin/trace-start ${type === 'instance' ? '%n' : name} ${status}`;
  // By default, a mount, a socket and a timer come before basic.target, so they could not wait for a service.
  const late = 'DefaultDependencies=no\nAfter=basic.target';
  const bodies = {
    daemon: `[Service]\n${trace}\nPrivateTmp=no`,
    simple: `[Service]\n${trace}\nExecStart=/bin/sleep infinity`,
    instance: `[Service]\n${trace}\nExecStart=/bin/sleep infinity`,
    forking: `[Service]\n${trace}\nType=forking\nExecStart=/bin/sh -c 'sleep infinity &'`,
    remains: `[Service]\n${trace}\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true`,
    oneshot: `[Service]\n${trace}\nType=oneshot\nExecStart=/bin/true`,
    mount: `${late}\nBefore=remote-fs.target\n[Mount]\nWhat=${status}\nWhere=/%p\nType=traced`,
    socket: `${late}\n[Socket]\n${trace}\nListenStream=/run/%n\nService=on-demand.service`,
    timer: `${late}\n[Timer]\nOnActiveSec=1h\nUnit=on-demand.service`,
    target: '',
  };
  return bodies[type];
}

export function getUsedName(unit: string, units: readonly SiteUnit[]): string {
  return units.some(({ name, traits }) => name === unit && traits.includes('aliased')) ? `alias-${unit}` : unit;
}

function renderUnit(unit: SiteUnit, units: readonly SiteUnit[]): string {
  return [
    '[Unit]',
    ...unit.dependencies.map(({ setting, on }) => `${setting}=${getUsedName(on, units)}`),
    renderBody(unit),
    ...unit.traits.flatMap(trait => traitLines[trait] ?? []),
    '[Install]\nWantedBy=multi-user.target\n',
  ].join('\n');
}

export async function writeUnitFiles(node: LabNode, { units, stopped = '', provider }: Site): Promise<void> {
  for (const [path, script] of Object.entries(scripts)) {
    await node.write(path, `#!/bin/sh\n${script}\n`);
    await chmod(await node.path(path), 0o755);
  }
  for (const unit of units) {
    const { name, type, isEnabled, traits } = unit;
    if (type === 'daemon') await dropIn(node, name, renderUnit(unit, units));
    else await node.write(`${unitFolder}/${name}`, renderUnit(unit, units));
    if (isEnabled) await enable(node, name, type === 'daemon' ? '/lib/systemd/system' : undefined);
    if (traits.includes('aliased')) await symlink(name, await node.path(`${unitFolder}/${getUsedName(name, units)}`));
  }
  const addsRing = '[Service]\nExecStartPre=/bin/ip address replace 10.77.0.11/24 dev host0\n';
  if (provider) await node.write(`${unitFolder}/${provider}.d/ring.conf`, addsRing);
  await node.write(`${unitFolder}/on-demand.service`, '[Service]\nExecStart=/bin/sleep infinity\n');
  await node.write(`${unitFolder}/rival.target`, `[Unit]\nConflicts=${getUsedName(stopped, units)}\n`);
}

export function renderConfig(site: Site): string {
  const { units, wait, waitingService, awaited, incident, provider } = site;
  const services = units
    .filter(({ isListed }) => isListed)
    .map(({ name, traits }) => ({
      unit: getUsedName(name, units),
      backoff: { initial: '200ms' },
      required: !traits.includes('optional'),
      requires: [...(name === waitingService ? ['spool'] : []), ...(name === awaited?.by ? ['earlier'] : [])],
    }));
  const prerequisites = {
    san: { path: wait === 'none' ? '/run' : '/run/san' },
    spool: waitingService && { path: '/run/spool' },
    earlier: awaited && { unit: getUsedName(awaited.unit, units), start: awaited.start },
  };
  const bootWait = wait === 'parked' || provider ? '1s' : '1h';
  const deadline = incident === 'deadline' && wait !== 'none' ? '8s' : undefined;
  const fallback = site.parkedWithoutMuster === 'hold' ? 'hold' : undefined;
  const rejoin = site.prelude === 'crash' ? { afterUncleanShutdown: 'hold' } : undefined;
  return JSON.stringify({ version: 1, bootWait, deadline, fallback, rejoin, prerequisites, services });
}
