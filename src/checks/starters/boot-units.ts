/** Reads from the disk which units a boot starts, and their commands. systemd itself knows no line numbers. */
import { isOfMuster } from '../../gate/units.ts';
import { isUnitName } from '../../systemd/unit-name.ts';
import { dropInsIn, foldersOf, pathsIn, placedSettings, type PlacedSetting } from '../../systemd/unit-text.ts';
import type { Reader } from './reader.ts';

export interface SavedUnit {
  readonly name: string;
  readonly settings: readonly PlacedSetting[];
}

interface Dependency {
  readonly from: string;
  readonly to: string;
  /** `systemctl disable` removes only a `link`, which is one below /etc. */
  readonly by: 'link' | 'trigger' | 'other';
}

export interface BootUnits {
  readonly units: ReadonlyMap<string, SavedUnit>;
  readonly dependencies: readonly Dependency[];
}

/** Maps the names in the unit folders to their paths. */
export type UnitPaths = ReadonlyMap<string, string>;

const maxUnits = 5000;

export async function readBootUnits(paths: UnitPaths, reader: Reader): Promise<BootUnits> {
  const units = new Map<string, SavedUnit>();
  const dependencies: Dependency[] = [];
  const names = new Set(['default.target', 'multi-user.target', 'graphical.target', 'timers.target']);
  for (const name of names) {
    const unit = await readSavedUnit(name, paths, reader);
    if (!unit || units.size >= maxUnits) continue;
    units.set(name, unit);
    for (const dependency of await readDependencies(unit, paths, reader)) {
      dependencies.push(dependency);
      names.add(dependency.to);
    }
  }
  return { units, dependencies };
}

function foldersNamed(names: readonly string[], paths: UnitPaths): string[] {
  return names.filter(name => paths.has(name)).flatMap(name => foldersOf('system').map(folder => `${folder}/${name}`));
}

/** Returns undefined for a masked unit, and for muster's own. A generated unit has only its drop-ins. */
export async function readSavedUnit(name: string, paths: UnitPaths, reader: Reader): Promise<SavedUnit | undefined> {
  if (isOfMuster(name) || !isUnitName(name)) return undefined;
  const template = name.replace(/@.*\./, '@.');
  const path = paths.get(name) ?? paths.get(template);
  if (path !== undefined && !(await reader.read(path))) return undefined;

  const instance = /@(.*)\./.exec(name)?.[1] ?? '';
  const dropIns = await dropInsIn(foldersNamed([`${name}.d`, `${template}.d`], paths), reader);
  const settings: PlacedSetting[][] = [];
  for (const file of [path ?? [], dropIns].flat())
    settings.push(placedSettings(file, ((await reader.read(file)) ?? '').replaceAll(/%i/gi, instance)));
  return { name, settings: settings.flat() };
}

/** Returns the lines that count for these keys. An empty value clears the earlier ones. */
export function settingsOf({ settings }: SavedUnit, ...keys: string[]): PlacedSetting[] {
  return keys.flatMap(key => {
    const all = settings.filter(setting => setting.key === key);
    return all.slice(all.findLastIndex(({ value }) => value === '') + 1);
  });
}

/** Returns the units that the settings of this one pull in. */
export function unitsNamedBy(unit: SavedUnit): string[] {
  return settingsOf(unit, 'Wants', 'Requires', 'BindsTo', 'Upholds', 'OnSuccess').flatMap(({ value }) =>
    value.split(/\s+/),
  );
}

async function readDependencies(unit: SavedUnit, paths: UnitPaths, reader: Reader): Promise<Dependency[]> {
  const from = unit.name;
  const links = await pathsIn(foldersNamed([`${from}.wants`, `${from}.requires`, `${from}.upholds`], paths), reader);
  const triggered = settingsOf(unit, 'Unit').at(-1)?.value ?? from.replace(/\w+$/, 'service');
  return [
    ...[...links].map(([to, path]): Dependency => ({ from, to, by: path.startsWith('/etc/') ? 'link' : 'other' })),
    ...unitsNamedBy(unit).map((to): Dependency => ({ from, to, by: 'other' })),
    ...(triggersAfterBoot(unit) ? [{ from, to: triggered, by: 'trigger' } as const] : []),
  ];
}

/** A timer counts if it follows the boot or runs each hour. A nightly job that restarts the cluster is no start script. */
function triggersAfterBoot(unit: SavedUnit): boolean {
  if (unit.name.endsWith('.path') || settingsOf(unit, 'OnBootSec', 'OnStartupSec', 'OnActiveSec').length > 0)
    return true;
  return settingsOf(unit, 'OnCalendar').some(({ value }) => /^(minutely|hourly|(\*-\*-\* )?\*:)/i.test(value));
}
