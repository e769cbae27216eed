/** Reads from the disk which units a boot starts, and their commands. systemd itself knows no line numbers. */
import { isMusterUnit } from '../../system/muster-units.ts';
import {
  findEffectiveFilesByName,
  listDropInPaths,
  listSystemdConfigFolders,
  parseLocatedUnitSettings,
  type LocatedUnitSetting,
} from '../../system/systemd/unit-file.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import type { BoundedFileReader } from './file-reader.ts';

export interface UnitFileSettings {
  readonly name: string;
  readonly settings: readonly LocatedUnitSetting[];
}

interface Dependency {
  readonly from: string;
  readonly to: string;
  /** `systemctl disable` removes only a `link`, which is one below /etc. */
  readonly by: 'link' | 'trigger' | 'other';
}

export interface BootUnitGraph {
  readonly units: ReadonlyMap<string, UnitFileSettings>;
  readonly dependencies: readonly Dependency[];
}

/** Maps the names in the unit folders to their paths. */
export type UnitFilePathByName = ReadonlyMap<string, string>;

const maxUnits = 5000;

export async function readBootUnitGraph(paths: UnitFilePathByName, reader: BoundedFileReader): Promise<BootUnitGraph> {
  const units = new Map<string, UnitFileSettings>();
  const dependencies: Dependency[] = [];
  const names = new Set(['default.target', 'multi-user.target', 'graphical.target', 'timers.target']);
  for (const name of names) {
    const unit = await readUnitFileSettings(name, paths, reader);
    if (!unit || units.size >= maxUnits) continue;
    units.set(name, unit);
    for (const dependency of await readDependencies(unit, paths, reader)) {
      dependencies.push(dependency);
      names.add(dependency.to);
    }
  }
  return { units, dependencies };
}

function foldersNamed(names: readonly string[], paths: UnitFilePathByName): string[] {
  return names
    .filter(name => paths.has(name))
    .flatMap(name => listSystemdConfigFolders('system').map(folder => `${folder}/${name}`));
}

/** Returns undefined for a masked unit, and for muster's own. A generated unit has only its drop-ins. */
export async function readUnitFileSettings(
  name: string,
  paths: UnitFilePathByName,
  reader: BoundedFileReader,
): Promise<UnitFileSettings | undefined> {
  if (isMusterUnit(name) || !isUnitName(name)) return undefined;
  const template = name.replace(/@.*\./, '@.');
  const path = paths.get(name) ?? paths.get(template);
  if (path !== undefined && !(await reader.read(path))) return undefined;

  const dropIns = await listDropInPaths(foldersNamed([`${name}.d`, `${template}.d`], paths), reader);
  return readSettingsOfFiles(name, [path ?? [], dropIns].flat(), reader);
}

export async function readSettingsOfFiles(
  name: string,
  files: readonly string[],
  reader: Pick<BoundedFileReader, 'read'>,
): Promise<UnitFileSettings> {
  const instance = /@(.*)\./.exec(name)?.[1] ?? '';
  const settings: LocatedUnitSetting[][] = [];
  for (const file of files)
    settings.push(parseLocatedUnitSettings(file, ((await reader.read(file)) ?? '').replaceAll(/%i/gi, instance)));
  return { name, settings: settings.flat() };
}

/** Returns the lines that count for these keys. An empty value clears the earlier ones. */
export function listEffectiveSettings({ settings }: UnitFileSettings, ...keys: string[]): LocatedUnitSetting[] {
  return keys.flatMap(key => {
    const all = settings.filter(setting => setting.key === key);
    return all.slice(all.findLastIndex(({ value }) => value === '') + 1);
  });
}

/** Returns the units that the settings of this one pull in. */
export function listUnitsPulledInBy(unit: UnitFileSettings): string[] {
  return listEffectiveSettings(unit, 'Wants', 'Requires', 'BindsTo', 'Upholds', 'OnSuccess').flatMap(({ value }) =>
    value.split(/\s+/),
  );
}

async function readDependencies(
  unit: UnitFileSettings,
  paths: UnitFilePathByName,
  reader: BoundedFileReader,
): Promise<Dependency[]> {
  const from = unit.name;
  const links = await findEffectiveFilesByName(
    foldersNamed([`${from}.wants`, `${from}.requires`, `${from}.upholds`], paths),
    reader,
  );
  const triggered = listEffectiveSettings(unit, 'Unit').at(-1)?.value ?? from.replace(/\w+$/, 'service');
  return [
    ...[...links].map(([to, path]): Dependency => ({ from, to, by: path.startsWith('/etc/') ? 'link' : 'other' })),
    ...listUnitsPulledInBy(unit).map((to): Dependency => ({ from, to, by: 'other' })),
    ...(triggersAfterBoot(unit) ? [{ from, to: triggered, by: 'trigger' } as const] : []),
  ];
}

/** A timer counts if it follows the boot or runs each hour. A nightly job that restarts the cluster is no start script. */
function triggersAfterBoot(unit: UnitFileSettings): boolean {
  if (unit.name.endsWith('.path') || listEffectiveSettings(unit, 'OnBootSec', 'OnStartupSec', 'OnActiveSec').length > 0)
    return true;
  return listEffectiveSettings(unit, 'OnCalendar').some(({ value }) =>
    /^(minutely|hourly|(\*-\*-\* )?\*:)/i.test(value),
  );
}
