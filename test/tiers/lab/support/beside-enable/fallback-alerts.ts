/** Whether systemd has stepped in for muster, and whether an administrator would notice. */
import { expect } from 'vitest';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';

const fallback = 'muster-fallback.service';

export async function expectLoudFallback(
  node: LabNode,
  message = 'so systemd has started the enabled cluster',
): Promise<void> {
  expect((await node.unit(fallback)).activeState, fallback).toBe('failed');
  expect(await node.waitForBoot()).toBe('degraded');
  // A node of the lab has no terminal, so what is written there becomes a file.
  expect(await node.read('/dev/console')).toContain(message);
  // The text is wrapped.
  const status = (await node.muster(['status'])).stdout.replaceAll(/\s+/g, ' ');
  // A corosync without pacemaker is the more urgent alarm, so the status shows only that one.
  if (!status.startsWith('STRANDED')) expect(status).toContain(message);
  expect((await node.muster(['status', '--check'])).stdout).not.toContain('MUSTER OK');
}

export async function expectNoFallback(node: LabNode): Promise<void> {
  expect((await node.unit(fallback)).activeState, fallback).not.toBe('failed');
}
