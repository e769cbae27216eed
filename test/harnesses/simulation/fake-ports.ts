/** A rehearsal in which the real kinds and checks read forged files and outputs. */
import { diagnoseFailure } from '../../../src/advice/causes/diagnosis.ts';
import { findClusterObstacles } from '../../../src/advice/checks/run.ts';
import type { RehearsalScenario } from '../../../src/commands/rehearse/scenario.ts';
import {
  schedulePrerequisiteTimelines,
  setMetWhileUnitActive,
  type SimulatedRunFakes,
  type VirtualNode,
} from '../../../src/commands/rehearse/virtual-node.ts';
import type { Config } from '../../../src/config/config.ts';
import { withControls } from './clock.ts';
import { answerForCluster, healthy, type Cluster } from './cluster.ts';
import { createVirtualHost } from './host.ts';
import { corosyncConf, peerAddresses, propOf, remotePort, withoutContents, type Props } from './props.ts';

export function createFakePorts(stage: VirtualNode): SimulatedRunFakes {
  const { clock, systemd, random, scenario } = stage;
  const config = rehearsable(stage.config);
  const host = createVirtualHost({
    clock: withControls(clock),
    random,
    // Logs and the tools of diagnosis: nothing went on here that they could tell of.
    otherCommands: ([program]) => ({ exitCode: program === 'ping' ? 1 : 0 }),
  });
  const props: Props = {
    ...{ host, systemd, addresses: [], routes: new Set(), resources: new Set() },
    cluster: clusterOf(scenario),
  };
  host.files.put('/proc/cmdline', { text: 'quiet' });
  host.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  host.files.put('/etc/corosync/corosync.conf', { text: corosyncConf(peersIn(config)) });
  host.files.remove('/run/systemd/container');
  host.files.remove('/run/udev/control');
  // Peers that are missing from the cluster are off, unless a prerequisite sees them.
  for (const address of peerAddresses) host.network.set(`${address}:2224`, 'silent');
  // A peer that is up runs no cluster.
  for (const address of peerAddresses) host.network.setUdp(`${address}:5405`, 'refused');
  answerForCluster(host, systemd, props.cluster);

  schedulePrerequisiteTimelines({ ...stage, config }, spec => propOf(spec, props));
  for (const { unit, ready } of config.services)
    if (unit === 'pacemaker_remote.service' && !ready)
      setMetWhileUnitActive(unit, scenario.services.get(unit)?.ready ?? 0, remotePort(props), stage);
  return {
    config,
    ports: { ...host, systemd },
    advisor: { diagnose: diagnoseFailure, findObstacles: findClusterObstacles },
  };
}

function rehearsable(file: Config): Config {
  return {
    ...file,
    prerequisites: file.prerequisites.map(prerequisite => ({
      ...prerequisite,
      spec: withoutContents(prerequisite.spec),
    })),
    services: file.services.map(service => ({ ...service, ready: service.ready && withoutContents(service.ready) })),
  };
}

function clusterOf({ services, cluster }: RehearsalScenario): Cluster {
  const ready = (unit: string) => services.get(unit)?.ready;
  const pcsd = ready('pcsd.service') === Infinity ? { reason: 'connection refused' } : healthy.pcsd;
  return { ...healthy, ...cluster, joins: ready('pacemaker.service') ?? healthy.joins, pcsd };
}

/** As many as any prerequisite waits for, and at least a second node. */
function peersIn({ prerequisites }: Config): number {
  const wanted = JSON.stringify(prerequisites.map(({ spec }) => spec)).matchAll(/"peers":(\d+)/g);
  return Math.min(peerAddresses.length, Math.max(1, ...Array.from(wanted, ([, count]) => Number(count))));
}
