import { expect, it } from 'vitest';
import { assessNodeHealth } from '../../../../../src/commands/status/output/nagios.ts';
import type { StatusView } from '../../../../../src/commands/status/view.ts';
import { daemon, fullDisk, notRunning, stoppedResource, workingNode } from '../../support/view.ts';

const cluster = { quorate: true, waitForAll: null, dc: 'beta', standby: null, maintenance: null };
const withoutPcsd = [daemon('corosync'), daemon('pacemaker'), notRunning('pcsd')];

it.each<[string, Partial<StatusView>, string]>([
  ['adds the cluster where all is well', {}, 'READY: every service works; quorate; DC beta'],
  ['has only the effect of a full disk', { obstacles: [fullDisk] }, 'READY, but /var is full'],
  [
    'says why a resource runs nowhere',
    { obstacles: [stoppedResource] },
    'READY, but db runs nowhere; db failed to start on n1',
  ],
  [
    'keeps to the effects where a service is down as well',
    { obstacles: [stoppedResource], daemons: withoutPcsd },
    'NOT WORKING: pcsd is inactive; db runs nowhere',
  ],
  [
    'names what does not work in a boot without a run',
    { report: undefined, daemons: withoutPcsd },
    'NO RUN: muster.service was not started; not working: pcsd.service',
  ],
])('the text for monitoring %s', (_, changes, text) => {
  expect(assessNodeHealth({ ...workingNode, cluster, ...changes }).text).toBe(text);
});
