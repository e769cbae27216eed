/** Finds out by a real reboot and a takeover whether the changes on n2 do harm. */
import type { Lab } from '../../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../../harnesses/lab/poll.ts';
import { endFencing, forgetFencing, timesAsked } from '../../../lab/support/cluster/fence-agent.ts';
import { sh } from '../../../lab/support/cluster/resource-site.ts';
import { runScript, type Change } from './changes.ts';
import { awaitHealthy, awaitSettled, clusterStatus, isSettled, reboot, serves } from './cluster.ts';
import { powerOn } from './setup.ts';

export interface Proof {
  readonly result: 'takes over' | 'does not join' | 'cannot take over' | 'harms its peer' | 'is fenced';
  readonly evidence: string;
}

const isFencing = async (lab: Lab): Promise<boolean> => (await timesAsked(lab.node('n1'))) > 0;

const hasJoined = async (lab: Lab): Promise<boolean> =>
  (await clusterStatus(lab.node('n1'))).includes('Online: [ n1 n2');

export async function rebootAndTakeOver(lab: Lab, { staysOut = 'false', skip }: Partial<Change> = {}): Promise<Proof> {
  const [n1, n2] = [lab.node('n1'), lab.node('n2')];
  const webServerRun = (): Promise<string> => n1.systemctl('show', '-P', 'InvocationID', 'nginx');
  const runBefore = await webServerRun();
  await reboot(n2);
  if (skip !== undefined)
    await sh(n2, `until journalctl -b -u muster | grep -q waiting; do sleep 0.5; done; muster skip ${skip}`);
  const joined = await awaitJoin(lab, staysOut);
  if (joined !== true) return { result: 'does not join', evidence: joined };

  await poll('the probes have ended', minTimeoutMs, async () => (await isFencing(lab)) || isSettled(n1), 500);
  if (await isFencing(lab)) return { result: 'is fenced', evidence: await clusterStatus(n1) };
  if ((await webServerRun()) !== runBefore) {
    const evidence = await sh(n1, "journalctl -b -u pacemaker | grep -E 'error|Actions' | tail -n 6");
    return { result: 'harms its peer', evidence };
  }

  await sh(n1, 'crm_resource --ban -r shop --node n1');
  await awaitSettled(n1, /Filesystem\):\s+(Stopped|\w+ n2)/);
  return { result: (await serves(n2)) ? 'takes over' : 'cannot take over', evidence: await clusterStatus(n1) };
}

/** Resolves with true, or with the evidence that n2 stays out. */
function awaitJoin(lab: Lab, staysOut: string): Promise<true | string> {
  const n2 = lab.node('n2');
  const check = async (): Promise<boolean | string> => {
    const { exitCode, stdout } = await n2.exec(['sh', '-ec', staysOut]);
    if ((await hasJoined(lab)) || (await isFencing(lab))) return true;
    return exitCode === 0 && `${stdout}\n${await n2.journal('muster')}`;
  };
  return poll('n2 joins or shows why not', minTimeoutMs, check, 700).catch(async (error: unknown) => {
    throw new Error(`${String(error)}\n${await n2.journal('muster')}`, { cause: error });
  });
}

async function completeFencing(lab: Lab): Promise<void> {
  const n1 = lab.node('n1');
  await lab.node('n2').crash();
  await endFencing(n1);
  await awaitSettled(n1, /OFFLINE: \[ n2/);
  await forgetFencing(n1);
}

/** Undoes a change after its proof, and leaves n1 active and n2 freshly booted. */
export async function recover(lab: Lab, { undo }: Change): Promise<void> {
  const [n1, n2] = [lab.node('n1'), lab.node('n2')];
  await runScript(n2, undo);
  await sh(n1, 'crm_resource --clear -r shop --node n1');
  if (await isFencing(lab)) await completeFencing(lab);
  else await n2.poweroff();
  await powerOn(n2);
  await awaitHealthy(lab);
  if (!(await serves(n1))) throw new Error(`n1 does not serve again:\n${await clusterStatus(n1)}`);
}
