import { expect, test } from 'vitest';
import { findBreaches } from './laws.ts';

const action = (text: string, at = 0): string => `begin|${text}|${at}\nend|${text}|${at}`;
const starts = [action('provide san'), 'ran|corosync', 'ran|pacemaker', 'ran|import'];

function restWithout(...down: string[]): string {
  const units = ['corosync', 'pacemaker', 'app', 'db', 'shop', 'web', 'needer'];
  return `rest|${units.map(unit => `${unit}=${down.includes(unit) ? 'inactive' : 'active'}`).join(' ')}`;
}

test.each([
  ['a plain start', [...starts, restWithout()]],
  ['a stop through a requirement', [action('stop db'), ...starts, restWithout('db', 'shop')]],
  ['a failure that is reset', [...starts, action('stop app'), action('start app'), 'reset|app', restWithout('app')]],
  [
    'a lost stop right after a killed watcher',
    [action('kill watcher'), action('stop app', 900), ...starts, restWithout()],
  ],
])('%s breaks no law', (_, lines) => {
  expect(findBreaches(lines.join('\n'))).toEqual([]);
});

test.each([
  ['app is inactive', [...starts, action('stop app'), action('start app'), restWithout('app')]],
  ['shop is active', [action('stop db'), ...starts, restWithout('db')]],
  ['app is active', [action('kill watcher'), action('stop app', 1100), ...starts, restWithout()]],
  ['pacemaker is active', [action('kill gate'), action('stop cluster'), ...starts, restWithout()]],
  ['needer is inactive', [action('stop cluster'), action('start cluster'), ...starts, restWithout('needer')]],
  ['has not started', [action('start pacemaker'), 'unheard|pacemaker', ...starts, restWithout()]],
  ['corosync is alone', [action('stop pacemaker'), action('provide san'), restWithout('pacemaker')]],
  ['stays queued', ['stuck|systemctl start pacemaker']],
  ['before the SAN', ['ran|corosync', ...starts, restWithout()]],
  ['before pacemaker', ['ran|shop', ...starts, restWithout()]],
  ['import has run 2 times', [...starts, 'ran|import', restWithout()]],
  ['route has run again', ['ran|route', 'ran|route', ...starts, restWithout()]],
  ['has not reached its end', starts],
])('finds the breach "%s"', (words, lines) => {
  expect(findBreaches(lines.join('\n'))).toEqual([expect.stringContaining(words)]);
});

test.each([
  ['a stop of the running corosync', false, ['ran|corosync', action('stop corosync')]],
  ['a stop before its start', true, [action('stop corosync')]],
  ['a stop of pacemaker', true, ['ran|corosync', action('stop pacemaker')]],
])('a second run of route after %s is a breach: %s', (_, isBreach, lines) => {
  const trace = ['ran|route', action('provide san'), ...lines, action('start cluster'), 'ran|route', restWithout()];
  expect(findBreaches(trace.join('\n')).join().includes('route has run again')).toBe(isBreach);
});
