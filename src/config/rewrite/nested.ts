/** Flattens the mappings in which other tools nest the fields of one check. */
import { kinds } from '../../kinds/spec.ts';
import { plainWord } from '../other-words.ts';
import { isFields, wordOf, type Fields } from '../plain.ts';
import { kindMeantBy, renamed, type Pair } from './keys.ts';
import { isThing } from './things.ts';

/** The keys whose mapping holds the real fields, as `wait_for: { port: 22 }` does. */
const wrappers = /^(waitfor|healthcheck|(readiness|liveness|startup)probe|tcpsocket|exec|check|stat|uri|args)$/;

/** Lifts nested fields, such as those of `tcpSocket: { port: 22 }`, to the level of the prerequisite. */
export function unwrapped(fields: Fields): Fields {
  const pairs = Object.entries(fields).flatMap(([writtenKey, value]): Pair[] => {
    const key = writtenKey.replace(/^ansible\.\w+\./, '');
    return isFields(value) ? Object.entries(liftFields(key, value)) : [[key, value]];
  });
  return Object.fromEntries(pairs);
}

const subjectKeys = ['path', 'name', 'url', 'target', 'resource', 'pool', 'host', 'cmd'];

function liftFields(key: string, value: Fields): Fields {
  const word = plainWord(key);
  if (word === 'httpget') return translateHttpGet(value);
  if (word === 'healthcheck') return unwrapped(renamed(value, 'timeout', 'tryTimeout'));
  if (word === 'dependson') return { after: Object.keys(value) };
  if (wrappers.test(word)) return unwrapped(value);

  const kind = kindMeantBy(key);
  if (isThing(key) && 'vg' in value) return value;
  if (!isThing(key) && (kind === undefined || kinds[kind].parts)) return { [key]: value };
  const subject = subjectKeys.find(candidate => Object.hasOwn(value, candidate));
  return subject === undefined ? { [key]: value } : renamed(value, subject, isThing(key) ? key : (kind ?? key));
}

function translateHttpGet({ scheme = 'http', host = '127.0.0.1', port = 80, path = '/', ...rest }: Fields): Fields {
  return { http: `${wordOf(scheme).toLowerCase()}://${wordOf(host)}:${wordOf(port)}${wordOf(path)}`, ...rest };
}
