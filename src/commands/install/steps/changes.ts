/**
 * Words the output of `muster install` and `muster uninstall`: `write FILE` for a planned change, and `wrote FILE` for
 * a finished one.
 */
import { formatCount, joinNames } from '../../../lib/text/phrasing.ts';

const pastTense = {
  write: 'wrote',
  remove: 'removed',
  restore: 'restored',
  enable: 'enabled',
  disable: 'disabled',
  record: 'recorded',
  delete: 'deleted',
  reload: 'reloaded',
  try: 'tried',
};

export interface InstallChange {
  readonly verb: keyof typeof pastTense;
  /** The thing that changes: a path, a unit or a short description. */
  readonly object: string;
  /**
   * The text that follows the verb and object in the printed line, such as `, because …`. It includes its leading space
   * or comma.
   */
  readonly rest?: string;
  /**
   * True if the change affects the administrator's own files or units. The summary then prints it in full instead of
   * grouping it with others.
   */
  readonly isNotable?: boolean;
}

export function describePlannedChange({ verb, object, rest = '' }: InstallChange): string {
  return `${verb} ${object}${rest}`;
}

export function describeFinishedChange({ verb, object, rest = '' }: InstallChange): string {
  return `${pastTense[verb]} ${object}${rest}`;
}

/**
 * Summarises an installation with one line each for the files written, files removed, units enabled and units disabled.
 * Changes marked `isNotable` get their own lines.
 */
export function summariseChanges(changes: readonly InstallChange[]): string[] {
  const usual = changes.filter(({ isNotable }) => !isNotable);
  const line = (verb: InstallChange['verb'], describe: (objects: string[]) => string): string[] => {
    const objects = usual.filter(change => change.verb === verb).map(({ object }) => object);
    return objects.length === 0 ? [] : [`${pastTense[verb]} ${describe(objects)}`];
  };

  return [
    ...line('write', describeFiles),
    ...line('remove', describeFiles),
    ...line('enable', describeUnits),
    ...line('disable', describeUnits),
    ...changes.filter(({ isNotable }) => isNotable).map(describeFinishedChange),
  ];
}

function describeFiles(paths: readonly string[]): string {
  if (paths.length <= 2) return joinNames(paths);
  const folders = new Set(paths.map(path => path.split('/', 3).join('/')));
  return `${formatCount(paths.length, 'file')} under ${joinNames([...folders])}`;
}

function describeUnits(units: readonly string[]): string {
  const helpers = units.filter(unit => unit.startsWith('muster-'));
  if (helpers.length <= 1) return joinNames(units);
  return joinNames([...units.filter(unit => !helpers.includes(unit)), `${helpers.length} helper units of muster`]);
}
