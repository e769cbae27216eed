/** Flattens the mappings in which other tools nest the fields of one check. */
import { prerequisiteKinds } from '../../../prerequisites/spec.ts';
import { isPlainMapping, scalarToString, type PlainMapping } from '../../yaml/plain-values.ts';
import { normalizeKeySpelling } from '../key-synonyms.ts';
import { guessIntendedKind, renameKey, type KeyValuePair } from './keys.ts';
import { hasSubstituteKind } from './unsupported-kinds.ts';

/** The keys whose mapping holds the real fields, as `wait_for: { port: 22 }` does. */
const wrappers = /^(waitfor|healthcheck|(readiness|liveness|startup)probe|tcpsocket|exec|check|stat|uri|args)$/;

/** Lifts nested fields, such as those of `tcpSocket: { port: 22 }`, to the level of the prerequisite. */
export function flattenNestedFields(fields: PlainMapping): PlainMapping {
  const pairs = Object.entries(fields).flatMap(([writtenKey, value]): KeyValuePair[] => {
    const key = writtenKey.replace(/^ansible\.\w+\./, '');
    return isPlainMapping(value) ? Object.entries(liftFields(key, value)) : [[key, value]];
  });
  return Object.fromEntries(pairs);
}

const subjectKeys = ['path', 'name', 'url', 'target', 'resource', 'pool', 'host', 'cmd'];

function liftFields(key: string, value: PlainMapping): PlainMapping {
  const word = normalizeKeySpelling(key);
  if (word === 'httpget') return translateHttpGet(value);
  if (word === 'healthcheck') return flattenNestedFields(renameKey(value, 'timeout', 'tryTimeout'));
  if (word === 'dependson') return { after: Object.keys(value) };
  if (wrappers.test(word)) return flattenNestedFields(value);

  const kind = guessIntendedKind(key);
  if (hasSubstituteKind(key) && 'vg' in value) return value;
  if (!hasSubstituteKind(key) && (kind === undefined || prerequisiteKinds[kind].parts)) return { [key]: value };
  const subject = subjectKeys.find(candidate => Object.hasOwn(value, candidate));
  return subject === undefined
    ? { [key]: value }
    : renameKey(value, subject, hasSubstituteKind(key) ? key : (kind ?? key));
}

function translateHttpGet({
  scheme = 'http',
  host = '127.0.0.1',
  port = 80,
  path = '/',
  ...rest
}: PlainMapping): PlainMapping {
  return {
    http: `${scalarToString(scheme).toLowerCase()}://${scalarToString(host)}:${scalarToString(port)}${scalarToString(path)}`,
    ...rest,
  };
}
