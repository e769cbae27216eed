/** Enables and disables units, through a running systemd or in a chroot. */
import { corosync, pacemaker } from '../../../cluster/unit-names.ts';
import type { CommandResult } from '../../../system/ports.ts';
import { listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import type { InstallContext, InstallStep, OfflineInstallContext } from './steps.ts';

export interface UnitEnabler {
  /** Returns the state of the unit file, as `systemctl is-enabled` prints it. */
  stateOf(unit: string): Promise<string>;
  /** Returns the units that a start of this one starts too. */
  pulledInBy(unit: string): Promise<readonly string[]>;
  /** True if an enabled service starts this unit too. */
  isPulledIn(unit: string): Promise<boolean>;
  enable(unit: string): Promise<void>;
  disable(unit: string): Promise<void>;
}

export function createOnlineUnitEnabler({ systemd }: InstallContext): UnitEnabler {
  return {
    stateOf: async unit => (await systemd.unit(unit)).unitFileState,
    pulledInBy: async unit => listPulledInUnits(await systemd.unit(unit)),
    async isPulledIn(unit) {
      const { requiredBy, wantedBy, boundBy } = await systemd.unit(unit);
      const services = [...requiredBy, ...wantedBy, ...boundBy].filter(name => name.endsWith('.service'));
      const pullers = await Promise.all(services.map(name => systemd.unit(name)));
      return pullers.some(({ unitFileState }) => unitFileState === 'enabled');
    },
    enable: unit => systemd.enable([unit]),
    disable: unit => systemd.disable([unit]),
  };
}

export function createOfflineUnitEnabler({ commands }: OfflineInstallContext): UnitEnabler {
  // With --root=/, systemctl works on files alone and needs no running systemd. SYSTEMCTL_SKIP_SYSV keeps it from
  // handling SysV init scripts too.
  const systemctl = (verb: string, unit: string): Promise<CommandResult> => {
    const argv = ['env', 'SYSTEMCTL_SKIP_SYSV=1', 'systemctl', '--root=/', verb, unit];
    return commands.run(argv, { timeout: 30_000, signal: new AbortController().signal });
  };
  const change = async (verb: string, unit: string): Promise<void> => {
    const { exitCode, stderr, spawnError } = await systemctl(verb, unit);
    if (exitCode !== 0) throw new Error(spawnError ?? stderr.trim());
  };

  return {
    stateOf: async unit => (await systemctl('is-enabled', unit)).stdout.trim(),
    // Only a running systemd knows the dependencies. This one holds on every distribution.
    pulledInBy: unit => Promise.resolve(unit === pacemaker ? [corosync] : []),
    isPulledIn: () => Promise.resolve(false),
    enable: unit => change('enable', unit),
    disable: unit => change('disable', unit),
  };
}

export function planEnableOrDisable(
  verb: 'enable' | 'disable',
  unit: string,
  unitFiles: UnitEnabler,
  reason = '',
): InstallStep {
  return {
    change: { verb, object: unit, rest: reason && `, because ${reason}`, isNotable: reason !== '' },
    run: () => unitFiles[verb](unit),
  };
}
