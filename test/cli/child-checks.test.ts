import { expect, test, vi } from 'vitest';
import { checksRunAtStartup } from '../../src/advice/checks/startup-checks.ts';
import { runChecksForParentProcess } from '../../src/cli/child-checks.ts';
import { configOf } from '../commands/rehearse/support/play.ts';
import { node } from '../commands/support/node.ts';

test('connects to systemd, and replies only for the requested check', async () => {
  const { system, world, connections } = node();
  const { subject } = checksRunAtStartup[0]!;
  const reply = vi.fn();
  const request = { bus: 'system', config: configOf('version: 1'), known: new Map(), subjects: [subject] } as const;
  await world.host.clock.run(runChecksForParentProcess(system, request, reply));
  expect(connections.made).toBe(1);
  expect(reply).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ subject }));
});
