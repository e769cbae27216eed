/** muster predicts the next boot of a changed node, the node reboots, and the test compares. */
import { describe, expect, it } from 'vitest';
import { serviceStartGraceMs } from '../../../../src/advice/next-boot/prerequisites/units.ts';
import type { NextBootVerdict } from '../../../../src/report/next-boot-verdict.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { monotonic } from '../support/journal.ts';
import { harmful, harmless, type Change } from '../support/next-boot/changes.ts';
import { file, reboot, setUpSite } from '../support/next-boot/site.ts';

interface Played {
  readonly nextBoot: NextBootVerdict;
  /** The line of `muster status --check`. */
  readonly check: string;
  readonly cameBack: boolean;
  /** The status after the reboot, for a test that fails. */
  readonly after: string;
}

/** `deadline` is that of the second boot. A short one only shows sooner that a node stays down. */
async function play({ script, isOfDaemons, boots = 1 }: Change, deadline: string): Promise<Played> {
  await using lab = await Lab.create({ daemons: isOfDaemons ? 'dummy-pcsd' : 'dummy' });
  const node = lab.node('n1');
  await setUpSite(node);
  await node.boot();
  await node.waitForUnit('muster.service', 'active', minTimeoutMs);
  await node.waitForBoot(minTimeoutMs);
  // muster takes what appears just after the start of a service for the work of that service.
  const bootedAt = monotonic();
  await poll('the boot is past', minTimeoutMs, () => monotonic() > bootedAt + serviceStartGraceMs);

  await node.execChecked(['sh', '-ec', script]);
  const { nextBoot } = JSON.parse((await node.muster(['plan', '--format', 'json'])).stdout) as {
    nextBoot: NextBootVerdict;
  };
  const check = (await node.muster(['status', '--check'])).stdout;

  await node.execChecked(['sed', '-i', `s/^deadline:.*/deadline: ${deadline}/`, file]);
  let cameBack = true;
  for (let boot = 0; cameBack && boot < boots; boot += 1) {
    await reboot(node);
    cameBack = await comesBack(node);
  }
  return { nextBoot, check, cameBack, after: (await node.systemctl('show', '--property=StatusText', 'muster')).trim() };
}

/** False once the boot has ended and muster has either ended too, or has waited in vain for a whole attempt. */
async function comesBack(node: LabNode): Promise<boolean> {
  await node.waitForBoot(minTimeoutMs);
  const decide = async (): Promise<'up' | 'down' | false> => {
    const [muster, pacemaker] = await node.units('muster.service', 'pacemaker.service');
    if (pacemaker?.activeState === 'active') return 'up';
    if (muster?.activeState !== 'activating') return pacemaker?.inactiveExit === 0 && 'down';
    // On a busy machine the first attempt may end before everything is there.
    return muster.restarts > 0 && (await node.muster(['check'])).exitCode !== 0 && 'down';
  };
  return (await poll('the boot is decided', minTimeoutMs, decide, 500)) === 'up';
}

describe('a harmless change raises no alarm', () => {
  it.each(harmless)('$title', async change => {
    const { nextBoot, check, cameBack, after } = await play(change, '2min');
    expect(cameBack, after).toBe(true);
    expect(nextBoot.outcome, JSON.stringify(nextBoot)).toMatch(/^(starts|unknown)$/);
    expect(check).toMatch(/^MUSTER OK /);
  });
});

describe('a harmful change is never called safe', () => {
  it.each(harmful)('$title', async change => {
    const { nextBoot, check, cameBack, after } = await play(change, '3s');
    expect(cameBack, after).toBe(false);
    expect(nextBoot.outcome).not.toBe('starts');
    expect(nextBoot.reasons[0]?.code, JSON.stringify(nextBoot)).toBe(change.code);
    if (nextBoot.outcome === 'waits')
      expect(check).toMatch(/^MUSTER WARNING .*after a reboot this node would wait for/);
  });

  it('and muster names at least 8 in 10', () => {
    expect(harmful.filter(({ code }) => code).length / harmful.length).toBeGreaterThanOrEqual(0.8);
  });
});
