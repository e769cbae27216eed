import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../../../src/system/host/clock.ts';
import { hostFiles } from '../../../../src/system/host/files/files.ts';
import { hostNetwork } from '../../../../src/system/host/network/network.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { contractSuites, type Suite } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { describeCluster, type ClusterNode } from '../../../start/daemons/cluster-contract.ts';

/** Its commands are run in it; its files and sockets are reached from here. */
function portsOf(node: LabNode): Ports {
  const ports: Pick<Ports, 'clock' | 'commands' | 'files' | 'network'> = {
    clock: systemClock,
    commands: {
      run: async (argv, { timeout }) => ({ ...(await node.exec(argv, { timeout })), spawnError: undefined }),
      follow: () => Promise.reject(new Error('no readiness follows a command')),
    },
    files: {
      ...hostFiles,
      type: async path => hostFiles.type(await node.path(path)),
      entry: async path => hostFiles.entry(await node.path(path)),
      read: async path => hostFiles.read(await node.path(path)),
    },
    network: {
      ...hostNetwork,
      getLocal: async (target, path, timeout, signal) => {
        if ('socket' in target)
          return hostNetwork.getLocal({ socket: await node.path(target.socket) }, path, timeout, signal);
        const url = `https://${target.host}:${target.tlsPort}${path}`;
        const { stdout, stderr } = await node.exec(['curl', '-ksS', '-o', '/dev/null', '-w', '%{http_code}', url]);
        return stderr === '' ? { status: Number(stdout) } : { reason: stderr };
      },
    },
  };
  return ports as Ports;
}

async function openRealNode(suite: Suite): Promise<ClusterNode> {
  const lab = await Lab.create({ suite });
  const node = lab.node('n1');
  await node.boot();
  await node.waitForBoot();
  const onOff = (on: boolean, name: string) => ['--name', name, '--update', on ? 'true' : 'false'];
  return {
    ports: portsOf(node),
    wait: promise => promise,
    pass: milliseconds => sleep(milliseconds),
    start: async daemon => {
      await node.systemctl('start', `${daemon}.service`);
    },
    async killCorosync() {
      await node.systemctl('kill', '--signal=KILL', 'corosync.service');
      await node.waitForUnit('corosync.service', 'failed');
    },
    setStandby: async on => {
      await node.execChecked(['crm_attribute', '--node', 'n1', ...onOff(on, 'standby')]);
    },
    setMaintenance: async on => {
      await node.execChecked(['crm_attribute', ...onOff(on, 'maintenance-mode')]);
    },
    close: () => lab.down(),
  };
}

for (const suite of contractSuites) describeCluster(`the daemons of ${suite}`, () => openRealNode(suite));
