/** Checks and builds unit names by systemd's own rules (systemd.unit(5), systemd-escape(1)). */

export const unitTypes = [
  'service',
  'socket',
  'target',
  'mount',
  'automount',
  'swap',
  'device',
  'path',
  'timer',
  'slice',
  'scope',
] as const;
type UnitType = (typeof unitTypes)[number];

const maxNameLength = 255;

/** Returns the part after the last dot, or undefined if that is not a unit type. */
export function parseUnitType(name: string): UnitType | undefined {
  const suffix = name.slice(name.lastIndexOf('.') + 1);
  return name.includes('.') ? unitTypes.find(type => type === suffix) : undefined;
}

/** Adds `.service` to a name without a unit type, as systemctl does. */
export function addDefaultUnitSuffix(name: string): string {
  return parseUnitType(name) ? name : `${name}.service`;
}

/**
 * Checks whether a name, including its suffix such as `.service`, is a valid unit name. One invalid name makes
 * systemd's ListUnitsByNames call fail for the whole list.
 */
export function isUnitName(name: string): boolean {
  const prefix = name.slice(0, name.lastIndexOf('.'));
  // The instance begins after the first `@`, and may contain more of them.
  const hasValidPrefix = /^[\w:.\\-]+(@[\w:.\\@-]+)?$/.test(prefix);
  return hasValidPrefix && parseUnitType(name) !== undefined && name.length <= maxNameLength;
}

/**
 * Removes doubled and trailing slashes and `.` parts. Returns undefined for a path that is not absolute or has `..` in
 * it.
 */
export function simplifyPath(path: string): string | undefined {
  if (!path.startsWith('/') || path.includes('\0')) return undefined;
  const parts = path.split('/').filter(part => part !== '' && part !== '.');
  return parts.includes('..') ? undefined : `/${parts.join('/')}`;
}

/**
 * Returns the .mount unit of a simplified path, or undefined if the name would be too long. `/srv/data` gives
 * `srv-data.mount`.
 */
export function mountUnitName(path: string): string | undefined {
  return nameFromPath(path, 'mount');
}

/**
 * Returns the .device unit of a simplified path, or undefined if the name would be too long. `/dev/sda` gives
 * `dev-sda.device`.
 */
export function deviceUnitName(path: string): string | undefined {
  return nameFromPath(path, 'device');
}

/** Returns the path that a .device or .mount unit stands for. */
export function unitNameToPath(name: string): string {
  const prefix = name.slice(0, name.lastIndexOf('.'));
  const path = prefix === '-' ? '/' : `/${prefix.replaceAll('-', '/')}`;
  return path.replaceAll(/(\\x[0-9a-f]{2})+/g, run => Buffer.from(run.replaceAll('\\x', ''), 'hex').toString());
}

function nameFromPath(path: string, type: UnitType): string | undefined {
  const escaped = path.slice(1).replace(/^\.|[^\w:./]/gu, character => escapeAsHex(character, '\\x'));
  const name = `${path === '/' ? '-' : escaped.replaceAll('/', '-')}.${type}`;
  return name.length <= maxNameLength ? name : undefined;
}

/** Returns the D-Bus object path of a unit, as sd_bus_path_encode() makes it. */
export function unitBusObjectPath(name: string): string {
  return `/org/freedesktop/systemd1/unit/${name.replace(/^\d|[^A-Za-z0-9]/gu, character => escapeAsHex(character, '_'))}`;
}

/** Escapes a character by writing each of its UTF-8 bytes as `prefix` and two hex digits, as in `\x2d`. */
function escapeAsHex(character: string, prefix: string): string {
  return Buffer.from(character).toString('hex').replace(/../g, `${prefix}$&`);
}
