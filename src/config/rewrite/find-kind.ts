/** Finds the kind of a prerequisite that names it in the way of another tool. */
import { hostAndPort } from '../../kinds/network.ts';
import { wordOf, type Fields } from '../plain.ts';
import { commonKeys, isKind, kindMeantBy, renamed, type Remarks } from './keys.ts';
import { fromThing } from './things.ts';
import { isOff } from './wanted-state.ts';

/** Ansible calls a mount point `path`, but that kind would be met by the empty folder. */
export function asMountPoint(fields: Fields): Fields {
  const { mounted, ...rest } = fields;
  const isMounted = rest['state'] === 'mounted' || (mounted !== undefined && !isOff(mounted));
  return isMounted && 'path' in rest && !('mount' in rest) ? renamed(rest, 'path', 'mount') : fields;
}

/** Gives the fields a kind, if they name one in another way. */
export function withKind(written: Fields, remarks: Remarks): Fields {
  const fields = joinHostAndPort(replaceTypeKey(written));
  if (Object.keys(fields).some(isKind)) return fields;

  for (const [key, value] of Object.entries(fields)) {
    const rest = Object.fromEntries(Object.entries(fields).filter(([other]) => other !== key));
    const substitute = fromThing(key, wordOf(value), remarks, rest);
    if (substitute) return substitute;
    if (key === 'host') return { ping: value, ...rest };
    const kind = commonKeys.includes(key) ? undefined : kindMeantBy(key);
    if (kind) return renamed(fields, key, kind);
  }
  return fields;
}

/** Turns `type: mount, path: /srv` into `mount: /srv`. */
function replaceTypeKey(fields: Fields): Fields {
  const key = ['kind', 'type'].find(candidate => kindMeantBy(wordOf(fields[candidate])) !== undefined);
  const subject = ['path', 'target', 'url', 'host', 'address', 'value', 'name'].find(candidate => candidate in fields);
  if (key === undefined || subject === undefined) return fields;

  const { [key]: word, ...rest } = fields;
  const kind = kindMeantBy(wordOf(word)) ?? subject;
  // `path` has a `type` of its own, such as `file` or `socket`.
  const isOwnType = key === 'type' && subject === 'path' && ['path', 'unix'].includes(kind);
  return isOwnType ? fields : renamed(rest, subject, kind);
}

/** Joins a host and a port that stand in two keys. */
function joinHostAndPort(fields: Fields): Fields {
  const { port, ...rest } = fields;
  if (!/^\d+$/.test(wordOf(port))) return fields;
  const key = ['tcp', 'host', 'hostname', 'server', 'address', 'ip'].find(
    candidate => typeof rest[candidate] === 'string',
  );
  if (key === undefined) return Object.keys(rest).some(isKind) ? fields : { tcp: `127.0.0.1:${wordOf(port)}`, ...rest };

  const host = wordOf(rest[key]).replace(new RegExp(`^([^:]+):${wordOf(port)}$`), '$1');
  return renamed({ ...rest, [key]: hostAndPort({ host, port: Number(port) }) }, key, 'tcp');
}
