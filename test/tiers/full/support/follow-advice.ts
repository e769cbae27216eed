/** Breaks a new node, runs muster and follows its advice as an administrator would. */
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab, type LabOptions } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { story } from '../../lab/support/journal.ts';
import { deploy, upByHand } from '../../lab/support/site.ts';

/** A script for n1, or something that needs the other nodes. */
export type Action = string | ((lab: Lab) => Promise<unknown>);

/** A command of the advice, or some of its words and what they ask for. */
export type Step = string | readonly [words: string, action: Action];

export interface Trial extends Pick<LabOptions, 'nodes' | 'daemons' | 'quick'> {
  readonly arrange: readonly Action[];
  /** The prerequisites file. */
  readonly file?: string;
  /** In the output of the commands that the advice names to find the fault. */
  readonly shows?: RegExp;
  /** Without the last command, which is always taken from the advice. */
  readonly steps: readonly Step[];
}

/** With one attempt, no retry hides a remedy that is incomplete. */
export function fileWith(...units: readonly string[]): string {
  const services = units.map(unit => `  - { unit: ${unit}, attempts: 1, readyTimeout: 12s }\n`);
  return `version: 1\nimplicit: false\nservices:\n${services.join('')}`;
}

export const usualFile = fileWith('corosync', 'pacemaker', 'pcsd');

/** Commands that change nothing. Those that read the kernel log are left out, because it is that of the host. */
const look =
  /(?<=[:;] )(?:journalctl -b|systemctl (?:cat|show|status)|corosync(?: -t|-\S*tool)|crm_\w+|pacemakerd|stonith_admin --history|grep|ip|ls|ldd|df|du|ss|ps|pgrep -a|getent|findmnt|sha256sum)\b(?:"[^"]*"|[^;])*/g;

export async function followAdvice(code: string, trial: Trial): Promise<void> {
  const { arrange, file = usualFile, shows = /^/, steps, ...options } = trial;
  await using lab = await Lab.create({ suite: 'trixie', daemons: 'dummy-pcsd', ...options });
  const node = lab.node('n1');
  for (const member of lab.nodes) {
    await deploy(member, { config: 'version: 1\n', atBoot: false });
    await member.boot();
    await member.waitForBoot();
  }
  const act = (action: Action) => (typeof action === 'string' ? run(node, action) : action(lab));
  await act('cp -a /etc/corosync /root/working');
  for (const action of arrange) await act(action);

  const { advice, diagnosis, reason } = (await upByHand(node, file)).report;
  expect(diagnosis?.cause?.code, reason).toBe(code);
  // The short limits only serve to fail soon.
  await act("sed -i 's/readyTimeout: 12s/readyTimeout: 90s/; /^deadline:/d' /etc/muster/muster.yaml");
  let seen = '';
  for (const command of advice.match(look) ?? []) {
    const { stdout, stderr, exitCode } = await node.exec(['timeout', '60', 'sh', '-c', command]);
    expect([124, 127], `${command} hangs or does not exist`).not.toContain(exitCode);
    seen += stdout + stderr;
  }
  expect.soft(seen, advice).toMatch(shows);
  for (const step of steps) {
    const [words, action] = typeof step === 'string' ? [step, step] : step;
    expect(advice).toContain(words);
    await act(action).catch(async (error: unknown) => {
      throw new Error(`${String(error)}\n${await story(node)}`, { cause: error });
    });
  }
  // Whether a unit reaches its limit depends on the speed of the machine.
  const reset = /reset the start limit: ([^;]+)/.exec(advice)?.[1];
  if (reset !== undefined) await act(reset);
  const last = /; then: ([^;]+)$/.exec(advice)?.[1];
  // There is no terminal at which to say yes.
  if (last !== undefined) await act(last.replace('--recover', '--recover --yes'));

  if (file.includes('pacemaker_remote')) await act('systemctl is-active pacemaker_remote && nc -z n1 3121');
  else await awaitOnline(node);
  // A pacemaker that rejects its configuration comes online too, with an empty one.
  if (code.startsWith('cib-')) await act('cibadmin --query | grep lab-dc-deadtime');
}

/** The limit is inside the node, because a child that hangs would keep the output open. */
export function run(node: LabNode, script: string): Promise<string> {
  return node.execChecked(['timeout', '110', 'sh', '-ec', script]);
}

/** This node sees n1 online, in a partition with quorum. */
async function awaitOnline(node: LabNode): Promise<void> {
  const isOnline = async () => /with quorum.*Online: \[ n1 /s.test((await node.exec(['crm_mon', '-1'])).stdout);
  await poll('n1 is online with quorum', 60_000, isOnline, 300);
  await run(node, 'systemctl is-active corosync && systemctl is-active pacemaker');
}
