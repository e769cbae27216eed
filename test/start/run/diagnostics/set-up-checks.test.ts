import { describe } from 'vitest';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import { event } from '../../support/needs.ts';
import { schedules } from '../../support/schedule.ts';
import { bringsUp } from '../../support/stories.ts';

const finding: Finding = { code: 'autostart', severity: 'warning', message: 'disabled', remedy: 'muster install' };
const starts = ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd'];

describe('the checks of the set-up', () => {
  schedules([
    {
      title: 'come after a start that waits for nothing',
      findings: () => Promise.resolve([finding]),
      comes: bringsUp('0s'),
      tells: ['finding 2.3s'],
    },
    {
      title: 'begin once the wait has lasted a second',
      findings: () => Promise.resolve([finding]),
      needs: { a: event('met 9s') },
      comes: bringsUp('9s'),
      tells: ['finding 1s'],
    },
    {
      title: 'do not hold up the start if they take their time',
      findings: ({ host }) => host.clock.sleep(2500, new AbortController().signal).then(() => [finding]),
      needs: { a: event('met 2s') },
      comes: bringsUp('2s'),
      tells: ['finding 3.5s'],
    },
    {
      title: 'leave a note if they hang',
      findings: () => new Promise(() => undefined),
      comes: [...starts, '47.3s ready 0'],
      tells: ['finding 47.3s'],
    },
    {
      title: 'leave a note if they reject',
      findings: () => Promise.reject(new Error('no')),
      comes: bringsUp('0s'),
      tells: ['finding 2.3s'],
    },
    {
      title: 'leave a note if they throw',
      findings: () => {
        throw new Error('no');
      },
      comes: bringsUp('0s'),
      tells: ['finding 2.3s'],
    },
  ]);
});
