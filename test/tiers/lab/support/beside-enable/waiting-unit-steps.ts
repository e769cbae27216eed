/** Steps and checks for the events of waiting units. */
import { expect } from 'vitest';
import { withMuster, type Check, type Step } from './life.ts';
import { oneshot } from './unit-texts.ts';

export const until = (condition: string): string => `until ${condition}; do sleep 0.2; done`;
export const isIn = (unit: string, state: string): string =>
  until(`[ "$(systemctl show -P ActiveState ${unit})" = ${state} ]`);
export const afterCluster = (...lines: string[]): string => oneshot({ unit: ['After=pacemaker.service', ...lines] });
export const killMuster = withMuster('systemctl kill -s KILL muster');
export const musterHasEnded = withMuster(until('! systemctl -q is-active muster-fallback'));
export const withEnable =
  (...words: string[]): Step =>
  async (node, way) =>
    way === 'enable' && (await node.systemctl(...words));

/** An older systemd cannot show a second stop, so the administrator has to make up for it. */
export const beforeSystemd249 = (script: string): Step =>
  withMuster(`set -- $(systemctl --version); [ "$2" -ge 249 ] || { ${script}; }`);

export function statusSays(text: string | RegExp, ...options: string[]): Check {
  return async muster =>
    expect((await muster.muster(['status', ...options])).stdout.replaceAll(/\s+/g, ' ')).toMatch(text);
}
export const warnsOfNoUnit: Check = async muster =>
  expect((await muster.muster(['status', '--check'])).stdout).not.toContain('did not come up');

export const startWithoutMuster: readonly Step[] = [
  withMuster('systemctl stop muster'),
  musterHasEnded,
  'systemctl start pacemaker',
];
