/** Derives the name of a prerequisite that the file gives without one. */
import { maxPrerequisiteNameLength } from './fields-and-defaults.ts';

/** Turns any text into a valid name, or into an empty text. It leaves room for a number after a duplicate. */
export function sanitizePrerequisiteName(text: string): string {
  const name = text.replaceAll(/[^\w.-]+/g, '-').replace(/^[^A-Za-z0-9]+/, '');
  return name.slice(0, maxPrerequisiteNameLength - 5);
}

/** Names a prerequisite after its unit, so `drbd@r0.service` becomes `drbd-r0`. */
export function deriveNameFromUnit(unit: string): string {
  return sanitizePrerequisiteName(unit.replace(/\.service$/, '')) || 'unit';
}

/** Names a prerequisite after its kind and subject, so `mount: /srv/data` becomes `mount-srv-data`. */
export function deriveNameFromCondition(kind: string, value: unknown): string {
  if (kind === 'unit' && typeof value === 'string') return deriveNameFromUnit(value);
  const subject = sanitizePrerequisiteName(getPublicSubject(kind, value));
  return sanitizePrerequisiteName(`${kind}-${subject}`).replace(/-+$/, '');
}

/** Names a prerequisite after its first field, which must be the kind. */
export function deriveNameFromFields(fields: Readonly<Record<string, unknown>>): string {
  const [kind = 'unit', value] = Object.entries(fields)[0] ?? [];
  return deriveNameFromCondition(kind, value);
}

/** Every user can read names. So a name omits a command's arguments, and all of a URL except its host. */
function getPublicSubject(kind: string, value: unknown): string {
  const [first] = [value].flat();
  const text = typeof first === 'string' || typeof first === 'number' ? String(first) : '';
  if (kind === 'command') return /^(?:[\w./-]*\/)?([\w.-]+)$/.exec(text)?.[1] ?? '';
  if (kind === 'http') return text.includes('@') ? '' : (URL.parse(text)?.hostname ?? '');
  if (kind === 'device') return text.slice(text.lastIndexOf('/') + 1);
  return ['clock', 'corosync-config', 'sbd', 'peers', 'all', 'any'].includes(kind) ? '' : text;
}

/** Returns a function that hands out each name once. A name that is in use gets a number. */
export function createUniqueNameGenerator(inUse: Iterable<string>): (name: string) => string {
  const taken = new Set(inUse);
  const lastNumbers = new Map<string, number>();
  return name => {
    let number = lastNumbers.get(name) ?? 1;
    let unique = name;
    while (taken.has(unique)) {
      number += 1;
      unique = `${name}-${number}`;
    }
    lastNumbers.set(name, number);
    taken.add(unique);
    return unique;
  };
}
