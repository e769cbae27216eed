/** The attempts of muster.service: the first ends for what is broken, so that the boot completes; later ones wait until it is mended. */
import { describe } from 'vitest';
import { event, unit } from '../../support/needs.ts';
import { schedules } from '../../support/schedule.ts';
import { bringsUp, onlyPcsd } from '../../support/stories.ts';

const byItself = /; muster\.service keeps trying by itself until it works$/;

describe('a required prerequisite that is broken at boot', () => {
  schedules([
    {
      title: 'ends the first invocation at once, so that systemd restarts muster',
      attempt: 1,
      needs: { a: unit('broken') },
      comes: onlyPcsd('0s', 'broken 124'),
      says: /^prerequisite a is broken: a\.service exited/,
      advises: byItself,
    },
    {
      title: 'is waited for in a later invocation, which starts the cluster once it is repaired',
      attempt: 2,
      needs: { a: unit('broken, met 40s') },
      deadline: '60s',
      comes: bringsUp('40s'),
      neverTells: ['prerequisite-broken'],
    },
    {
      title: 'is late at the deadline of a later invocation',
      attempt: 3,
      needs: { a: unit('broken') },
      deadline: '600s',
      comes: onlyPcsd('600s', 'late 124'),
      says: /^prerequisite a is still not met: a\.service exited/,
      advises: byItself,
    },
    {
      title: 'by hand ends the run, and the remedy goes on to the cluster',
      needs: { a: unit('broken') },
      comes: onlyPcsd('0s', 'broken 4'),
      advises: /; then: muster up$/,
    },
  ]);
});

describe('the timeout of a required prerequisite', () => {
  schedules([
    {
      title: 'ends the first invocation',
      attempt: 1,
      needs: { a: event('met 30s', { timeout: '5s' }) },
      deadline: '60s',
      comes: onlyPcsd('5s', 'late 124'),
    },
    {
      title: 'does not end a later invocation, which no longer delays the boot',
      attempt: 2,
      needs: { a: event('met 30s', { timeout: '5s' }) },
      deadline: '60s',
      comes: bringsUp('30s'),
    },
  ]);
});

describe('a deadline of seconds', () => {
  const needs = { a: event('met 30s') };
  schedules([
    { title: 'ends the first invocation', attempt: 1, needs, deadline: '2s', comes: onlyPcsd('2s', 'late 124') },
    { title: 'is extended in later invocations', attempt: 2, needs, deadline: '2s', comes: bringsUp('30s') },
  ]);
});

describe('a failure that no prerequisite causes ends the restarts of muster.service', () => {
  schedules([
    {
      title: 'a masked daemon',
      attempt: 2,
      needs: { a: unit('broken') },
      daemons: { pacemaker: { loadState: 'masked' } },
      comes: onlyPcsd('0s', 'broken 4'),
      says: /^pacemaker\.service is masked/,
    },
    {
      title: 'nocluster',
      attempt: 2,
      needs: { a: unit('broken') },
      cmdline: 'quiet nocluster',
      comes: onlyPcsd('0s', 'held 3'),
    },
  ]);
});

describe('a later invocation that finds the start jobs of an earlier one', () => {
  const starting = { initially: 'starting', starts: [{ takes: 1000 }] } as const;
  schedules([
    {
      title: 'leaves no corosync alone when pacemaker fails',
      attempt: 2,
      daemons: {
        corosync: starting,
        pacemaker: { initially: 'starting', starts: [{ takes: 100, ends: { exitStatus: 1 } }] },
      },
      service: { attempts: 1 },
      comes: ['0s start corosync', '1s start pacemaker', '1.1s stop corosync', '1.1s start pcsd', '2.8s failed 1'],
    },
  ]);
});
