/** pacemaker restarts before it has first joined, and joins only after its first `readyTimeout`. */
import { expect } from 'vitest';
import { hasState, onBoth, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Check, type Step } from '../../lab/support/beside-enable/life.ts';
import { afterCluster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { countStarts } from '../../lab/support/journal.ts';

/** Such a service is never ready, so its failure shows how far the verification has come. */
const failsAfter = (unit: string, time: string): string =>
  `{ unit: ${unit}, required: false, ready: { path: /run/never }, readyTimeout: ${time} }`;
const untilFailureOf = (unit: string): Step =>
  withMuster(until(`journalctl -b -u muster | grep -q "${unit}.service: failed"`));

const config = `version: 1
stack: { onFailure: stop }
services:
  - corosync
  - { unit: pacemaker, ready: { path: /run/joined }, readyTimeout: 25s }
  - ${failsAfter('halfway', '13s')}
  - ${failsAfter('overdue', '27s')}
`;

const restartsOnce = onBoth(async (node, which) =>
  expect(await countStarts(node, 'pacemaker.service'), `starts of pacemaker ${which}`).toBe(2),
);
const neverFails: Check = async muster =>
  expect(await muster.execChecked(['journalctl', '-b', '-u', 'muster'])).not.toContain('pacemaker.service: failed');

compareBesideEnable([
  {
    ...onDummies,
    title: 'pacemaker restarts before its first join',
    config,
    site: { 'halfway.service': afterCluster(), 'overdue.service': afterCluster() },
    events: [
      { title: 'onFailure: stop spares it after a restart by hand', restart: 'systemctl restart pacemaker' },
      { title: 'also after a crash', restart: 'systemctl kill -s KILL pacemaker' },
    ].map(({ title, restart }) => ({
      title,
      steps: [
        boot,
        waitFor('overdue.service'),
        untilFailureOf('halfway'),
        restart,
        untilFailureOf('overdue'),
        'touch /run/joined',
      ],
      wanted: 'up',
      checks: [hasState('muster.service', 'active'), startsOnce('corosync.service'), restartsOnce, neverFails],
    })),
  },
]);
