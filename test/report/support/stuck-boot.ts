/** A node whose SAN does not answer, and on which the tests restart muster.service as systemd does. */
import type { HostSystemAccess } from '../../../src/commands/shared/process.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { bootId, node, type CliNode, type Ended } from '../../commands/support/node.ts';

export const hour = 3_600_000;
export const san = '10.9.0.1:3260';

export interface StuckBoot extends CliNode {
  /** What `systemctl status muster` has shown. */
  readonly statusLines: readonly string[];
  byHand(...argv: string[]): Promise<Ended>;
}

export function stuckBoot(more: string = '', otherEntries: string = '', every: string = '2s'): StuckBoot {
  const statusLines: string[] = [];
  let trigger: 'boot' | 'manual' = 'boot';
  const system: Partial<HostSystemAccess> = {
    identity: () => ({ host: 'n1', bootId, trigger, pid: 400, version: '0.1.0' }),
    notify: ([status = '']) => Promise.resolve(void statusLines.push(status)),
  };
  const machine = node({
    file: `version: 1\ndeadline: 30s\n${more}prerequisites:\n  san: { tcp: "${san}", every: ${every} }\n${otherEntries}`,
    system,
  });
  machine.world.host.network.set(san, 'refused');
  machine.world.host.files.put('/proc/400/cmdline', { text: '/usr/sbin/muster\0up\0' });

  const byHand = (...argv: string[]): Promise<Ended> => {
    trigger = 'manual';
    return machine.run(...argv).finally(() => (trigger = 'boot'));
  };
  return { ...machine, statusLines, byHand };
}

/** Runs one invocation after the other, until the boot has lasted at least this long. */
export async function stuckFor(duration: number, more?: string): Promise<StuckBoot> {
  // Nearly all the time of such a test goes into the checks of the SAN.
  const boot = stuckBoot(more, '', '20s');
  const { clock } = boot.world.host;
  for (const end = clock.now() + duration; clock.now() < end; await clock.advance(1000)) await boot.run('up');
  return boot;
}

export async function reportIn(boot: CliNode): Promise<Report> {
  return JSON.parse((await boot.run('report', '--format', 'json')).out) as Report;
}
