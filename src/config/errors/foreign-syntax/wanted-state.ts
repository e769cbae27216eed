/** Translates the keys of other tools that say which state is wanted, or what happens without it. */
import { scalarToString, type PlainMapping, type PlainValue } from '../../yaml/plain-values.ts';
import { normalizeKeySpelling } from '../key-synonyms.ts';
import type { HintRemarks } from './keys.ts';

export const isFalseWord = (value: PlainValue | undefined): boolean => /^(false|no|off)$/i.test(scalarToString(value));

const retryKeyPattern =
  /^(retries|tries|attempts|maxattempts|(failure|success)threshold|startperiod|initialdelay(seconds)?)$/;

const unitKeys = ['unit', 'service', 'systemd', 'daemon'];

export function translateForeignStateFields(fields: PlainMapping, remarks: HintRemarks): PlainMapping {
  const pairs = Object.entries(fields).flatMap(([key, value]): [string, PlainValue][] => {
    const word = normalizeKeySpelling(key);
    if (retryKeyPattern.test(word))
      remarks.add(
        `\`${key}\` is not needed, because muster checks until it is met, or with \`required: false\` until \`timeout\``,
      );
    if (word === 'state' && value === 'started' && unitKeys.some(unitKey => unitKey in fields)) {
      remarks.add('to wait for the unit without starting it, leave out `start`');
      return [['start', true]];
    }
    if (retryKeyPattern.test(word) || /^(become|register|changedwhen)$/.test(word)) return [];
    return Object.entries(translateToRequiredField(word, value) ?? translateState(word, value) ?? { [key]: value });
  });
  return Object.fromEntries(pairs);
}

/** Translates `on_timeout: continue`, `optional: true` and the like into `required`. */
export function translateToRequiredField(word: string, value: PlainValue): PlainMapping | undefined {
  if (/^(optional|ignoreerrors?|ignorefailures?|continueon\w+|allowfailure|nofail)$/.test(word))
    return { required: isFalseWord(value) };
  if (!/^on(timeout|failure|fail|error)$/.test(word)) return undefined;
  if (/^(continue|ignore|skip|warn|proceed|start)$/.test(scalarToString(value))) return { required: false };
  return /^(fail|abort|stop|wait|block)$/.test(scalarToString(value)) ? { required: true } : undefined;
}

const states: Readonly<Record<string, PlainMapping>> = {
  started: {},
  running: {},
  present: {},
  mounted: {},
  up: {},
  stopped: { state: 'inactive' },
  absent: { absent: true },
  service_started: {},
  service_healthy: {},
  service_completed_successfully: { state: 'finished' },
};

function translateState(word: string, value: PlainValue): PlainMapping | undefined {
  const text = scalarToString(value);
  if (word === 'state' || word === 'condition') return Object.hasOwn(states, text) ? states[text] : undefined;
  if (word === 'timeout' && /^(infinity|infinite|never|none|forever|0|-1)$/.test(text)) return {};
  if (!/^(true|false|yes|no)$/.test(text)) return undefined;
  if (!isFalseWord(value))
    return /^(exists|running|enabled|active|up|carrier|reachable|resolvable|listening)$/.test(word) ? {} : undefined;
  if (word === 'running') return states['stopped'];
  return word === 'exists' ? states['absent'] : undefined;
}
