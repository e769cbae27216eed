/** Every verb gives the same answer about the next boot. */
import { describe, expect, test } from 'vitest';
import { node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';

const installed = [{ name: 'muster.service', unitFileState: 'enabled', timeoutStart: 3 * 3_600_000 }];

/** Its required file has been deleted since the start. */
async function changedNode(options: NodeOptions = {}): Promise<CliNode> {
  const machine = node({ units: installed, ...options });
  await machine.run('up');
  await machine.world.host.files.remove('/srv/ready');
  return machine;
}

const answer =
  /^After a reboot this node would wait for ready\n {2}why: +ready: \/srv\/ready does not exist.*\[unmet-now\]\n {2}to do: /ms;

describe('on a node that would not come back', () => {
  test('plan begins with the answer, and fails only with --strict', async () => {
    const machine = await changedNode();
    const { code, out } = await machine.run('plan');
    expect([code, out.search(answer)]).toEqual([0, 0]);
    expect((await machine.run('plan', '--strict')).code).toBe(1);
  });

  test('plan has the reason among its findings in JSON', async () => {
    const { out } = await (await changedNode()).run('plan', '--format', 'json');
    const reason = expect.objectContaining({
      code: 'unmet-now',
      severity: 'warning',
      prerequisite: 'ready',
    }) as unknown;
    expect(JSON.parse(out)).toMatchObject({
      ok: true,
      nextBoot: { outcome: 'waits', reasons: [reason] },
      findings: expect.arrayContaining([reason]),
    });
  });

  test('status shows it, the check warns, and a metric has it', async () => {
    const machine = await changedNode();
    expect((await machine.run('status')).out).toMatch(answer);
    expect(await machine.run('status', '--check')).toMatchObject({
      code: 1,
      out: 'MUSTER WARNING - READY: every service works; after a reboot this node would wait for ready; see: muster plan\n',
    });
    const { out } = await machine.run('status', '--format', 'prometheus');
    expect(out).toContain('muster_node_next_boot{outcome="waits"} 1\n');
    expect(out).toContain('muster_node_next_boot{outcome="starts"} 0\n');
  });

  test('down says so before the first stop, and still stops', async () => {
    const machine = await changedNode();
    const { code, err } = await machine.run('down');
    expect(err).toMatch(
      /^muster: would-not-return: .*\nAfter a reboot this node would wait for ready\n.*stopping pcsd/s,
    );
    expect([code, machine.world.isActive('corosync')]).toEqual([0, false]);
  });
});

test('a disabled cluster is no warning of the check', async () => {
  const machine = await changedNode({ units: [] });
  expect((await machine.run('status')).out).toContain(
    'After a reboot neither systemd nor muster would start the cluster',
  );
  expect((await machine.run('status', '--check')).code).toBe(0);
});

test('without root, plan says that it cannot tell', async () => {
  const { out } = await node({ units: installed, system: { userId: 1000 } }).run('plan');
  expect(out).toMatch(/^After a reboot this node may start, but muster cannot tell\n {2}unknown: only root/);
});

describe('with a command that has become slow', () => {
  async function slowNode(answer: { readonly takes: number; readonly exitCode?: number }): Promise<CliNode> {
    const slow = node({
      units: installed,
      file: 'version: 1\nprerequisites: { it: { command: [probe], tryTimeout: 1h } }',
    });
    slow.world.host.commands.answer(['probe'], {});
    await slow.run('up');
    slow.world.host.commands.answer(['probe'], answer);
    return slow;
  }

  test.each([
    [{ takes: 20_000, exitCode: 1 }, 1, /no-return/],
    [{ takes: Infinity }, 1, /did not finish; it: no answer within 30s/],
    [{ takes: 20_000 }, 0, /muster cannot tell\n {2}unknown: /],
  ])('%j is OK for the check, which says so, and down --strict exits with %i', async (answer, code, words) => {
    const slow = await slowNode(answer);
    expect((await slow.run('status', '--check')).out).toMatch(/^MUSTER OK .*; not checked: part of the next boot\n/);
    expect(await slow.run('down', '--strict', '--dry-run')).toMatchObject({ code, err: expect.stringMatching(words) });
    expect((await slow.run('down')).code).toBe(0);
  });

  test.each([
    [[], 1],
    [['--config', '/etc/muster/muster.yaml'], 0],
  ])('after plan %j has found a fault, the check exits with %i', async (options, code) => {
    const slow = await slowNode({ takes: 20_000, exitCode: 1 });
    await slow.run('plan', ...options);
    expect((await slow.run('status', '--check')).code).toBe(code);
  });
});
