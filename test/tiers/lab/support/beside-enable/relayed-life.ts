/** A site whose muster reaches D-Bus through a relay, so that a command can come right before one of its calls. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { readReport } from '../site.ts';
import { startInOrder } from './checks.ts';
import {
  boot,
  bootAndPark,
  debian12And13,
  parksSoon,
  runStep,
  sanReturns,
  withMuster,
  type Check,
  type Event,
  type Step,
} from './life.ts';
import { onlyPacemakerStops } from './node-state.ts';
import { oneshot, unitFiles } from './unit-texts.ts';
import { afterCluster, until, withEnable } from './waiting-unit-steps.ts';

export const kill = 'systemctl kill --kill-who=main -s KILL';
export const nextRunHasBegun = until(`grep -q '"number": *2' /run/muster/state.json`);
export const bootLate: readonly Step[] = ['rm -f /srv/san', boot];
export const sanAfterParking: readonly Step[] = [...bootAndPark, sanReturns];

export const site = {
  'follower.service': afterCluster(),
  'needer.service': afterCluster('Requires=pacemaker.service'),
  'requisite.service': afterCluster('Requisite=pacemaker.service'),
  // This unit is the last that requires the cluster, so muster parks it before the others.
  'behind.service': oneshot({ unit: ['Requires=needer.service', 'After=needer.service'] }),
};
export const files = {
  '/opt/relay.mts': readFileSync(new URL('./interrupting-relay.ts', import.meta.url), 'utf8'),
  ...unitFiles({
    'relay.socket': '[Socket]\nListenStream=/run/relay\n',
    'muster.service.d/relay.conf':
      '[Unit]\nWants=relay.socket\n[Service]\nEnvironment=DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/relay\n',
  }),
};
export const relayedLife = {
  lab: { daemons: 'dummy' },
  suites: debian12And13,
  config: parksSoon,
  site,
  files,
} as const;

/** In the next boot, the command runs right before muster's first such call, or before muster gets the reply. */
export function interruptAt(
  call: string,
  command: string,
  held: 'call' | 'reply' | 'call-then-kill' | 'drop' = 'call',
): Step {
  const unit = `[Service]\nExecStart=/opt/muster-src/bin/node /opt/relay.mts ${held} ${call} "${command}"\n`;
  return withMuster(node => node.write('/etc/systemd/system/relay.service', unit));
}

export function afterEnabledBoot(command: string): Step {
  return async (node, way) => {
    if (way !== 'enable') return;
    await node.waitForBoot();
    await runStep(command, node, way);
  };
}

export const isHeld: Check = async muster => {
  expect((await muster.unit('corosync.service')).activeState).not.toBe('active');
  expect(await readReport(muster)).toMatchObject({ outcome: 'held' });
};
export const wasKilled: Check = async muster =>
  expect(await readReport(muster)).toMatchObject({ attempt: { last: 'killed' } });
export const allAreUp = startInOrder('pacemaker', 'needer', 'behind');

export function stopAt(call: string, command: string, steps: readonly Step[] = bootLate): Event {
  return {
    title: `${command}, before ${call}`,
    steps: [interruptAt(call, command), ...steps, afterEnabledBoot(command.replace(`${kill} muster; `, ''))],
    ...(command.includes('stop corosync') ? { wanted: 'down' } : onlyPacemakerStops),
    checks: [isHeld],
  };
}

/** On the enabled node, the administrator also has to start what the stop of the cluster has taken along. */
export const startCluster = [
  'systemctl start corosync; systemctl start pacemaker',
  withEnable('start', 'needer', 'requisite'),
];
export const startBringsAll: Event = {
  title: 'the next start brings all units',
  steps: [...startCluster, withEnable('start', 'behind')],
  wanted: 'up',
  checks: [allAreUp],
};
