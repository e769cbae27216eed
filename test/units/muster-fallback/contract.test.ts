/** muster and its fallback share files and rules. Here the real code of one side writes, and that of the other reads. */
import { readdirSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { corosync } from '../../../src/cluster/unit-names.ts';
import { unitFileTemplates } from '../../../src/commands/install/embedded/texts.ts';
import type { CommandContext } from '../../../src/commands/shared/command-context.ts';
import { acquireRunLock } from '../../../src/commands/shared/lock.ts';
import { preventOneshotRerun } from '../../../src/start/gate/parking/finished-oneshots.ts';
import {
  readParkedUnits,
  writeParkedList,
  writeParkedListAndUnparkFlag,
  type ParkedUnit,
  type ParkedUnitRole,
} from '../../../src/start/gate/parking/parked-list.ts';
import { unparkTimeoutMs } from '../../../src/start/gate/parking/pending-starts.ts';
import { writeBootWaitRecord } from '../../../src/start/gate/wait-record.ts';
import type { HeartbeatStatus } from '../../../src/system/heartbeat-file.ts';
import { hostFiles } from '../../../src/system/host/files/files.ts';
import { acquireLock } from '../../../src/system/host/lock.ts';
import { musterRunFolder, startRequestedTarget, unparkUnit } from '../../../src/system/muster-units.ts';
import type { Ports } from '../../../src/system/ports.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { boot } from '../../start/gate/support/boot.ts';
import type { Run } from './support/machine.ts';
import { configure, filesOf, portsOf } from './support/muster-side.ts';
import {
  active,
  clusterRuns,
  daemons,
  ended,
  escapedMount,
  fallBack,
  gateJob,
  writeHeartbeat,
  idleNode,
  list,
  musterEnds,
  musterExits,
  musterRuns,
  openedAt,
  parkedNode,
  queued,
  waitingNode,
} from './support/scenes.ts';

describe('the drop-ins', () => {
  test('pass fallback: hold to the script', () => {
    const node = parkedNode();
    configure(node, 'fallback: hold');
    expect(fallBack(node)).toMatchObject({ status: 1, started: [] });
  });

  test('tell that corosync is the whole cluster', () => {
    const node = idleNode();
    configure(node, 'services: [corosync]', unparkUnit);
    list(node, ['app.service needs']);
    node.set(corosync, queued);
    expect(node.run('unpark').started).toEqual(['app.service']);
  });
});

test('the lock leaves the services of the file to a `muster up` by hand, for as long as its process lives', async () => {
  const node = parkedNode('agent.service own');
  clusterRuns(node);
  const system = {
    identity: () => ({ pid: 4711, trigger: 'manual' }),
    lock: (path: string, holder: string) => acquireLock(node.root + path, holder),
    onHeartbeatRequest: () => () => undefined,
  };
  const caller = { system, runtime: musterRunFolder, host: { clock: createVirtualClock(), files: hostFiles } };
  const lock = await acquireRunLock(caller as unknown as CommandContext, 'up');
  onTestFinished(() => lock.release());
  node.write('/proc/4711/stat', '');
  expect(node.run('unpark').started).toEqual([]);
  node.remove('/proc/4711');
  expect(node.run('unpark').started).toEqual(['agent.service']);
});

test.each<[HeartbeatStatus, string, Run['status']]>([
  ['alive', 'running', 'still runs'],
  ['unable', 'running', 1],
  ['again', 'activating', 'still runs'],
  ['ended', 'failed', 0],
])('the heartbeat %s of a muster that is %s gives the watcher the status %s', (sign, state, status) => {
  const node = parkedNode();
  if (state === 'running') musterRuns(node);
  else musterExits(node, state);
  writeHeartbeat(node, sign);
  expect(fallBack(node).status).toBe(status);
});

test.each([
  ['this job of the gate lets a request through', gateJob, 2],
  ['another job of the gate does not', gateJob * 10, undefined],
])('the wait record of %s', async (_, job, opened) => {
  const node = waitingNode();
  musterRuns(node);
  node.set(startRequestedTarget, active);
  await writeBootWaitRecord({ gateJob: job, since: 3000.5 }, portsOf(node) as unknown as Ports);
  expect(openedAt(node.run('watch', { seconds: 3 }))).toBe(opened);
});

test('the mark of a finished oneshot is where its condition looks for it', async () => {
  const [node, route] = [idleNode(), 'route.service'];
  const {
    ports: { systemd },
  } = await boot({ units: [{ name: route, type: 'oneshot' }], daemons: { corosync: { requires: [route] } } });
  await preventOneshotRerun(daemons, { files: filesOf(node), systemd });
  node.set('sysinit.target', { InvocationID: (await systemd.unit('sysinit.target')).invocationId });
  node.set(route, ended);
  const dropIn = node.read(`/run/systemd/system/${route}.d/60-muster-once.conf`) ?? '';
  const mark = /ConditionPathExists=!(.*)/.exec(dropIn)?.[1]?.replace('%n', route) ?? '';
  expect(node.has(mark)).toBe(false);
  node.run('once');
  expect(node.has(mark)).toBe(true);
});

describe('the parked list', () => {
  const either = [false, true];
  const flags = either.flatMap(wasEnabled => either.map(wasQueued => ({ wasEnabled, wasQueued })));

  test('the fallback requests a unit of each role with each set of flags', async () => {
    const node = idleNode();
    const roles: readonly ParkedUnitRole[] = ['own', 'needs', 'wants', 'follows', 'beyond'];
    const listed = roles
      .flatMap(role => either.flatMap(isLate => flags.map(set => ({ role, isLate, ...set }))))
      .filter(({ role, isLate }) => role !== 'beyond' || !isLate)
      .map((line, index) => ({ ...line, unit: `a\\x2d${index}.mount` }));
    for (const { unit } of listed) node.set(unit, { WantedBy: 'multi-user.target' });
    await writeParkedListAndUnparkFlag(listed, portsOf(node));
    clusterRuns(node);
    expect([...node.run('unpark').started, ...node.run('catch-up').started]).toEqual(listed.map(({ unit }) => unit));
    expect(readdirSync(node.root + musterRunFolder)).toEqual([]);
  });

  test('muster reads the lines that the fallback has changed or added', async () => {
    const node = waitingNode();
    const plain = { isLate: false, wasEnabled: true, isWatched: false, wasQueued: false };
    const app: ParkedUnit = { ...plain, unit: escapedMount, role: 'needs', isLate: true, wasQueued: true };
    const log: ParkedUnit = { ...plain, unit: 'log.service', role: 'follows', wasEnabled: false };
    node.set(app.unit, queued);
    await writeParkedList([app, log], portsOf(node));
    musterEnds(node);
    node.run('watch');
    expect(await readParkedUnits(portsOf(node))).toEqual([
      { ...app, isWatched: true, wasQueued: false },
      { ...log, wasQueued: true },
      ...daemons.map(unit => ({ ...plain, unit, role: 'own' })),
    ]);
  });
});

test('muster waits for the unparking as long as systemd does', () => {
  expect(unitFileTemplates[unparkUnit]).toContain(`\nTimeoutStartSec=${unparkTimeoutMs / 60_000}min\n`);
});
