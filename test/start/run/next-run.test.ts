/** A run ends at 300 s with corosync alone, and the next run has to start the cluster. Somebody acts around that time. */
import { expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, runRepeatedly, sync, type Boot } from '../gate/support/boot.ts';

const maintenance: VirtualUnit = { name: 'maintenance.service', type: 'simple', conflicts: [pacemaker] };

function bootSlowly(stack = '{}'): Promise<Boot> {
  return boot({
    file: `version: 1\nservices: [corosync, sync, pacemaker]\nstack: ${stack}`,
    enabled: [sync],
    units: [maintenance],
    gated: [sync.name],
    daemons: { corosync: { stopTakes: 3000 } },
  });
}

async function readEnd(node: Boot): Promise<[code: number | undefined, active: readonly string[]]> {
  const code = (await runRepeatedly(node)).at(-1);
  await node.pass(400_000);
  return [code, node.world.systemd.activeUnits([corosync, pacemaker])];
}

type Command = [time: number, verb: 'start' | 'stop', ...units: string[]];
const up = [0, [corosync, pacemaker]];
const down = [3, []];

test.for<[event: string, end: unknown, ...Command[]]>([
  ['a stop of pacemaker before the end', down, [100_000, 'stop', pacemaker]],
  ['a stop of pacemaker between the runs', down, [304_200, 'stop', pacemaker]],
  ['a stop of corosync between the runs', down, [304_200, 'stop', corosync]],
  ['a stop of pacemaker in the next run', down, [350_000, 'stop', pacemaker]],
  ['a stop and a start of corosync', up, [100_000, 'stop', corosync], [110_000, 'start', corosync]],
  ['a stop and a start while corosync stops', up, [301_500, 'stop', pacemaker, corosync], [302_400, 'start', corosync]],
  ['a conflict that ends in time', up, [200_000, 'start', maintenance.name], [350_000, 'stop', maintenance.name]],
  ['a conflict that stays', down, [200_000, 'start', maintenance.name]],
])('%s gives %j', async ([, end, ...commands]) => {
  const node = await bootSlowly();
  for (const command of commands) node.systemctl(...command);
  expect(await readEnd(node)).toEqual(end);
});

test.for([true, false])('a stop during the diagnosis counts too (stopLoneCorosync: %s)', async stops => {
  const node = await bootSlowly(`{ stopLoneCorosync: ${stops} }`);
  const { commands, clock } = node.world.ports;
  const run = commands.run.bind(commands);
  let hasStopped = false;
  vi.spyOn(commands, 'run').mockImplementation(async (argv, options) => {
    if (argv[0] === 'df' && clock.now() > 300_000 && !hasStopped) {
      hasStopped = true;
      node.systemctl(clock.now() + 3500, 'stop', pacemaker, corosync);
      await clock.sleep(4500, new AbortController().signal);
    }
    return run(argv, options);
  });
  expect([await readEnd(node), hasStopped]).toEqual([down, true]);
});
