/** Finds the kind of a prerequisite that names it in the way of another tool. */
import { formatHostAndPort } from '../../../prerequisites/shared/hosts.ts';
import { scalarToString, type PlainMapping } from '../../yaml/plain-values.ts';
import { commonPrerequisiteKeys, guessIntendedKind, isPrerequisiteKind, renameKey, type HintRemarks } from './keys.ts';
import { translateUnsupportedKind } from './unsupported-kinds.ts';
import { isFalseWord } from './wanted-state.ts';

/** Ansible calls a mount point `path`, but that kind would be met by the empty folder. */
export function renamePathToMountIfMounted(fields: PlainMapping): PlainMapping {
  const { mounted, ...rest } = fields;
  const isMounted = rest['state'] === 'mounted' || (mounted !== undefined && !isFalseWord(mounted));
  return isMounted && 'path' in rest && !('mount' in rest) ? renameKey(rest, 'path', 'mount') : fields;
}

/** Gives the fields a kind, if they name one in another way. */
export function addInferredKind(written: PlainMapping, remarks: HintRemarks): PlainMapping {
  const fields = joinHostAndPort(replaceTypeKey(written));
  if (Object.keys(fields).some(isPrerequisiteKind)) return fields;

  for (const [key, value] of Object.entries(fields)) {
    const rest = Object.fromEntries(Object.entries(fields).filter(([other]) => other !== key));
    const substitute = translateUnsupportedKind(key, scalarToString(value), remarks, rest);
    if (substitute) return substitute;
    if (key === 'host') return { ping: value, ...rest };
    const kind = commonPrerequisiteKeys.includes(key) ? undefined : guessIntendedKind(key);
    if (kind) return renameKey(fields, key, kind);
  }
  return fields;
}

/** Turns `type: mount, path: /srv` into `mount: /srv`. */
function replaceTypeKey(fields: PlainMapping): PlainMapping {
  const key = ['kind', 'type'].find(candidate => guessIntendedKind(scalarToString(fields[candidate])) !== undefined);
  const subject = ['path', 'target', 'url', 'host', 'address', 'value', 'name'].find(candidate => candidate in fields);
  if (key === undefined || subject === undefined) return fields;

  const { [key]: word, ...rest } = fields;
  const kind = guessIntendedKind(scalarToString(word)) ?? subject;
  // `path` has a `type` of its own, such as `file` or `socket`.
  const isOwnType = key === 'type' && subject === 'path' && ['path', 'unix'].includes(kind);
  return isOwnType ? fields : renameKey(rest, subject, kind);
}

/** Joins a host and a port that stand in two keys. */
function joinHostAndPort(fields: PlainMapping): PlainMapping {
  const { port, ...rest } = fields;
  if (!/^\d+$/.test(scalarToString(port))) return fields;
  const key = ['tcp', 'host', 'hostname', 'server', 'address', 'ip'].find(
    candidate => typeof rest[candidate] === 'string',
  );
  if (key === undefined)
    return Object.keys(rest).some(isPrerequisiteKind) ? fields : { tcp: `127.0.0.1:${scalarToString(port)}`, ...rest };

  const host = scalarToString(rest[key]).replace(new RegExp(`^([^:]+):${scalarToString(port)}$`), '$1');
  return renameKey({ ...rest, [key]: formatHostAndPort({ host, port: Number(port) }) }, key, 'tcp');
}
