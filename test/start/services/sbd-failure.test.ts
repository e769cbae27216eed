import { expect, test } from 'vitest';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { play } from '../support/schedule.ts';
import type { World } from '../support/world.ts';

const exits: VirtualUnit = { name: 'sbd.service', starts: [{ takes: 1000, ends: { exitStatus: 1 } }] };
const hangs: VirtualUnit = { name: 'sbd.service', starts: [{ takes: Infinity }], timeoutStart: 90_000 };
const dump = (msgwait: number): string => `Timeout (loop)     : 1\nTimeout (msgwait)  : ${msgwait}\n`;
const delayed = (msgwait: number) => (world: World) => {
  world.host.files.put('/etc/default/sbd', { text: 'SBD_DEVICE=/dev/sdx\nSBD_DELAY_START=yes\n' });
  world.host.commands.answer(['sbd', '-d', '/dev/sdx', 'dump'], { stdout: dump(msgwait) });
};
const logs = (line: string) => (world: World) => void (world.journal = line);

test.each([
  ['has a fencing message', exits, logs('Found fencing message - aborting start-up. Manual intervention required!'), 1],
  ['lacks its disk, which may still come', exits, logs('No devices were available at start-up'), 3],
  ['sleeps longer than systemd lets it', hangs, delayed(120), 1],
  ['has timed out for another reason', hangs, delayed(10), 3],
])('an sbd that %s', async (title, sbd, arrange, attempts) => {
  const { told, result } = await play({
    title,
    comes: [],
    units: [sbd],
    daemons: { pacemaker: { requires: ['corosync.service', sbd.name], after: ['corosync.service', sbd.name] } },
    service: { attempts: 3 },
    earlier: async world => {
      await world.host.files.remove('/etc/sysconfig/sbd');
      arrange(world);
    },
  });
  expect(told.filter(line => line.startsWith('service-attempt-ended pacemaker'))).toHaveLength(attempts);
  expect(result.outcome).toBe('failed');
});
