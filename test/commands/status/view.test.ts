import { expect, test } from 'vitest';
import { listNonWorkingDaemons } from '../../../src/commands/status/view.ts';
import { daemon, notRunning, unknownNode } from './support/view.ts';

test('an inactive or unready service does not work, but a finished oneshot or an unchecked one does', () => {
  const broken = [notRunning('pcsd'), daemon('pacemaker', { ready: false })];
  const daemons = [...broken, notRunning('volumes'), daemon('corosync', { ready: undefined })];
  expect(listNonWorkingDaemons({ ...unknownNode, daemons, finished: ['volumes.service'] })).toEqual(broken);
});
